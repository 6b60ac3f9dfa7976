// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.drain;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.roster.proto.v1.ListCallersResponse;
import io.roster.proto.v1.ServiceCaller;
import io.roster.proto.v1.ServiceEffect;
import io.roster.proto.v1.ServiceEffect.Loss;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ListConsumer;
import io.roster.server.core.model.Listing;
import io.roster.server.core.model.ServiceFacts;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.outcome.RegistryException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a drain does to the lists of one service: their {@link Listing} before and after it. Immutable.
 *
 * @param isUnknown whether an instance may have stopped although it is listed, so that it makes up for no loss
 */
record Forecast(
        ServiceFacts before,
        ServiceFacts after,
        List<InstanceFacts> selected,
        Predicate<Instance> isUnknown,
        long atMs) {

    /** The most names in one field of a response, or in an error. */
    static final int MAX_NAMED = 10;

    static Forecast of(Selection selection, ServiceFacts facts, Predicate<Instance> isUnknown, long atMs) {
        return new Forecast(facts, drained(selection, facts), selection.in(facts), isUnknown, atMs);
    }

    private static ServiceFacts drained(Selection selection, ServiceFacts facts) {
        Set<InstanceKey> keys =
                selection.in(facts).stream().map(InstanceFacts::key).collect(Collectors.toSet());
        ServiceFacts parent = facts.parent();
        return facts.withEach(each -> keys.contains(each.key())
                        ? each.withDrains(Stream.concat(each.drains().stream(), Stream.of(selection.drain()))
                                .toList())
                        : each)
                .withParent(parent == null ? null : drained(selection, parent));
    }

    ServiceName service() {
        return before.service();
    }

    /** Whether the views of subscribers can make a difference. */
    boolean dependsOnViews() {
        return hasClusters() || hasDifferentMetadata();
    }

    private boolean hasDifferentMetadata() {
        return before.instances().stream()
                        .map(each -> each.effective().metadata())
                        .distinct()
                        .limit(2)
                        .count()
                > 1;
    }

    private boolean hasClusters() {
        return before.instances().stream()
                        .map(each -> each.key().cluster())
                        .distinct()
                        .count()
                > 1;
    }

    /** Whether a subscriber can get an empty list. */
    boolean emptiesACluster() {
        return !clusters(healthy(after))
                .containsAll(clusters(selected.stream().map(InstanceFacts::key).toList()));
    }

    /** Throws ABORTED if the drain reduces the instances that can take calls, reserves included, below a number. */
    void checkLeaves(long minHealthy) {
        long left = countUsable(after);
        if (left < Math.min(minHealthy, countUsable(before))) {
            throw RegistryException.aborted("healthy instances left in " + service() + ": " + left
                    + " (expected: at least " + minHealthy + ")");
        }
    }

    private long countUsable(ServiceFacts facts) {
        return facts.instances().stream()
                .filter(each -> !isUnknown.test(each.instance()))
                .map(InstanceFacts::effective)
                .filter(each -> each.isEnabled() && each.isHealthy() && each.weight() > 0)
                .count();
    }

    /** The effect for consumers of the whole list, and for these subscribers. */
    ServiceEffect.Builder effect(ListCallersResponse callers) {
        Set<InstanceKey> had = healthy(before);
        Set<InstanceKey> left = healthy(after);
        Set<String> kept = clusters(left);
        Set<String> emptied = left.isEmpty() ? Set.of() : Sets.difference(clusters(had), kept);
        List<View> views = Stream.concat(
                        Stream.of(View.ALL), callers.getCallersList().stream().flatMap(Forecast::views))
                .map(View::withoutPreference)
                .distinct()
                .toList();
        Loss loss = !had.isEmpty() && left.isEmpty()
                ? Loss.LOSS_ALL
                : 2 * left.size() < had.size() ? Loss.LOSS_MORE_THAN_HALF : Loss.LOSS_UNSPECIFIED;
        Optional<String> subscribed = subscribersLeftEmpty(views, had, left);
        int unhealthy = newlyProtected(views);
        ServiceEffect.Builder effect = ServiceEffect.newBuilder()
                .setService(NativeEncoder.ref(service()))
                .setInstances(selected.size())
                .setHealthyBefore(had.size())
                .setHealthyAfter(left.size())
                .setLoss(loss)
                .addAllEmptiedClusters(Iterables.limit(emptied, MAX_NAMED))
                .setUnhealthyListed(unhealthy)
                .addAllCallers(names(callers.getCallersList().stream()))
                .setPolled(callers.hasPolledAgoMs())
                .setCallersProblem(callers.getProblem())
                .addAllIgnoringEmptyList(ignoringEmptyList(callers));
        ServiceFacts source = after.source();
        if (!source.service().equals(service()) && !healthy(source).isEmpty()) {
            effect.setFallsBackTo(source.service().namespace());
        }
        if (loss == Loss.LOSS_ALL) {
            effect.setNeedsForce("no healthy instance would be left");
        } else if (subscribed.isPresent()) {
            effect.setNeedsForce("the subscribers of " + subscribed.get() + " would get no healthy instance");
        } else if (unhealthy > 0) {
            effect.setNeedsForce("the protection threshold would send calls to unhealthy instances");
        }
        return effect;
    }

    /** Names the first view that would lose its last healthy instance. */
    private Optional<String> subscribersLeftEmpty(List<View> views, Set<InstanceKey> had, Set<InstanceKey> left) {
        List<Instance> kept = instances(after, left);
        List<Instance> lost = instances(before, Sets.difference(had, left));
        return views.stream()
                .filter(view -> kept.stream().noneMatch(view.matcher()))
                .flatMap(view -> lost.stream()
                        .filter(view.matcher())
                        .map(each -> view.metadata().isEmpty()
                                ? "cluster " + each.key().cluster()
                                : "the metadata " + view.metadataText()))
                .findFirst();
    }

    private static List<Instance> instances(ServiceFacts facts, Set<InstanceKey> keys) {
        return facts.instances().stream()
                .filter(each -> keys.contains(each.key()))
                .map(InstanceFacts::effective)
                .sorted(Comparator.comparing(each -> each.key().cluster()))
                .toList();
    }

    List<String> ignoringEmptyList(ListCallersResponse callers) {
        Map<View, Boolean> isEmpty = new HashMap<>();
        Predicate<View> losesAll = view -> isEmpty.computeIfAbsent(
                view,
                first -> selected.stream()
                                .anyMatch(each -> view.clusters().isEmpty()
                                        || view.clusters().contains(each.key().cluster()))
                        && Listing.of(after, new ListConsumer("", view, ListConsumer.Dialect.NACOS), atMs)
                                .selected()
                                .instances()
                                .isEmpty());
        return names(callers.getCallersList().stream()
                .filter(each -> each.getIgnoresEmptyLists() && views(each).anyMatch(losesAll)));
    }

    /** How many unhealthy instances begin to get calls. Consumers in a drained zone may fall back to the whole list. */
    private int newlyProtected(List<View> views) {
        if (after.instances().stream().allMatch(each -> each.effective().isHealthy())) {
            return 0;
        }
        Set<String> zones = new HashSet<>(Set.of(""));
        if (before.settings().policy().sameZone() > 0) {
            selected.forEach(each -> zones.add(before.zoneOf(each)));
        }
        Set<InstanceKey> found = new HashSet<>();
        for (View view : views) {
            for (String zone : zones) {
                ListConsumer consumer = new ListConsumer(zone, view, ListConsumer.Dialect.ROSTER);
                found.addAll(Sets.difference(
                        own(after, consumer, Listing.Reason.PROTECTED),
                        own(before, consumer, Listing.Reason.PROTECTED)));
            }
        }
        return found.size();
    }

    private Set<InstanceKey> healthy(ServiceFacts facts) {
        return own(facts, ListConsumer.ANY, Listing.Reason.IN_TRAFFIC, Listing.Reason.STARTING);
    }

    /** The instances with one of some reasons. Inherited ones do not make up for a loss. */
    private Set<InstanceKey> own(ServiceFacts facts, ListConsumer consumer, Listing.Reason... reasons) {
        return Listing.of(facts.withParent(null), consumer, atMs).entries().stream()
                .filter(each -> List.of(reasons).contains(each.reason()))
                .filter(each -> !isUnknown.test(each.facts().instance()))
                .map(each -> each.facts().key())
                .collect(Collectors.toSet());
    }

    private static Set<String> clusters(Collection<InstanceKey> keys) {
        return keys.stream().map(InstanceKey::cluster).collect(Collectors.toCollection(TreeSet::new));
    }

    private static Stream<View> views(ServiceCaller caller) {
        return caller.getViewsList().stream().map(NativeDecoder::checkedView);
    }

    private static List<String> names(Stream<ServiceCaller> callers) {
        return callers.map(each -> each.getApp().isEmpty() ? each.getHost() : each.getApp())
                .distinct()
                .limit(MAX_NAMED)
                .toList();
    }
}
