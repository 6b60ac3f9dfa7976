// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.roster.server.core.model.Instance;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import io.roster.server.loop.ManualLoops;
import io.roster.server.loop.RisingClock;
import io.roster.server.outcome.RegistryException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EncodedServiceInfoTest {

    private static EncodedServiceInfo ofLength(int bytes) {
        Instance instance = Instance.of("127.0.0.1", 80).withMetadata(Map.of("text", "a".repeat(bytes)));
        RisingClock clock = new RisingClock(new ManualLoops(1).get(0));
        ServiceSnapshot list = ServiceSnapshot.empty(new ServiceName("public", "DEFAULT_GROUP", "orders"), 1, 0, 0, 0)
                .replacedBy(List.of(instance), ServiceSettings.DEFAULT, false, clock);
        return new ServiceInfoEncoder(() -> "1", Limits.DEFAULT, clock).full(list, View.ALL);
    }

    /** Such a message would end the connection of the client, and all its instances with it. */
    @Test
    void aListThatNacosClientsCannotTakeIsRefused() {
        assertThat(ofLength(10_000_000).isTooLong()).isFalse();
        assertThatExceptionOfType(RegistryException.class)
                .isThrownBy(() -> ofLength(11_000_000).checkLength())
                .withMessageContaining("the list of public/DEFAULT_GROUP/orders is too large");
    }
}
