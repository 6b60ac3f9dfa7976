// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.linearizability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Streams;
import com.google.common.io.Files;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.grpc.StatusRuntimeException;
import io.roster.it.fixture.Timeouts;
import io.roster.it.linearizability.Network.Kind;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Faults of disks and of snapshot transfers, for a cluster of three. The seed decides whom they hit, at which byte and
 * for how long. Each ends with a check that the cluster has recovered, because a later restart could hide that it has
 * not. Used by one thread.
 *
 * @param note records an event
 */
record StorageFaults(Cluster cluster, Random random, Consumer<String> note) {

    private static final int MIB = 1 << 20;

    /** Enough for a snapshot on each member, and for the end of the log's first file. */
    private static final int LARGE_WRITES = 18;

    /** Equal contents are in a snapshot only once. */
    private static final int SNAPSHOT_MIB = 4;

    private static final long CALL_TIMEOUT_MS = 5_000;

    enum Fault {
        /** The leader stops while all disks are full, and starts again on its full disk. */
        FULL_DISKS,
        /** A member without data dies while it receives the snapshot, and starts without data again. */
        JOINING_MEMBER_DIES,
        /** A member that is far behind dies while it receives the snapshot. */
        RECEIVER_DIES,
        SENDER_DIES,
        DAMAGED_SNAPSHOT;

        /** Neighboring seeds have different ones, so that a short run has them all. */
        static Fault of(long seed) {
            return values()[Math.floorMod(seed, values().length)];
        }
    }

    /** Returns when the fault has ended, and each member accepts writes again. */
    void inject(Fault fault) throws Exception {
        awaitWritesAndVoters();
        Member leader = awaitLeader();
        List<Member> followers =
                cluster.members().stream().filter(each -> !each.equals(leader)).toList();
        Member follower = followers.get(random.nextInt(followers.size()));
        note.accept("%s, with the leader %s and the follower %s".formatted(fault, leader, follower));
        switch (fault) {
            case FULL_DISKS -> electOnFullDisks(leader);
            case JOINING_MEMBER_DIES, RECEIVER_DIES -> {
                boolean isEmptied = fault == Fault.JOINING_MEMBER_DIES;
                fallBehind(follower, isEmptied, leader);
                killDuringTransfer(follower, follower);
                if (isEmptied) {
                    empty(follower);
                }
                follower.start(() -> {});
            }
            case SENDER_DIES -> {
                fallBehind(follower, random.nextBoolean(), leader);
                Member sender = awaitLeader();
                killDuringTransfer(follower, sender);
                sender.start(() -> {});
            }
            case DAMAGED_SNAPSHOT -> {
                fallBehind(follower, random.nextBoolean(), leader);
                damage(newestSnapshot(awaitLeader()).orElseThrow());
                follower.start(() -> {});
            }
        }
        cluster.awaitMembers();
        awaitWritesAndVoters();
        for (Member member : cluster.members()) {
            await(member + " has no files of transfers")
                    .atMost(Timeouts.EVENT)
                    .untilAsserted(() -> assertThat(files(member))
                            .noneMatch(file -> file.getName().matches("snapshot-.*|sm\\.tmp.*")));
        }
        note.accept("the cluster has recovered");
    }

    private void electOnFullDisks(Member leader) throws Exception {
        keepDisksFull(0);
        leader.stop();
        keepDisksFull(random.nextInt(4_000, 7_000));
        leader.start(() -> note.accept(leader + " serves with a full disk"));
        leader.awaitChanges();
        keepDisksFull(random.nextInt(2_000));
        boolean isRestarted = random.nextBoolean();
        if (isRestarted) {
            note.accept("all members stop");
            cluster.members().forEach(Member::stop);
            cluster.awaitMembers();
        }
        for (Member member : cluster.members()) {
            member.disk().free();
            member.start(() -> {});
        }
    }

