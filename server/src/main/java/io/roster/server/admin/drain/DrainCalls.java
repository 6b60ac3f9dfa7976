// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.drain;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.grpc.ServerServiceDefinition;
import io.roster.proto.v1.DrainAllRequest;
import io.roster.proto.v1.DrainEffect;
import io.roster.proto.v1.DrainsGrpc;
import io.roster.proto.v1.InstanceSelector;
import io.roster.proto.v1.ListDrainsRequest;
import io.roster.proto.v1.ListDrainsResponse;
import io.roster.proto.v1.ServiceEffect;
import io.roster.proto.v1.ServiceEffect.Loss;
import io.roster.proto.v1.UndrainRequest;
import io.roster.server.admin.api.AdminContext;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.admin.diagnosis.Callers;
import io.roster.server.core.command.DurableCommand.ReplaceOverrides;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.Zones;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.OverrideView;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.ScannedService;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.Caller;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The Drains service. Its calls run on threads that may wait. */
public final class DrainCalls {

    private static final int MAX_SERVICES = 1_000;
    private static final int MAX_WITH_CALLERS = 100;
    private static final int MAX_NAMED = 10;

    /** Services that are changed or waited for at the same time. */
    private static final int AT_ONCE = 50;

    /** The overrides of one command: each may have a kilobyte of metadata. */
    private static final int MAX_OVERRIDES = 200;

    /** When the time is over, subscribers of the remaining services still get this long to confirm their lists. */
    private static final long LEAST_WAIT_MS = 100;

    private final AdminContext context;
    private final PropagationOperations propagation;
    private final AccessControl access;
    private final Registry registry;
    private final Callers callers;

    /**
     * The selected instances of one service.
     *
     * @param overrides for each of them its present override, or an empty one
     * @param healthy how many instances of the service take calls
     * @param left how many of these are not selected
     */
    private record Selected(
            ServiceName service, Map<InstanceKey, Optional<InstanceOverride>> overrides, int healthy, int left) {

        Loss loss() {
            return healthy > 0 && left == 0
                    ? Loss.LOSS_ALL
                    : 2 * left < healthy ? Loss.LOSS_MORE_THAN_HALF : Loss.LOSS_UNSPECIFIED;
        }

        ServiceEffect.Builder effect() {
            return ServiceEffect.newBuilder()
                    .setService(NativeEncoder.ref(service))
                    .setInstances(overrides.size())
                    .setHealthyBefore(healthy)
                    .setHealthyAfter(left)
                    .setLoss(loss());
        }
    }

    private DrainCalls(AdminContext context, PropagationOperations propagation, Callers callers) {
        this.context = context;
        this.propagation = propagation;
        this.access = context.access();
        this.registry = context.registry();
        this.callers = callers;
    }

    /** The service with all its calls. */
    public static ServerServiceDefinition definition(
            AdminContext context, PropagationOperations propagation, Callers callers) {
        DrainCalls calls = new DrainCalls(context, propagation, callers);
        UnaryMethods methods = new UnaryMethods(context, DrainsGrpc.getServiceDescriptor());
        methods.waiting(DrainsGrpc.getRehearseMethod(), context.waiting(), (request, caller) -> {
            Selection selection = calls.selection(caller, request.getSelector(), "Rehearse");
            return calls.effect(
                            selection,
                            calls.find(selection).stream().map(Selected::effect).toList())
                    .build();
        });
        methods.waiting(DrainsGrpc.getDrainMethod(), context.waiting(), calls::drain);
        methods.waiting(DrainsGrpc.getUndrainMethod(), context.waiting(), calls::undrain);
        methods.waiting(DrainsGrpc.getListDrainsMethod(), context.waiting(), calls::list);
        return methods.service().build();
    }

    private Selection selection(Caller caller, InstanceSelector selector, String action) {
        Scope scope = selector.hasScoped() ? Scope.of(selector.getScoped().getScope(), registry.limits()) : Scope.ALL;
        scope.authorize(access, caller, action);
        return Selection.of(selector, scope);
    }

