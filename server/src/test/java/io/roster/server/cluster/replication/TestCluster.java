// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import io.roster.proto.cluster.v1.FormerClaims;
import io.roster.proto.storage.v1.Record;
import io.roster.server.client.EarlierState;
import io.roster.server.cluster.member.ClusterConfig;
import io.roster.server.cluster.member.Member;
import io.roster.server.cluster.member.MemberList;
import io.roster.server.cluster.replication.ManualNetwork.Fault;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.TrafficSettings;
import io.roster.server.fixture.TestNode;
import io.roster.server.security.AccessControl;
import io.roster.server.storage.warmstart.RestoredNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Several members in one thread, on a network and clocks that the test controls. */
final class TestCluster {

    static final long LOSS_GRACE_MS = 15_000;
    static final long PARTITION_GRACE_MS = 20_000;

    static final long DEREGISTRATION_WAIT_MS = 2_500;

    private static final TrafficSettings TRAFFIC =
            new TrafficSettings(DEREGISTRATION_WAIT_MS, TrafficSettings.NONE.zones(), TrafficSettings.NONE.addresses());

    /** The clocks of the members differ by hours. */
    private static final long CLOCK_ERROR_MS = 12 * 3_600_000;

    private static final long STARTUP_GRACE_MS = 10_000;
    private static final long STEP_MS = 100;
    private static final int MAX_WAIT_MS = 100;

    private final ManualNetwork network = new ManualNetwork();
    private final List<Member> members;
    private final List<@Nullable TestNode> nodes = new ArrayList<>();
    private final List<@Nullable Membership> memberships = new ArrayList<>();
    private final Set<TestNode> paused = new HashSet<>();
    private final Random random;
    private long epoch = 100;

    TestCluster(int size, Random random) {
        this.random = random;
        this.members = IntStream.range(0, size)
                .mapToObj(i -> new Member("10.1.1.1", 7_000 + i))
                .toList();
        for (int i = 0; i < size; i++) {
            nodes.add(null);
            memberships.add(null);
        }
        for (int i = 0; i < size; i++) {
            start(i);
        }
        pass(2_000);
    }

    int size() {
        return members.size();
    }

    Random random() {
        return random;
    }

    ManualNetwork network() {
        return network;
    }

    /** The node of a member that runs. */
    TestNode node(int i) {
        TestNode node = nodes.get(i);
        if (node == null) {
            throw new AssertionError("member " + i + " does not run");
        }
        return node;
    }

    Membership membership(int i) {
        Membership membership = memberships.get(i);
        if (membership == null) {
            throw new AssertionError("member " + i + " does not run");
        }
        return membership;
    }

    boolean isRunning(int i) {
        return nodes.get(i) != null;
    }

    void start(int i) {
        startRestoring(i, node -> {});
    }

    /** Starts a member that restores the state of its earlier run. */
    void startRestoring(int i, Consumer<TestNode> restore) {
        start(i, 0, restore, Map.of());
    }

    /** What a member has on its disk. */
    record Disk(List<Record> own, Map<String, List<FormerClaims>> others) {

        static final Disk EMPTY = new Disk(List.of(), Map.of());
    }

    /** Lets a member save its state now. */
    Disk save(int i) {
        var own = node(i).registry().records();
        node(i).settle();
        return new Disk(
                RestoredNode.save(own.join()),
                membership(i).view().copies().stream()
                        .collect(Collectors.toMap(
                                copy -> copy.head().getMember(), copy -> ImmutableList.copyOf(copy.messages()))));
    }

    /** Starts a member with what it has saved, and with a startup grace. */
    void start(int i, Disk disk) {
        start(i, STARTUP_GRACE_MS, node -> RestoredNode.restore(disk.own(), node), disk.others());
    }

    private void start(int i, long startupGraceMs, Consumer<TestNode> restore, Map<String, List<FormerClaims>> others) {
        Member self = members.get(i);
        TestNode node = new TestNode(
                1 + random.nextInt(3), Limits.DEFAULT, startupGraceMs, epoch++, restore, EarlierState.UNKNOWN, TRAFFIC);
        node.loops().setWallClock(random.nextLong(-CLOCK_ERROR_MS, CLOCK_ERROR_MS));
        Membership membership = newMembership(self, node);
        nodes.set(i, node);
        memberships.set(i, membership);
        network.add(self, membership);
        membership.start(others);
    }