    private void keepDisksFull(int lengthMs) throws InterruptedException {
        for (int ms = 0; ms <= lengthMs; ms += 50) {
            cluster.members().forEach(member -> member.disk().fill());
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    /** Stops a member, and lets the others write until it needs their snapshot. */
    private void fallBehind(Member member, boolean isEmptied, Member writer) throws Exception {
        member.stop();
        member.awaitChanges();
        if (isEmptied) {
            empty(member);
        }
        for (int i = 0; i < LARGE_WRITES; i++) {
            publish(
                    writer,
                    "large-" + i % SNAPSHOT_MIB,
                    Integer.toString(i % SNAPSHOT_MIB).repeat(MIB));
        }
        for (Member other : cluster.members()) {
            await(other + " has a snapshot")
                    .atMost(Timeouts.PROCESS)
                    .until(() -> other.equals(member)
                            || newestSnapshot(other).map(File::length).orElse(0L) > SNAPSHOT_MIB * MIB);
        }
    }

    /** Starts the receiver. The victim vanishes from the network at a random byte of the transfer, and stops. */
    private void killDuringTransfer(Member receiver, Member victim) throws Exception {
        int bytes = random.nextInt(MIB / 2, SNAPSHOT_MIB * MIB);
        BiPredicate<String, String> links = (from, to) -> from.equals(victim.name()) || to.equals(victim.name());
        CompletableFuture<Runnable> cut = new CompletableFuture<>();
        Network network = cluster.network();
        network.afterBytesTo(receiver.name(), bytes, () -> cut.complete(network.disturb(Kind.RESET, links)));
        receiver.start(() -> {});
        Runnable reconnect = cut.get(Timeouts.PROCESS.toSeconds(), TimeUnit.SECONDS);
        note.accept("%s dies after %d bytes to %s".formatted(victim, bytes, receiver));
        victim.abortStart();
        victim.stop();
        victim.awaitChanges();
        TimeUnit.MILLISECONDS.sleep(random.nextInt(3_000));
        reconnect.run();
    }

    private void damage(File snapshot) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(snapshot, "rw")) {
            long offset = random.nextLong(file.length());
            note.accept("byte %d of %s is damaged".formatted(offset, snapshot));
            file.seek(offset);
            int value = file.read();
            file.seek(offset);
            file.write(value ^ 1);
        }
    }

    private static void empty(Member member) throws IOException {
        MoreFiles.deleteRecursively(member.data(), RecursiveDeleteOption.ALLOW_INSECURE);
    }

    /** Ratis writes the checksum file after the snapshot. */
    private static Optional<File> newestSnapshot(Member member) {
        return files(member)
                .filter(file -> file.getName().matches("snapshot\\.\\d+_\\d+") && new File(file + ".md5").exists())
                .max(Comparator.comparingLong(
                        file -> Long.parseLong(file.getName().replaceAll(".*_", ""))));
    }

    /** Unlike a walk, this does not fail if the server deletes a file meanwhile. */
    private static Stream<File> files(Member member) {
        Path durable = member.data().resolve("durable");
        return Streams.stream(Files.fileTraverser().breadthFirst(durable.toFile()));
    }

    private Member awaitLeader() {
        return await("a leader")
                .pollDelay(Duration.ZERO)
                .atMost(Timeouts.PROCESS)
                .until(cluster::leader, Optional::isPresent)
                .orElseThrow();
    }

    private void awaitWritesAndVoters() {
        for (Member member : cluster.members()) {
            publish(member, "recovered", member.name());
        }
        await("all members vote").atMost(Timeouts.PROCESS).until(cluster::doAllMembersVote);
    }

    private static void publish(Member member, String key, String content) {
        await(member + " accepts a write")
                .pollDelay(Duration.ZERO)
                .atMost(Timeouts.PROCESS)
                .ignoreException(StatusRuntimeException.class)
                .untilAsserted(() -> {
                    var unused = new Calls(member, CALL_TIMEOUT_MS, "").publish(key, content);
                });
    }
}
