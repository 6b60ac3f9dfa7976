// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import io.roster.server.loop.ManualLoops;
import io.roster.server.loop.RisingClock;
import io.roster.server.outcome.RegistryException;
import org.junit.jupiter.api.Test;

class EncodedServiceInfoTest {

    private static EncodedServiceInfo ofLength(int bytes) {
        return new EncodedServiceInfo(
                ServiceSnapshot.empty(new ServiceName("public", "DEFAULT_GROUP", "orders"), 1, 0, 0, 0),
                new RisingClock(new ManualLoops(1).get(0)),
                View.ALL,
                "1",
                new byte[bytes]);
    }

    /** Such a message would end the connection of the client, and all its instances with it. */
    @Test
    void aListThatNacosClientsCannotTakeIsRefusedWithItsSize() {
        assertThat(ofLength(10_000_000).isTooLong()).isFalse();
        assertThatExceptionOfType(RegistryException.class)
                .isThrownBy(() -> ofLength(11_000_000).checkLength())
                .withMessageContaining("the list of public/DEFAULT_GROUP/orders has 11000000 bytes");
    }
}
