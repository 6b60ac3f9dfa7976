// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Instance;
import io.roster.server.core.model.SelectedInstances;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.TestRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The protection threshold. If too few instances are healthy, clients get all, so that the healthy ones are not
 * overloaded.
 */
class ProtectionTest {

    private static final View HEALTHY = View.of(List.of(), true);

    private final TestRegistry node = TestRegistry.withOneLoop();
    private final StreamClient a = node.provider("a");

    @Test
    void aHealthyOnlyViewHasNoUnhealthyInstances() {
        register("10.0.0.1:80", true);
        register("10.0.0.2:80", false);
        SelectedInstances healthy = node.snapshot("orders").select(HEALTHY);
        assertThat(InstanceText.texts(healthy.instances())).containsExactly("10.0.0.1:80");
        assertThat(healthy.isProtected()).isFalse();
        assertThat(healthy.healthy()).isEqualTo(1);
        assertThat(healthy.total()).isEqualTo(2);
    }

    @Test
    void atTheThresholdAllInstancesAreListedAndTheListIsProtected() {
        node.operator().setsThreshold("orders", 0.5);
        register("10.0.0.1:80", true);
        register("10.0.0.2:80", false);
        SelectedInstances healthy = node.snapshot("orders").select(HEALTHY);
        assertThat(InstanceText.texts(healthy.instances())).containsExactly("10.0.0.1:80", "10.0.0.2:80 unhealthy");
        assertThat(healthy.isProtected()).isTrue();
        assertThat(node.snapshot("orders").all().isProtected()).isTrue();
    }

    @Test
    void aboveTheThresholdOnlyHealthyInstancesAreListed() {
        node.operator().setsThreshold("orders", 0.5);
        register("10.0.0.1:80", true);
        register("10.0.0.2:80", false);
        register("10.0.0.3:80", true);
        SelectedInstances healthy = node.snapshot("orders").select(HEALTHY);
        assertThat(InstanceText.texts(healthy.instances())).containsExactly("10.0.0.1:80", "10.0.0.3:80");
        assertThat(healthy.isProtected()).isFalse();
    }

    @Test
    void anEmptyServiceIsNotProtected() {
        node.operator().setsThreshold("orders", 1);
        node.settle();
        assertThat(node.snapshot("orders").all().isProtected()).isFalse();
    }

    @Test
    void eachClusterIsProtectedSeparately() {
        node.operator().setsThreshold("orders", 0.4);
        register("10.0.0.1:80/east", false);
        register("10.0.0.2:80/west", true);
        assertThat(node.snapshot("orders").all().isProtected()).isFalse();
        assertThat(node.snapshot("orders")
                        .select(View.of(List.of("east"), true))
                        .isProtected())
                .isTrue();
        assertThat(node.snapshot("orders")
                        .select(View.of(List.of("west"), true))
                        .isProtected())
                .isFalse();
    }

    @Test
    void aViewOfClustersHasOnlyTheirInstances() {
        register("10.0.0.1:80/east", true);
        register("10.0.0.2:80/west", true);
        register("10.0.0.3:80", true);
        SelectedInstances some = node.snapshot("orders").select(View.of(List.of("west", "DEFAULT"), false));
        assertThat(InstanceText.texts(some.instances())).containsExactly("10.0.0.2:80/west", "10.0.0.3:80");
        assertThat(some.digest())
                .isEqualTo(some.instances().stream().mapToLong(Instance::digest).sum());
    }

    @Test
    void equalViewsShareOneList() {
        register("10.0.0.1:80/east", true);
        ServiceSnapshot snapshot = node.snapshot("orders");
        assertThat(snapshot.select(View.of(List.of("b", "a"), true)))
                .isSameAs(snapshot.select(View.of(List.of("a", "b"), true)));
        assertThat(View.of(List.of(), false)).isSameAs(View.ALL);
    }

    private void register(String address, boolean healthy) {
        a.registers("orders", InstanceText.at(address).withHealthy(healthy));
        node.settle();
    }
}
