// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.property.Property;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClientTest {

    private static final ClientInfo INFO = new ClientInfo("test", "10.0.0.1:1", "", "", Map.of(), 0);

    private static final int BYTES = 100;

    private final Client client = new ConnectionBasedClient("a", INFO, 0);

    private static final class Claim extends ClientRegistration {
        Claim() {
            super(0);
        }
    }

    @Test
    void aClosedClientRegistersNothing() {
        client.close();
        assertThat(client.add(new Claim(), BYTES)).isFalse();
        assertThat(client.registrations()).isEmpty();
        assertThat(client.registrationBytes()).isZero();
    }

    @Test
    void itsRegistrationsAreASetThatIsCounted() {
        Property.check(50, random -> {
            Client changed = new ConnectionBasedClient("a", INFO, 0);
            Set<ClientRegistration> expected = new LinkedHashSet<>();
            ClientRegistration[] all = Stream.generate(Claim::new).limit(12).toArray(ClientRegistration[]::new);
            for (int step = 0; step < 60; step++) {
                ClientRegistration one = all[random.nextInt(all.length)];
                if (expected.remove(one)) {
                    changed.remove(one, BYTES);
                } else {
                    changed.add(one, BYTES);
                    expected.add(one);
                }
                assertThat(changed.registrationCount()).isEqualTo(expected.size());
                assertThat(changed.registrationBytes()).isEqualTo((long) BYTES * expected.size());
                assertThat(changed.registrations()).containsExactlyInAnyOrderElementsOf(expected);
            }
        });
    }
}
