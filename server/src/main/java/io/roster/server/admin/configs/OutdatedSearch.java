// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import com.google.common.collect.Iterables;
import io.roster.proto.cluster.v1.OutdatedListeners;
import io.roster.proto.cluster.v1.OutdatedListenersRequest;
import io.roster.proto.v1.OutdatedClient.Cause;
import io.roster.server.cluster.rpc.ListenerMapper;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigState;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ListeningClients;
import io.roster.server.config.ResolvedConfig;
import io.roster.server.config.Rollout;
import io.roster.server.storage.format.ConfigMapper;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds this server's listeners that do not use their current version. Used once, by a thread that is no event loop. */
final class OutdatedSearch {

    private static final int MAX_SENT = 1_000;

    /** Clients need a moment to return to the stable version. */
    private static final long RETURN_MS = 10_000;

    private final ConfigState state;
    private final ListeningClients clients;
    private final long wallClockMs;
    private final List<OutdatedListeners.Entry> found = new ArrayList<>();

    OutdatedSearch(ConfigState state, ListeningClients clients, long wallClockMs) {
        this.state = state;
        this.clients = clients;
        this.wallClockMs = wallClockMs;
    }

    OutdatedListeners run(OutdatedListenersRequest request) {
        if (request.hasEndedRollout()) {
            addAfterRollout(ConfigMapper.key(request.getEndedRollout()));
        } else {
            addProblems(request.getNamespace());
        }
        found.sort(Comparator.comparing(OutdatedListeners.Entry::getCause));
        return OutdatedListeners.newBuilder()
                .addAllEntries(Iterables.limit(found, MAX_SENT))
                .setTruncated(found.size() > MAX_SENT)
                .build();
    }

    private void addAfterRollout(ConfigKey stored) {
        ConfigEntry entry = state.find(stored);
        boolean isBehind = entry == null || entry.isRollingOut();
        withHeirs(stored)
                .forEach(key -> clients.forEachWithReport(key, (listener, report) -> {
                    Cause cause = isBehind ? Cause.CAUSE_PENDING : cause(key, listener, report);
                    if (cause != null) {
                        add(key, listener, cause);
                    }
                }));
    }

    /** Rejections are a problem of their own. */
    private void addProblems(String namespace) {
        Stream<ConfigKey> rolledBack = state.all().stream()
                .filter(entry -> rolledBack(entry) != null)
                .flatMap(entry -> withHeirs(entry.key()));
        Stream.concat(clients.awaitingRestart(), rolledBack)
                .filter(key -> namespace.isEmpty() || namespace.equals(key.namespace()))
                .distinct()
                .forEach(key -> clients.forEachWithReport(key, (listener, report) -> {
                    Cause cause = cause(key, listener, report);
                    if (cause == Cause.CAUSE_NEEDS_RESTART || cause == Cause.CAUSE_ROLLED_BACK) {
                        add(key, listener, cause);
                    }
                }));
    }

    private Stream<ConfigKey> withHeirs(ConfigKey key) {
        return Stream.concat(Stream.of(key), state.heirs(key));
    }

    /** Null for a listener that is up to date, or that a running rollout judges. It judges no inherited restart. */
    private @Nullable Cause cause(ConfigKey key, ListeningClient listener, Optional<Delivery> report) {
        ResolvedConfig wanted = state.resolve(key, listener.client());
        if (wanted.source() == ResolvedConfig.Source.ROLLOUT
                && !(listener.isCurrent() && listener.delivery().isRestartInherited())) {
            return null;
        }
        return switch (listener.isCurrent() ? listener.delivery().state() : Delivery.State.PENDING) {
            case APPLIED, DELIVERED -> null;
            case NEEDS_RESTART -> Cause.CAUSE_NEEDS_RESTART;
            case REJECTED -> Cause.CAUSE_REJECTED;
            case PENDING -> {
                if (wanted.version() == null && listener.isCurrent()) {
                    // A client need not report on a removal, so its silence proves nothing.
                    yield report.filter(last -> last.state() != Delivery.State.REJECTED)
                                    .isPresent()
                            ? Cause.CAUSE_PENDING
                            : null;
                }
                yield isRolledBack(key, report.orElse(listener.delivery()))
                        ? Cause.CAUSE_ROLLED_BACK
                        : Cause.CAUSE_PENDING;
            }
        };
    }

    private boolean isRolledBack(ConfigKey key, Delivery last) {
        return last.state() != Delivery.State.REJECTED
                && state.lineage().withAncestors(key.namespace()).stream()
                        .map(namespace -> rolledBack(state.find(key.in(namespace))))
                        .anyMatch(rollout -> rollout != null && rollout.revision() == last.revision());
    }

    /** The last rollout, if it has ended without a promotion, and its clients have had time to return. */
    private @Nullable Rollout rolledBack(@Nullable ConfigEntry entry) {
        Rollout rollout = entry == null ? null : entry.rollout();
        Rollout.Outcome end = rollout == null ? null : rollout.outcome();
        return end != null
                        && end.kind() != Rollout.Outcome.Kind.PROMOTED
                        && Math.abs(wallClockMs - end.change().atMs()) >= RETURN_MS
                ? rollout
                : null;
    }

    private void add(ConfigKey key, ListeningClient listener, Cause cause) {
        found.add(OutdatedListeners.Entry.newBuilder()
                .setKey(ConfigMapper.stored(key))
                .setListener(ListenerMapper.message(listener).toBuilder()
                        .clearLabels()
                        .clearError())
                .setCause(cause)
                .build());
    }
}
