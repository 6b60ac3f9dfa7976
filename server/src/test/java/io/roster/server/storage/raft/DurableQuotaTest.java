// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.client.PrincipalQuota;
import io.roster.server.core.command.DrainCommand;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.command.DurableCommand.RemoveOverride;
import io.roster.server.core.command.DurableCommand.SwapOverride;
import io.roster.server.core.command.Requester;
import io.roster.server.core.model.AttributedOverride;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.OverrideLimits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.TestLimits;
import io.roster.server.fixture.TestNode;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** With 200 overrides in all, of which the writers of a namespace may fill half. */
class DurableQuotaTest {

    private static final Requester WRITER = new Requester(Requester.Kind.WRITER, "app");
    private static final Requester OPERATOR = new Requester(Requester.Kind.NAMESPACE_OPERATOR, "ann");
    private static final Requester ADMIN = new Requester(Requester.Kind.SERVER_OPERATOR, "admin");

    private static final InstanceOverride WEIGHTED = new InstanceOverride(null, 2.0, null);
    private static final InstanceOverride DISABLED = new InstanceOverride(false, null, null);

    private static final ServiceName ORDERS = InstanceText.service("orders");

    private final TestNode node = new TestNode(
            1,
            TestLimits.with(new OverrideLimits(200, 60_000), new MemoryLimits(1 << 20, 1 << 20, 1 << 24, Budget.MOST)));
    private final DurableStore store = DurableStore.inMemory(node.registry(), node.clients());
    private final DurableCommands commands =
            new DurableCommands(store, node.registry(), new PrincipalQuota(1, Limits.DEFAULT.instances() / 2, 1, 1));

    private int lastPort;

    @Test
    void aNamespaceLeavesDrainedInstancesToTheOthers() {
        assertThat(fill(() -> drain(in("a"), OPERATOR))).isEqualTo(175 + ReservedPlaces.PER_NAMESPACE);
        assertThat(fill(() -> drain(in("b"), OPERATOR))).isEqualTo(13 + ReservedPlaces.PER_NAMESPACE);
    }

    @Test
    void aNamespaceLeavesHeldDrainsToTheOthers() {
        assertThat(fill(() -> hold("a", OPERATOR))).isBetween(437, 437 + ReservedPlaces.PER_NAMESPACE);
        assertThat(fill(() -> hold("b", OPERATOR))).isGreaterThanOrEqualTo(46);
    }

    @Test
    void aWriterLeavesOverridesToItsHookItsOperatorAndOtherNamespaces() {
        assertThat(fill(() -> swap(in("a"), WEIGHTED, WRITER))).isEqualTo(100);
        assertThat(fill(() -> swap(in("a"), DISABLED, WRITER))).isEqualTo(54);
        assertThat(fill(() -> swap(in("a"), WEIGHTED, OPERATOR))).isEqualTo(21);
        assertThat(fill(() -> swap(in("b"), WEIGHTED, WRITER))).isEqualTo(19);
    }

    @Test
    void aTeamTakesInstancesOutOfTrafficWhenOthersHoldEverything() {
        node.provider("orders").registers("orders", "10.0.0.1:80");
        fill(() -> swap(in("a"), DISABLED, ADMIN));
        fill(() -> drain(in("a"), Requester.SERVER));
        fill(() -> hold("a", Requester.SERVER));

        assertThat(fill(() -> swap(ORDERS, WEIGHTED, WRITER))).isZero();
        assertThat(fill(() -> swap(ORDERS, DISABLED, WRITER))).isEqualTo(ReservedPlaces.PER_NAMESPACE);
        assertThat(isApplied(hold(ORDERS.namespace(), OPERATOR))).isTrue();
        assertThat(fill(() -> drain(ORDERS, OPERATOR))).isEqualTo(ReservedPlaces.PER_NAMESPACE - 1);

        undrainAll(ORDERS.namespace());
        assertThat(fill(() -> drain(ORDERS, OPERATOR))).isEqualTo(ReservedPlaces.PER_NAMESPACE - 1);
    }

