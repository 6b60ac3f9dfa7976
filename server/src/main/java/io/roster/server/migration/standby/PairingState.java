// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.standby;

import io.roster.proto.cluster.v1.Pairing;
import io.roster.proto.v1.ReportPairingRequest;
import io.roster.server.outcome.Problem;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What this server knows about a pairing that another site has started. Times are those of the monotonic clock. Immutable.
 *
 * @param saved the fields that are in the file
 * @param heardAtMs when a member last got a report; null if none has since it started
 * @param difference the last one that was reported, at {@code differenceAtMs}
 */
public record PairingState(Pairing saved, @Nullable Long heardAtMs, String difference, long differenceAtMs) {

    /** After this time, silence or a difference is a problem. A restart or a change on its way takes less. */
    public static final long PROBLEM_MS = 60_000;

    /** The pause between two reports of each member of the other site. */
    public static final long REPORT_MS = 5_000;

    /** Each member reports only its own differences, so one ends when the later reports do not repeat it. */
    private static final long DIFFERENCE_MS = 3 * REPORT_MS;

    static PairingState of(Pairing sent, long nowMs) {
        return new PairingState(
                sent.toBuilder()
                        .clearSilentMs()
                        .clearDifference()
                        .clearDifferenceAgeMs()
                        .build(),
                sent.hasSilentMs() ? (Long) (nowMs - sent.getSilentMs()) : null,
                sent.getDifference(),
                nowMs - sent.getDifferenceAgeMs());
    }

    static PairingState of(ReportPairingRequest report, String host, long nowMs) {
        Pairing saved = Pairing.newBuilder()
                .setMark(report.getMark())
                .setHost(host)
                .setFinished(report.getFinished())
                .build();
        return new PairingState(saved, nowMs, report.getDifference(), nowMs);
    }

    Pairing message(long nowMs) {
        Pairing.Builder message =
                saved.toBuilder().setDifference(difference).setDifferenceAgeMs(nowMs - differenceAtMs);
        return (heardAtMs == null ? message : message.setSilentMs(nowMs - heardAtMs)).build();
    }

    /** Apart from the host, the result is the same in any order. */
    PairingState merge(PairingState other) {
        boolean isHeardLater = heardAtMs == null || (other.heardAtMs != null && other.heardAtMs > heardAtMs);
        boolean differsLater =
                difference.isEmpty() || (!other.difference.isEmpty() && other.differenceAtMs > differenceAtMs);
        PairingState differing = differsLater ? other : this;
        return new PairingState(
                saved.toBuilder()
                        .setFinished(saved.getFinished() || other.saved.getFinished())
                        .build(),
                isHeardLater ? other.heardAtMs : heardAtMs,
                differing.difference,
                differing.differenceAtMs);
    }

    boolean isOpen() {
        return !saved.getFinished();
    }

    boolean isAlive(long nowMs) {
        return isOpen() && heardAtMs != null && nowMs - heardAtMs < PROBLEM_MS;
    }

    /** @param startMs when this server has started */
    boolean isSilent(long startMs, long nowMs) {
        return isOpen() && nowMs - (heardAtMs == null ? startMs : heardAtMs) >= PROBLEM_MS;
    }

    PairingState givenUp() {
        return new PairingState(saved.toBuilder().setFinished(true).build(), heardAtMs, "", 0);
    }

    Stream<Problem> problems(long startMs, long nowMs) {
        if (isSilent(startMs, nowMs)) {
            return Problem.Kind.STANDBY_SILENT.because(
                    "the site at " + saved.getHost() + " has not reported for over a minute");
        }
        return Problem.Kind.STANDBY_DIFFERS.because(
                isOpen() && heardAtMs != null && heardAtMs - differenceAtMs < DIFFERENCE_MS ? difference : "");
    }
}
