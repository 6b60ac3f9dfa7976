// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.overview;

import io.roster.proto.v1.ListSamplesResponse;
import io.roster.proto.v1.OverviewSample;
import io.roster.server.cluster.member.Answers;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The counts of the last hour. Steps follow the wall clock, so those of all members line up. Thread: any. */
final class Samples {

    static final long STEP_MS = 10_000;
    private static final long KEPT_MS = 3_600_000;

    /** At most one of each step, the oldest first. Guarded by this. */
    private final Deque<Reading> readings = new ArrayDeque<>();

    /** The wall clock minus the monotonic clock, as the readings have it. Guarded by this. */
    private long offsetMs;

    /** @param published changed lists since the start */
    record Reading(long atMs, long healthy, long unhealthy, long published, long clients, int members) {

        Reading movedBy(long ms) {
            return new Reading(atMs + ms, healthy, unhealthy, published, clients, members);
        }
    }

    /** Moves the readings by the whole steps that the wall clock has jumped, so that they keep their age. */
    synchronized void followClock(long wallClockMs, long monotonicMs) {
        long jumpMs = (wallClockMs - monotonicMs - offsetMs) / STEP_MS * STEP_MS;
        offsetMs = wallClockMs - monotonicMs;
        for (int left = jumpMs == 0 ? 0 : readings.size(); left > 0; left--) {
            readings.add(readings.remove().movedBy(jumpMs));
        }
    }

    synchronized void add(Reading reading) {
        // The clock may have been set back.
        readings.removeIf(each -> each.atMs() > reading.atMs() || each.atMs() < reading.atMs() - KEPT_MS - 2 * STEP_MS);
        if (readings.isEmpty() || stepOf(readings.getLast().atMs()) != stepOf(reading.atMs())) {
            readings.add(reading);
        }
    }

    /** The samples of this server. */
    ListSamplesResponse own() {
        ListSamplesResponse.Builder response = ListSamplesResponse.newBuilder();
        Reading before = null;
        for (Reading each : copy()) {
            double rate =
                    before == null ? 0 : 1e3 * (each.published() - before.published()) / (each.atMs() - before.atMs());
            response.addSamplesBuilder()
                    .setAtMs(stepOf(each.atMs()))
                    .setHealthyInstances(each.healthy())
                    .setUnhealthyInstances(each.unhealthy())
                    .setChangedListsPerSecond(rate)
                    .setClients(each.clients())
                    .setMembers(each.members());
            before = each;
        }
        return response.build();
    }

    /** The result does not depend on which member merges. */
    static ListSamplesResponse merge(Answers<ListSamplesResponse> answers, long nowMs) {
        long untilMs = stepOf(nowMs);
        ListSamplesResponse.Builder response = ListSamplesResponse.newBuilder()
                .setSinceMs(untilMs - KEPT_MS)
                .setUntilMs(untilMs)
                .setStepMs(STEP_MS)
                .addAllSilentMembers(answers.silent());
        answers.values().stream()
                .flatMap(answer -> answer.getSamplesList().stream())
                .filter(each -> each.getAtMs() >= untilMs - KEPT_MS && each.getAtMs() <= untilMs)
                .collect(Collectors.groupingBy(OverviewSample::getAtMs, TreeMap::new, Collectors.toList()))
                .values()
                .forEach(step -> response.addSamples(total(step)));
        return response.build();
    }

    private synchronized List<Reading> copy() {
        return List.copyOf(readings);
    }

    private static long stepOf(long atMs) {
        return atMs - atMs % STEP_MS;
    }

    private static OverviewSample.Builder total(List<OverviewSample> step) {
        OverviewSample.Builder total = OverviewSample.newBuilder();
        for (OverviewSample each : step) {
            total.setAtMs(each.getAtMs())
                    .setHealthyInstances(Math.max(total.getHealthyInstances(), each.getHealthyInstances()))
                    .setUnhealthyInstances(Math.max(total.getUnhealthyInstances(), each.getUnhealthyInstances()))
                    .setChangedListsPerSecond(
                            Math.max(total.getChangedListsPerSecond(), each.getChangedListsPerSecond()))
                    .setMembers(Math.max(total.getMembers(), each.getMembers()))
                    .setClients(total.getClients() + each.getClients());
        }
        return step.size() < total.getMembers() ? total.clearClients() : total;
    }
}
