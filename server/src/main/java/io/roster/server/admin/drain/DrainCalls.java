// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.drain;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.roster.proto.v1.AddressInTraffic;
import io.roster.proto.v1.DrainAllRequest;
import io.roster.proto.v1.DrainEffect;
import io.roster.proto.v1.DrainRequest;
import io.roster.proto.v1.DrainResponse;
import io.roster.proto.v1.DrainScope;
import io.roster.proto.v1.DrainsGrpc;
import io.roster.proto.v1.InstanceSelector;
import io.roster.proto.v1.Propagation;
import io.roster.proto.v1.ServiceEffect;
import io.roster.proto.v1.SingleInstance;
import io.roster.proto.v1.UndrainRequest;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.ServiceEncoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.admin.diagnosis.Callers;
import io.roster.server.core.command.DrainCommand;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceFacts;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.AuthorizedRegistry;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.security.principal.Caller;
import io.roster.server.storage.raft.DurableDrains;
import io.roster.server.text.Shell;
import io.roster.server.text.Text;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The Drains service, whose calls run on threads that may wait, and the call Drain of the Operator service. */
public final class DrainCalls {

    /** Longer than the 12 s in which Nacos 1.x subscribers return after the loss of a member. */
    private static final long DEFAULT_TIMEOUT_MS = 15_000;

    /** How long a drain is checked again. Each further check means that another drain has started meanwhile. */
    private static final long RECHECK_MS = 30_000;

    /** When the time is over, subscribers of the remaining services still get this long to confirm their lists. */
    private static final long LEAST_WAIT_MS = 100;

    /** A drain holds its thread until the subscribers have the new lists. */
    private static final Purpose DRAINS = Purpose.operatorCalls("drains");

    /** Apart from drains, so that a wrong drain can always be ended. */
    private static final Purpose UNDRAINS = Purpose.operatorCalls("undrains");

    /** Dry runs and lists, which wait for scans of the registry. */
    private static final Purpose QUERIES = Purpose.operatorCalls("drain-queries");

    private final AccessControl access;
    private final Registry registry;
    private final NativeDecoder decoder;
    private final DurableDrains drains;

    /** Whether a namespace also has consumers in another registry. Does not block. */
    private final Predicate<String> isMigrating;

    private final Predicate<Instance> isOfSilentSite;

    private final PropagationCalls propagation;
    private final Callers callers;
    private final DrainEffects impact;
    private final DrainList list;
    private final Lane drainLane;
    private final Lane undrainLane;
    private final Lane queryLane;

    /** The services with selected instances, and the names that are almost selected. */
    private record Found(List<Forecast> services, List<String> similar) {

        int drainedBy(Selection selection) {
            return (int) services.stream()
                    .flatMap(each -> each.selected().stream())
                    .filter(each -> selection.isAmong(each.drains()))
                    .count();
        }
    }

    public DrainCalls(
            AccessControl access,
            Registry registry,
            NativeDecoder decoder,
            DurableDrains drains,
            Predicate<String> isMigrating,
            Predicate<Instance> isOfSilentSite,
            PropagationCalls propagation,
            Callers callers,
            Workers workers) {
        this.access = access;
        this.registry = registry;
        this.decoder = decoder;
        this.drains = drains;
        this.isMigrating = isMigrating;
        this.isOfSilentSite = isOfSilentSite;
        this.propagation = propagation;
        this.callers = callers;
        this.impact = new DrainEffects(registry, callers);
        this.list = new DrainList(registry, drains);
        this.drainLane = workers.open(DRAINS);
        this.undrainLane = workers.open(UNDRAINS);
        this.queryLane = workers.open(QUERIES);
    }

    /** Adds the calls of the Drains service. */
    public void addTo(UnaryMethods methods) {
        methods.waiting(DrainsGrpc.getRehearseMethod(), queryLane, (request, caller) -> {
            Selection selection = Selection.of(access, decoder, caller, request.getSelector(), "Rehearse");
            Found found = find(selection);
            return DrainEffects.sum(selection, impact.of(found.services()).values())
                    .setAlreadyDrained(found.drainedBy(selection))
                    .addAllSimilar(found.similar())
                    .setMigrating(isMigrating(found.services()))
                    .addAllStillInTraffic(
                            stillInTraffic(caller, selection, found.services()).join())
                    .build();
        });
        methods.waiting(DrainsGrpc.getDrainMethod(), drainLane, this::drain);
        methods.waiting(DrainsGrpc.getUndrainMethod(), undrainLane, this::undrain);
        methods.waiting(DrainsGrpc.getListDrainsMethod(), queryLane, (request, caller) -> {
            DrainScope given = request.hasScope() ? request.getScope() : null;
            return list.of(request, Selection.scope(access, registry.limits(), caller, given, "ListDrains"));
        });
    }