    private Membership newMembership(Member self, TestNode node) {
        List<Member> others =
                members.stream().filter(member -> !member.equals(self)).toList();
        return new Membership(
                new MemberList(self, others),
                new ClusterConfig(
                        "",
                        self.host(),
                        self.port() + 1_000,
                        self.port() + 2_000,
                        LOSS_GRACE_MS,
                        PARTITION_GRACE_MS,
                        Map.of()),
                node.registry(),
                node.clients(),
                node.node().polled(),
                other -> network.from(self, other),
                "1",
                AccessControl.off(),
                () -> "",
                () -> 0,
                () -> false,
                refused -> {},
                (member, from, refusal) -> {});
    }

    /** Starts a second server with the name of a member that runs; returns what it knows. */
    Membership startTwin(int i) {
        Member self = members.get(i);
        TestNode node = new TestNode(1, Limits.DEFAULT, 0, epoch++, unused -> {});
        Membership twin = newMembership(self, node);
        nodes.add(node);
        twin.start(Map.of());
        return twin;
    }

    /** The process of a member ends without a word. */
    void kill(int i) {
        network.remove(members.get(i));
        nodes.set(i, null);
        memberships.set(i, null);
    }

    /** Changes the members that a server knows. */
    void tellMembers(int i, int... others) {
        membership(i)
                .update(new MemberList(
                        members.get(i),
                        Arrays.stream(others).mapToObj(members::get).toList()));
    }

    void cut(int one, int other, boolean isCut) {
        disturb(one, other, isCut ? Fault.CUT : Fault.NONE);
        disturb(other, one, isCut ? Fault.CUT : Fault.NONE);
    }

    /** Disturbs the calls that one member makes to another one. */
    void disturb(int from, int to, Fault fault) {
        network.disturb(members.get(from), members.get(to), fault);
    }

    /** Whether both members work, and the first one can call the second one. */
    boolean canCall(int from, int to) {
        return works(from) && works(to) && network.fault(members.get(from), members.get(to)) == Fault.NONE;
    }

    /** The process of a member stands still, or goes on. What is sent to it meanwhile arrives late. */
    void pause(int i, boolean isPaused) {
        if (isPaused) {
            paused.add(node(i));
        } else {
            paused.remove(node(i));
        }
    }

    /** Whether a member runs and is not paused. */
    boolean works(int i) {
        return isRunning(i) && !paused.contains(node(i));
    }

    /** Runs one thing after the other in random order until a condition is true. Time passes when nothing else can run. */
    void runUntil(BooleanSupplier condition) {
        int waitedMs = 0;
        while (!condition.getAsBoolean()) {
            boolean more = network.deliver(random);
            TestNode node = nodes.get(random.nextInt(nodes.size()));
            if (node != null) {
                more |= node.loops().step(random);
            }
            if (!more
                    && nodes.stream()
                            .noneMatch(each -> each != null && each.loops().step(random))) {
                assertThat(waitedMs++).as("waited, in ms").isLessThan(MAX_WAIT_MS);
                advance(1);
            }
        }
    }

    private void advance(long ms) {
        for (TestNode node : nodes) {
            if (node != null && paused.contains(node)) {
                node.loops().skip(ms);
            } else if (node != null) {
                node.advance(ms);
            }
        }
    }

    /** Runs everything in random order until all members have received the changes. */
    void settle() {
        runAll();
        // A member may wait so long for more changes that it can send together.
        advance(1);
        runAll();
    }

    /** Runs everything that can run now, in random order. */
    private void runAll() {
        boolean more = true;
        while (more) {
            more = network.deliver(random);
            for (TestNode node : nodes) {
                if (node != null && !paused.contains(node)) {
                    more |= node.loops().step(random);
                }
            }
        }
    }

    /** Advances the clocks of all members. */
    void pass(long ms) {
        for (long passed = 0; passed < ms; passed += STEP_MS) {
            runAll();
            advance(STEP_MS);
        }
        settle();
    }
}