    /** The services with selected instances, those with the greatest loss first. */
    private List<Selected> find(Selection selection) {
        Zones zones = registry.traffic().zones();
        List<Selected> all = ScannedService.<Selected>scan(registry, (service, found) -> {
                    Map<InstanceKey, Optional<InstanceOverride>> overrides = new HashMap<>();
                    int healthy = 0;
                    int left = 0;
                    for (Registration claim : service.claims()) {
                        Instance listed = service.listed(claim);
                        int calls = listed != null && listed.takesCalls() ? 1 : 0;
                        healthy += calls;
                        if (selection.has(service.name(), claim, service.override(claim), zones)) {
                            overrides.put(claim.instance().key(), Optional.ofNullable(service.override(claim)));
                        } else {
                            left += calls;
                        }
                    }
                    if (!overrides.isEmpty()) {
                        found.accept(new Selected(service.name(), overrides, healthy, left));
                    }
                })
                .join();
        if (all.isEmpty()) {
            throw RegistryException.notFound("no instance has the " + selection);
        }
        return all.stream()
                .sorted(Comparator.comparing(Selected::loss).reversed().thenComparing(Selected::service))
                .toList();
    }

    private DrainEffect drain(DrainAllRequest request, Caller caller) {
        Selection selection = selection(caller, request.getSelector(), "Drain");
        long deadlineMs = registry.nowMs() + PropagationOperations.timeoutMs(request.getTimeoutMs());
        List<Selected> all = find(selection);
        List<String> emptied = all.stream()
                .filter(each -> each.loss() == Loss.LOSS_ALL)
                .map(each -> each.service().toString())
                .toList();
        if (!emptied.isEmpty() && !request.getForce()) {
            throw RegistryException.precondition("no healthy instance would be left in "
                    + String.join(", ", emptied.subList(0, Math.min(MAX_NAMED, emptied.size())))
                    + (emptied.size() > MAX_NAMED ? " and " + (emptied.size() - MAX_NAMED) + " more" : "")
                    + "; nothing was drained (expected: force)");
        }
        forEach(all, each -> {
            Map<InstanceKey, Optional<InstanceOverride>> changed = new HashMap<>();
            each.overrides().forEach((key, present) -> {
                InstanceOverride drained = selection.drained(present.orElse(null));
                if (drained != null && !drained.equals(present.orElse(null))) {
                    changed.put(key, Optional.of(drained));
                }
            });
            return replace(caller, each.service(), changed);
        });
        List<ServiceEffect.Builder> effects = forEach(
                all,
                each -> propagation
                        .await(caller, each.service(), 0, Math.max(LEAST_WAIT_MS, deadlineMs - registry.nowMs()))
                        .thenApply(report -> each.effect()
                                .setBehind(report.subscribers().behind())
                                .setProblem(report.subscribers().problem())));
        long alreadyDrained = all.stream()
                .flatMap(each -> each.overrides().values().stream())
                .flatMap(Optional::stream)
                .filter(selection::hasDrained)
                .count();
        return effect(selection, effects)
                .setAlreadyDrained((int) alreadyDrained)
                .setComplete(effects.stream()
                        .allMatch(each ->
                                each.getBehind() == 0 && each.getProblem().isEmpty()))
                .build();
    }

    private DrainEffect undrain(UndrainRequest request, Caller caller) {
        Selection selection = selection(caller, request.getSelector(), "Undrain");
        Map<ServiceName, Map<InstanceKey, Optional<InstanceOverride>>> changed = new TreeMap<>();
        for (OverrideView each : overridesIn(selection.scope())) {
            if (selection.hasDrained(each.override())) {
                changed.computeIfAbsent(each.service(), first -> new HashMap<>())
                        .put(each.key(), Optional.ofNullable(selection.undrained(each.override())));
            }
        }
        if (changed.isEmpty()) {
            throw RegistryException.notFound("no drain of the " + selection + " is in force");
        }
        return effect(selection, forEach(List.copyOf(changed.entrySet()), each -> {
                    int before = healthy(each.getKey());
                    return replace(caller, each.getKey(), each.getValue())
                            .thenCompose(done -> registry.claims(each.getKey()))
                            .thenApply(claims -> new Selected(each.getKey(), each.getValue(), before, before)
                                    .effect()
                                    .setProblem(stillDisabled(
                                            claims, each.getValue().keySet()))
                                    .setHealthyAfter(healthy(each.getKey())));
                }))
                .build();
    }

