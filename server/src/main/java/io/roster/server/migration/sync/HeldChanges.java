// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import io.roster.proto.cluster.v1.MoveQuestion;
import io.roster.proto.cluster.v1.OwnValue;
import io.roster.proto.v1.HeldChange;
import io.roster.proto.v1.ListHeldChangesRequest;
import io.roster.proto.v1.ListHeldChangesResponse;
import io.roster.proto.v1.MoveStatus;
import io.roster.proto.v1.ResolveHeldChangesRequest;
import io.roster.proto.v1.ResolveHeldChangesRequest.Decision;
import io.roster.proto.v1.ResolveHeldChangesResponse;
import io.roster.server.admin.api.Sentences;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.Encoding;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.migration.local.Blocking;
import io.roster.server.migration.plan.SharedPlan;
import io.roster.server.migration.standby.IncomingPairings;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists and resolves the held changes of all members. The caller must be authorized. Thread: any that may wait. */
public final class HeldChanges {
    private static final String LIST = "roster.cluster.v1.ListHeldChanges";
    private static final String RESOLVE = "roster.cluster.v1.ResolveHeldChanges";
    private static final int MAX_CHANGES = 1_000;
    private static final int MAX_OWN = 10_000;
    private static final String NOT_HELD =
            "no such change is held; its value may have changed in one of the registries. Run roster migrate held for the current IDs";
    private static final Pattern ID = Pattern.compile("[0-9a-f]{16}");
    private static final Comparator<HeldChange> ORDER =
            Comparator.comparing(HeldChange::getSubject).thenComparing(HeldChange::getPart);

    /** A member begins no further item after this time, because it must respond within 3 s. */
    private static final long WORK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Other members must not wait for an operator's call. Each of their calls asks once. */
    private static final Purpose ANSWERS = new Purpose("migration-held-changes", "migration requests", 2, 100);

    private final Supplier<MigrationRunner> runner;
    private final IncomingPairings incoming;
    private final Question<ListHeldChangesRequest, ListHeldChangesResponse> listing;
    private final Question<ResolveHeldChangesRequest, ResolveHeldChangesResponse> resolving;

    public HeldChanges(
            Supplier<MigrationRunner> runner, IncomingPairings incoming, OtherServers others, Workers workers) {
        this.runner = runner;
        this.incoming = incoming;
        Lane lane = workers.open(ANSWERS);
        this.listing = new Question<>(
                others,
                LIST,
                Encoding.of(ListHeldChangesRequest.parser()),
                Encoding.of(ListHeldChangesResponse.parser()),
                request -> lane.submit(this::listOwn));
        this.resolving = new Question<>(
                others,
                RESOLVE,
                Encoding.of(ResolveHeldChangesRequest.parser()),
                Encoding.of(ResolveHeldChangesResponse.parser()),
                request -> lane.submit(() -> resolveOwn(request)));
    }

    public ListHeldChangesResponse list() {
        SharedPlan shared = runner.get().shared();
        shared.ask(MoveQuestion.newBuilder());
        if (shared.plan().getState() != MoveStatus.State.STATE_RUNNING) {
            throw RegistryException.precondition(
                    (incoming.hasAny() ? MigrationText.HELD_AT_OTHER_SITE : MigrationText.NO_MIRROR).of());
        }
        Answers<ListHeldChangesResponse> answers = Blocking.await(
                        listing.askOthers(ListHeldChangesRequest.getDefaultInstance()))
                .withOwn(listOwn());
        Collection<ListHeldChangesResponse> parts = answers.values();
        // The others take over the share of a disconnected member.
        Sentence silent = answers.failed().isEmpty() ? Sentence.EMPTY : answers.problemSentence();
        // Two members may report one change.
        Set<String> ids = new HashSet<>();
        // A member drops these with its next comparison.
        Set<OwnValue> own = Set.copyOf(shared.plan().getOwnList());
        return response(
                parts.stream()
                        .flatMap(each -> each.getChangesList().stream())
                        .filter(change -> ids.add(change.getId()) && !own.contains(ownValue(change)))
                        .toList(),
                parts.stream()
                        .mapToInt(each -> each.getTotal() - each.getChangesCount())
                        .sum(),
                Stream.concat(
                                Stream.of(silent),
                                parts.stream().map(each -> Sentences.decode(each.getProblem(), each.getCodedProblem())))
                        .filter(each -> !each.isEmpty())
                        .findFirst()
                        .orElse(Sentence.EMPTY));
    }

