// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.server.cluster.member.Member;
import io.roster.server.loop.EventLoop;
import io.roster.server.text.Loggers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Ends the clients of a member that have not connected again in time after the member was lost or has restarted. Confined to
 * the link's loop.
 */
final class LostClients {

    private static final Logger log = Loggers.of(LostClients.class);

    /** While so many registrations move to other members within this time, the remaining clients are probably on their way, too. */
    private static final int MANY = 1_000;

    private static final long MOVING_MS = 5_000;

    /** The remaining clients get at most this many times their grace period. */
    private static final int MAX_GRACES = 4;

    private final Member member;
    private final LinkContext context;
    private final EventLoop loop;

    /** Earlier runs of the member, whose clients may still come back, and when each of them was lost. */
    private final Map<Mirror, Long> earlier = new LinkedHashMap<>();

    private final List<EndingRun> ending = new ArrayList<>();
    private final List<Mirror> ended = new ArrayList<>();

    /** Since when the member has counted as lost. */
    private long lostMs;

    /** Whether the member has ended, as far as is known. Otherwise it may still work. */
    private boolean hasEnded;

    /** Whether an operator has said that the member will not return. */
    private boolean isForgotten;

    /** The registrations of lost runs when many had last moved, and until when others are expected to follow. */
    private long remaining;

    private long movingUntilMs = Long.MIN_VALUE;

    LostClients(Member member, LinkContext context) {
        this.member = member;
        this.context = context;
        this.loop = context.loop();
    }

    void onConnect() {
        isForgotten = false;
        hasEnded = false;
        keep();
    }

    /** The time of the latest run's clients starts again: they need all of it, also after an interruption of the whole network. */
    void keep() {
        lostMs = loop.nowMs();
    }

    /** The same for the clients of earlier runs. */
    void keepEarlierRuns() {
        earlier.replaceAll((run, sinceMs) -> loop.nowMs());
        ending.forEach(EndingRun::keep);
    }

    /** A run has sent all its registrations. If it had counted as lost, it knows better which of its leases are left. */
    void onComplete(long epoch) {
        ending.stream().filter(run -> run.epoch() == epoch).forEach(EndingRun::end);
    }

    /** The ended runs that still have registrations: self-preservation holds them back, or their leases last. */
    List<Mirror> heldRuns() {
        return List.copyOf(ended);
    }

    /**
     * The connection has ended.
     *
     * @param isEnd whether the member has ended, too
     */
    void onDisconnect(boolean isEnd) {
        hasEnded = isEnd;
    }

    /** The member has restarted. */
    void addEarlierRun(Mirror run) {
        earlier.put(run, loop.nowMs());
    }

    /** The member will not return: its clients end at the next check. */
    void forget() {
        isForgotten = true;
    }

    boolean isForgotten() {
        return isForgotten;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /** Whether instances still have time for a heartbeat, although the grace period of their run is over. */
    boolean hasLeases() {
        return !ending.isEmpty();
    }

    boolean hasEarlierRuns() {
        return !earlier.isEmpty();
    }

    /**
     * Ends the clients whose time is over.
     *
     * @param present the registrations of the member's latest run; null if there are none
     * @param isLost whether the member counts as lost
     * @return whether the clients of the latest run have ended
     */
    boolean endLate(@Nullable Mirror present, boolean isLost) {
        ended.removeIf(run -> run.clients().digests().count() == 0);
        watchMoves(isLost ? present : null);
        long lossGraceMs = context.config().lossGraceMs();
        earlier.entrySet().removeIf(run -> {
            boolean isLate = isOver(run.getValue(), lossGraceMs);
            if (isLate) {
                end(run.getKey(), run.getValue());
            }
            return isLate;
        });
        long graceMs =
                hasEnded ? lossGraceMs : Math.max(lossGraceMs, context.config().partitionGraceMs());
        boolean isLate = isLost && isOver(lostMs, graceMs);
        if (present != null && isLate) {
            end(present, lostMs);
        }
        ending.removeIf(EndingRun::isOver);
        ending.forEach(isForgotten ? EndingRun::end : EndingRun::check);
        return present != null && isLate;
    }

    private void watchMoves(@Nullable Mirror lost) {
        long count = Stream.concat(earlier.keySet().stream(), Stream.ofNullable(lost))
                .mapToLong(run -> run.clients().digests().count())
                .sum();
        if (remaining - count >= MANY) {
            movingUntilMs = loop.nowMs() + MOVING_MS;
            remaining = count;
        }
        remaining = Math.max(remaining, count);
    }

    private boolean isOver(long sinceMs, long graceMs) {
        long nowMs = loop.nowMs();
        return isForgotten || nowMs - sinceMs >= (nowMs < movingUntilMs ? MAX_GRACES : 1) * graceMs;
    }

    private void end(Mirror run, long sinceMs) {
        log.warn(
                "member {} was lost or has restarted: removing {} of its clients, which have not reconnected;"
                        + " instances with heartbeats stay until their timeouts",
                member,
                run.clients().all().size());
        ended.add(run);
        ending.add(new EndingRun(run, sinceMs, context));
    }
}