    /** Empty unless undrained instances are disabled by their registrations, as after an edit in a source registry. */
    private static String stillDisabled(List<ClaimView> claims, Set<InstanceKey> undrained) {
        long count = claims.stream()
                .filter(claim ->
                        claim.isNewest() && undrained.contains(claim.effective().key()))
                .filter(claim -> !claim.effective().isEnabled()
                        && !claim.registration().instance().isEnabled())
                .count();
        return count == 0
                ? ""
                : count + " of " + undrained.size()
                        + " instances stay disabled: they are registered with enabled=false";
    }

    private List<OverrideView> overridesIn(Scope scope) {
        return registry.overrides().join().stream()
                .filter(each -> scope.has(each.service(), each.key()))
                .toList();
    }

    private int healthy(ServiceName service) {
        ServiceSnapshot list = registry.snapshot(service);
        return list.origin() != null
                ? 0
                : (int) list.all().instances().stream()
                        .filter(Instance::takesCalls)
                        .count();
    }

    private ListDrainsResponse list(ListDrainsRequest request, Caller caller) {
        Scope scope = request.hasScope() ? Scope.of(request.getScope(), registry.limits()) : Scope.ALL;
        scope.authorize(access, caller, "ListDrains");
        Comparator<Scope> byName = Comparator.comparing(Scope::namespace).thenComparing(Scope::group);
        Map<Selection, Multiset<Scope>> drains = new TreeMap<>(Comparator.comparing(Selection::toString));
        for (OverrideView each : overridesIn(scope)) {
            Selection.drainsOf(each.override(), scope)
                    .forEach(drain -> drains.computeIfAbsent(drain, first -> TreeMultiset.create(byName))
                            .add(scope.around(each.service())));
        }
        ListDrainsResponse.Builder answer = ListDrainsResponse.newBuilder().setScope(scope.message());
        drains.forEach((selection, parts) -> {
            ListDrainsResponse.Drain.Builder drain =
                    answer.addDrainsBuilder().setSelector(selection.message()).setInstances(parts.size());
            parts.forEachEntry((part, count) ->
                    drain.addPartsBuilder().setScope(part.message()).setInstances(count));
        });
        return answer.build();
    }

    /** Sets overrides of one service, and removes the empty ones. */
    private CompletableFuture<?> replace(
            Caller caller, ServiceName service, Map<InstanceKey, Optional<InstanceOverride>> overrides) {
        CompletableFuture<?> done = CompletableFuture.completedFuture(true);
        for (var part : Iterables.partition(overrides.entrySet(), MAX_OVERRIDES)) {
            Map<InstanceKey, InstanceOverride> set = new HashMap<>();
            Set<InstanceKey> removed = new HashSet<>();
            part.forEach(each -> each.getValue()
                    .ifPresentOrElse(value -> set.put(each.getKey(), value), () -> removed.add(each.getKey())));
            done = done.thenCompose(before -> context.execute(caller, new ReplaceOverrides(service, set, removed)));
        }
        return done;
    }

    /** Does something for many services, some at a time, and waits for the results. */
    private static <T, R> List<R> forEach(List<T> all, Function<T, CompletableFuture<? extends R>> work) {
        List<R> results = new ArrayList<>();
        for (List<T> part : Lists.partition(all, AT_ONCE)) {
            part.stream().map(work).toList().forEach(result -> results.add(result.join()));
        }
        return results;
    }

    private DrainEffect.Builder effect(Selection selection, List<ServiceEffect.Builder> services) {
        forEach(
                services.subList(0, Math.min(MAX_WITH_CALLERS, services.size())),
                each -> callers.of(new ServiceName(
                                each.getService().getNamespace(),
                                each.getService().getGroup(),
                                each.getService().getName()))
                        .thenApply(found -> each.addAllCallers(found.getCallersList().stream()
                                .map(one -> one.getApp().isEmpty() ? one.getHost() : one.getApp())
                                .distinct()
                                .limit(MAX_NAMED)
                                .toList())));
        DrainEffect.Builder effect = DrainEffect.newBuilder()
                .setScope(selection.scope().message())
                .setTotal(services.size())
                .setInstances(services.stream()
                        .mapToInt(ServiceEffect.Builder::getInstances)
                        .sum());
        services.stream().limit(MAX_SERVICES).forEach(effect::addServices);
        return effect;
    }
}
