// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.client.Client;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.core.model.BatchDelta;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.TrafficSettings;
import io.roster.server.core.model.Zones;
import io.roster.server.loop.EventLoop;
import io.roster.server.loop.ManualLoops;
import io.roster.server.loop.RisingClock;
import io.roster.server.property.Generator;
import io.roster.server.property.Property;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class InstanceClaimsTest {

    private static final ServiceName ORDERS = new ServiceName("public", "DEFAULT_GROUP", "orders");

    private static final ClientInfo INFO = new ClientInfo("test", "10.0.0.1:1", "", "", Map.of(), 0);

    private final ServiceState service =
            new ServiceState(ORDERS, ServiceSnapshot.empty(ORDERS, 1, 1, 0, 0), new IgnoredChanges());

    private final List<Client> clients = IntStream.range(0, 3)
            .<Client>mapToObj(number -> new ConnectionBasedClient("client " + number, INFO, 0))
            .toList();

    @Test
    void findsTheClaimsOfEachInstanceTheNewestFirst() {
        Property.check(50, random -> {
            InstanceClaims claims = new InstanceClaims();
            Map<InstanceKey, List<Registration>> expected = new TreeMap<>();
            for (int step = 0; step < 400; step++) {
                // The number of instances rises and falls, so that the table grows and shrinks.
                boolean adds = random.nextInt(10) < (step / 100 % 2 == 0 ? 8 : 2);
                Instance instance = Instance.of("10.0.0." + random.nextInt(60), 80 + random.nextInt(2));
                List<Registration> present = expected.computeIfAbsent(instance.key(), key -> new ArrayList<>());
                if (adds) {
                    Registration claim = claim(instance, random);
                    claims.add(claim);
                    present.add(claim);
                    present.sort(Comparator.comparingLong(Registration::stamp).reversed());
                } else if (!present.isEmpty()) {
                    Registration removed = present.remove(random.nextInt(present.size()));
                    assertThat(claims.remove(removed)).isTrue();
                    assertThat(claims.remove(removed)).isFalse();
                }
                if (present.isEmpty()) {
                    expected.remove(instance.key());
                }
                assertThat(claims.of(instance.key())).isEqualTo(present);
            }
            assertThat(claims.sortedKeys()).containsExactlyElementsOf(expected.keySet());
            assertThat(claims.size()).isEqualTo(expected.size());
            expected.forEach((key, all) -> assertThat(claims.of(key)).isEqualTo(all));
        });
    }

    private Registration claim(Instance instance, Generator random) {
        Client client = clients.get(random.nextInt(clients.size()));
        return new Registration(service, client, instance, null, HeartbeatLimits.DEFAULT, 0, random.nextLong());
    }

    private static final class IgnoredChanges implements ServiceObserver {
        private final RisingClock clock = new RisingClock(new ManualLoops(1).get(0));

        @Override
        public RisingClock clock() {
            return clock;
        }

        @Override
        public Zones zones() {
            return TrafficSettings.NONE.zones();
        }

        @Override
        public boolean hasBegun() {
            return true;
        }

        @Override
        public EventLoop loop() {
            return new ManualLoops(1).get(0);
        }

        @Override
        public void onFirstChange(ServiceState service) {}

        @Override
        public void onAdded(Registration claim) {}

        @Override
        public void onClientUpdated(Registration claim) {}

        @Override
        public void onNewest(Registration claim) {}

        @Override
        public void onConfigured(ServiceState service) {}

        @Override
        public void onRemoved(Registration claim) {}

        @Override
        public void onPublished(ServiceState service, BatchDelta delta) {}

        @Override
        public void onChanged(ServiceState service, FactChange change) {}
    }
}
