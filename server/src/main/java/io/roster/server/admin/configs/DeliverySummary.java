// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multiset;
import io.roster.proto.cluster.v1.ObservedListeners;
import io.roster.proto.v1.ConfigDelivery;
import io.roster.proto.v1.ConfigDelivery.Rejection;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.rpc.ListenerMapper;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigState;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ResolvedConfig;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Counts what the listeners of one version have done with it. Used once, by one thread that is no event loop. */
final class DeliverySummary {

    private static final int MAX_REASONS = 10;

    private final ConfigState state;
    private final ConfigKey key;
    private final String gray;
    private final Multiset<Delivery.State> states = HashMultiset.create();
    private final Map<Rejection, Integer> reasons = new HashMap<>();
    private int otherVersion;

    /** @param gray empty for the stable version */
    DeliverySummary(ConfigState state, ConfigKey key, String gray) {
        this.state = state;
        this.key = key;
        this.gray = gray;
    }

    /** @param showsReasons tests the namespace of a listener */
    ConfigDelivery of(Answers<ObservedListeners> answers, Predicate<String> showsReasons) {
        ListMultimap<String, ListeningClient> byNamespace = ArrayListMultimap.create();
        answers.values().stream()
                .flatMap(answer -> answer.getListenersList().stream())
                .forEach(each -> byNamespace.put(each.getNamespace(), ListenerMapper.listener(each.getClient())));
        byNamespace
                .asMap()
                .forEach((namespace, all) -> all.stream()
                        .filter(ListeningClient.notReplacedIn(all.stream()))
                        .forEach(each -> add(namespace, each)));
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
                .addAllSilentMembers(answers.silent())
                .setAwaitsReconnects(!answers.values().stream().allMatch(ObservedListeners::getComplete))
                .build();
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
        states.add(wanted.version() == null ? Delivery.State.DELIVERED : delivery.state());
        if (delivery.state() == Delivery.State.REJECTED) {
            reasons.merge(
                    Rejection.newBuilder()
                            .setNamespace(namespace)
                            .setReason(delivery.error())
                            .build(),
                    1,
                    Integer::sum);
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
