// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import com.google.common.collect.Collections2;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import io.roster.proto.v1.DiagnosisGrpc;
import io.roster.proto.v1.ListCallersRequest;
import io.roster.proto.v1.ListCallersResponse;
import io.roster.proto.v1.ListUnusedRequest;
import io.roster.proto.v1.ListUnusedResponse;
import io.roster.proto.v1.ServiceCaller;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.client.Client;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.ScannedService;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.RegistryException;
import io.roster.server.push.Fanouts;
import io.roster.server.push.SubscriptionView;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Suggestion;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Who subscribes to a service, and which services and subscriptions are of no use. Thread: any. */
public final class Callers {

    private static final int MAX_CALLERS = 1_000;

    /** All that one account can have of a service: the guard of a drain must know each one. */
    private static final int MAX_VIEWS = 64;

    private static final int MAX_MISSING = 100;
    private static final int MAX_UNUSED = 5_000;
    private static final int MAX_CALLERS_OF_MISSING = 10;

    /** The most names that are compared with a missing one. */
    private static final int MAX_COMPARED = 20_000;

    private static final long DEFAULT_UNUSED_MS = TimeUnit.DAYS.toMillis(30);

    private static final Pattern IGNORES_EMPTY_LISTS = Pattern.compile("(?i)nacos-(go|python)");

    /** These look through all services. */
    private static final Purpose SCANS = new Purpose("caller-scans", "searches", 2, 1_000);

    private final Registry registry;
    private final Fanouts fanouts;
    private final NativeDecoder decoder;
    private final long startedMs;
    private final Lane lane;
    private final Question<ListCallersRequest, ListCallersResponse> callers;
    private final Question<ListUnusedRequest, ListUnusedResponse> unused;

    public Callers(Registry registry, Fanouts fanouts, NativeDecoder decoder, OtherServers others, Workers workers) {
        this.registry = registry;
        this.fanouts = fanouts;
        this.decoder = decoder;
        this.startedMs = registry.nowMs();
        this.lane = workers.open(SCANS);
        this.callers = Question.of(others, DiagnosisGrpc.getListCallersMethod(), this::ownAnswer);
        this.unused = Question.of(others, DiagnosisGrpc.getListUnusedMethod(), this::ownUnused);
    }

    /** The subscribers of all servers. */
    public CompletableFuture<ListCallersResponse> of(ServiceName service) {
        return callers.askAll(ListCallersRequest.newBuilder()
                        .setService(NativeEncoder.ref(service))
                        .build())
                .thenApply(answers -> {
                    ListCallersResponse.Builder all = ListCallersResponse.newBuilder()
                            .setProblem(answers.problem())
                            .addAllSilentMembers(answers.silent());
                    answers.byServer()
                            .forEach((server, answer) -> all.addAllCallers(onServer(answer.getCallersList(), server)));
                    answers.byServer().values().stream()
                            .filter(ListCallersResponse::hasPolledAgoMs)
                            .mapToLong(ListCallersResponse::getPolledAgoMs)
                            .min()
                            .ifPresent(all::setPolledAgoMs);
                    return all.build();
                });
    }

    private static List<ServiceCaller> onServer(List<ServiceCaller> callers, String server) {
        return Lists.transform(
                callers, each -> each.toBuilder().setServer(server).build());
    }

    private CompletableFuture<ListCallersResponse> ownAnswer(ListCallersRequest request) {
        ServiceName service = decoder.service(request.getService());
        ServiceSnapshot origin = registry.snapshot(service).origin();
        ListCallersResponse.Builder answer = ListCallersResponse.newBuilder();
        // A query counts for the service that has the instances.
        registry.histories()
                .queriedAgoMs(origin == null ? service : origin.service())
                .ifPresent(answer::setPolledAgoMs);
        return ownCallers(service).thenApply(all -> answer.addAllCallers(all).build());
    }

    private CompletableFuture<List<ServiceCaller>> ownCallers(ServiceName service) {
        record Group(String app, String host, String namespace) {}
        return EventLoop.concatenate(Stream.concat(Stream.of(service), registry.inheritance().heirs(service).stream())
                        .map(fanouts::subscriptionsTo)
                        .toList())
                .thenCombine(
                        dubboProviders(service),
                        (all, providers) -> all.stream()
                                .filter(each -> !providers.contains(each.client()))
                                .collect(Collectors.groupingBy(
                                        each -> new Group(
                                                each.client().application(),
                                                each.client().info().ownHost(),
                                                each.service().namespace()),
                                        Collectors.toList()))
                                .entrySet()
                                .stream()
                                .map(each -> caller(each.getValue())
                                        .setApp(each.getKey().app())
                                        .setHost(each.getKey().host())
                                        .setNamespace(each.getKey().namespace())
                                        .build())
                                .sorted(Comparator.comparing(ServiceCaller::getApp)
                                        .thenComparing(ServiceCaller::getHost))
                                .limit(MAX_CALLERS)
                                .toList());
    }

    /** A Dubbo provider subscribes to its own interfaces, but does not call them. */
    private CompletableFuture<Set<Client>> dubboProviders(ServiceName service) {
        return service.isDubboInterface()
                ? registry.claims(service)
                        .thenApply(all -> all.stream()
                                .map(ClaimView::registration)
                                .map(Registration::client)
                                .collect(Collectors.toSet()))
                : CompletableFuture.completedFuture(Set.of());
    }

