// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.overview;

import com.google.common.collect.Ordering;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.GetTimelineRequest;
import io.roster.proto.v1.GetTimelineResponse;
import io.roster.proto.v1.OverviewGrpc;
import io.roster.proto.v1.TimelineEvent;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.usage.ServiceListeners;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.Members;
import io.roster.server.cluster.member.Question;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.Steps;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.ServiceHistory;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.worker.Lane;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Joins the recent changes of services, the history of configurations and the audit log. Thread: any. */
public final class Timeline {

    private static final long PERIOD_MS = 24 * 3_600_000L;

    /** Of each kind, so that a restart of all services does not hide the change that caused it. */
    private static final int MAX_EVENTS = 50;

    private final AccessControl access;
    private final Registry registry;
    private final ConfigStore store;
    private final ServiceListeners listeners;
    private final NativeDecoder decoder;
    private final Lane lane;
    private final OperatorActions actions;
    private final Question<GetTimelineRequest, GetTimelineResponse> question;

    // Guarded by this: the deployments of all services, and the registry's count of changes before they were read.
    private List<TimelineEvent> allDeployments = List.of();
    private long readAtChanges = -1;

    public Timeline(
            AccessControl access,
            Registry registry,
            Members members,
            ConfigStore store,
            ServiceListeners listeners,
            NativeDecoder decoder,
            Lane lane) {
        this.access = access;
        this.registry = registry;
        this.store = store;
        this.listeners = listeners;
        this.decoder = decoder;
        this.lane = lane;
        this.actions = new OperatorActions(access.audit());
        this.question = Question.of(members.others(), OverviewGrpc.getGetTimelineMethod(), this::answerMember);
    }

    CompletableFuture<GetTimelineResponse> get(GetTimelineRequest request, Caller caller) {
        if (request.hasService()) {
            return ofService(decoder.service(request.getService()), caller);
        }
        Visibility visible = Visibility.of(access, registry.limits(), request.getNamespace(), caller);
        var asked = GetTimelineRequest.newBuilder()
                .setNamespace(visible.namespace())
                .build();
        return own(visible)
                .thenCombineAsync(
                        question.askOthers(asked),
                        (own, others) ->
                                merge(others.withOwn(own), visible, any -> true).build(),
                        lane.of(caller.budgetName()));
    }

    private CompletableFuture<GetTimelineResponse> ofService(ServiceName service, Caller caller) {
        access.authorize(caller, Role.READ, service, "Overview.GetTimeline");
        // Of all namespaces, because configurations may be inherited.
        Visibility visible = new Visibility(access, "", caller);
        var asked = GetTimelineRequest.newBuilder()
                .setNamespace(service.namespace())
                .setService(NativeEncoder.ref(service))
                .build();
        return question.askAll(asked)
                .thenCombineAsync(
                        listeners.find(caller, service, key -> visible.has(key, Role.READ)),
                        (answers, used) -> {
                            // A change that has stopped all instances has also ended their listeners.
                            boolean showsAll = !used.hasHealthyInstance() || used.isTruncated();
                            ServiceFilter filter = ServiceFilter.of(service, registry, store.configs());
                            return merge(
                                            answers.withSilent(used.silentMembers()),
                                            visible,
                                            showsAll
                                                    ? filter
                                                    : filter.withOnly(
                                                            used.byConfig().keySet()))
                                    .setService(asked.getService())
                                    .setAllConfigs(showsAll)
                                    .build();
                        },
                        lane.of(caller.budgetName()));
    }

    private CompletableFuture<GetTimelineResponse> answerMember(GetTimelineRequest request) {
        return request.hasService()
                ? lane.submit(() -> ownOfService(Names.of(request.getService())))
                : own(Visibility.of(access, registry.limits(), request.getNamespace(), null));
    }

    private GetTimelineResponse ownOfService(ServiceName service) {
        GetTimelineResponse audited = actions.since(sinceMs(), new Visibility(access, "", null));
        ServiceFilter filter = ServiceFilter.of(service, registry, store.configs());
        ServiceHistory history = registry.histories().of(service).join();
        return audited.toBuilder()
                .clearEvents()
                .addAllEvents(audited.getEventsList().stream().filter(filter).toList())
                .addAllEvents(newest(Deployments.of(history)))
                .addAllEvents(newest(InstanceChanges.of(history)))
                .build();
    }

