// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.access;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import io.roster.proto.v1.AuditEvent;
import io.roster.proto.v1.ListAuditEventsRequest;
import io.roster.proto.v1.ListAuditEventsResponse;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.PageSize;
import io.roster.server.admin.api.Sentences;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.Members;
import io.roster.server.cluster.member.Question;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.audit.AuditEvent.Position;
import io.roster.server.security.audit.AuditKind;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.security.audit.AuditSearch;
import io.roster.server.security.audit.AuditStore;
import io.roster.server.security.principal.Principal;
import io.roster.server.security.principal.Role;
import io.roster.server.text.CommonText;
import io.roster.server.text.Sentence;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The call of the Operator service that searches the audit log. Thread: any. */
public final class AuditCalls {

    /** How many changes, and how many denials, an empty request returns. */
    private static final int RECENT = 500;

    /** A page ends with the event that reaches this size, well below gRPC's default limit of 4 MiB. */
    private static final int PAGE_BYTES = 1 << 20;

    private static final int MAX_FILTER_LENGTH = 512;

    /** A search reads files, so one runs at a time. */
    private static final Purpose SEARCHES = new Purpose("audit-searches", "searches", 1, 32);

    private static final Position END = new Position(Long.MAX_VALUE, 0);
    private static final Pattern PAGE_TOKEN = Pattern.compile("(\\d{1,18})-(\\d{1,19})");

    private static final Comparator<AuditEvent> NEWEST_FIRST = Comparator.comparingLong(AuditEvent::getAtMs)
            .thenComparingLong(AuditEvent::getId)
            .reversed();

    private final AccessControl access;
    private final Members members;
    private final AuditStore store;
    private final Executor searches;

    public AuditCalls(AccessControl access, Members members, Workers workers) {
        this.access = access;
        this.members = members;
        this.store = access.audit().store();
        this.searches = store.isOnDisk() ? workers.open(SEARCHES) : Runnable::run;
    }

    public void addTo(UnaryMethods methods) {
        var question = Question.of(
                members.others(),
                OperatorGrpc.getListAuditEventsMethod(),
                request -> CompletableFuture.supplyAsync(() -> search(request), searches));
        methods.later(OperatorGrpc.getListAuditEventsMethod(), (request, caller) -> {
            access.authorizeAll(caller, Role.OPERATE, "ListAuditEvents");
            if (request.getAllFields().isEmpty()) {
                return CompletableFuture.supplyAsync(this::recent, searches);
            }
            return request.getAllServers()
                    ? question.askAll(request).thenApply(answers -> merge(answers, PageSize.of(request.getPageSize())))
                    : question.askHere(request);
        });
    }

    /** The response to an empty request has only some fields of each event, and backups among the changes. */
    private ListAuditEventsResponse recent() {
        AuditSearch changes = new AuditSearch(
                0,
                END,
                List.of(),
                event -> event.kind() == AuditKind.CHANGE || event.action().equals(AuditLog.BACKUP),
                RECENT);
        AuditSearch denials = new AuditSearch(0, END, List.of(), event -> true, RECENT);
        store.search(Set.of(AuditKind.CHANGE, AuditKind.ACCESS), changes);
        store.search(AuditKind.DENIED, denials);
        ListAuditEventsResponse.Builder response = ListAuditEventsResponse.newBuilder()
                .setProblem(changes.problem().isEmpty() ? denials.problem() : changes.problem());
        Stream.concat(messages(changes), messages(denials))
                .sorted(NEWEST_FIRST)
                .forEach(event -> response.addEvents(event.toBuilder()
                        .clearId()
                        .clearKind()
                        .clearDetail()
                        .clearServer()
                        .clearCodedOutcome()));
        return response.build();
    }

    private ListAuditEventsResponse search(ListAuditEventsRequest request) {
        int size = PageSize.of(request.getPageSize());
        String caller = NativeDecoder.label("caller", request.getCaller(), MAX_FILTER_LENGTH);
        // The words are searched in the stored lines, which have other names for anonymous requests.
        boolean isAnonymous = caller.equals(Principal.ANONYMOUS_LABEL);
        String text = NativeDecoder.label("text", request.getText(), MAX_FILTER_LENGTH);
        AuditSearch search = new AuditSearch(
                request.getSinceMs(),
                before(request),
                Splitter.on(CharMatcher.whitespace())
                        .omitEmptyStrings()
                        .splitToList(isAnonymous ? text : caller + ' ' + text),
                event -> caller.isEmpty()
                        || event.caller().equals(caller)
                        || Principal.displayName(event.caller()).equals(caller),
                size + 1);
        store.search(kinds(request), search);
        return page(messages(search).toList(), size, false)
                .setProblem(search.problem())
                .build();
    }

