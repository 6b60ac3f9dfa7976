// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.junit.RosterExtension;
import io.roster.spring.internal.setup.RosterProperties;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.context.support.GenericApplicationContext;

class HeartbeatEventsTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @RegisterExtension
    static final RosterExtension roster = new RosterExtension();

    @Test
    void aGatewayLearnsOfServicesAtOnceAndOfInstancesEveryTenSeconds() {
        RosterProperties properties = new Binder(new MapConfigurationPropertySource(Map.of("roster.timeout", "1m")))
                .bindOrCreate("roster", RosterProperties.class);
        try (var client = RosterClient.builder()
                        .servers(roster.address())
                        .timeout(TIMEOUT)
                        .build();
                var gateway = new GenericApplicationContext()) {
            gateway.registerBean("routeRefreshListener", Object.class);
            gateway.refresh();
            AtomicInteger published = new AtomicInteger();
            gateway.addApplicationListener(event -> published.incrementAndGet());
            var lists = new ServiceLists(client, properties);
            var events = new HeartbeatEvents(new ServiceNames(client, properties.group(), lists), lists, gateway);
            long startNs = System.nanoTime();

            for (String service : new String[] {"orders", "stock"}) {
                client.registerInstance(service, "127.0.0.1", 1);
                lists.instances(service).join();
                await().atMost(TIMEOUT).until(() -> lists.changes() > published.get());
                events.check(startNs);
            }
            assertThat(published).hasValue(2);

            client.registerInstance("orders", "127.0.0.1", 2);
            await().atMost(TIMEOUT).until(() -> lists.instanceChanges() == 1);
            events.check(startNs + Duration.ofSeconds(9).toNanos());
            assertThat(published).hasValue(2);
            events.check(startNs + Duration.ofSeconds(10).toNanos());
            assertThat(published).hasValue(3);
            events.check(startNs + Duration.ofSeconds(30).toNanos());
            assertThat(published).hasValue(3);
        }
    }
}
