// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.cluster.member.MemberView;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.fixture.InstanceText;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The promises of guarantees.md about the lists of a cluster. Each failure names the promise that was broken. */
final class Promises {

    /** Servers have found a way to each other within this time after the last fault. */
    static final long SOON_MS = 20_000;

    private final TestCluster cluster;

    /** Whether one member can call another one, and whether it can reach it in any way. */
    private final boolean[][] calls;

    private final boolean[][] reaches;
    private final Map<ModelProgram, List<Wish>> wishes = new HashMap<>();

    /** When a link or a member has last failed or returned. */
    private long faultMs = -SOON_MS;

    /** When a member has last been out of reach for another one. */
    private long splitMs = -3 * SOON_MS;

    /** What a program wants in one service. */
    private final class Wish {

        private final String name;
        private final ServiceName service;
        private final InstanceKey key;

        /** Whether each member has listed it since it is wanted. */
        private final boolean[] wasListed = new boolean[cluster.size()];

        /** Whether each member has removed it since it is not wanted any more. */
        private final boolean[] wasRemoved = new boolean[cluster.size()];

        private boolean isWanted;
        private int changes;
        private int member;
        private long wantedMs;

        /** When the wish or the server of the program has last changed. */
        private long changedMs;

        Wish(ModelProgram program, String name) {
            this.name = name;
            this.service = InstanceText.service(name);
            this.key = InstanceText.key(program.address());
        }
    }

    Promises(TestCluster cluster) {
        this.cluster = cluster;
        this.calls = new boolean[cluster.size()][cluster.size()];
        this.reaches = new boolean[cluster.size()][cluster.size()];
        findWays();
    }

    /** Takes note of a step. */
    void note(ModelCluster model, Collection<ModelProgram> programs) {
        faultMs = findWays() ? model.nowMs() : faultMs;
        noteWishes(model.nowMs(), programs);
    }

    /** Checks what must hold at any time, also during a fault. */
    void check(ModelCluster model, Collection<ModelProgram> programs) {
        long nowMs = model.nowMs();
        noteWishes(nowMs, programs);
        for (int member = 0; member < cluster.size(); member++) {
            if (model.serves(member)) {
                checkRedirect(member, nowMs);
                for (ModelProgram program : programs) {
                    for (Wish wish : wishesOf(program)) {
                        check(member, program, wish, nowMs);
                    }
                }
            }
        }
    }

    private void check(int member, ModelProgram program, Wish wish, long nowMs) {
        boolean isListed =
                cluster.node(member).registry().snapshot(wish.service).find(wish.key) != null;
        boolean isSettled = nowMs - Math.max(faultMs, wish.changedMs) >= SOON_MS
                && reaches[member][wish.member]
                && reaches[wish.member][member];
        boolean isWhole = wish.wantedMs - splitMs >= 3 * SOON_MS;
        boolean isRemoved = !wish.isWanted && program.isAcknowledged(wish.name) && !program.mayHaveOvertaken();
        String broken = "";
        if (wish.isWanted && !isListed && isSettled) {
            broken = "a server lists each living instance whose server it can reach, directly or through others";
        } else if (wish.isWanted && !isListed && isWhole && wish.wasListed[member]) {
            broken = "while all servers can reach each other in some way, no living instance leaves a list";
        } else if (!wish.isWanted && isListed && isSettled && isWhole && isRemoved) {
            broken = "while all servers can reach each other in some way, a deregistered instance leaves all lists";
        } else if (!wish.isWanted
                && isListed
                && isWhole
                && isRemoved
                && wish.wasRemoved[member]
                && !program.hasLostSession()) {
            broken = "while all servers can reach each other in some way, a deregistered instance does not come back";
        }
        if (!broken.isEmpty()) {
            throw new AssertionError(broken + ": " + program.address() + " in " + wish.name + " on member " + member
                    + " after " + nowMs + " ms");
        }
        // If the program has changed its mind more than once, an earlier change may still be on its way.
        boolean isCertain = wish.changes <= 2 || nowMs - wish.wantedMs >= SOON_MS;
        wish.wasRemoved[member] |= isRemoved && isCertain && wish.wasListed[member] && !isListed;
        wish.wasListed[member] |= isListed && isCertain;
    }

