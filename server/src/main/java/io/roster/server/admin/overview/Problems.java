// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.overview;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultimap;
import io.roster.proto.v1.ListProblemsRequest;
import io.roster.proto.v1.ListProblemsResponse;
import io.roster.proto.v1.OverviewGrpc;
import io.roster.proto.v1.ProblemGroup;
import io.roster.proto.v1.ProblemGroup.Kind;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.clients.ClientRejections;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ListeningClients;
import io.roster.server.core.model.SelectedInstances;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.push.Fanouts;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.worker.Lane;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the services and configurations in trouble. Each member knows the health of all instances, but only its own
 * subscribers, listeners and suspended evictions. Thread: any.
 */
public final class Problems {

    private static final int MAX_SHOWN = 100;

    /** Of each kind, from another member. They are filtered by permission afterwards. */
    private static final int MAX_SENT = 2_000;

    private final AccessControl access;
    private final Fanouts fanouts;
    private final Registry registry;
    private final ConfigStore store;
    private final ListeningClients listeningClients;
    private final ClientRejections rejectedClients;
    private final ChangeProblems changes;
    private final Lane lane;
    private final Question<ListProblemsRequest, ListProblemsResponse> question;

    public Problems(
            AccessControl access,
            Registry registry,
            Fanouts fanouts,
            ConfigStore store,
            ListeningClients listeningClients,
            ClientRejections rejectedClients,
            ChangeProblems changes,
            OtherServers others,
            Lane lane) {
        this.access = access;
        this.fanouts = fanouts;
        this.registry = registry;
        this.store = store;
        this.listeningClients = listeningClients;
        this.rejectedClients = rejectedClients;
        this.changes = changes;
        this.lane = lane;
        this.question = Question.of(
                others,
                OverviewGrpc.getListProblemsMethod(),
                request -> own(Visibility.of(access, registry.limits(), request.getNamespace(), null))
                        .thenApplyAsync(found -> found.response(MAX_SENT).build(), lane));
    }

    CompletableFuture<ListProblemsResponse> list(ListProblemsRequest request, Caller caller) {
        Visibility visible = Visibility.of(access, registry.limits(), request.getNamespace(), caller);
        var asked = ListProblemsRequest.newBuilder()
                .setNamespace(visible.namespace())
                .build();
        return own(visible)
                .thenCombineAsync(question.askOthers(asked), Problems::merge, lane.of(caller.budgetName()))
                .thenCombine(
                        rejectedClients.repeated(caller, visible.namespace(), true),
                        (found, clients) -> clients.map(list -> found.toBuilder()
                                        .setRejectedClients(list)
                                        .build())
                                .orElse(found))
                .thenCombine(changes.report(caller, visible.namespace(), true, lane), ChangeProblems::addTo);
    }

    /** What the other members have found, in all namespaces. The caller must be authorized already. */
    public CompletableFuture<Answers<ListProblemsResponse>> ofOthers() {
        return question.askOthers(ListProblemsRequest.getDefaultInstance());
    }

    private CompletableFuture<Found> own(Visibility visible) {
        return registry.heldRemovals()
                .thenApplyAsync(
                        held -> {
                            Found found = new Found(visible);
                            held.forEach(each -> found.add(Kind.KIND_SUSPENDED_EVICTIONS, each.service()));
                            fanouts.unavailableServices()
                                    .forEach(each -> found.add(Kind.KIND_NO_INSTANCE_FOR_SUBSCRIBER, each));
                            listeningClients.rejections().forEach(key -> found.addRejections(key, 1));
                            return found;
                        },
                        lane.of(visible.budgetName()));
    }

    private static ListProblemsResponse merge(Found found, Answers<ListProblemsResponse> others) {
        List<ProblemGroup> groups = others.values().stream()
                .flatMap(each -> each.getGroupsList().stream())
                .toList();
        groups.forEach(found::addAll);
        found.addUnhealthy();
        return found.response(MAX_SHOWN)
                .addAllSilentMembers(others.silent())
                .setTruncated(groups.stream().anyMatch(group -> group.getTotal() > group.getEntriesCount()))
                .build();
    }

