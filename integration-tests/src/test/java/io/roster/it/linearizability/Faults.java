// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.linearizability;

import static io.roster.it.linearizability.Network.LISTENERS;

import io.roster.it.linearizability.Network.Kind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The faults of one run. Each begins before the one before it has ended, and most hit the leader. The seed decides their
 * kinds and times; who leads then is up to the cluster. Used by one thread; each fault has a thread of its own.
 */
final class Faults implements AutoCloseable {

    private static final int COUNT = 6;
    private static final int MAX_GAP_MS = 1_200;

    /** Followers wait 1 to 1.8 s for their leader. So some faults cause an election, and some go unnoticed. */
    private static final int MIN_LENGTH_MS = 500;

    private static final int MAX_LENGTH_MS = 3_500;

    private static final int MAX_ELECTION_MS = 6_000;
    private static final int LEADER_CHECK_MS = 200;

    private final Cluster cluster;
    private final Network network;
    private final Random random;
    private final LongSupplier nowUs;
    private final Tasks tasks = Tasks.sideBySide();
    private final List<String> events = new CopyOnWriteArrayList<>();

    private enum Fault {
        /** It reaches no other member. */
        PARTITION,
        /** The same, and after a while all listeners can reach only this member. */
        PARTITION_WITH_LISTENERS,
        /** The leader reaches no other member until they have elected another one. What it has sent is lost. */
        FAILOVER,
        /** It receives nothing from the members, but they receive its data. */
        NO_INPUT,
        NO_OUTPUT,
        /** It does not reach one other member. */
        BROKEN_LINK,
        SLOW_LINKS,
        /** It vanishes without a word and returns later. A server in this JVM still closes its files in order. */
        CRASH,
        RESTART,
        TRANSFER_LEADER
    }

    private enum MemberChange {
        NONE,
        ADD,
        REMOVE,
        ADD_THEN_REMOVE,
        REMOVE_THEN_ADD
    }

    Faults(Cluster cluster, Random random, LongSupplier nowUs) {
        this.cluster = cluster;
        this.network = cluster.network();
        this.random = random;
        this.nowUs = nowUs;
    }

    /** Returns when all faults have ended, and all members serve. */
    void inject() throws Exception {
        int behindAt = random.nextInt(COUNT);
        int failoverAt = (behindAt + random.nextInt(1, COUNT)) % COUNT;
        // A stale read needs a member that is behind, and a lost write needs a new leader. So each run has both.
        Map<Integer, Fault> certain = Map.of(behindAt, Fault.PARTITION_WITH_LISTENERS, failoverAt, Fault.FAILOVER);
        int changeAt = random.nextInt(COUNT / 2);
        for (int i = 0; i < COUNT; i++) {
            Random own = new Random(random.nextLong());
            Fault fault = certain.getOrDefault(i, pick(List.of(Fault.values()), random));
            int lengthMs = random.nextInt(MIN_LENGTH_MS, MAX_LENGTH_MS);
            tasks.start(() -> cause(fault, lengthMs, own));
            if (i == changeAt) {
                Random ofChange = new Random(random.nextLong());
                tasks.start(() -> changeMembers(ofChange));
            }
            TimeUnit.MILLISECONDS.sleep(random.nextInt(Math.min(lengthMs, MAX_GAP_MS)));
        }
        tasks.awaitAll();
        cluster.awaitMembers();
    }

    /** Returns when the fault has ended, and the cluster has recovered. */
    void inject(StorageFaults.Fault fault) throws Exception {
        new StorageFaults(cluster, new Random(random.nextLong()), this::note).inject(fault);
    }

    /** What has happened, and when. */
    @Override
    public String toString() {
        return String.join("\n", events);
    }

    @Override
    public void close() {
        tasks.close();
    }