    /** Whether all servers had found a way to each other by some time, and no link or member has changed since. */
    boolean isCalmSince(long sinceMs) {
        return sinceMs - Math.max(faultMs, splitMs) >= SOON_MS;
    }

    private void checkRedirect(int member, long nowMs) {
        if (nowMs - faultMs < SOON_MS) {
            return;
        }
        boolean asks =
                !cluster.node(member).clients().situation().redirectReason().isEmpty();
        long apart = members()
                .filter(other -> !reaches[other][member] && !reaches[member][other])
                .count();
        long together = members()
                .filter(other -> reaches[other][member] && reaches[member][other])
                .count();
        if (!asks && apart > cluster.size() / 2) {
            throw new AssertionError("a member without a way to the majority asks its clients to move: " + member);
        }
        if (asks && together > cluster.size() / 2) {
            throw new AssertionError("a member of the majority keeps its clients: " + member);
        }
    }

    /** Checks what must hold some time after the last fault. */
    void checkAtTheEnd(Collection<ModelProgram> programs) {
        assertThat(areListsTrue(programs))
                .as(() -> "after a fault, all servers list the living instances and no others: "
                        + members()
                                .mapToObj(member -> ModelCluster.SERVICES.stream()
                                        .map(cluster.node(member)::list)
                                        .toList())
                                .toList())
                .isTrue();
        assertThat(members().boxed().flatMap(member -> cluster.membership(member).view().members().stream()))
                .as("after a fault, all servers are connected directly")
                .allMatch(MemberView::isKnown);
    }

    boolean areListsTrue(Collection<ModelProgram> programs) {
        return ModelCluster.SERVICES.stream().allMatch(service -> {
            List<String> first = cluster.node(0).list(service);
            // A released SDK does not say what it has deregistered if all servers that knew it have lost their data.
            List<String> expected = programs.stream()
                    .filter(program -> program.wants(service)
                            || (program.kind() == ModelProgram.Kind.RELEASED_SDK && first.contains(program.address())))
                    .map(ModelProgram::address)
                    .toList();
            return members()
                    .allMatch(member -> cluster.node(member).list(service).equals(expected));
        });
    }

    private void noteWishes(long nowMs, Collection<ModelProgram> programs) {
        for (boolean[] from : reaches) {
            for (boolean isReached : from) {
                splitMs = isReached ? splitMs : nowMs;
            }
        }
        for (ModelProgram program : programs) {
            for (Wish wish : wishesOf(program)) {
                if (wish.isWanted != program.wants(wish.name)) {
                    wish.isWanted = !wish.isWanted;
                    wish.wantedMs = nowMs;
                    wish.changedMs = nowMs;
                    wish.changes++;
                    if (wish.isWanted) {
                        Arrays.fill(wish.wasListed, false);
                        Arrays.fill(wish.wasRemoved, false);
                    }
                }
                if (wish.member != program.member()) {
                    wish.member = program.member();
                    wish.changedMs = nowMs;
                }
            }
        }
    }

    private List<Wish> wishesOf(ModelProgram program) {
        return wishes.computeIfAbsent(
                program,
                unused -> ModelCluster.SERVICES.stream()
                        .map(name -> new Wish(program, name))
                        .toList());
    }

    /** Returns whether a link has changed. */
    private boolean findWays() {
        boolean isChanged = false;
        for (int from = 0; from < cluster.size(); from++) {
            for (int to = 0; to < cluster.size(); to++) {
                reaches[from][to] = from == to ? cluster.works(from) : cluster.canCall(from, to);
                isChanged |= calls[from][to] != reaches[from][to];
                calls[from][to] = reaches[from][to];
            }
        }
        for (int via = 0; via < cluster.size(); via++) {
            for (boolean[] from : reaches) {
                for (int to = 0; to < cluster.size(); to++) {
                    from[to] |= from[via] && reaches[via][to];
                }
            }
        }
        return isChanged;
    }

    private IntStream members() {
        return IntStream.range(0, cluster.size());
    }
}