    public ResolveHeldChangesResponse resolve(ResolveHeldChangesRequest request) {
        check(request);
        ListHeldChangesResponse listed = list();
        Set<String> open = new HashSet<>(request.getIdsList());
        ResolveHeldChangesResponse.Builder all = ResolveHeldChangesResponse.newBuilder();
        if (request.getAll()) {
            listed.getChangesList().forEach(each -> open.add(each.getId()));
            all.setProblem(listed.getProblem()).setRemaining(listed.getTotal() - listed.getChangesCount());
        }
        if (request.getDecision() == Decision.DECISION_OWN) {
            List<HeldChange> chosen = listed.getChangesList().stream()
                    .filter(each -> open.remove(each.getId()))
                    .toList();
            declareOwn(chosen);
            open.forEach(id -> all.putFailures(id, NOT_HELD));
            return all.addAllResolved(chosen).build();
        }
        ResolveHeldChangesRequest question = ResolveHeldChangesRequest.newBuilder()
                .setDecision(request.getDecision())
                .addAllIds(open)
                .build();
        CompletableFuture<Answers<ResolveHeldChangesResponse>> asked = resolving.askOthers(question);
        ResolveHeldChangesResponse ours = resolveOwn(question);
        Answers<ResolveHeldChangesResponse> answers = Blocking.await(asked).withOwn(ours);

        for (ResolveHeldChangesResponse part : answers.values()) {
            all.addAllResolved(part.getResolvedList())
                    .putAllFailures(part.getFailuresMap())
                    .setRemaining(all.getRemaining() + part.getRemaining());
            part.getResolvedList().forEach(each -> open.remove(each.getId()));
            open.removeAll(part.getFailuresMap().keySet());
        }
        if (!answers.failed().isEmpty() && !open.isEmpty()) {
            all.setProblem(answers.problem());
        } else if (all.getRemaining() == 0 && !request.getAll()) {
            open.forEach(id -> all.putFailures(id, NOT_HELD));
        }
        return all.build();
    }

    /** It changes only the plan, so the members need not be asked. */
    private void declareOwn(List<HeldChange> changes) {
        runner.get().shared().changeLatest(plan -> {
            if (!plan.getSource().getSource().startsWith("roster:")) {
                throw RegistryException.precondition(
                        "a migration from Nacos needs equal values. Use --keep or --accept");
            } else if (plan.getOwnCount() + changes.size() > MAX_OWN) {
                throw RegistryException.exhausted("values that are each side's own", MAX_OWN, "pair fewer namespaces");
            }
            changes.forEach(each -> plan.addOwn(ownValue(each)));
        });
        Blocking.await(runner.get().whenFollowed());
    }

    private static OwnValue ownValue(HeldChange change) {
        return OwnValue.newBuilder()
                .setSubject(change.getSubject())
                .setPart(change.getPart())
                .build();
    }

    private static void check(ResolveHeldChangesRequest request) {
        if (request.getDecision() == Decision.DECISION_UNSPECIFIED || request.getDecision() == Decision.UNRECOGNIZED) {
            throw RegistryException.invalid("decision", request.getDecisionValue(), "keep, accept or own");
        } else if (request.getAll() == (request.getIdsCount() > 0) || request.getIdsCount() > MAX_CHANGES) {
            throw RegistryException.invalid("ids", request.getIdsCount(), "1 to " + MAX_CHANGES + ", or none with all");
        }
        for (String id : request.getIdsList()) {
            if (!ID.matcher(id).matches()) {
                throw RegistryException.invalid("id", id, "16 hexadecimal digits, as listed by roster migrate held");
            }
        }
    }

    private ListHeldChangesResponse listOwn() {
        Synchronizer synchronizer = runner.get().synchronizer();
        if (synchronizer == null) {
            return response(List.of(), 0, MigrationText.MIRROR_STARTING.of());
        }
        Sentence problem = synchronizer.problem();
        if (problem.isEmpty() && !synchronizer.items().allMatch(SyncItem::isCompared)) {
            problem = MigrationText.SOME_NOT_COMPARED.of();
        }
        return response(
                synchronizer.items().flatMap(item -> item.holds.all().stream()).toList(), 0, problem);
    }

    private static ListHeldChangesResponse response(List<HeldChange> changes, int omitted, Sentence problem) {
        ListHeldChangesResponse.Builder response = ListHeldChangesResponse.newBuilder()
                .addAllChanges(changes.stream().sorted(ORDER).limit(MAX_CHANGES).toList())
                .setTotal(changes.size() + omitted);
        Sentences.set(problem, response::setProblem, response::setCodedProblem);
        return response.build();
    }

    private ResolveHeldChangesResponse resolveOwn(ResolveHeldChangesRequest request) {
        ResolveHeldChangesResponse.Builder results = ResolveHeldChangesResponse.newBuilder();
        Set<String> wanted = Set.copyOf(request.getIdsList());
        List<SyncItem> holding = Stream.ofNullable(runner.get().synchronizer())
                .flatMap(Synchronizer::items)
                .filter(item -> item.holds.all().stream().anyMatch(each -> wanted.contains(each.getId())))
                .toList();
        long endNanos = System.nanoTime() + WORK_NANOS;
        for (SyncItem item : holding) {
            Set<String> ids = item.holds.all().stream()
                    .map(HeldChange::getId)
                    .filter(wanted::contains)
                    .collect(Collectors.toSet());
            if (System.nanoTime() - endNanos < 0) {
                results.mergeFrom(item.resolve(request.getDecision(), ids).join());
            } else {
                results.setRemaining(results.getRemaining() + ids.size());
            }
        }
        return results.build();
    }
}
