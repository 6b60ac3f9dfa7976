// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.roster.proto.cluster.v1.ObservedListeners;
import io.roster.proto.v1.ConfigDelivery;
import io.roster.proto.v1.ConfigDelivery.OverriddenProperty;
import io.roster.proto.v1.ConfigDelivery.Rejection;
import io.roster.proto.v1.ListenerName;
import io.roster.server.cluster.member.Answers;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigState;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ResolvedConfig;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Counts what the listeners of one version have done with it. Used once, by one thread at a time, and on no event loop. */
final class DeliverySummary {

    private static final int MAX_REASONS = 10;
    private static final int MAX_NAMES = 5;
    private static final int MAX_PROPERTIES = 10;

    private final ConfigState state;
    private final ConfigKey key;
    private final String gray;
    private final Multiset<Delivery.State> states = HashMultiset.create();
    private final Map<Rejection, Integer> reasons = new HashMap<>();
    private final Predicate<String> showsNames;
    private final SetMultimap<Rejection, ListenerIdentity> rejecting = HashMultimap.create();
    private final Set<ListenerIdentity> needingRestart = new HashSet<>();
    private final Multiset<Map.Entry<String, String>> overridden = HashMultiset.create();
    private int otherVersion;

    /** @param gray empty for the stable version */
    DeliverySummary(ConfigState state, ConfigKey key, String gray, Predicate<String> showsNames) {
        this.state = state;
        this.key = key;
        this.gray = gray;
        this.showsNames = showsNames;
    }

    /** @param showsReasons tests the namespace of a listener */
    ConfigDelivery of(Answers<ObservedListeners> answers, Predicate<String> showsReasons) {
        ListenerObserver.byNamespace(answers).forEach(this::add);
        ConfigDelivery.Builder summary = ConfigDelivery.newBuilder();
        summary.getKeyBuilder()
                .setNamespace(key.namespace())
                .setGroup(key.group())
                .setDataId(key.dataId());
        // Read last, so that the counts of a newer version never have the revision of an older one.
        return summary.setRevision(revision())
                .setApplied(states.count(Delivery.State.APPLIED))
                .setNeedsRestart(states.count(Delivery.State.NEEDS_RESTART))
                .setDelivered(states.count(Delivery.State.DELIVERED))
                .setPending(states.count(Delivery.State.PENDING))
                .setRejected(states.count(Delivery.State.REJECTED))
                .setOtherVersion(otherVersion)
                .addAllRejections(rejections(showsReasons))
                .addAllOverriddenProperties(overriddenProperties())
                .addAllSilentMembers(answers.silent())
                .setAwaitsReconnects(!answers.values().stream().allMatch(ObservedListeners::getComplete))
                .build();
    }

    /** The counted listeners that the summary may name. */
    Set<ListenerIdentity> named() {
        return Sets.union(needingRestart, Set.copyOf(rejecting.values()));
    }

    ConfigDelivery withNames(ConfigDelivery counts, ListenerInstances instances) {
        ConfigDelivery.Builder summary = counts.toBuilder().addAllRestartNames(names(needingRestart, instances));
        for (Rejection.Builder each : summary.getRejectionsBuilderList()) {
            each.addAllNames(names(rejecting.get(cause(each.getNamespace(), each.getReason())), instances));
        }
        return summary.build();
    }

    private static List<ListenerName> names(Set<ListenerIdentity> listeners, ListenerInstances instances) {
        return listeners.stream()
                .map(instances::message)
                .sorted(Comparator.comparing(ListenerName::getApp).thenComparing(ListenerName::getAddress))
                .limit(MAX_NAMES)
                .toList();
    }

    private static Rejection cause(String namespace, String reason) {
        return Rejection.newBuilder().setNamespace(namespace).setReason(reason).build();
    }

    private void add(String namespace, ListeningClient listener) {
        ResolvedConfig wanted = state.resolve(key.in(namespace), listener.client());
        if (!isCounted(wanted)) {
            otherVersion++;
            return;
        }
        Delivery delivery = listener.delivery();
        // A member that lags behind calls an earlier version current.
        if (!listener.isCurrent() || delivery.revision() != wanted.revision()) {
            states.add(Delivery.State.PENDING);
            return;
        }
        // A client need not report on a removal.
        boolean isReported = wanted.version() != null || delivery.state() == Delivery.State.REJECTED;
        states.add(isReported ? delivery.state() : Delivery.State.DELIVERED);
        if (showsNames.test(namespace)) {
            overridden.addAll(delivery.overridden().entrySet());
        }
        if (delivery.state() == Delivery.State.REJECTED) {
            Rejection cause = cause(namespace, delivery.error());
            reasons.merge(cause, 1, Integer::sum);
            if (showsNames.test(namespace)) {
                rejecting.put(cause, listener.client().identity(namespace));
            }
        } else if (delivery.state() == Delivery.State.NEEDS_RESTART && showsNames.test(namespace)) {
            needingRestart.add(listener.client().identity(namespace));
        }
    }

    /** An inheriting namespace may have a gray version of the same name. */
    private boolean isCounted(ResolvedConfig wanted) {
        ConfigEntry entry = wanted.entry();
        return wanted.gray().equals(gray)
                && (gray.isEmpty() || (entry != null && entry.key().equals(key)));
    }

    private long revision() {
        ConfigEntry entry = state.find(key);
        return entry == null
                ? 0
                : entry.history().stream()
                        .filter(version -> version.gray().equals(gray))
                        .mapToLong(ConfigVersion::revision)
                        .findFirst()
                        .orElse(0);
    }

    private List<OverriddenProperty> overriddenProperties() {
        return overridden.elementSet().stream()
                .map(each -> OverriddenProperty.newBuilder()
                        .setProperty(each.getKey())
                        .setSource(each.getValue())
                        .setListeners(overridden.count(each))
                        .build())
                .sorted(Comparator.comparing(OverriddenProperty::getProperty)
                        .thenComparing(OverriddenProperty::getSource))
                .limit(MAX_PROPERTIES)
                .toList();
    }

    private List<Rejection> rejections(Predicate<String> showsReasons) {
        return reasons.entrySet().stream()
                .filter(each -> showsReasons.test(each.getKey().getNamespace()))
                .map(each ->
                        each.getKey().toBuilder().setListeners(each.getValue()).build())
                .sorted(Comparator.comparingInt(Rejection::getListeners)
                        .reversed()
                        .thenComparing(Rejection::getNamespace)
                        .thenComparing(Rejection::getReason))
                .limit(MAX_REASONS)
                .toList();
    }
}