    /** Drains one instance, by default even the last. Does not block: a fleet may call it while it shuts down. */
    public CompletableFuture<DrainResponse> drainOne(DrainRequest request, Caller caller) {
        InstanceSelector selector = InstanceSelector.newBuilder()
                .setInstance(SingleInstance.newBuilder()
                        .setService(request.getService())
                        .setKey(request.getInstance())
                        .setKeepListed(request.getKeepListed()))
                .build();
        Selection selection = Selection.of(access, decoder, caller, selector, "Drain")
                .startedBy(caller, request.getReason(), nowMs(), request.getHold());
        long timeoutMs = PropagationCalls.timeoutMs(request.getTimeoutMs(), DEFAULT_TIMEOUT_MS);
        PollingWait polls = pollingWait(request.getTimeoutMs(), request.getCallerAwaitsPolls());
        return startOne(caller, selection, Integer.toUnsignedLong(request.getMinHealthy()))
                .thenCompose(one -> {
                    DurableDrains.Entry entry = drains.entry(
                            one.service(), storedKey(one, one.selected().get(0)));
                    return propagation
                            .awaitDrain(caller, one.service(), timeoutMs)
                            .thenCompose(report -> polls.finish(selection, Map.of(one.service(), report)))
                            .thenApply(reports -> Iterables.getOnlyElement(reports.values()))
                            .thenCombine(
                                    one.emptiesACluster()
                                            ? callers.of(one.service())
                                            : CompletableFuture.completedFuture(DrainEffects.NOT_ASKED),
                                    (report, asked) -> DrainResponse.newBuilder()
                                            .setOverride(ServiceEncoder.override(entry))
                                            .setPropagation(report)
                                            .setExpiryMs(expiryMs(selection, List.of(one)))
                                            .setMigrating(isMigrating(List.of(one)))
                                            .addAllIgnoringEmptyList(one.ignoringEmptyList(asked)))
                            .thenCompose(response -> stillInTraffic(caller, selection, List.of(one))
                                    .thenApply(found ->
                                            response.addAllStillInTraffic(found).build()));
                });
    }

    /** Without a timeout, clients that poll get as much time as a call can have. */
    private PollingWait pollingWait(long requestedMs, boolean isLeftToCaller) {
        long timeoutMs = isLeftToCaller ? 0 : PropagationCalls.timeoutMs(requestedMs, PropagationCalls.MAX_TIMEOUT_MS);
        return new PollingWait(registry, registry.nowMs() + timeoutMs);
    }

    private CompletableFuture<Forecast> startOne(Caller caller, Selection selection, long minHealthy) {
        if (minHealthy == 0) {
            return findOne(selection)
                    .thenCompose(
                            one -> start(caller, selection, List.of(one), null).thenApply(done -> one));
        }
        return drainLane.submit(
                caller.budgetName(),
                () -> startIfSafe(caller, selection, all -> all.get(0).checkLeaves(minHealthy))
                        .services()
                        .get(0));
    }

    private CompletableFuture<Forecast> findOne(Selection selection) {
        return registry.facts(Objects.requireNonNull(selection.service())).thenApply(facts -> {
            facts.checkNotInherited(Objects.requireNonNull(selection.key()));
            Forecast one = Forecast.of(selection, facts, isOfSilentSite, nowMs());
            if (one.selected().isEmpty()) {
                throw RegistryException.notFound(selection + " is not registered");
            } else if (!isOneAddress(one.selected())) {
                throw RegistryException.precondition("several hosts have registered the " + selection
                        + "; name one by the address that consumers see, such as "
                        + one.selected().get(0).key().ip());
            }
            return one;
        });
    }

    /** Clients that spell one address differently have an instance each. */
    private static boolean isOneAddress(List<InstanceFacts> instances) {
        return instances.stream().map(each -> each.key().canonical()).distinct().count() == 1;
    }

