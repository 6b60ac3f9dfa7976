// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.drain;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.roster.proto.v1.ListDrainsResponse;
import io.roster.server.admin.api.AdminContext;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ScannedService;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Lists the drains in a scope. Stateless; waits for the event loops. */
final class DrainList {

    private DrainList() {}

    /** One instance under one drain. */
    record Drained(ServiceName service, InstanceKey key, Drain drain) {}

    /** The instances with drains of their own, registered or not, and those that a held drain matches now. */
    static List<Drained> instances(AdminContext context, Drain.Scope scope) {
        List<Drained> all = new ArrayList<>();
        context.drains()
                .entries(scope::has)
                .forEach(entry ->
                        entry.drains().forEach(drain -> all.add(new Drained(entry.service(), entry.key(), drain))));
        Set<Drain> held = Set.copyOf(context.drains().held());
        if (!held.isEmpty()) {
            all.addAll(ScannedService.<Drained>scan(context.registry(), (service, found) -> {
                        for (InstanceFacts each : service.facts().instances()) {
                            each.drains().stream()
                                    .filter(held::contains)
                                    .forEach(drain -> found.accept(new Drained(service.name(), each.key(), drain)));
                        }
                    })
                    .join());
        }
        all.removeIf(each -> !scope.has(each.service(), each.key()));
        return all;
    }

    static ListDrainsResponse of(AdminContext context, Drain.Scope scope) {
        ListDrainsResponse.Builder answer = ListDrainsResponse.newBuilder().setScope(Selection.message(scope));
        Map<Drain, List<Drained>> groups =
                new TreeMap<>(Comparator.comparing(Drain::toString).thenComparing(Drain::isHeld));
        context.drains().held().stream()
                .filter(drain -> drain.scope().overlaps(scope))
                .forEach(drain -> groups.put(drain, new ArrayList<>()));
        for (Drained each : instances(context, scope)) {
            Drain drain = each.drain();
            if (drain.isSingle()) {
                answer.addSingleDrains(row(new Selection(drain, each.service(), each.key()), List.of(each), scope));
            } else {
                groups.computeIfAbsent(
                                drain.isHeld() ? drain : Drain.of(drain.selector(), scope), first -> new ArrayList<>())
                        .add(each);
            }
        }
        groups.forEach((drain, instances) -> answer.addDrains(row(new Selection(drain, null, null), instances, scope)));
        return answer.build();
    }

    private static ListDrainsResponse.Drain row(Selection selection, List<Drained> instances, Drain.Scope scope) {
        Drain latest = instances.stream()
                .map(Drained::drain)
                .max(Comparator.comparingLong(Drain::sinceMs))
                .orElse(selection.drain());
        ListDrainsResponse.Drain.Builder row = ListDrainsResponse.Drain.newBuilder()
                .setSelector(selection.message())
                .setInstances(instances.size())
                .setDetails(Selection.details(latest));
        Multiset<Drain.Scope> parts =
                TreeMultiset.create(Comparator.comparing(Drain.Scope::namespace).thenComparing(Drain.Scope::group));
        instances.forEach(each -> parts.add(
                new Drain.Scope(each.service().namespace(), each.service().group(), scope.cluster())));
        parts.forEachEntry((part, count) ->
                row.addPartsBuilder().setScope(Selection.message(part)).setInstances(count));
        return row.build();
    }
}