    /** Waits for a copy of the histories if the registry has changed. There is only one copy at a time. */
    private synchronized List<TimelineEvent> allDeployments() {
        long changes = registry.changes();
        if (changes != readAtChanges) {
            allDeployments = registry.histories().all().join().stream()
                    .flatMap(Deployments::of)
                    .toList();
            readAtChanges = changes;
        }
        return allDeployments;
    }

    private CompletableFuture<GetTimelineResponse> own(Visibility visible) {
        return lane.submit(visible.budgetName(), () -> {
            GetTimelineResponse audited = actions.since(sinceMs(), visible);
            Stream<TimelineEvent> deployments = allDeployments().stream()
                    .filter(each -> visible.has(Names.of(each.getDeployment().getService())));
            return audited.toBuilder()
                    .clearEvents()
                    .addAllEvents(newest(audited.getEventsList().stream()))
                    .addAllEvents(newest(deployments))
                    .build();
        });
    }

    private GetTimelineResponse.Builder merge(
            Answers<GetTimelineResponse> answers, Visibility visible, Predicate<TimelineEvent> filter) {
        List<TimelineEvent> all = answers.values().stream()
                .flatMap(each -> each.getEventsList().stream())
                .filter(filter)
                .toList();
        Stream<TimelineEvent> deployments = all.stream()
                .filter(each -> each.hasDeployment()
                        && visible.has(Names.of(each.getDeployment().getService())));
        List<TimelineEvent> events = new ArrayList<>(newest(Deployments.distinct(deployments)));
        events.addAll(newest(configChanges(visible).filter(filter)));
        events.addAll(InstanceChanges.fullest(answers.values()));
        GetTimelineResponse.Builder response = GetTimelineResponse.newBuilder().addAllSilentMembers(answers.silent());
        if (visible.hasAuditLog()) {
            events.addAll(newest(
                    all.stream().filter(TimelineEvent::hasAction).distinct().map(Timeline::withTitle)));
            response.setAuditUnreadable(answers.values().stream().anyMatch(GetTimelineResponse::getAuditUnreadable));
        }
        events.sort(oldestFirst().reversed());
        return response.addAllEvents(events);
    }

    private static TimelineEvent withTitle(TimelineEvent event) {
        return event.toBuilder()
                .setActionTitle(ActionTitles.of(event.getAction().getAction()))
                .build();
    }

    private Stream<TimelineEvent> configChanges(Visibility visible) {
        long sinceMs = sinceMs();
        return store.configs().all().stream()
                .filter(entry -> visible.has(entry.key(), Role.READ))
                .flatMap(entry -> entry.history().stream()
                        .takeWhile(version -> version.change().atMs() >= sinceMs)
                        .map(version -> message(entry.key(), version)));
    }

    private static TimelineEvent message(ConfigKey key, ConfigVersion version) {
        ConfigChange change = version.change();
        return TimelineEvent.newBuilder()
                .setAtMs(change.atMs())
                .setRolledBack(isAutomaticRollback(version))
                .setConfig(Configuration.newBuilder()
                        .setKey(Names.message(key))
                        .setRevision(version.revision())
                        .setGray(version.gray())
                        .setRemoved(version.isRemoval())
                        .setAuthor(change.author())
                        .setMessage(change.message()))
                .build();
    }

    /** Of earlier rollouts, only the history remains. A user could type the same message, but has an address. */
    private static boolean isAutomaticRollback(ConfigVersion version) {
        return version.isRemoval()
                && Steps.isRolloutName(version.gray())
                && version.change().address().isEmpty()
                && version.change().message().startsWith("rolled back");
    }

    private List<TimelineEvent> newest(Stream<TimelineEvent> events) {
        long sinceMs = sinceMs();
        return Ordering.from(oldestFirst())
                .greatestOf(events.filter(each -> each.getAtMs() >= sinceMs).iterator(), MAX_EVENTS);
    }

    private static Comparator<TimelineEvent> oldestFirst() {
        return Comparator.comparingLong(TimelineEvent::getAtMs)
                .thenComparingLong(each -> each.getConfig().getRevision())
                .thenComparingLong(each -> each.getAction().getId())
                .thenComparing(each -> Names.of(each.getDeployment().getService()));
    }

    private long sinceMs() {
        return registry.clock().wallClockMs() - PERIOD_MS;
    }
}
