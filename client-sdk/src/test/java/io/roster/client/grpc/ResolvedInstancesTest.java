// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.client.Instance;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ResolvedInstancesTest {
    @Test
    void callsGoToTheGrpcPortOfTheMetadataIfItIsValid() {
        Map.of("9090", 9090, " 65535 ", 65535, "0", 80, "-1", 80, "65536", 80, "99999999999", 80, "${port}", 80)
                .forEach((text, port) -> {
                    Instance instance = Instance.builder("127.0.0.3", 80)
                            .metadata(Map.of("gRPC_port", text))
                            .build();

                    assertThat(ResolvedInstances.of(List.of(instance))
                                    .groups()
                                    .get(0)
                                    .getAddresses())
                            .containsExactly(new InetSocketAddress("127.0.0.3", port));
                });
    }

    @Test
    void aNameKeepsItsAddressesUntilALookupFindsOthers() throws Exception {
        InetAddress one = InetAddress.getByName("127.0.0.3");
        InetAddress two = InetAddress.getByName("127.0.0.2");
        ResolvedInstances former = at(one, two);

        assertThat(at().after(former)).isEqualTo(former);
        assertThat(at(two, one).after(former)).isEqualTo(former);
        assertThat(at(two).after(former)).isEqualTo(at(two));
    }

    private static ResolvedInstances at(InetAddress... addresses) {
        return new ResolvedInstances(List.of(Instance.of("pay.test", 80)), Map.of("pay.test", List.of(addresses)));
    }
}
