// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.server.client.RemoteClients.Loss;
import io.roster.server.cluster.member.Member;
import io.roster.server.loop.EventLoop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures how long the runs of a member have been lost, for the eviction rule. Confined to the link's loop.
 */
final class LostRuns {

    private static final Logger log = LoggerFactory.getLogger(LostRuns.class);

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

    /** The same for runs whose grace period is over, and that still have registrations. */
    private final Map<Mirror, Long> ended = new LinkedHashMap<>();

    /** Since when the member has counted as lost. */
    private long lostMs;

    /** Whether the member has ended, as far as is known. Otherwise it may still work. */
    private boolean hasEnded;

    private boolean wasReached;

    /** Whether an operator has said that the member will not return. */
    private boolean isForgotten;

    /** The registrations of lost runs when many had last moved, and until when others are expected to follow. */
    private long remaining;

    private long movingUntilMs = Long.MIN_VALUE;

    LostRuns(Member member, LinkContext context) {
        this.member = member;
        this.context = context;
        this.loop = context.loop();
    }

    void onConnect() {
        isForgotten = false;
        onReached();
        keep();
    }

    /** The time of the latest run's clients starts again: they need all of it, also after an interruption of the whole network. */
    void keep() {
        lostMs = loop.nowMs();
    }

    /** The same for the clients of earlier runs. */
    void keepEarlierRuns() {
        earlier.replaceAll((run, sinceMs) -> loop.nowMs());
        ended.replaceAll((run, sinceMs) -> loop.nowMs());
    }

    /** A run has sent all its registrations. If it had counted as lost, it knows better which of its leases are left. */
    void onComplete(long epoch) {
        ended.keySet().stream()
                .filter(run -> run.epoch() == epoch)
                .forEach(run -> run.clients().loss(Loss.FINAL));
    }

    /** The ended runs that still have registrations: the eviction rule or self-preservation keeps them. */
    List<Mirror> heldRuns() {
        return List.copyOf(ended.keySet());
    }

    /** The member has stopped or crashed. Its address may vanish next, so no later failure to connect changes that. */
    void onEnded() {
        hasEnded = true;
    }

    /** Another member reports the end. This counts only if this server has not reached the member since its start. */
    void onEndedElsewhere() {
        hasEnded |= !wasReached;
    }

    /** The member has responded, or has called this server. */
    void onReached() {
        wasReached = true;
        hasEnded = false;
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

    boolean hasEarlierRuns() {
        return !earlier.isEmpty();
    }

    /**
     * Publishes the losses, and ends the runs whose grace period is over.
     *
     * @param present the registrations of the member's latest run; null if there are none
     * @param isLost whether the member counts as lost
     * @return whether the latest run has ended
     */
    boolean endLate(@Nullable Mirror present, boolean isLost) {
        ended.keySet().removeIf(run -> run.clients().isOver());
        watchMoves(isLost ? present : null);
        long lossGraceMs = context.config().lossGraceMs();
        earlier.entrySet().removeIf(run -> publish(run.getKey(), run.getValue(), lossGraceMs));
        long graceMs =
                hasEnded ? lossGraceMs : Math.max(lossGraceMs, context.config().partitionGraceMs());
        boolean isLate = present != null && isLost && publish(present, lostMs, graceMs);
        if (present != null && !isLost) {
            present.clients().loss(null);
        }
        ended.forEach((run, sinceMs) -> {
            boolean isFinal = isForgotten || Loss.FINAL.equals(run.clients().loss());
            run.clients().loss(isFinal ? Loss.FINAL : new Loss(loop.nowMs() - sinceMs, 0, true));
        });
        return isLate;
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

    /** Publishes how long a run has been lost. Returns whether that has ended it. */
    private boolean publish(Mirror run, long sinceMs, long usualGraceMs) {
        long nowMs = loop.nowMs();
        long graceMs = (nowMs < movingUntilMs ? MAX_GRACES : 1) * usualGraceMs;
        if (!isForgotten && nowMs - sinceMs < graceMs) {
            run.clients().loss(new Loss(nowMs - sinceMs, graceMs, false));
            return false;
        }
        log.warn(
                "member {} was lost or has restarted, and {} of its clients have not reconnected in time",
                member,
                run.clients().all().stream()
                        .filter(client -> !client.isClosed())
                        .count());
        ended.put(run, sinceMs);
        loop.execute(context.clients().elsewhere()::onRunEnded);
        return true;
    }
}
