// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.drain;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.roster.proto.v1.ListDrainsRequest;
import io.roster.proto.v1.ListDrainsResponse;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.ScannedService;
import io.roster.server.storage.raft.DurableDrains;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Lists the drains in a scope. Thread: any that may wait for the event loops. */
final class DrainList {

    private final Registry registry;
    private final DurableDrains drains;

    DrainList(Registry registry, DurableDrains drains) {
        this.registry = registry;
        this.drains = drains;
    }

    /** One instance under one drain. */
    record Drained(ServiceName service, InstanceKey key, Drain drain) {}

    /** The instances with drains of their own, registered or not, and those that a held drain matches now. */
    List<Drained> instances(Drain.Scope scope) {
        Set<Drain> held = Set.copyOf(drains.held());
        Set<Drained> all = new LinkedHashSet<>();
        for (DurableDrains.Entry entry : drains.entries(scope::has)) {
            for (Drain own : entry.drains()) {
                Drain shown = held.stream()
                        .filter(each -> each.selector().isSame(own.selector())
                                && each.scope().has(entry.service(), entry.key()))
                        .findFirst()
                        .orElse(own);
                all.add(new Drained(entry.service(), entry.key(), shown));
            }
        }
        if (!held.isEmpty()) {
            Set<Drained> stored = Set.copyOf(all);
            all.addAll(registry.index()
                    .<Drained>matching(DrainList.class, DrainList::hasDrained, (service, found) -> {
                        for (InstanceFacts each : service.facts().instances()) {
                            each.drains().stream()
                                    .filter(held::contains)
                                    .filter(drain -> each.otherKeys().stream()
                                            .noneMatch(key -> stored.contains(new Drained(service.name(), key, drain))))
                                    .forEach(drain -> found.accept(new Drained(service.name(), each.key(), drain)));
                        }
                    })
                    .join());
        }
        all.removeIf(each -> !scope.has(each.service(), each.key()));
        return List.copyOf(all);
    }

    private static boolean hasDrained(ScannedService service) {
        return service.claims().stream().anyMatch(service::isDrained);
    }

    ListDrainsResponse of(ListDrainsRequest request, Drain.Scope scope) {
        ListDrainsResponse.Builder answer = ListDrainsResponse.newBuilder().setScope(Selection.message(scope));
        Map<Drain, List<Drained>> groups =
                new TreeMap<>(Comparator.comparing(Drain::toString).thenComparing(Drain::isHeld));
        drains.held().stream()
                .filter(drain -> drain.scope().overlaps(scope))
                .forEach(drain -> groups.put(drain, new ArrayList<>()));
        for (Drained each : instances(scope)) {
            Drain drain = each.drain();
            if (drain.isSingle()) {
                answer.addSingleDrains(row(drain, List.of(each), scope)
                        .setSelector(new Selection(drain, each.service(), each.key()).message()));
            } else {
                groups.computeIfAbsent(
                                drain.isHeld() ? drain : Drain.of(drain.selector(), scope), first -> new ArrayList<>())
                        .add(each);
            }
        }
        groups.forEach((drain, instances) -> {
            // Released clients send no scope, and cannot read a selector that has one.
            Drain shown = request.hasScope() ? drain : Drain.of(drain.selector(), Drain.Scope.ALL);
            answer.addDrains(row(drain, instances, scope).setSelector(new Selection(shown, null, null).message()));
        });
        return answer.build();
    }

    private static ListDrainsResponse.Drain.Builder row(Drain drain, List<Drained> instances, Drain.Scope scope) {
        Drain latest = instances.stream()
                .map(Drained::drain)
                .max(Comparator.comparingLong(Drain::sinceMs))
                .orElse(drain);
        ListDrainsResponse.Drain.Builder row = ListDrainsResponse.Drain.newBuilder()
                .setInstances(instances.size())
                .setDetails(Selection.details(latest));
        Multiset<Drain.Scope> parts =
                TreeMultiset.create(Comparator.comparing(Drain.Scope::namespace).thenComparing(Drain.Scope::group));
        instances.forEach(each -> parts.add(
                new Drain.Scope(each.service().namespace(), each.service().group(), scope.cluster())));
        parts.forEachEntry((part, count) ->
                row.addPartsBuilder().setScope(Selection.message(part)).setInstances(count));
        return row;
    }
}
