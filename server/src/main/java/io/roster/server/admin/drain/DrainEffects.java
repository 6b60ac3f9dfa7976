// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.drain;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.roster.proto.v1.DrainEffect;
import io.roster.proto.v1.ListCallersResponse;
import io.roster.proto.v1.ServiceEffect;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.admin.diagnosis.Callers;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Lineage;
import io.roster.server.core.model.ServiceFacts;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Judges and reports what a drain does to many services. Waits for other threads and servers. */
record DrainEffects(Registry registry, Callers callers) {

    private static final int MAX_SERVICES = 1_000;

    private static final int MAX_WITH_CALLERS = 100;

    /** Services that are asked about or waited for at the same time. */
    private static final int AT_ONCE = 50;

    static final ListCallersResponse NOT_ASKED = ListCallersResponse.newBuilder()
            .setProblem("consumers are listed only for the " + MAX_WITH_CALLERS + " most affected services")
            .build();

    private static final Comparator<ServiceEffect.Builder> WORST_FIRST = Comparator.comparing(
                    ServiceEffect.Builder::getLoss)
            .reversed()
            .thenComparing(each -> each.getNeedsForce().isEmpty());

    /** Throws FAILED_PRECONDITION if a drain needs force. */
    void check(List<Forecast> all) {
        Map<ServiceName, ListCallersResponse> asked = subscribersWithViews(all);
        Map<String, List<ServiceName>> harmed = all.stream()
                .collect(Collectors.groupingBy(
                        each -> each.effect(asked.getOrDefault(each.service(), NOT_ASKED))
                                .getNeedsForce(),
                        TreeMap::new,
                        Collectors.mapping(Forecast::service, Collectors.toList())));
        harmed.remove("");
        if (!harmed.isEmpty()) {
            throw RegistryException.precondition("nothing was drained, because "
                    + harmed.entrySet().stream()
                            .map(each -> each.getKey() + " in " + some(each.getValue()))
                            .collect(Collectors.joining("; "))
                    + ". To drain anyway, use --force");
        }
    }

    /** Throws ABORTED if a drain does more harm than the dry run that the user has confirmed. */
    void checkConfirmed(List<Forecast> all, DrainEffect confirmed) {
        Map<ServiceRef, ServiceEffect> shown = new HashMap<>();
        confirmed.getServicesList().forEach(each -> shown.put(each.getService(), each));
        Map<ServiceName, ListCallersResponse> asked = subscribersWithViews(all);
        List<ServiceName> worse = new ArrayList<>();
        List<Forecast> unlisted = new ArrayList<>();
        for (Forecast each : all) {
            ServiceEffect now =
                    each.effect(asked.getOrDefault(each.service(), NOT_ASKED)).build();
            ServiceEffect accepted = shown.get(now.getService());
            if (accepted == null) {
                unlisted.add(each);
            } else if (isWorse(now, accepted)) {
                worse.add(each.service());
            }
        }
        // A dry run of very many services only counts the last ones.
        int counted = confirmed.getInstances()
                - shown.values().stream().mapToInt(ServiceEffect::getInstances).sum();
        if (unlisted.stream().mapToInt(each -> each.selected().size()).sum() > counted) {
            unlisted.forEach(each -> worse.add(each.service()));
        }
        if (!worse.isEmpty()) {
            throw RegistryException.aborted("nothing was drained, because the effect on " + some(worse)
                    + " is now worse than in the dry run that you confirmed. Repeat the dry run");
        }
        check(unlisted);
    }

    private static boolean isWorse(ServiceEffect now, ServiceEffect accepted) {
        boolean losesFallback =
                now.getFallsBackTo().isEmpty() && !accepted.getFallsBackTo().isEmpty();
        return now.getInstances() > accepted.getInstances()
                || now.getHealthyAfter() < Math.min(accepted.getHealthyAfter(), now.getHealthyBefore())
                || now.getUnhealthyListed() > accepted.getUnhealthyListed()
                || !accepted.getEmptiedClustersList().containsAll(now.getEmptiedClustersList())
                || (!now.getNeedsForce().isEmpty() && (accepted.getNeedsForce().isEmpty() || losesFallback));
    }