    private Found find(Selection selection) {
        if (selection.drain().isSingle()) {
            return new Found(List.of(findOne(selection).join()), List.of());
        }
        Set<String> names = new ConcurrentSkipListSet<>();
        List<ServiceName> services = registry.index()
                .<ServiceName>matching(
                        List.of(selection.drain().selector(), selection.drain().scope()),
                        selection::concerns,
                        (service, found) -> {
                            selection.similarIn(service.facts()).forEach(names::add);
                            found.accept(service.name());
                        })
                .join();
        List<Forecast> all = DrainEffects.forEach(services, registry::facts).values().stream()
                .map(facts -> Forecast.of(selection, facts, isOfSilentSite, nowMs()))
                .filter(each -> !each.selected().isEmpty())
                .sorted(Comparator.comparing(Forecast::service))
                .toList();
        List<String> similar = names.stream().limit(Forecast.MAX_NAMED).toList();
        if (all.isEmpty() && !selection.drain().isHeld()) {
            throw RegistryException.notFound("no instance matches the " + selection
                    + (similar.isEmpty() ? "" : "; did you mean \"" + String.join("\", \"", similar) + "\"?"));
        }
        return new Found(all, similar);
    }

    private DrainEffect drain(DrainAllRequest request, Caller caller) {
        Selection selection = Selection.of(access, decoder, caller, request.getSelector(), "Drain")
                .startedBy(caller, request.getReason(), nowMs(), request.getHold())
                .asStored(drains)
                .get(0);
        long deadlineMs = registry.nowMs() + PropagationCalls.timeoutMs(request.getTimeoutMs(), DEFAULT_TIMEOUT_MS);
        PollingWait polls = pollingWait(request.getTimeoutMs(), request.getCallerAwaitsPolls());
        Found found;
        if (request.hasConfirmed()) {
            found = startIfSafe(caller, selection, all -> impact.checkConfirmed(all, request.getConfirmed()));
        } else if (request.getForce()) {
            found = find(selection);
            start(caller, selection, found.services(), null).join();
        } else {
            found = startIfSafe(caller, selection, impact::check);
        }
        Map<ServiceName, Propagation> pushed = DrainEffects.forEach(
                Lists.transform(found.services(), Forecast::service),
                service ->
                        propagation.awaitDrainInLane(service, Math.max(LEAST_WAIT_MS, deadlineMs - registry.nowMs())));
        Map<ServiceName, Propagation> reports = polls.finish(selection, pushed).join();
        Propagation polling = PollingWait.longest(reports.values());
        Map<ServiceName, ServiceEffect.Builder> effects = impact.of(found.services());
        reports.forEach((service, report) -> Objects.requireNonNull(effects.get(service))
                .setBehind(report.getBehind())
                .setProblem(report.getProblem()));
        return DrainEffects.sum(selection, effects.values())
                .addAllSimilar(found.similar())
                .setMigrating(isMigrating(found.services()))
                .setDetails(Selection.details(selection.drain()))
                .setAlreadyDrained(found.drainedBy(selection))
                .setPollingMs(polling.getPollingMs())
                .setPollingClients(polling.getPollingClients())
                .addAllStillInTraffic(
                        stillInTraffic(caller, selection, found.services()).join())
                .setExpiryMs(expiryMs(selection, found.services()))
                .addAllLostMembers(reports.values().stream()
                        .flatMap(each -> each.getLostMembersList().stream())
                        .distinct()
                        .sorted()
                        .toList())
                .setComplete(effects.values().stream()
                        .allMatch(each ->
                                each.getBehind() == 0 && each.getProblem().isEmpty()))
                .build();
    }

    private CompletableFuture<List<AddressInTraffic>> stillInTraffic(
            Caller caller, Selection selection, List<Forecast> all) {
        return new RemainingTraffic(selection, all, access.readable(caller)).find(registry);
    }

    /** An instance that a held drain covers already stays out of traffic, too. */
    private long expiryMs(Selection selection, List<Forecast> all) {
        boolean isHeld = selection.drain().isHeld()
                || all.stream()
                        .flatMap(each -> each.selected().stream())
                        .allMatch(each -> each.drains().stream().anyMatch(Drain::isHeld));
        return isHeld ? 0 : registry.limits().overrides().expiryMs();
    }

    /** The log rejects a drain if another has started since its check. It is then checked again. */
    private Found startIfSafe(Caller caller, Selection selection, Consumer<List<Forecast>> check) {
        long deadlineMs = registry.nowMs() + RECHECK_MS;
        while (true) {
            long revision = drains.revision().join();
            Found found = find(selection);
            check.accept(found.services());
            try {
                start(caller, selection, found.services(), revision).join();
                return found;
            } catch (CompletionException failure) {
                boolean isStale = failure.getCause() instanceof RegistryException refusal
                        && refusal.code() == RegistryException.Code.ABORTED;
                if (!isStale || registry.nowMs() >= deadlineMs) {
                    throw failure;
                }
            }
        }
    }

