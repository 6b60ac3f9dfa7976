// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.AddressRules;
import io.roster.server.core.model.ListConsumer;
import io.roster.server.core.model.Listing;
import io.roster.server.core.model.NetworkMap;
import io.roster.server.core.model.TrafficRules;
import io.roster.server.core.model.TrafficSettings;
import io.roster.server.core.model.View;
import io.roster.server.core.model.Zones;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.SubscriberClient;
import io.roster.server.fixture.TestNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SameZoneTest {

    private final TestNode node = new TestNode(
            2,
            new TrafficSettings(
                    0,
                    new Zones(Objects.requireNonNull(NetworkMap.parse("10.0.0.0/8=a,10.2.0.0/16=b", zone -> true))),
                    new AddressRules(NetworkMap.EMPTY)));
    private final StreamClient provider = node.provider("provider");
    private final SubscriberClient reader = node.reader("reader");

    @BeforeEach
    void registerInTwoZones() {
        node.operator().declares("orders", Map.of(TrafficRules.SAME_ZONE, "2"));
        provider.registers("orders", "10.1.0.1:80", "10.1.0.2:80", "10.2.0.1:80");
        node.settle();
    }

    private List<String> listAt(String host, View view) {
        return InstanceText.texts(node.registry()
                .lists()
                .query(InstanceText.service("orders"), view, () -> host)
                .select(view)
                .instances());
    }

    private List<String> pushed() {
        node.advance(1_000);
        return InstanceText.texts(reader.mirror("orders").instances());
    }

    @Test
    void aCallerGetsItsZoneOnlyIfThatHasEnough() {
        assertThat(listAt("10.1.7.7", View.ALL)).containsExactly("10.1.0.1:80", "10.1.0.2:80");
        assertThat(listAt("10.2.7.7", View.ALL)).hasSize(3);
        assertThat(listAt("192.0.2.1", View.ALL)).hasSize(3);
    }

    @Test
    void aViewNeedsEnoughOfItsOwnClusters() {
        provider.registers("orders", "10.2.0.2:80/blue");
        node.settle();

        assertThat(listAt("10.1.7.7", View.of(List.of("blue"), false))).containsExactly("10.2.0.2:80/blue");
    }

    @Test
    void metadataComesBeforeTheZone() {
        Map<String, String> canary = Map.of("version", "v2");
        View prefers = View.ALL.withMetadata(canary, true);
        assertThat(listAt("10.1.7.7", prefers)).containsExactly("10.1.0.1:80", "10.1.0.2:80");

        provider.registers("orders", InstanceText.at("10.2.0.2:80", canary));
        node.settle();
        assertThat(listAt("10.1.7.7", prefers)).containsExactly("10.2.0.2:80");

        provider.registers("orders", InstanceText.at("10.1.0.3:80", canary));
        provider.registers("orders", InstanceText.at("10.1.0.4:80", canary));
        node.settle();
        assertThat(listAt("10.1.7.7", prefers)).containsExactly("10.1.0.3:80", "10.1.0.4:80");
    }

    @Test
    void aSubscriberFollowsItsZoneAndItsHealth() {
        reader.subscribes("orders");
        assertThat(pushed()).hasSize(3);

        // The subscriber connects from this host.
        StreamClient neighbour = node.provider("neighbour");
        neighbour.registers("shop", InstanceText.at("127.0.0.1:80", Map.of(Zones.KEY, "a")));
        assertThat(pushed()).containsExactly("10.1.0.1:80", "10.1.0.2:80");

        provider.registers("orders", InstanceText.at("10.1.0.2:80").withHealthy(false));
        assertThat(pushed()).hasSize(3);
        provider.registers("orders", "10.1.0.2:80");
        assertThat(pushed()).hasSize(2);

        node.operator().declares("orders", Map.of());
        assertThat(pushed()).hasSize(3);
    }

    @Test
    void aHostWithSeveralZonesHasNone() {
        provider.registers("shop", InstanceText.at("192.0.2.1:80", Map.of(Zones.KEY, "a")));
        provider.registers("shop", InstanceText.at("192.0.2.1:81", Map.of(Zones.KEY, "b")));
        node.advance(1_000);

        assertThat(listAt("192.0.2.1", View.ALL)).hasSize(3);
    }

    @Test
    void aSubscriberGetsDiffsWhileItsZoneServesItself() {
        provider.registers("shop", InstanceText.at("127.0.0.1:80", Map.of(Zones.KEY, "a")));
        node.advance(1_000);
        reader.subscribes("orders");
        node.settle();

        provider.registers("orders", "10.1.0.3:80");
        assertThat(pushed()).hasSize(3);
        assertThat(reader.received()).last().asString().matches("orders \\d+->\\d+ \\+10.1.0.3:80");
        provider.registers("orders", "10.2.0.2:80");
        assertThat(pushed()).containsExactly("10.1.0.1:80", "10.1.0.2:80", "10.1.0.3:80");
    }

    @Test
    void theListingHasThePublishedListAndAReasonForEachInstance() {
        provider.registers("orders", "10.1.0.3:80");
        provider.registers("orders", InstanceText.at("10.1.0.4:80").withHealthy(false));
        node.operator().disables("orders", "10.1.0.3:80");
        node.settle();
        var facts = node.registry().facts(InstanceText.service("orders"));
        node.settle();

        Listing listing = Listing.of(facts.join(), new ListConsumer("a", View.ALL, ListConsumer.Dialect.ROSTER), 0);

        assertThat(InstanceText.texts(listing.selected().instances())).isEqualTo(listAt("10.1.7.7", View.ALL));
        assertThat(listing.entries())
                .extracting(each -> each.reason().name())
                .containsExactly("IN_TRAFFIC", "IN_TRAFFIC", "DISABLED_BY_OVERRIDE", "UNHEALTHY", "OTHER_ZONE");
    }
}
