// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.core.model.Budget;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The listeners of this server that have ended during the running rollouts. Without them, a crash and a restart between
 * two checks would go unnoticed. Thread: any; guarded by its monitor.
 */
public final class ListenerEndings {

    /** An ending needs a few hundred bytes, and 2 KiB at most. All queues get equal shares, and drop their oldest. */
    private static final int MAX_ENDINGS = 5_000;

    private final Supplier<ConfigState> state;
    private final LongSupplier risingClockMs;
    private final Map<QueueKey, Deque<Ending>> queues = new HashMap<>();
    private final RolloutReaders readers;

    /**
     * A listener has stopped. Its session may have continued on another connection.
     *
     * @param delivery what it had at the end
     */
    public record Ending(
            ListenerIdentity client, ListenerSession session, Delivery delivery, ListenerSession.End kind, long atMs) {}

    /** The chosen clients have their own queue, so that the others cannot displace them. */
    private record QueueKey(ConfigKey key, long rollout, boolean isChosen) {}

    public ListenerEndings(Supplier<ConfigState> state, LongSupplier risingClockMs, Budget heap) {
        this.state = state;
        this.risingClockMs = risingClockMs;
        this.readers = new RolloutReaders(heap, risingClockMs);
    }

    /** Records the end of a listener if the configuration, or one that it may inherit, has a running rollout. */
    public void add(ConfigKey key, ListenerSession.End kind, Supplier<ListeningClient> description) {
        for (String namespace : state.get().lineage().withAncestors(key.namespace())) {
            ConfigKey owner = key.in(namespace);
            Rollout rollout = running(owner);
            if (rollout != null) {
                ListeningClient listener = description.get();
                ListenerIdentity client = listener.client().identity(key.namespace());
                add(
                        new QueueKey(
                                owner, rollout.revision(), rollout.progress().reaches(client)),
                        new Ending(client, listener.session(), listener.delivery(), kind, risingClockMs.getAsLong()));
            }
        }
    }

    /**
     * A client that does not listen gets a version.
     *
     * @param session its process if it reports one, else its connection
     */
    public void onRead(String session, ConfigKey key, ConfigClient client, ResolvedConfig wanted) {
        if (wanted.source() == ResolvedConfig.Source.ROLLOUT) {
            ListenerSession begun = new ListenerSession(session, risingClockMs.getAsLong(), false);
            // An ending needs no labels.
            ConfigClient reader =
                    new ConfigClient(client.user(), client.app(), client.hosts(), client.process(), Map.of());
            readers.add(session, key, ListeningClient.of(reader, 0, begun, wanted, wanted.md5(), false));
        }
    }

    /** From now on, the listener records its own end. */
    public void onListen(String session, ConfigKey key) {
        readers.remove(session, key);
    }

    /** Records the end of a session for the configurations that it has only read. */
    public void onEnd(String session, ListenerSession.End kind) {
        readers.removeAll(session).forEach((key, reader) -> add(key, kind, () -> reader));
    }

    /** The endings during the running rollout of a configuration, in no order. */
    public synchronized List<Ending> of(ConfigKey key) {
        removeEndedRollouts();
        return queues.entrySet().stream()
                .filter(each -> each.getKey().key().equals(key))
                .flatMap(each -> each.getValue().stream())
                .toList();
    }

    private @Nullable Rollout running(ConfigKey key) {
        ConfigEntry entry = state.get().find(key);
        return entry == null ? null : entry.runningRollout();
    }

    private synchronized void add(QueueKey key, Ending ending) {
        if (!queues.containsKey(key)) {
            removeEndedRollouts();
        }
        queues.computeIfAbsent(key, first -> new ArrayDeque<>()).add(ending);
        for (Deque<Ending> queue : queues.values()) {
            while (queue.size() > MAX_ENDINGS / queues.size()) {
                queue.remove();
            }
        }
    }

    private void removeEndedRollouts() {
        queues.keySet().removeIf(each -> {
            Rollout rollout = running(each.key());
            return rollout == null || rollout.revision() != each.rollout();
        });
    }
}