    private static Position before(ListAuditEventsRequest request) {
        Position until = request.getUntilMs() == 0 ? END : new Position(request.getUntilMs(), 0);
        if (request.getSinceMs() < 0) {
            throw RegistryException.invalid("since_ms", request.getSinceMs(), ">= 0");
        } else if (until.atMs() < request.getSinceMs()) {
            throw RegistryException.invalid("until_ms", request.getUntilMs(), "not before since_ms");
        } else if (request.getPageToken().isEmpty()) {
            return until;
        }
        Matcher token = PAGE_TOKEN.matcher(request.getPageToken());
        Long id = token.matches() ? Longs.tryParse(token.group(2)) : null;
        if (id == null) {
            throw RegistryException.invalid("page_token", request.getPageToken(), "the next_page_token of a response");
        }
        return Collections.min(List.of(until, new Position(Long.parseLong(token.group(1)), id)));
    }

    private static Set<AuditKind> kinds(ListAuditEventsRequest request) {
        return switch (request.getKind()) {
            case KIND_UNSPECIFIED -> Set.of(AuditKind.values());
            case KIND_CHANGE -> Set.of(AuditKind.CHANGE);
            case KIND_ACCESS -> Set.of(AuditKind.ACCESS);
            case KIND_DENIED -> Set.of(AuditKind.DENIED);
            case UNRECOGNIZED ->
                throw RegistryException.invalid(
                        "kind", request.getKindValue(), "KIND_CHANGE, KIND_ACCESS or KIND_DENIED");
        };
    }

    private Stream<AuditEvent> messages(AuditSearch search) {
        String server = members.all().stream().findFirst().map(MemberView::name).orElse("");
        return search.events().stream()
                .map(event -> AuditEvent.newBuilder()
                        .setAtMs(event.atMs())
                        .setId(event.position().id())
                        .setKind(AuditEvent.Kind.valueOf("KIND_" + event.kind().name()))
                        .setServer(server)
                        .setCaller(event.caller())
                        .setAddress(event.from())
                        .setAction(event.action())
                        .setTarget(event.on())
                        .setDetail(event.detail())
                        .setOutcome(event.outcome())
                        .setCodedOutcome(Sentences.encodeAuditOutcome(event.outcome()))
                        .setRefused(event.kind() == AuditKind.DENIED)
                        .build());
    }

    /** All pages have the same limits, so the merged one ends no later than any member's and skips no event. */
    private static ListAuditEventsResponse merge(Answers<ListAuditEventsResponse> answers, int size) {
        // A member whose directory was copied has the same events as another.
        Set<AuditEvent> events = new TreeSet<>(NEWEST_FIRST);
        List<CharSequence> problems = new ArrayList<>();
        if (!answers.problem().isEmpty()) {
            problems.add(answers.problemSentence());
        }
        answers.byServer().forEach((member, answer) -> {
            events.addAll(answer.getEventsList());
            if (!answer.getProblem().isEmpty()) {
                problems.add((member.isEmpty() ? "" : member + ": ") + answer.getProblem());
            }
        });
        boolean hasMore = answers.values().stream()
                .anyMatch(answer -> !answer.getNextPageToken().isEmpty());
        ListAuditEventsResponse.Builder page = page(List.copyOf(events), size, hasMore);
        if (!problems.isEmpty()) {
            Sentence problem = Sentence.join(CommonText.SEMICOLON, problems);
            page.setProblem(problem.text()).setCodedProblem(Sentences.encode(problem));
        }
        return page.build();
    }

    private static ListAuditEventsResponse.Builder page(List<AuditEvent> events, int size, boolean hasMore) {
        int count = 0;
        for (int bytes = 0; count < Math.min(size, events.size()) && bytes < PAGE_BYTES; count++) {
            bytes += events.get(count).getSerializedSize();
        }
        ListAuditEventsResponse.Builder page =
                ListAuditEventsResponse.newBuilder().setFiltered(true).addAllEvents(events.subList(0, count));
        if (hasMore || count < events.size()) {
            AuditEvent last = events.get(count - 1);
            page.setNextPageToken(last.getAtMs() + "-" + last.getId());
        }
        return page;
    }
}
