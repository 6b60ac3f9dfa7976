// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.proto.cluster.v1.LogCall;
import io.roster.proto.cluster.v1.LogStatus;
import io.roster.proto.cluster.v1.LogStatusRequest;
import io.roster.server.files.AtomicFiles;
import io.roster.server.files.PrivateFiles;
import io.roster.server.loop.Threads;
import io.roster.server.storage.format.FormatVersions;
import io.roster.server.storage.raft.DiskCapacity;
import io.roster.server.storage.raft.LogPeers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the other members say of their copies of the log. A command of a new version is written only when all of them have said
 * that they can apply it. If the data of one differs, people must know. Thread: any.
 */
final class OtherCopies {

    private static final Logger log = LoggerFactory.getLogger(OtherCopies.class);

    private static final long TIMEOUT_MS = 2_000;

    /** How often a server that opens its log asks the others for their versions, and the time in between. */
    private static final int ATTEMPTS = 40;

    private static final long ATTEMPT_MS = 25;

    /** The version that all members could apply once: so the majority can go on while one of them is down. */
    private static final String FILE = "common-version";

    private final LogPeers peers;
    private final Path file;

    /** The members that answer. */
    private final Map<String, LogStatus> statuses = new ConcurrentHashMap<>();

    /** Also of the members that are down, because the data must fit when they return. */
    private final Map<String, DiskCapacity> diskCapacities = new ConcurrentHashMap<>();

    private volatile int common;

    /** The members that have other data after the same entry. */
    private final Set<String> differing = new ConcurrentSkipListSet<>();

    private final AppliedDigests digests;

    /**
     * @param directory the directory of the log
     * @param digests those of this server
     */
    OtherCopies(LogPeers peers, Path directory, AppliedDigests digests) throws IOException {
        this.digests = digests;
        this.peers = peers;
        this.file = directory.resolve(FILE);
        // A full disk or a power failure may have emptied the file. Then the members ask each other again.
        String text = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
        int saved = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
        // A member that is down may have had an older release, but cannot return with it.
        this.common = Math.max(saved, FormatVersions.OLDEST_MEMBER);
    }

    /** Asks the other members. Returns at once. */
    void ask() {
        statuses.keySet().retainAll(peers.others());
        diskCapacities.keySet().retainAll(peers.others());
        differing.retainAll(peers.others());
        if (peers.size() == 1) {
            // A server that is added later must not hold up writes until it runs.
            noteCommonVersion();
        }
        LogCall question = LogCall.newBuilder()
                .setStatus(LogStatusRequest.getDefaultInstance())
                .build();
        for (String member : peers.others()) {
            var unused = peers.call(member, question, TIMEOUT_MS).whenComplete((answer, failure) -> {
                if (failure == null) {
                    statuses.put(member, answer.getStatus());
                    if (answer.getStatus().getDiskCapacity() > 0) {
                        diskCapacities.put(
                                member,
                                new DiskCapacity(
                                        answer.getStatus().getDiskCapacity(),
                                        answer.getStatus().getRecentDiskCapacity()));
                    }
                    noteCommonVersion();
                } else {
                    statuses.remove(member);
                }
            });
        }
    }

    /** Waits a moment until the members have said what they can apply. Otherwise the first commands of a new feature would be rejected. */
    void awaitVersions() throws IOException {
        for (int i = 0;
                i < ATTEMPTS
                        && common < FormatVersions.KNOWN.newest()
                        && !statuses.keySet().containsAll(peers.others());
                i++) {
            ask();
            Threads.sleep(ATTEMPT_MS, "opening the Raft log");
        }
    }

    private synchronized void noteCommonVersion() {
        int lowest = peers.others().stream()
                .map(statuses::get)
                .mapToInt(status -> status == null ? 0 : status.getVersion())
                .reduce(FormatVersions.KNOWN.newest(), Math::min);
        // Another member may have seen all of them at once before one went down.
        lowest = statuses.values().stream()
                .mapToInt(LogStatus::getCommonVersion)
                .reduce(peers.others().size() + 1 >= peers.size() ? lowest : 0, Math::max);
        if (lowest > common) {
            try {
                byte[] text = Integer.toString(lowest).getBytes(StandardCharsets.ISO_8859_1);
                AtomicFiles.replace(file, draft -> PrivateFiles.write(draft, text));
                common = lowest;
            } catch (IOException failure) {
                log.warn("{} cannot be written: {}", file, failure.getMessage());
            }
        }
    }

    /** Compares the data of the members with that of this server, as far as both have applied the same entries. */
    void compare(Predicate<LogStatus> isOfAnotherLog) {
        statuses.forEach((member, status) -> {
            // A server with another log reports that itself. It says nothing against the data of this one.
            Boolean isSame = isOfAnotherLog.test(status) ? Boolean.TRUE : digests.isSame(status);
            if (Boolean.TRUE.equals(isSame)) {
                differing.remove(member);
            } else if (isSame != null && differing.add(member)) {
                log.error(
                        "after entry {} of the Raft log, the data of this server differs from that of {}. Stop the server"
                                + " that differs from most others, move the directory \"durable\" out of its"
                                + " data directory, and start it again",
                        status.getDigestAt(),
                        member);
            }
        });
    }

    /** The last entry that a leader among the others has reported as committed; -1 if there is none. */
    long committed() {
        return statuses.values().stream()
                .mapToLong(LogStatus::getCommitted)
                .max()
                .orElse(-1);
    }

    /** The newest version that all members could apply once. */
    int commonVersion() {
        return Math.min(common, FormatVersions.KNOWN.newest());
    }

    /** The lowest version of the members. One that does not answer counts with the version that all had once. */
    int clusterVersion() {
        List<String> others = peers.others();
        int lowest = others.size() + 1 < peers.size() ? commonVersion() : FormatVersions.KNOWN.newest();
        return others.stream()
                .map(statuses::get)
                .mapToInt(status -> status == null ? common : status.getVersion())
                .reduce(lowest, Math::min);
    }

    /** One for each other member. */
    List<DiskCapacity> diskCapacities() {
        return peers.others().stream()
                .map(member -> diskCapacities.getOrDefault(member, DiskCapacity.UNKNOWN))
                .toList();
    }

    /** What the members that answer have said last. */
    Map<String, LogStatus> statuses() {
        return Map.copyOf(statuses);
    }

    /** The members that have other data, sorted. */
    List<String> differing() {
        return List.copyOf(differing);
    }

    /** Why a command of this version cannot be written yet, or null. */
    @Nullable
    String obstacle(int version) {
        if (version <= FormatVersions.OLDEST_MEMBER) {
            return null;
        }
        for (String member : peers.others()) {
            LogStatus status = statuses.get(member);
            if (status != null && status.getVersion() < version) {
                return member + " cannot apply this change: upgrade that server first";
            } else if (status == null && common < version) {
                return member + " is not connected, and may be too old to apply this change: start that server first";
            }
        }
        return null;
    }
}
