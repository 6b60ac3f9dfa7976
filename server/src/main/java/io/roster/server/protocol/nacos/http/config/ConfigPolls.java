// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.config;

import io.roster.server.admin.configs.ConfigOperations;
import io.roster.server.client.ClientHosts;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ListeningClients;
import io.roster.server.core.model.Budget;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.ProtocolContext;
import io.roster.server.transport.http.Exchange;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The long polls that wait for a change of a configuration. Thread: any. */
final class ConfigPolls {

    /** The memory of one configuration of a poll in {@link ListeningClients}, by estimate. */
    private static final long PLACE_BYTES = 200;

    /** How long a client is shown that has learned of a change and has not polled again. */
    private static final long ABSENT_NS = TimeUnit.MINUTES.toNanos(1);

    private final ProtocolContext shared;
    private final ConfigOperations configs;

    /** The last polls of such clients. */
    private final ConcurrentMap<Sender, Poll> absent = new ConcurrentHashMap<>();

    private volatile long cleanedNs = System.nanoTime();

    /** By what the next poll of a client is recognized. */
    private record Sender(String address, Set<ConfigKey> keys) {}

    ConfigPolls(ProtocolContext shared) {
        this.shared = shared;
        this.configs = shared.operator().configs();
    }

    private void addAbsent(Poll poll) {
        long nowNs = System.nanoTime();
        if (nowNs - cleanedNs > ABSENT_NS) {
            cleanedNs = nowNs;
            forgetAbsent(Poll::isOver);
        }
        forget(absent.put(poll.sender(), poll));
    }

    private void forget(@Nullable Poll poll) {
        if (poll != null) {
            configs.clients().remove(poll.listened.keySet(), poll);
            poll.memory.end();
        }
    }

    private void forgetAbsent(Predicate<Poll> condition) {
        absent.forEach((sender, each) -> {
            if (condition.test(each) && absent.remove(sender, each)) {
                forget(each);
            }
        });
    }

    /**
     * A configuration of a poll.
     *
     * @param answer the text that says that it has changed
     * @param md5 the digest of what the client has
     */
    record Listened(String answer, String md5) {}

    /** One request, with the text that answers a change of each configuration. */
    final class Poll implements ListeningClients.Waiter {

        private final String address;
        private final Map<String, String> labels;
        private final Map<ConfigKey, Listened> listened;
        private final Budget.Reservation memory;
        private final AtomicBoolean hasEnded = new AtomicBoolean();
        private volatile long answeredNs = System.nanoTime();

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

        /** The request is held back from now on. A change may have come before. */
        void holdBack(Exchange.Held newHeld) {
            held = newHeld;
            listened.keySet().forEach(this::onChange);
        }

        private void answer(ConfigKey key) {
            Exchange.Held heldBack = held;
            if (heldBack != null && hasEnded.compareAndSet(false, true)) {
                answeredNs = System.nanoTime();
                addAbsent(this);
                // Ended polls do not need their requests.
                held = null;
                Listened changed = listened.get(key);
                heldBack.answerNow(exchange -> exchange.text(200, changed == null ? "" : changed.answer()));
            }
        }

        /** Nothing has changed in time; returns false if a change is being answered. */
        boolean endUnchanged() {
            boolean isFirst = hasEnded.compareAndSet(false, true);
            if (isFirst) {
                forget(this);
            }
            return isFirst;
        }

        private boolean isOver() {
            return hasEnded.get() && System.nanoTime() - answeredNs > ABSENT_NS;
        }

        /** A change may be for other clients only. */
        @Override
        public void onChange(ConfigKey key) {
            ConfigEntry entry = configs.all().findOrInherit(key);
            ConfigVersion wanted = entry == null ? null : entry.versionFor(address, labels);
            String md5 = wanted == null ? "" : wanted.digest().md5Text();
            if (!md5.equals(Objects.requireNonNull(listened.get(key)).md5())) {
                answer(key);
            }
        }

        @Override
        public String protocol() {
            return "http";
        }

        @Override
        public ClientHosts hosts() {
            return ClientHosts.of(address);
        }

        @Override
        public boolean isAbsent() {
            return hasEnded.get();
        }

        @Override
        public @Nullable ListeningClient describe(ConfigKey key, String md5) {
            ConfigEntry entry = configs.all().findOrInherit(key);
            return isOver()
                    ? null
                    : ListeningClient.of(
                            hosts(),
                            0,
                            "",
                            labels,
                            entry,
                            entry == null ? null : entry.versionFor(address, labels),
                            md5);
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
        listened.forEach((key, each) -> configs.clients().add(key, poll, each.md5()));
        return poll;
    }
}