    private CompletableFuture<?> start(
            Caller caller, Selection selection, List<Forecast> all, @Nullable Long revision) {
        Drain drain = withPresentHold(selection.drain());
        Map<ServiceName, Set<InstanceKey>> instances = new HashMap<>();
        all.forEach(one -> instances.put(
                one.service(),
                one.selected().stream().map(each -> storedKey(one, each)).collect(Collectors.toSet())));
        if (drain.isSingle() || !drain.isHeld()) {
            return execute(
                    caller,
                    "Drain",
                    selection,
                    new DrainCommand(DrainCommand.Action.START, drain, instances, revision));
        }
        CompletableFuture<?> held = execute(
                caller, "Drain", selection, new DrainCommand(DrainCommand.Action.START, drain, Map.of(), revision));
        return instances.isEmpty() ? held : held.thenCompose(done -> pin(caller, drain, instances));
    }

    /** A request that repeats a held drain without {@code hold} still means that drain, so a new reason goes to it. */
    private Drain withPresentHold(Drain requested) {
        return drains.held().stream()
                .filter(held -> held.selector().equals(requested.selector())
                        && held.scope().equals(requested.scope()))
                .findAny()
                .map(held -> held.repeatedAs(requested))
                .orElse(requested);
    }

    /** Keeps the present instances of a held drain drained if they get another zone or address. */
    private CompletableFuture<?> pin(Caller caller, Drain held, Map<ServiceName, Set<InstanceKey>> instances) {
        DrainCommand command = new DrainCommand(DrainCommand.Action.START, held.withoutHold(), instances, null);
        return drains.execute(command, AuthorizedRegistry.operator(access, caller))
                .exceptionally(failure -> {
                    throw RegistryException.unavailable(
                            "the drain is in effect, but an instance would escape it by changing its zone or address; repeat the drain. Cause: "
                                    + Futures.cause(failure).getMessage());
                });
    }

    /** The name of an instance that has its override or drains already, unless others share it; else its listed key. */
    private InstanceKey storedKey(Forecast service, InstanceFacts instance) {
        return instance.otherKeys().stream()
                .filter(key -> !drains.entry(service.service(), key).isEmpty()
                        && service.before().named(key).equals(List.of(instance)))
                .findFirst()
                .orElse(instance.key());
    }

    private CompletableFuture<?> execute(Caller caller, String action, Selection selection, DrainCommand command) {
        return drains.execute(command, AuthorizedRegistry.operator(access, caller))
                .whenComplete((done, failure) ->
                        access.auditOperation(caller, action, selection.toString(), AuditLog.outcome(failure)));
    }

    private DrainEffect undrain(UndrainRequest request, Caller caller) {
        Selection selection = Selection.of(access, decoder, caller, request.getSelector(), "Undrain");
        Drain drain = selection.drain();
        if (drain.selector().by() == Drain.By.IP) {
            checkSamePort(selection);
        }
        Map<ServiceName, Set<InstanceKey>> drained = drain.isSingle()
                ? drainedOne(selection)
                : list.instances(drain.scope()).stream()
                        .filter(each -> each.drain().selector().isSame(drain.selector()))
                        .collect(Collectors.groupingBy(
                                DrainList.Drained::service,
                                Collectors.mapping(DrainList.Drained::key, Collectors.toSet())));
        Map<ServiceName, ServiceFacts> before = DrainEffects.forEach(drained.keySet(), registry::facts);
        end(caller, selection, drain.isSingle() ? drained : Map.of());
        List<Forecast> all = DrainEffects.forEach(drained.keySet(), registry::facts).values().stream()
                .map(after -> new Forecast(
                        Objects.requireNonNull(before.get(after.service())), after, List.of(), isOfSilentSite, nowMs()))
                .toList();
        Map<ServiceName, ServiceEffect.Builder> effects = impact.of(all);
        for (Forecast each : all) {
            Set<InstanceKey> keys = drained.getOrDefault(each.service(), Set.of());
            Objects.requireNonNull(effects.get(each.service()))
                    .setInstances(keys.size())
                    .clearLoss()
                    .clearNeedsForce()
                    .setProblem(DrainEffects.stillOut(each.after(), keys));
        }
        return DrainEffects.sum(selection, effects.values()).build();
    }

