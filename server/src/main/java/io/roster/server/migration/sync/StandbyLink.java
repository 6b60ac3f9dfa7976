// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import com.google.common.base.Ascii;
import io.roster.proto.v1.ReportPairingRequest;
import io.roster.server.migration.source.OtherSite;
import io.roster.server.migration.source.Source;
import io.roster.server.migration.standby.IncomingPairings;
import io.roster.server.migration.standby.PairingState;
import io.roster.server.outcome.Problem;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.CommonText;
import io.roster.server.text.Sentence;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of the link to the other site, at the site that has started the pairing. It also reports that state to the
 * other site. Thread: any; one at a time calls {@link #poll}.
 */
final class StandbyLink {
    private static final Logger log = LoggerFactory.getLogger(StandbyLink.class);
    private static final int MAX_NAMED = 3;

    private final Synchronizer synchronizer;
    private final long startMs;

    /** When a member was last connected to the other site; null if none was since the start. */
    private volatile @Nullable Long heardAtMs;

    /** What has differed for a minute. Finding it takes a look at each item, for which no request should wait. */
    private volatile String difference = "";

    /** When nothing last kept this server from comparing the sites, other than a lost connection or quorum. */
    private volatile long unhinderedAtMs;

    /** Why the other site denies the reports; empty if it does not. */
    private volatile String denial = "";

    private long nextReportMs;

    StandbyLink(Synchronizer synchronizer) {
        this.synchronizer = synchronizer;
        this.startMs = synchronizer.nowMs();
        this.unhinderedAtMs = startMs;
    }

    /** Some member is connected to the other site. */
    void onHeard() {
        heardAtMs = synchronizer.nowMs();
    }

    boolean isAlive() {
        Long atMs = heardAtMs;
        return atMs != null && synchronizer.nowMs() - atMs < PairingState.PROBLEM_MS;
    }

    Stream<Problem> problems() {
        if (isAlive()) {
            return Problem.Kind.STANDBY_DIFFERS.because(difference);
        }
        boolean isStarting = heardAtMs == null && synchronizer.nowMs() - startMs < PairingState.PROBLEM_MS;
        return Problem.Kind.STANDBY_SILENT.because(
                isStarting
                        ? ""
                        : "the site " + synchronizer.plan().getSource().getSource()
                                + " has been out of reach for over a minute: "
                                + synchronizer.connection().problem());
    }

    /**
     * Reports on a new connection, before anything else uses it. A site that was given up must not write to the other one.
     *
     * @throws RegistryException FAILED_PRECONDITION if the pairing has ended there; then the connection is closed
     */
    Source admit(Source source) throws IOException {
        try {
            if (!report(source, ReportPairingRequest.newBuilder().setDifference(difference))) {
                throw RegistryException.precondition(
                        "the other site has ended the pairing. Run roster migrate finish --force here too");
            }
            return source;
        } catch (IOException | RuntimeException failure) {
            source.close();
            throw failure;
        }
    }

    /** Updates the differences, and reports to the other site when that is due. */
    void poll() {
        Source source = synchronizer.source();
        long nowMs = synchronizer.nowMs();
        if (source == null || !synchronizer.mayWrite() || hindrance().isEmpty()) {
            unhinderedAtMs = nowMs;
        }
        difference = findDifference();
        if (source != null && synchronizer.mayWrite() && nowMs >= nextReportMs) {
            send(source, ReportPairingRequest.newBuilder().setDifference(difference));
            // The other site's audit log has an entry for each denial.
            nextReportMs = nowMs + (denial.isEmpty() ? PairingState.REPORT_MS : PairingState.PROBLEM_MS);
        }
    }

    /** An operator has ended the pairing. */
    void finish(Source source) {
        send(source, ReportPairingRequest.newBuilder().setFinished(true));
    }

    private void send(Source source, ReportPairingRequest.Builder report) {
        try {
            if (!report(source, report) && !report.getFinished()) {
                synchronizer.connection().replace();
            }
        } catch (IOException | RegistryException failure) {
            log.debug("the other site has not got a report", failure);
        }
    }

    /** Returns false if the pairing has ended there. */
    private boolean report(Source source, ReportPairingRequest.Builder report) throws IOException {
        OtherSite site = source.reader().site();
        if (site == null || synchronizer.plan().getReadOnly()) {
            return true;
        }
        try {
            boolean isPaired = site.report(report.setMark(synchronizer.mark()).build());
            denial = "";
            return isPaired;
        } catch (RegistryException rejection) {
            if (rejection.code() != RegistryException.Code.PERMISSION_DENIED) {
                throw rejection;
            }
            // An account that operates only some namespaces can copy them, although it may not report.
            denial = "the other site would not notice the loss of this one: " + rejection.text();
            return true;
        }
    }

    private String hindrance() {
        return denial.isEmpty() ? synchronizer.problem().text() : denial;
    }

    /** Names what has differed for a minute; empty if nothing has. */
    private String findDifference() {
        long sinceMs = synchronizer.nowMs() - PairingState.PROBLEM_MS;
        List<Sentence> all = synchronizer
                .items()
                .flatMap(item -> item.faultsSince(sinceMs)
                        .map(text -> CommonText.DETAIL.of(item.subject().shown(), text)))
                .toList();
        String named = Stream.concat(
                        Stream.of(unhinderedAtMs <= sinceMs ? hindrance() : ""),
                        all.stream().map(Sentence::text).sorted().limit(MAX_NAMED))
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
        String more = all.size() > MAX_NAMED ? "; and " + (all.size() - MAX_NAMED) + " more" : "";
        return Ascii.truncate(named + more, IncomingPairings.MAX_DIFFERENCE, "...");
    }
}