    /** The visible problems of one call. Used by one thread at a time. */
    private final class Found {

        private final Visibility visible;
        private final SetMultimap<Kind, ServiceName> services = TreeMultimap.create();
        private final Map<ConfigKey, Integer> rejections = new TreeMap<>();

        Found(Visibility visible) {
            this.visible = visible;
        }

        void add(Kind kind, ServiceName service) {
            if (kind != Kind.UNRECOGNIZED && visible.has(service)) {
                services.put(kind, service);
            }
        }

        void addRejections(ConfigKey key, int listeners) {
            if (visible.has(key, Role.WRITE)) {
                rejections.merge(key, listeners, Integer::sum);
            }
        }

        void addAll(ProblemGroup group) {
            for (ProblemGroup.Entry each : group.getEntriesList()) {
                if (each.hasConfig()) {
                    addRejections(Names.of(each.getConfig()), each.getFailing());
                } else {
                    add(group.getKind(), Names.of(each.getService()));
                }
            }
        }

        /** Comes last, so that a service is listed only with the worst of its health problems. Waits for the event loops. */
        void addUnhealthy() {
            List<ServiceName> candidates = registry.index()
                    .<ServiceName>matching(
                            Problems.class,
                            service -> service.exists() && !service.isHealthy(),
                            (service, found) -> found.accept(service.name()))
                    .join();
            candidates.forEach(service -> {
                SelectedInstances all = registry.snapshot(service).all();
                if (all.healthy() == 0 && (registry.hasKind(service, true) || registry.hasKind(service, false))) {
                    services.remove(Kind.KIND_NO_INSTANCE_FOR_SUBSCRIBER, service);
                    add(Kind.KIND_NO_HEALTHY_INSTANCE, service);
                } else if (all.healthy() < all.total()
                        && !services.containsEntry(Kind.KIND_NO_INSTANCE_FOR_SUBSCRIBER, service)) {
                    add(Kind.KIND_UNHEALTHY_INSTANCES, service);
                }
            });
        }

        ListProblemsResponse.Builder response(int most) {
            ListMultimap<Kind, ProblemGroup.Entry> entries =
                    MultimapBuilder.enumKeys(Kind.class).arrayListValues().build();
            services.entries().forEach(each -> entries.put(each.getKey(), entry(each.getValue())));
            rejections.forEach((key, listeners) -> entries.put(
                    Kind.KIND_REJECTED_CONFIG,
                    ProblemGroup.Entry.newBuilder()
                            .setConfig(Names.message(key))
                            .setInheritedFrom(inheritedFrom(key))
                            .setFailing(listeners)
                            .build()));
            ListProblemsResponse.Builder response = ListProblemsResponse.newBuilder();
            entries.asMap()
                    .forEach((kind, all) -> response.addGroupsBuilder()
                            .setKind(kind)
                            .setTotal(all.size())
                            .addAllEntries(all.stream()
                                    .sorted(Comparator.comparingInt(ProblemGroup.Entry::getFailing)
                                            .reversed())
                                    .limit(most)
                                    .toList()));
            return response;
        }

        private String inheritedFrom(ConfigKey key) {
            ConfigEntry stored = store.configs().findOrInherit(key);
            return stored == null || stored.current() == null || stored.key().equals(key)
                    ? ""
                    : stored.key().namespace();
        }

        private ProblemGroup.Entry entry(ServiceName service) {
            SelectedInstances all = registry.snapshot(service).all();
            return ProblemGroup.Entry.newBuilder()
                    .setService(NativeEncoder.ref(service))
                    .setInstances(all.total())
                    .setFailing(all.total() - all.healthy())
                    .build();
        }
    }
}
