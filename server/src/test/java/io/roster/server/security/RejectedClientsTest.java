// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Principal;
import java.util.List;
import org.junit.jupiter.api.Test;

class RejectedClientsTest {
    private static final ServiceName ORDERS = service("orders");
    private static final Caller ANN = new Caller(new Principal("ann", List.of()), "127.0.0.2:1");

    private long nowMs;
    private final RejectedClients rejected = new RejectedClients(() -> nowMs);

    @Test
    void aClientDisappearsWhenItStops() {
        reject(ANN, ORDERS);
        nowMs += RejectedClients.KEPT_MS / 2;
        assertThat(rejected.current()).hasSize(1);
        nowMs += RejectedClients.KEPT_MS / 2;
        rejected.onAccepted(ANN, null);
        assertThat(rejected.isEmpty()).isTrue();
    }

    @Test
    void aSuccessEndsOnlyTheEntryOfItsService() {
        reject(ANN, ORDERS);
        rejected.onAccepted(ANN, service("stock"));
        assertThat(rejected.current()).hasSize(1);
        rejected.onAccepted(ANN, ORDERS);
        assertThat(rejected.current()).isEmpty();
    }

    @Test
    void theHeartbeatsOfANeighborHideNoRejectedClient() {
        for (int i = 0; i < 3; i++) {
            reject(ANN, ORDERS);
            rejected.onAccepted(ANN, ORDERS);
        }
        assertThat(rejected.current().map(RejectedClients.Rejection::count)).containsExactly(3L);
    }

    @Test
    void strangersAndSingleHostsFillOnlyTheirOwnShare() {
        for (int i = 0; i < 2_000; i++) {
            reject(new Caller(Principal.ANONYMOUS, "127.1." + i / 250 + '.' + i % 250 + ":1"), ORDERS);
            reject(new Caller(ANN.principal(), "127.0.0.3:" + i), service("s" + i));
        }
        reject(ANN, ORDERS);
        assertThat(rejected.current())
                .hasSize(RejectedClients.MAX_ENTRIES + RejectedClients.MAX_PER_HOST + 1)
                .anyMatch(each -> each.host().equals("127.0.0.2"));
        assertThat(rejected.total(RejectedClients.Cause.LIMIT)).isEqualTo(4_001);
    }

    @Test
    void aFailureOfTheServerIsNoRejection() {
        rejected.onResult(ANN, ORDERS, RegistryException.unavailable("stopping"));
        assertThat(rejected.isEmpty()).isTrue();
    }

    private void reject(Caller caller, ServiceName service) {
        rejected.onResult(caller, service, RegistryException.exhausted("full"));
    }

    private static ServiceName service(String name) {
        return new ServiceName("public", "DEFAULT_GROUP", name);
    }
}