    private Map<ServiceName, ListCallersResponse> subscribersWithViews(List<Forecast> all) {
        return forEach(
                all.stream()
                        .filter(Forecast::dependsOnViews)
                        .map(Forecast::service)
                        .toList(),
                callers::of);
    }

    /** The subscribers are asked for where the loss is greatest, and where their views matter. */
    Map<ServiceName, ServiceEffect.Builder> of(List<Forecast> all) {
        Map<ServiceName, ServiceEffect.Builder> effects = new TreeMap<>();
        all.forEach(each -> effects.put(each.service(), each.effect(NOT_ASKED)));
        Set<ServiceName> wanted = Stream.concat(
                        effects.entrySet().stream()
                                .sorted(Map.Entry.comparingByValue(WORST_FIRST))
                                .limit(MAX_WITH_CALLERS)
                                .map(Map.Entry::getKey),
                        all.stream().filter(Forecast::dependsOnViews).map(Forecast::service))
                .collect(Collectors.toSet());
        Map<ServiceName, ListCallersResponse> asked = forEach(wanted, callers::of);
        for (Forecast each : all) {
            ListCallersResponse subscribers = asked.get(each.service());
            if (subscribers != null) {
                effects.put(each.service(), each.effect(subscribers).addAllInheritedBy(heirs(each.service())));
            }
        }
        return effects;
    }

    static DrainEffect.Builder sum(Selection selection, Collection<ServiceEffect.Builder> services) {
        DrainEffect.Builder effect = DrainEffect.newBuilder()
                .setTotal(services.size())
                .setInstances(services.stream()
                        .mapToInt(ServiceEffect.Builder::getInstances)
                        .sum());
        services.stream().sorted(WORST_FIRST).limit(MAX_SERVICES).forEach(effect::addServices);
        return selection.drain().isSingle()
                ? effect
                : effect.setScope(Selection.message(selection.drain().scope()));
    }

    /** Why undrained instances stay out of traffic; empty if none does. */
    static String stillOut(ServiceFacts facts, Set<InstanceKey> undrained) {
        Multiset<String> causes = TreeMultiset.create();
        Set<InstanceKey> keys = undrained.stream().map(InstanceKey::canonical).collect(Collectors.toSet());
        for (InstanceFacts each : facts.instances()) {
            if (keys.contains(each.key().canonical())
                    || each.otherKeys().stream().map(InstanceKey::canonical).anyMatch(keys::contains)) {
                if (!each.drains().isEmpty()) {
                    causes.add("drained by another drain");
                } else if (!each.effective().isEnabled()) {
                    causes.add(
                            each.instance().isEnabled()
                                    ? "disabled by an override"
                                    : "disabled (registered with enabled=false)");
                }
            }
        }
        return causes.entrySet().stream()
                .map(each -> "still " + each.getElement() + ": " + each.getCount() + " of " + undrained.size())
                .collect(Collectors.joining("; "));
    }

    /** Does something for many services, some at a time, and waits for the results. */
    static <R> Map<ServiceName, R> forEach(
            Collection<ServiceName> all, Function<ServiceName, CompletableFuture<R>> work) {
        Map<ServiceName, R> results = new HashMap<>();
        for (List<ServiceName> part : Iterables.partition(all, AT_ONCE)) {
            Maps.toMap(part, work::apply).forEach((service, result) -> results.put(service, result.join()));
        }
        return results;
    }

    private static String some(List<ServiceName> services) {
        int more = services.size() - Forecast.MAX_NAMED;
        return services.stream()
                        .limit(Forecast.MAX_NAMED)
                        .map(ServiceName::toString)
                        .collect(Collectors.joining(", "))
                + (more > 0 ? " and " + more + " more" : "");
    }

    /** The namespaces that have no nearer instances of a service. */
    private List<String> heirs(ServiceName service) {
        Lineage lineage = registry.inheritance().lineage();
        return lineage.descendants(service.namespace()).stream()
                .filter(child -> lineage.withAncestors(child).stream()
                        .takeWhile(each -> !each.equals(service.namespace()))
                        .map(each -> registry.snapshot(service.in(each)))
                        .allMatch(list ->
                                list.origin() != null || list.all().instances().isEmpty()))
                .limit(Forecast.MAX_NAMED)
                .toList();
    }
}
