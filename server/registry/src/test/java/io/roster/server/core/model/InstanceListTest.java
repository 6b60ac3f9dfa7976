// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.TestRegistry;
import io.roster.server.property.Property;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Instance lists are built when they are first read. A list read late must equal a list read at once. */
class InstanceListTest {

    @Test
    void aListReadLateIsThatOfItsRevision() {
        TestRegistry node = TestRegistry.withOneLoop();
        StreamClient a = node.provider("a");
        for (int port = 1; port <= 100; port++) {
            a.registers("orders", "10.0.0.1:" + port);
        }
        node.settle();
        ServiceSnapshot hundred = node.registry().snapshot(InstanceText.service("orders"));
        a.deregisters("orders", "10.0.0.1:50");
        node.settle();
        ServiceSnapshot fewer = node.registry().snapshot(InstanceText.service("orders"));
        a.registers("orders", InstanceText.at("10.0.0.1:50").withWeight(7));
        node.settle();
        ServiceSnapshot weighted = node.registry().snapshot(InstanceText.service("orders"));

        assertThat(weighted.find(InstanceText.key("10.0.0.1:50"))).hasFieldOrPropertyWithValue("weight", 7.0);
        assertThat(fewer.find(InstanceText.key("10.0.0.1:50"))).isNull();
        assertThat(fewer.all().instances()).hasSize(99);
        assertThat(weighted.all().instances()).hasSize(100);
        assertThat(hundred.all().instances()).hasSize(100);
        assertThat(hundred.find(InstanceText.key("10.0.0.1:50"))).hasFieldOrPropertyWithValue("weight", 1.0);
    }

    @Test
    void aListReadAtAnyTimeEqualsTheModel() {
        Property.check(20, values -> {
            TestRegistry node = TestRegistry.withOneLoop();
            StreamClient a = node.provider("a");
            Random random = new Random(values.nextLong());
            TreeMap<InstanceKey, Instance> model = new TreeMap<>();
            Map<ServiceSnapshot, List<Instance>> unread = new LinkedHashMap<>();
            for (int step = 0; step < 300; step++) {
                for (int i = random.nextInt(4); i >= 0; i--) {
                    change(a, random, model);
                }
                node.settle();
                unread.put(node.registry().snapshot(InstanceText.service("orders")), new ArrayList<>(model.values()));
                if (random.nextInt(20) == 0) {
                    assertAsModelled(unread, random);
                    unread.clear();
                }
            }
            assertAsModelled(unread, random);
        });
    }

    private static void change(StreamClient a, Random random, Map<InstanceKey, Instance> model) {
        String address = "10.0.0." + random.nextInt(3) + ':' + (1 + random.nextInt(40));
        InstanceKey key = InstanceText.key(address);
        if (random.nextInt(3) == 0) {
            if (model.remove(key) != null) {
                a.deregisters("orders", address);
            }
        } else {
            Instance instance = InstanceText.at(address).withWeight(random.nextInt(3));
            model.put(key, instance);
            a.registers("orders", instance);
        }
    }

    private static void assertAsModelled(Map<ServiceSnapshot, List<Instance>> unread, Random random) {
        List<Map.Entry<ServiceSnapshot, List<Instance>>> shuffled = new ArrayList<>(unread.entrySet());
        Collections.shuffle(shuffled, random);
        shuffled.forEach(each -> {
            SelectedInstances listing = each.getKey().all();
            each.getValue()
                    .forEach(instance ->
                            assertThat(each.getKey().find(instance.key())).isEqualTo(instance));
            assertThat(listing.instances()).isEqualTo(each.getValue());
            assertThat(listing.total()).isEqualTo(each.getValue().size());
            assertThat(listing.digest())
                    .isEqualTo(
                            each.getValue().stream().mapToLong(Instance::digest).sum());
        });
    }
}
