// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.standby;

import io.roster.proto.cluster.v1.Pairings;
import io.roster.proto.v1.MoveFinding;
import io.roster.proto.v1.ReportPairingRequest;
import io.roster.proto.v1.ReportPairingResponse;
import io.roster.server.cluster.member.Encoding;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.files.AtomicFiles;
import io.roster.server.files.PrivateFiles;
import io.roster.server.migration.plan.Findings;
import io.roster.server.outcome.Problem;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Text;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pairings that other sites have started with this one. A report reaches one member, so the members exchange what
 * they know, and each saves it: a site that was lost is still missed after a restart. Thread: any; no method blocks
 * after the constructor. This object's lock guards its fields.
 */
public final class IncomingPairings {
    private static final Logger log = LoggerFactory.getLogger(IncomingPairings.class);
    private static final Purpose WRITES = new Purpose("pairings", "writes of move.pairings", 1, 1);

    /** With the ended ones, which are kept for members and sites that have missed the end. */
    private static final int MAX_PAIRINGS = 32;

    private static final int MAX_MARK = 64;

    /** The most characters of a reported difference. */
    public static final int MAX_DIFFERENCE = 2_000;

    private final @Nullable Path file;
    private final LongSupplier clockMs;
    private final long startMs;
    private final Lane lane;
    private final Question<Pairings, Pairings> exchange;

    /** By mark, the oldest first. */
    private final Map<String, PairingState> all = new LinkedHashMap<>();

    private boolean isExchanging;

    /** Confined to the lane, after the constructor. */
    private Pairings written = Pairings.getDefaultInstance();

    /** @param directory null if the server stores nothing */
    public IncomingPairings(@Nullable Path directory, OtherServers others, Workers workers, LongSupplier clockMs) {
        this.file = directory == null ? null : directory.resolve("move.pairings");
        this.clockMs = clockMs;
        this.startMs = clockMs.getAsLong();
        this.lane = workers.open(WRITES);
        this.exchange = new Question<>(
                others,
                "roster.cluster.v1.Pairings",
                Encoding.of(Pairings.parser()),
                Encoding.of(Pairings.parser()),
                theirs -> {
                    learn(theirs);
                    return CompletableFuture.completedFuture(message());
                });
        try {
            if (file != null && Files.exists(file)) {
                written = Pairings.parseFrom(Files.readAllBytes(file));
                learn(written);
            }
        } catch (IOException unreadable) {
            log.error(
                    "{} cannot be read, so the other site is missed only after its next report: {}",
                    file,
                    PrivateFiles.problem(unreadable));
        }
    }

    /**
     * Takes a report of an authorized caller.
     *
     * @return completes when the members that respond know it
     */
    public CompletableFuture<ReportPairingResponse> onReport(ReportPairingRequest report, String host) {
        if (report.getMark().isEmpty() || report.getMark().length() > MAX_MARK) {
            throw RegistryException.invalid("mark", report.getMark().length() + " characters", "1 to " + MAX_MARK);
        } else if (report.getDifference().length() > MAX_DIFFERENCE) {
            throw RegistryException.invalid(
                    "difference", report.getDifference().length() + " characters", "at most " + MAX_DIFFERENCE);
        }
        synchronized (this) {
            put(PairingState.of(report, host, clockMs.getAsLong()));
        }
        return share().thenApply(shared -> ReportPairingResponse.newBuilder()
                .setFinished(isFinished(report.getMark()))
                .build());
    }

    private synchronized boolean isFinished(String mark) {
        PairingState pairing = all.get(mark);
        return pairing == null || !pairing.isOpen();
    }

    /** Whether another site is paired with this one. */
    public synchronized boolean hasAny() {
        return all.values().stream().anyMatch(PairingState::isOpen);
    }

    /** Whether one of these sites is silent. */
    public boolean hasSilent() {
        return !silent().isEmpty();
    }

    /**
     * Ends the pairings with silent sites. A site that returns learns of it, and stops.
     *
     * @return completes when the members that respond know it
     * @throws RegistryException FAILED_PRECONDITION if no site is silent, or without force
     */
    public CompletableFuture<?> giveUp(boolean isForced) {
        synchronized (this) {
            if (silent().isEmpty()) {
                throw RegistryException.precondition(
                        "the other site has started this pairing, so run roster migrate finish there. If that site is lost, try again when it has been silent for a minute");
            } else if (!isForced) {
                throw RegistryException.precondition(
                        "the other site is silent. If it is gone for good, finish with --force");
            }
            silent().forEach(each -> put(each.givenUp()));
        }
        return share();
    }

    /** Whether the site whose replicas have this mark has reported within the last minute. */
    public synchronized boolean isAlive(String mark) {
        PairingState pairing = all.get(mark);
        return pairing != null && pairing.isAlive(clockMs.getAsLong());
    }

    /** The problems that the state of the links shows now. */
    public Stream<Problem> problems() {
        return states().stream().flatMap(each -> each.problems(startMs, clockMs.getAsLong()));
    }

    /** One note for each pairing, for the status. */
    public List<MoveFinding> notes() {
        return states().stream().filter(PairingState::isOpen).map(this::note).toList();
    }

    private MoveFinding note(PairingState pairing) {
        Long heardAtMs = pairing.heardAtMs();
        String host = Text.shown(pairing.saved().getHost());
        return Findings.of(
                MoveFinding.Kind.KIND_NOTE,
                MigrationText.OTHER_SITE.of(),
                heardAtMs == null
                        ? MigrationText.PAIRED_WITHOUT_REPORT.of(host)
                        : MigrationText.PAIRED_FROM.of(host, (clockMs.getAsLong() - heardAtMs) / 1_000));
    }

    private synchronized List<PairingState> states() {
        return List.copyOf(all.values());
    }

    private List<PairingState> silent() {
        return states().stream()
                .filter(each -> each.isSilent(startMs, clockMs.getAsLong()))
                .toList();
    }

    private CompletableFuture<?> share() {
        return exchange.askOthers(message())
                .thenAccept(answers -> answers.values().forEach(this::learn));
    }

    private Pairings message() {
        Pairings.Builder message = Pairings.newBuilder();
        states().forEach(each -> message.addPairings(each.message(clockMs.getAsLong())));
        return message.build();
    }

    private synchronized void learn(Pairings theirs) {
        theirs.getPairingsList().forEach(each -> put(PairingState.of(each, clockMs.getAsLong())));
    }

    private void put(PairingState next) {
        all.merge(next.saved().getMark(), next, PairingState::merge);
        if (all.size() > MAX_PAIRINGS) {
            PairingState oldest = all.values().iterator().next();
            all.remove(all.values().stream()
                    .filter(each -> !each.isOpen())
                    .findFirst()
                    .orElse(oldest)
                    .saved()
                    .getMark());
        }
        lane.offer(this::save);
        if (!isExchanging) {
            isExchanging = true;
            lane.every(PairingState.REPORT_MS, this::shareOpenPairings);
        }
    }

    /** A member may have been away when the pairing has ended. */
    private void shareOpenPairings() {
        if (hasAny()) {
            var unused = share();
        }
    }

    private void save() {
        Pairings.Builder saved = Pairings.newBuilder();
        states().forEach(each -> saved.addPairings(each.saved()));
        Pairings next = saved.build();
        if (file == null || next.equals(written)) {
            return;
        }
        try {
            AtomicFiles.replace(file, draft -> PrivateFiles.write(draft, next.toByteArray(), StandardOpenOption.SYNC));
            written = next;
        } catch (IOException failure) {
            log.error("the pairing with the other site cannot be saved: {}", PrivateFiles.problem(failure));
        }
    }
}
