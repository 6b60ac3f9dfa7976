// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Instance;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.SubscriberClient;
import io.roster.server.fixture.TestRegistry;
import io.roster.server.property.Generator;
import io.roster.server.property.Property;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Views that select or prefer instances by their metadata. */
class MetadataViewTest {

    private static final Map<String, String> V1 = Map.of("version", "v1");
    private static final Map<String, String> V2 = Map.of("version", "v2");
    private static final View ONLY_V2 = View.of(List.of(), true).withMetadata(V2, false);
    private static final View PREFERS_V2 = ONLY_V2.withMetadata(V2, true);

    private final TestRegistry node = TestRegistry.withLoops(2);
    private final StreamClient provider = node.provider("provider");
    private final SubscriberClient reader = node.reader("reader");

    private List<String> pushed(View view) {
        node.settle();
        return InstanceText.texts(reader.mirror("orders", view).instances());
    }

    @Test
    void aPreferringViewFallsBackWhileNoPreferredInstanceTakesCalls() {
        Instance canary = InstanceText.at("10.0.0.2:80", V2);
        provider.registers("orders", InstanceText.at("10.0.0.1:80", V1));
        reader.subscribes("orders", PREFERS_V2);
        reader.subscribes("orders", ONLY_V2);
        assertThat(pushed(PREFERS_V2)).containsExactly("10.0.0.1:80");
        assertThat(pushed(ONLY_V2)).isEmpty();

        provider.registers("orders", canary);
        assertThat(pushed(PREFERS_V2)).containsExactly("10.0.0.2:80");

        provider.registers("orders", canary.withHealthy(false));
        assertThat(pushed(PREFERS_V2)).containsExactly("10.0.0.1:80");
        assertThat(pushed(ONLY_V2)).containsExactly("10.0.0.2:80 unhealthy");

        provider.registers("orders", new Instance(canary.key(), 0, true, true, V2));
        assertThat(pushed(PREFERS_V2)).containsExactly("10.0.0.1:80", "10.0.0.2:80 weight 0.0");
    }

    @Test
    void theThresholdAppliesToTheSelectedInstances() {
        node.operator().setsThreshold("orders", 0.5);
        IntStream.range(1, 9).forEach(i -> provider.registers("orders", InstanceText.at("10.0.0.1:" + i, V1)));
        provider.registers("orders", InstanceText.at("10.0.0.2:1", V2));
        provider.registers("orders", InstanceText.at("10.0.0.2:2", V2).withHealthy(false));
        reader.subscribes("orders", ONLY_V2);

        assertThat(pushed(ONLY_V2)).containsExactly("10.0.0.2:1", "10.0.0.2:2 unhealthy");
    }

    @Test
    void aSubscriberThatResumesAfterTheCanaryHasLeftGetsTheOthers() {
        provider.registers("orders", InstanceText.at("10.0.0.1:80", V1));
        provider.registers("orders", InstanceText.at("10.0.0.2:80", V2));
        node.reader("other").subscribes("orders");
        node.settle();
        long revision = node.registry().snapshot(InstanceText.service("orders")).revision();
        provider.deregisters("orders", "10.0.0.2:80");
        node.settle();

        reader.subscribes("orders", PREFERS_V2, revision);

        assertThat(pushed(PREFERS_V2)).containsExactly("10.0.0.1:80");
    }

    @Test
    void eachOfManyViewsIsComputedOnce() {
        provider.registers("orders", InstanceText.at("10.0.0.1:80", V1));
        node.settle();
        ServiceSnapshot list = node.registry().snapshot(InstanceText.service("orders"));

        for (int i = 0; i < 256; i++) {
            Map<String, String> lane = Map.of("lane", "l" + i);
            assertThat(list.select(View.ALL.withMetadata(lane, true)))
                    .isSameAs(list.select(View.ALL.withMetadata(lane, true)));
        }
    }

    @Test
    void subscribersHaveTheRightListsWhateverTheyHaveMissed() {
        Property.check(100, random -> {
            TestRegistry server = TestRegistry.withLoops(2);
            StreamClient changing = server.provider("provider");
            SubscriberClient slow = server.reader("slow");
            List<View> views = random.list(4, 4, () -> randomView(random));
            views.forEach(view -> slow.subscribes("orders", view));
            Map<String, Instance> registered = new HashMap<>();
            for (int round = 0; round < 20; round++) {
                slow.stalls();
                for (int left = random.nextInt(1, 5); left > 0; left--) {
                    change(random, changing, registered);
                    server.settle();
                }
                slow.reads();
                server.settle();
                for (View view : views) {
                    assertThat(slow.mirror("orders", view).instances())
                            .as("%s", view)
                            .containsExactlyInAnyOrderElementsOf(expected(registered.values(), view));
                }
            }
        });
    }

    private static View randomView(Generator random) {
        return View.of(random.pick(List.of(List.of(), List.of("east"))), random.nextBoolean())
                .withMetadata(randomMetadata(random), random.nextBoolean());
    }

    private static Map<String, String> randomMetadata(Generator random) {
        return random.pick(List.of(Map.of(), V1, V2, Map.of("version", "v2", "lane", "a")));
    }

    private static void change(Generator random, StreamClient client, Map<String, Instance> registered) {
        String address = "10.0.0.1:" + random.nextInt(1, 4) + random.pick(List.of("", "/east"));
        if (random.nextInt(3) == 0 && registered.remove(address) != null) {
            client.deregisters("orders", address);
        } else {
            Instance instance = new Instance(
                    InstanceText.key(address), random.nextInt(4), true, random.nextInt(3) > 0, randomMetadata(random));
            registered.put(address, instance);
            client.registers("orders", instance);
        }
    }

    private static List<Instance> expected(Collection<Instance> all, View view) {
        List<Instance> list = new ArrayList<>(all);
        list.removeIf(
                each -> !view.clusters().isEmpty() && !each.key().cluster().equals("east"));
        List<Instance> matching = new ArrayList<>(list);
        view.metadata()
                .forEach((key, value) ->
                        matching.removeIf(each -> !value.equals(each.metadata().get(key))));
        if (!view.prefersMetadata() || matching.stream().anyMatch(each -> each.isHealthy() && each.weight() > 0)) {
            list.retainAll(matching);
        }
        if (view.healthyOnly() && list.stream().anyMatch(Instance::isHealthy)) {
            list.removeIf(each -> !each.isHealthy());
        }
        return list;
    }
}
