// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Drain;
import io.roster.server.core.model.TrafficRules;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.SubscriberClient;
import io.roster.server.fixture.TestRegistry;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SlowStartTest {

    private static final String OLD = "10.0.0.1:80";
    private static final String NEW = "10.0.0.2:80";

    private final TestRegistry node = TestRegistry.withLoops(2);
    private final StreamClient provider = node.provider("provider");
    private final SubscriberClient reader = node.reader("reader");

    @BeforeEach
    void startWithOneInstance() {
        node.operator().declares("orders", Map.of(TrafficRules.SLOW_START, "40s"));
        reader.subscribes("orders");
        provider.registers("orders", OLD);
        node.settle();
    }

    private List<String> pushed() {
        node.settle();
        return InstanceText.texts(reader.mirror("orders").instances());
    }

    @Test
    void theWeightRisesInFourStepsAndIsMarkedUntilThen() {
        provider.registers("orders", NEW);

        for (int percent = 20; percent < 100; percent += 20) {
            assertThat(pushed()).containsExactly(OLD, NEW + " weight " + percent / 100.0);
            assertThat(node.instances("orders").get(1).metadata()).containsEntry(TrafficRules.STARTING, percent + "%");
            node.advance(10_000);
        }

        assertThat(node.instances("orders")).containsExactly(InstanceText.at(OLD), InstanceText.at(NEW));
        assertThat(pushed()).containsExactly(OLD, NEW);
    }

    @ParameterizedTest
    @ValueSource(longs = {3_600_000, -3_600_000})
    void aJumpOfTheClockEndsItForGood(long jumpMs) {
        provider.registers("orders", NEW);
        node.advance(1_000);

        for (long stepMs : List.of(jumpMs, -jumpMs)) {
            node.loops().setWallClock(stepMs);
            node.advance(10_000);
            assertThat(pushed()).containsExactly(OLD, NEW);
        }
    }

    @Test
    void theFirstInstanceOfEachClusterHasItsWholeWeight() {
        provider.registers("orders", "10.0.0.3:80/east", "10.0.0.4:80/east");

        assertThat(pushed()).containsExactly(OLD, "10.0.0.3:80/east", "10.0.0.4:80/east weight 0.2");
    }

    @Test
    void theOldestStartingInstanceTakesThePlaceOfTheLastWholeOne() {
        provider.registers("orders", "10.0.0.9:80");
        node.advance(1_000);
        provider.registers("orders", NEW);
        provider.deregisters("orders", OLD);

        assertThat(pushed()).containsExactly(NEW + " weight 0.2", "10.0.0.9:80");
    }

    @Test
    void registeringAgainNeitherBeginsNorEndsIt() {
        provider.registers("orders", NEW);
        node.advance(10_000);
        provider.registers("orders", InstanceText.at(NEW).withWeight(10));
        provider.registers("orders", InstanceText.at(OLD).withWeight(10));

        assertThat(pushed()).containsExactly(OLD + " weight 10.0", NEW + " weight 4.0");
    }

    @Test
    void anInstanceThatReturnsBeginsAgain() {
        provider.registers("orders", NEW);
        node.advance(20_000);
        provider.deregisters("orders", NEW);
        node.settle();
        provider.registers("orders", NEW);
        node.advance(9_000);

        assertThat(pushed()).containsExactly(OLD, NEW + " weight 0.2");
    }

    @ParameterizedTest
    @CsvSource({
        "roster.slow-start,4s,' weight 0.6'",
        "preserved.slow.start,4000,' weight 0.6'",
        "roster.slow-start,0s,''"
    })
    void theTimeOfAnInstanceComesFirst(String key, String time, String weight) {
        provider.registers("orders", InstanceText.at(NEW, Map.of(key, time)));
        node.advance(2_000);

        assertThat(pushed()).containsExactly(OLD, NEW + weight);
    }

    @Test
    void itBeginsWhenAnUnhealthyInstanceCanTakeCalls() {
        provider.registers("orders", InstanceText.at(NEW).withHealthy(false));
        node.advance(60_000);
        provider.registers("orders", NEW);

        assertThat(pushed()).containsExactly(OLD, NEW + " weight 0.2");
    }

    @Test
    void itBeginsWhenAHeldDrainEnds() {
        var unused =
                node.registry().hold(List.of(Drain.of(new Drain.Selector(Drain.By.IP, "10.0.0.2"), Drain.Scope.ALL)));
        node.settle();
        provider.registers("orders", NEW);
        node.advance(60_000);
        assertThat(pushed()).containsExactly(OLD);

        unused = node.registry().hold(List.of());

        assertThat(pushed()).containsExactly(OLD, NEW + " weight 0.2");
    }

    @Test
    void turningTheRuleOffEndsItForGood() {
        provider.registers("orders", NEW);
        node.settle();

        node.operator().declares("orders", Map.of());
        assertThat(pushed()).containsExactly(OLD, NEW);
        node.operator().declares("orders", Map.of(TrafficRules.SLOW_START, "40s"));
        assertThat(pushed()).containsExactly(OLD, NEW);
    }

    @Test
    void registeringWhatAListShowsDoesNotStoreTheShare() {
        provider.registers("orders", NEW);
        node.settle();
        provider.registers(
                "orders",
                InstanceText.at(NEW, Map.of(TrafficRules.STARTING, "20%")).withWeight(0.2));
        node.advance(40_000);

        assertThat(node.instances("orders")).containsExactly(InstanceText.at(OLD), InstanceText.at(NEW));
    }
}