    @Test
    void anOperatorOfTheWholeServerCanAlwaysDrain() {
        fill(() -> drain(in("a"), Requester.SERVER));
        fill(() -> hold("", Requester.SERVER));

        assertThat(isApplied(drain(in("a"), ADMIN))).isTrue();
        assertThat(isApplied(hold("", ADMIN))).isTrue();
    }

    @Test
    void aMigrationCanDisableUpToTheWholeLimit() {
        assertThat(fill(() -> swap(in("a"), WEIGHTED, Requester.SERVER))).isGreaterThan(100);
        fill(() -> swap(in("a"), DISABLED, Requester.SERVER));

        assertThat(store.budgets().overrides().used()).isEqualTo(200);
    }

    @Test
    void chargesEqualWhatTheRegistryCountsAndEndWithTheData() {
        Budget heap = node.registry().budgets().heap();
        Budget bytes = node.registry().budgets().bytes();
        assertThat(isApplied(swap(in("a"), WEIGHTED, WRITER))).isTrue();
        InstanceKey key = InstanceText.key("10.0.0.1:" + lastPort);
        assertThat(isApplied(drain(in("a"), OPERATOR))).isTrue();

        assertThat(bytes.byCaller()).containsOnly(Map.entry(Budget.namespace("a"), bytes.used()));
        assertThat(heap.used(Budget.namespace("a"))).isGreaterThan(bytes.used());

        undrainAll("a");
        assertThat(isApplied(write(new RemoveOverride(in("a"), key, null), OPERATOR)))
                .isTrue();
        assertThat(heap.byCaller()).isEmpty();
        assertThat(store.budgets().overrides().used()).isZero();
        assertThat(store.budgets().drained().used()).isZero();
    }

    /** Returns how many commands were applied before a limit rejected one. */
    private int fill(Supplier<CompletableFuture<?>> next) {
        int applied = 0;
        try {
            while (applied < 1_000 && isApplied(next.get())) {
                applied++;
            }
        } catch (RegistryException full) {
            assertThat(full.code()).isEqualTo(RegistryException.Code.RESOURCE_EXHAUSTED);
        }
        return applied;
    }

    private boolean isApplied(CompletableFuture<?> result) {
        node.settle();
        assertThat(result).isDone();
        Throwable failure = result.handle((done, thrown) -> thrown).join();
        if (failure != null) {
            assertThat(Futures.cause(failure)).hasMessageContaining("limit of");
        }
        return failure == null;
    }

    private CompletableFuture<?> swap(ServiceName service, InstanceOverride values, Requester by) {
        var next = new AttributedOverride(values, AttributedOverride.NONE.origins());
        return write(new SwapOverride(service, nextKey(), AttributedOverride.NONE, next), by);
    }

    private <T extends @Nullable Object> CompletableFuture<?> write(DurableCommand<T> command, Requester by) {
        return Futures.<T>applied(ack -> commands.writeFor(command, by, 0, ack));
    }

    private CompletableFuture<?> drain(ServiceName service, Requester by) {
        Drain drain = Drain.of(Drain.Selector.INSTANCE, Drain.Scope.ALL);
        return commands.drains()
                .execute(
                        new DrainCommand(DrainCommand.Action.START, drain, Map.of(service, Set.of(nextKey())), null),
                        by);
    }

    private CompletableFuture<?> hold(String namespace, Requester by) {
        var zone = new Drain.Selector(Drain.By.ZONE, "zone-" + ++lastPort);
        Drain drain = new Drain(zone, new Drain.Scope(namespace, "", ""), "ann", "", 1, true, false);
        return commands.drains().execute(new DrainCommand(DrainCommand.Action.START, drain, Map.of(), null), by);
    }

    private void undrainAll(String namespace) {
        Drain all = Drain.of(Drain.Selector.INSTANCE, new Drain.Scope(namespace, "", ""));
        var end = new DrainCommand(DrainCommand.Action.END, all, Map.of(), null);
        assertThat(isApplied(commands.drains().execute(end, OPERATOR))).isTrue();
    }

    private InstanceKey nextKey() {
        return InstanceText.key("10.0.0.1:" + ++lastPort);
    }

    private static ServiceName in(String namespace) {
        return new ServiceName(namespace, ORDERS.group(), ORDERS.name());
    }
}