    /** Drains of a host and of its ports are independent. If only the other kind exists, the error says how to end it. */
    private void checkSamePort(Selection selection) {
        Drain asked = selection.drain();
        List<Drain> ofHost = selection
                .inScope(drains)
                .filter(each ->
                        each.selector().withoutPort().isSame(asked.selector().withoutPort()))
                .toList();
        List<Drain> others = ofHost.stream()
                .filter(each -> each.selector().hasPort() != asked.selector().hasPort())
                .toList();
        if (others.isEmpty() || selection.isAmong(ofHost)) {
            return;
        }
        String command = undrainCommand(others.get(0), asked.scope());
        // A startup script ignores NOT_FOUND, but must learn that its port stays drained.
        throw asked.selector().hasPort()
                ? RegistryException.precondition("nothing was changed: the whole host is drained, not only "
                        + asked.selector().text() + ". To end that drain for all ports, run: " + command)
                : RegistryException.notFound(
                        "no drain of the " + asked + " is in force, only of single ports. To end one, run: " + command);
    }

    /** The command that ends a drain within a scope, or beyond it if the drain is held and cannot end in part. */
    private static String undrainCommand(Drain drain, Drain.Scope within) {
        Drain.Scope scope = drain.isHeld() ? drain.scope() : within;
        return "roster undrain" + Shell.option("--ip", drain.selector().text())
                + (scope.namespace().isEmpty() ? "" : Shell.option("-n", scope.namespace()))
                + (scope.group().isEmpty() ? "" : Shell.option("-g", scope.group()))
                + (scope.cluster().isEmpty() ? "" : Shell.option("--cluster", scope.cluster()));
    }

    /** The log compares strings, so each stored spelling of a host needs a command of its own. */
    private void end(Caller caller, Selection selection, Map<ServiceName, Set<InstanceKey>> instances) {
        List<DrainCommand> commands = selection.asStored(drains).stream()
                .map(each -> new DrainCommand(DrainCommand.Action.END, each.drain(), instances, null))
                .toList();
        if (commands.size() > 1) {
            // Throws before the first change if a later command would end a part of a held drain.
            commands.forEach(each -> each.applyToHeld(drains.held()));
        }
        commands.forEach(each -> execute(caller, "Undrain", selection, each).join());
    }

    /** The names under which a single instance is drained. It need not be registered any more. */
    private Map<ServiceName, Set<InstanceKey>> drainedOne(Selection selection) {
        ServiceName service = Objects.requireNonNull(selection.service());
        ServiceFacts facts = registry.facts(service).join();
        List<InstanceFacts> named = selection.in(facts);
        Set<InstanceKey> keys = new HashSet<>(Set.of(Objects.requireNonNull(selection.key())));
        if (isOneAddress(named)) {
            named.forEach(each -> {
                keys.add(each.key());
                keys.addAll(each.otherKeys());
            });
        }
        Set.copyOf(keys).forEach(key -> keys.addAll(registry.instanceNames().controlled(service, key)));
        keys.removeIf(key -> !selection.isAmong(drains.entry(service, key).drains()));
        if (keys.isEmpty()) {
            throw RegistryException.notFound("there is no active drain of the " + selection + hint(named));
        }
        for (InstanceKey key : keys) {
            if (!named.containsAll(facts.named(key))) {
                throw RegistryException.precondition(
                        "the " + selection + " is drained through the address " + Text.address(key.ip(), key.port())
                                + ", which other instances have too; drain those that must stay out, then undrain that address");
            }
        }
        return Map.of(service, keys);
    }

    /** Why an instance may seem drained although no drain names it. */
    private static String hint(List<InstanceFacts> named) {
        if (!named.isEmpty() && !isOneAddress(named)) {
            return "; several hosts have registered it, so name one by the address that consumers see";
        }
        boolean hasOverride = named.stream().anyMatch(each -> each.override() != null);
        return named.stream()
                .flatMap(each -> each.drains().stream())
                .map(drain -> "; it is drained with the " + drain.selector())
                .findFirst()
                .orElse(hasOverride ? "; it has an override, which you can remove with roster override --remove" : "");
    }

    private boolean isMigrating(List<Forecast> all) {
        return all.stream().anyMatch(each -> isMigrating.test(each.service().namespace()));
    }

    private long nowMs() {
        return registry.shards().get(0).loop().wallClockMs();
    }
}
