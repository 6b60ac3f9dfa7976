// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.config;

import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigListener;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ListeningClients;
import io.roster.server.config.WaitingClients;
import io.roster.server.core.model.Budget;
import io.roster.server.operator.ConfigOperations;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.ProtocolContext;
import io.roster.server.transport.http.Exchange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The long polls that wait for a change of a configuration. Thread: any. */
final class ConfigPolls implements ConfigListener, ListeningClients.Source {

    /** The memory of one configuration of a poll in {@link #waiting}, by estimate. */
    private static final long PLACE_BYTES = 200;

    /** How long a client is shown that has learned of a change and has not polled again. */
    private static final long ABSENT_NS = TimeUnit.MINUTES.toNanos(1);

    private final ProtocolContext shared;
    private final ConfigOperations configs;
    private final WaitingClients<Poll> waiting = new WaitingClients<>();

    /** The last polls of such clients. */
    private final ConcurrentMap<Sender, Absent> absent = new ConcurrentHashMap<>();

    private volatile long cleanedNs = System.nanoTime();

    /** By what the next poll of a client is recognized. */
    private record Sender(String address, Set<ConfigKey> keys) {}

    private record Absent(Poll poll, long sinceNs) {

        boolean isOver(long nowNs) {
            return nowNs - sinceNs > ABSENT_NS;
        }
    }

    ConfigPolls(ProtocolContext shared) {
        this.shared = shared;
        this.configs = shared.operator().configs();
    }

    private void addAbsent(Poll poll) {
        long nowNs = System.nanoTime();
        if (nowNs - cleanedNs > ABSENT_NS) {
            cleanedNs = nowNs;
            forgetAbsent(each -> each.isOver(nowNs));
        }
        forget(absent.put(poll.sender(), new Absent(poll, nowNs)));
    }

    private void forgetAbsent(Predicate<Absent> condition) {
        absent.forEach((sender, each) -> {
            if (condition.test(each) && absent.remove(sender, each)) {
                forget(each);
            }
        });
    }

    private static void forget(@Nullable Absent former) {
        if (former != null) {
            former.poll().memory.end();
        }
    }

    /**
     * A configuration of a poll.
     *
     * @param answer the text that says that it has changed
     * @param md5 the digest of what the client has
     */
    record Listened(String answer, String md5) {}

    /** One request, with the text that answers a change of each configuration. */
    final class Poll {

        private final String address;
        private final Map<String, String> labels;
        private final Map<ConfigKey, Listened> listened;
        private final Budget.Reservation memory;
        private final AtomicBoolean hasEnded = new AtomicBoolean();

        /** Null until the request is held back; changes before that are found then. */
        private volatile Exchange.@Nullable Held held;

        private Poll(
                String address,
                Map<String, String> labels,
                Map<ConfigKey, Listened> listened,
                Budget.Reservation memory) {
            this.memory = memory;
            this.address = address;
            this.labels = labels;
            this.listened = listened;
        }

        private Sender sender() {
            return new Sender(address, listened.keySet());
        }

        /** The request is held back from now on. */
        void holdBack(Exchange.Held newHeld, Predicate<ConfigKey> hasChanged) {
            held = newHeld;
            // A change may have come before.
            for (ConfigKey key : listened.keySet()) {
                if (hasChanged.test(key)) {
                    answer(key);
                    return;
                }
            }
        }

        /** Whether the client should have another content than it has. A change may be for other clients only. */
        private boolean differs(ConfigKey key, @Nullable ConfigEntry entry) {
            ConfigVersion wanted = entry == null ? null : entry.versionFor(address, labels);
            Listened present = listened.get(key);
            return present != null
                    && !present.md5()
                            .equals(wanted == null ? "" : wanted.digest().md5Text());
        }

        private void answer(ConfigKey key) {
            Exchange.Held heldBack = held;
            if (heldBack != null && end()) {
                addAbsent(this);
                // Ended polls do not need their requests.
                held = null;
                Listened changed = listened.get(key);
                heldBack.answerNow(exchange -> exchange.text(200, changed == null ? "" : changed.answer()));
            }
        }

        /** Nothing has changed in time; returns false if a change is being answered. */
        boolean endUnchanged() {
            boolean isFirst = end();
            if (isFirst) {
                memory.end();
            }
            return isFirst;
        }

        private boolean end() {
            boolean isFirst = hasEnded.compareAndSet(false, true);
            if (isFirst) {
                listened.keySet().forEach(key -> waiting.remove(key, this));
            }
            return isFirst;
        }
    }

    /**
     * Adds a request.
     *
     * @param labels the labels that the client has sent
     * @throws RegistryException RESOURCE_EXHAUSTED if the polls of its caller or of all callers need too much memory
     */
    Poll add(Exchange exchange, Map<String, String> labels, Map<ConfigKey, Listened> listened) {
        Poll poll = new Poll(exchange.host(), labels, listened, shared.listening(exchange.caller()));
        forget(absent.remove(poll.sender()));
        long bytes = Budget.bytes(labels) + 2L * exchange.headerLength();
        for (Map.Entry<ConfigKey, Listened> each : listened.entrySet()) {
            bytes += PLACE_BYTES
                    + each.getKey().bytes()
                    + Budget.bytes(each.getValue().answer(), each.getValue().md5());
        }
        try {
            poll.memory.add(bytes);
        } catch (RegistryException full) {
            // Those that have ended are only shown to operators.
            forgetAbsent(any -> true);
            poll.memory.add(bytes);
        }
        listened.forEach((key, each) -> waiting.add(key, poll, each.md5()));
        return poll;
    }

    @Override
    public void onChange(ConfigKey key) {
        Set<Poll> polls = waiting.of(key).keySet();
        ConfigEntry entry = polls.isEmpty() ? null : configs.all().find(key);
        for (Poll poll : polls) {
            if (poll.differs(key, entry)) {
                poll.answer(key);
            }
        }
    }

    @Override
    public String protocol() {
        return "http";
    }

    @Override
    public long count() {
        return waiting.count();
    }

    @Override
    public Set<ConfigKey> keys() {
        return waiting.keys();
    }

    @Override
    public void forEach(ConfigKey key, Consumer<ListeningClient> visitor) {
        ConfigEntry entry = configs.all().find(key);
        List<Poll> polls = new ArrayList<>(waiting.of(key).keySet());
        Set<String> present = polls.stream().map(poll -> poll.address).collect(Collectors.toSet());
        long nowNs = System.nanoTime();
        absent.values().stream()
                .filter(each -> !each.isOver(nowNs) && !present.contains(each.poll().address))
                .forEach(each -> polls.add(each.poll()));
        for (Poll poll : polls) {
            Listened listened = poll.listened.get(key);
            if (listened != null) {
                visitor.accept(ListeningClient.of(
                        poll.address,
                        "",
                        entry,
                        entry == null ? null : entry.versionFor(poll.address, poll.labels),
                        listened.md5()));
            }
        }
    }
}