    private static ServiceCaller.Builder caller(List<SubscriptionView> subscriptions) {
        Set<Client> clients =
                subscriptions.stream().map(SubscriptionView::client).collect(Collectors.toSet());
        return ServiceCaller.newBuilder()
                .setClients(clients.size())
                .addAllViews(subscriptions.stream()
                        .map(SubscriptionView::view)
                        .distinct()
                        .limit(MAX_VIEWS)
                        .map(NativeEncoder::view)
                        .toList())
                .setIgnoresEmptyLists(clients.stream()
                        .anyMatch(client ->
                                IGNORES_EMPTY_LISTS.matcher(client.info().sdk()).lookingAt()));
    }

    /** A service is unused if it is so on each server. Waits. */
    ListUnusedResponse unused(ListUnusedRequest request) {
        if (request.getUnusedMs() < 0) {
            throw RegistryException.invalid("unused_ms", request.getUnusedMs(), ErrorText.AT_LEAST.of(0));
        }
        ListUnusedResponse here = unused.askHere(request).join();
        var answers = unused.askOthers(
                        request.toBuilder()
                                .clearAmong()
                                .addAllAmong(here.getUnusedList())
                                .build(),
                        here)
                .join();
        Set<ServiceRef> everywhere = new LinkedHashSet<>(here.getUnusedList());
        Map<ServiceRef, ListUnusedResponse.Missing.Builder> missing = new LinkedHashMap<>();
        answers.byServer().forEach((server, answer) -> {
            everywhere.retainAll(Set.copyOf(answer.getUnusedList()));
            answer.getMissingList()
                    .forEach(each -> missing.computeIfAbsent(each.getService(), this::missing)
                            .addAllCallers(onServer(each.getCallersList(), server)));
        });
        // A member of 0.9 sets only unused_ms, and lists what was unused for that time.
        long knownMs = answers.byServer().values().stream()
                .mapToLong(answer -> Math.max(answer.getKnownMs(), answer.getUnusedMs()))
                .reduce(Long.MAX_VALUE, Math::min);
        // A member that does not respond may have had queries.
        boolean isKnown = answers.problem().isEmpty() && knownMs >= wantedMs(request);
        return ListUnusedResponse.newBuilder()
                .addAllUnused(isKnown ? everywhere : Set.of())
                .addAllMissing(Collections2.transform(missing.values(), ListUnusedResponse.Missing.Builder::build))
                .setUnusedMs(Math.min(wantedMs(request), knownMs))
                .setKnownMs(knownMs)
                .setProblem(answers.problem())
                .addAllSilentMembers(answers.silent())
                .build();
    }

    private static long wantedMs(ListUnusedRequest request) {
        return request.getUnusedMs() == 0 ? DEFAULT_UNUSED_MS : request.getUnusedMs();
    }

    /** A missing service with the most similar one: the same name in another group or namespace, else a similar name beside it. */
    private ListUnusedResponse.Missing.Builder missing(ServiceRef service) {
        ListUnusedResponse.Missing.Builder missing =
                ListUnusedResponse.Missing.newBuilder().setService(service);
        Streams.stream(registry.names(null, null, null))
                .limit(MAX_COMPARED)
                .filter(each -> each.name().equals(service.getName()))
                .findFirst()
                .map(NativeEncoder::ref)
                .or(() -> Suggestion.nearest(
                                service.getName(),
                                Streams.stream(registry.inheritance()
                                                .names(service.getNamespace(), service.getGroup(), null))
                                        .limit(MAX_COMPARED)
                                        .map(ServiceName::name)
                                        .toList())
                        .map(name -> service.toBuilder().setName(name).build()))
                .ifPresent(missing::setSimilar);
        return missing;
    }

    private CompletableFuture<ListUnusedResponse> ownUnused(ListUnusedRequest request) {
        record Found(ServiceName service, boolean isMissing) {}
        long ms = wantedMs(request);
        long knownMs = registry.nowMs() - startedMs;
        Set<ServiceName> among =
                request.getAmongList().stream().map(decoder::service).collect(Collectors.toSet());
        return ScannedService.<Found>scan(registry, (service, found) -> {
                    if (service.exists() && service.wasUnusedFor(ms)) {
                        if (among.isEmpty() || among.contains(service.name())) {
                            found.accept(new Found(service.name(), false));
                        }
                    } else if (!service.exists()
                            && service.isSubscribed()
                            && !service.hadInstances()
                            && !registry.isUnregisteredDubboInterface(service.name())) {
                        found.accept(new Found(service.name(), true));
                    }
                })
                .thenApplyAsync(
                        found -> {
                            ListUnusedResponse.Builder answer = ListUnusedResponse.newBuilder()
                                    .setUnusedMs(Math.min(ms, knownMs))
                                    .setKnownMs(knownMs);
                            for (Found each : found.stream()
                                    .sorted(Comparator.comparing(Found::service))
                                    .toList()) {
                                if (!each.isMissing() && answer.getUnusedCount() < MAX_UNUSED) {
                                    answer.addUnused(NativeEncoder.ref(each.service()));
                                } else if (each.isMissing() && answer.getMissingCount() < MAX_MISSING) {
                                    addMissing(answer, each.service());
                                }
                            }
                            return answer.build();
                        },
                        lane);
    }

    private void addMissing(ListUnusedResponse.Builder answer, ServiceName service) {
        // The subscribers in a namespace that inherits are named with the service at the top, unless one between has
        // it.
        if (registry.snapshot(service).origin() == null) {
            List<ServiceCaller> all = ownCallers(service).join();
            if (!all.isEmpty()) {
                answer.addMissingBuilder()
                        .setService(NativeEncoder.ref(service))
                        .addAllCallers(all.subList(0, Math.min(all.size(), MAX_CALLERS_OF_MISSING)));
            }
        }
    }
}