    private void cause(Fault fault, int lengthMs, Random own) throws InterruptedException {
        Member target = fault == Fault.FAILOVER ? awaitLeader(any -> true).orElse(target(own)) : target(own);
        Member other = pick(
                cluster.members().stream().filter(each -> !each.equals(target)).toList(), own);
        String name = target.name();
        BiPredicate<String, String> output = (from, to) -> from.equals(name) && !to.equals(LISTENERS);
        BiPredicate<String, String> input = (from, to) -> output.test(to, from);
        BiPredicate<String, String> links = input.or(output);
        note("%s of %s for %d ms".formatted(fault, target, lengthMs));
        switch (fault) {
            case PARTITION -> disturb(own.nextBoolean() ? Kind.HOLD : Kind.RESET, links, lengthMs);
            case PARTITION_WITH_LISTENERS -> {
                tasks.start(() -> disturb(Kind.HOLD, links, lengthMs));
                int delayMs = own.nextInt(lengthMs / 2);
                TimeUnit.MILLISECONDS.sleep(delayMs);
                note("listeners move to " + target);
                disturb(Kind.RESET, (from, to) -> from.equals(LISTENERS) && !to.equals(name), lengthMs - delayMs);
            }
            case FAILOVER -> {
                Runnable endHold = network.disturb(Kind.HOLD, links);
                note("the next leader is " + awaitLeader(next -> !next.equals(target)));
                Runnable endReset = network.disturb(Kind.RESET, links);
                endHold.run();
                endReset.run();
            }
            case NO_INPUT -> disturb(Kind.HOLD, input, lengthMs);
            case NO_OUTPUT -> disturb(Kind.HOLD, output, lengthMs);
            case BROKEN_LINK ->
                disturb(Kind.HOLD, links.and((from, to) -> List.of(from, to).contains(other.name())), lengthMs);
            case SLOW_LINKS -> disturb(Kind.DELAY, links, lengthMs);
            case CRASH -> {
                Runnable end = network.disturb(Kind.RESET, (from, to) -> from.equals(name));
                target.stop();
                TimeUnit.MILLISECONDS.sleep(lengthMs);
                end.run();
                restart(target);
            }
            case RESTART -> restart(target);
            case TRANSFER_LEADER -> cluster.transferLeader(other);
        }
    }

    /** Two of three faults hit the leader, if there is one. */
    private Member target(Random own) {
        Member any = pick(cluster.members(), own);
        return own.nextInt(3) == 0
                ? any
                : cluster.leader().filter(cluster.members()::contains).orElse(any);
    }

    /** Empty if none is elected in time, which other faults may prevent. */
    private Optional<Member> awaitLeader(Predicate<Member> isWanted) throws InterruptedException {
        long endUs = nowUs.getAsLong() + TimeUnit.MILLISECONDS.toMicros(MAX_ELECTION_MS);
        while (nowUs.getAsLong() < endUs) {
            Optional<Member> leader =
                    cluster.leader().filter(cluster.members()::contains).filter(isWanted);
            if (leader.isPresent()) {
                return leader;
            }
            TimeUnit.MILLISECONDS.sleep(LEADER_CHECK_MS);
        }
        return Optional.empty();
    }

    private void disturb(Kind kind, BiPredicate<String, String> selects, int lengthMs) throws InterruptedException {
        Runnable end = network.disturb(kind, selects);
        TimeUnit.MILLISECONDS.sleep(lengthMs);
        end.run();
    }

    private void restart(Member member) {
        member.stop();
        // A removed server would wait for the others to accept it.
        if (cluster.members().contains(member)) {
            member.start(() -> note(member + " serves again"));
        }
    }

    private void changeMembers(Random own) throws Exception {
        MemberChange change = pick(List.of(MemberChange.values()), own);
        if (change == MemberChange.ADD || change == MemberChange.ADD_THEN_REMOVE) {
            add(own);
        }
        if (change != MemberChange.NONE && change != MemberChange.ADD) {
            Member target = target(own);
            note("removing " + target);
            cluster.remove(target, own);
            note("removed " + target);
        }
        if (change == MemberChange.REMOVE_THEN_ADD) {
            add(own);
        }
    }

    private void add(Random own) throws Exception {
        note("adding the spare server");
        cluster.addSpare(own);
        note("the spare server serves");
    }

    private void note(String event) {
        events.add("%6d ms %s".formatted(nowUs.getAsLong() / 1_000, event));
    }

    private static <T> T pick(List<T> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
