// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.config;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.roster.server.admin.configs.ConfigDelivery;
import io.roster.server.client.ClientHosts;
import io.roster.server.cluster.member.HttpRedirects;
import io.roster.server.config.ConfigClient;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ListenerEndings;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.ListenerSession;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ListeningClients;
import io.roster.server.config.ResolvedConfig;
import io.roster.server.config.ReturningListeners;
import io.roster.server.config.Rollout;
import io.roster.server.core.model.Budget;
import io.roster.server.loop.RisingClock;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Caller;
import io.roster.server.transport.http.Exchange;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The long polls that wait for a change of a configuration. Thread: any. */
public final class ConfigPolls {

    /** The memory of one configuration of a poll in {@link ListeningClients}, by estimate. */
    private static final long PLACE_BYTES = 200;

    /** How long a client is shown that has learned of a change and has not polled again. */
    private static final long ABSENT_NS = TimeUnit.MINUTES.toNanos(1);

    /** The same during a rollout. A client that crashes as it reloads closes no poll, so only its absence shows that. */
    private static final long RELOAD_NS = TimeUnit.SECONDS.toNanos(5);

    /** The same after a poll without a change; clients send the next one at once. */
    private static final long NEXT_POLL_NS = TimeUnit.SECONDS.toNanos(3);

    private final RisingClock clock;
    private final Budget listening;
    private final ConfigStore store;
    private final ListeningClients listeningClients;
    private final ListenerEndings endings;
    private final ReturningListeners returning;
    private final ConfigDelivery delivery;
    private final HttpRedirects redirects;

    /** The last polls of such clients. */
    private final ConcurrentMap<Sender, Poll> absent = new ConcurrentHashMap<>();

    /**
     * When clients have read the version of a rollout, since their last broken poll. A new process reads before it
     * polls; one that reconnects does not.
     */
    private final Cache<ListenerIdentity, Long> readers = CacheBuilder.newBuilder()
            .maximumSize(Rollout.MAX_PLACES)
            .expireAfterWrite(Duration.ofMinutes(10))
            .build();

    private volatile long cleanedNs = System.nanoTime();

    /** By what the next poll of a client is recognized. */
    private record Sender(ConfigClient client, Set<ConfigKey> keys) {}

    public ConfigPolls(
            RisingClock clock,
            Budget listening,
            ConfigStore store,
            ListeningClients listeningClients,
            ListenerEndings endings,
            ReturningListeners returning,
            ConfigDelivery delivery,
            HttpRedirects redirects) {
        this.clock = clock;
        this.listening = listening;
        this.store = store;
        this.listeningClients = listeningClients;
        this.endings = endings;
        this.returning = returning;
        this.delivery = delivery;
        this.redirects = redirects;
    }

    /** Fails if the client should try another member. It keeps the member that responds to its next poll. */
    void redirectOnce(ConfigClient client, Set<ConfigKey> keys) {
        // The keys could take much memory.
        redirects.onRequest(new Sender(client, keys).hashCode(), HttpRedirects.UNKNOWN_PERIOD);
    }

    /** A client has read the version of a rollout. */
    void onRead(ListenerIdentity client) {
        readers.put(client, clock.nowMs());
    }

    /** A withheld secret counts as unchanged: after the failed read, the client would poll again at once. */
    boolean mustRead(Caller caller, ResolvedConfig wanted, String md5, long mark, Runnable compareAgain) {
        return delivery.mustRead(caller, wanted, md5, mark, compareAgain) && !delivery.withholds(caller, wanted);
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
            listeningClients.remove(poll.listened.keySet(), poll);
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

        private final Caller caller;
        private final ConfigClient client;
        private final Map<ConfigKey, Listened> listened;
        private final Budget.Reservation memory;
        private final long mark = returning.mark();
        private volatile boolean hasEnded;

        /** Until when it is shown after its end. */
        private volatile long shownUntilNs;

        /** Null until the request is held back; changes before that are found then. */
        private volatile Exchange.@Nullable Held held;

        private Poll(Caller caller, ConfigClient client, Map<ConfigKey, Listened> listened, Budget.Reservation memory) {
            this.caller = caller;
            this.memory = memory;
            this.client = client;
            this.listened = listened;
        }

        private Sender sender() {
            return new Sender(client, listened.keySet());
        }

        /** The request is held back from now on. A change may have come before. */
        void holdBack(Exchange.Held newHeld) {
            held = newHeld;
            listened.keySet().forEach(this::onChange);
        }

        private void answer(ConfigKey key) {
            Exchange.Held heldBack = held;
            if (heldBack != null && end(store.configs().rollingOut(key).isEmpty() ? ABSENT_NS : RELOAD_NS)) {
                addAbsent(this);
                // Ended polls do not need their requests.
                held = null;
                Listened changed = listened.get(key);
                heldBack.answerNow(exchange -> exchange.text(200, changed == null ? "" : changed.answer()));
            }
        }

        /**
         * Nothing has changed in time; returns false if a change is being answered.
         *
         * @param isAbandoned whether the client has closed the connection
         */
        boolean endUnchanged(boolean isAbandoned) {
            if (!end(NEXT_POLL_NS)) {
                return false;
            }
            held = null;
            if (isAbandoned) {
                listened.forEach((key, each) ->
                        endings.add(key, ListenerSession.End.BROKEN, () -> description(key, each.md5())));
                listened.keySet().forEach(key -> readers.invalidate(client.identity(key.namespace())));
                forget(this);
            } else {
                addAbsent(this);
            }
            return true;
        }

        /** Returns false if it has ended before. */
        private synchronized boolean end(long shownNs) {
            if (hasEnded) {
                return false;
            }
            shownUntilNs = System.nanoTime() + shownNs;
            hasEnded = true;
            return true;
        }

        private boolean isOver() {
            return hasEnded && System.nanoTime() - shownUntilNs > 0;
        }

        /** A change may be for other clients only. */
        @Override
        public void onChange(ConfigKey key) {
            String md5 = Objects.requireNonNull(listened.get(key)).md5();
            if (!hasEnded && mustRead(caller, store.configs().resolve(key, client), md5, mark, () -> onChange(key))) {
                answer(key);
            }
        }

        @Override
        public void onSecretsChanged() {
            listened.keySet().forEach(this::onChange);
        }

        @Override
        public boolean lacksSecretsGrant(ConfigKey stored) {
            return delivery.lacksGrant(caller, stored);
        }

        @Override
        public String protocol() {
            return "http";
        }

        @Override
        public ClientHosts hosts() {
            return client.hosts();
        }

        @Override
        public boolean isAbsent() {
            return hasEnded;
        }

        @Override
        public @Nullable ListeningClient describe(ConfigKey key, String md5) {
            return isOver() ? null : description(key, md5);
        }

        private ListeningClient description(ConfigKey key, String md5) {
            Long readMs = readers.getIfPresent(client.identity(key.namespace()));
            ListenerSession session = new ListenerSession("", readMs == null ? 0 : readMs, readMs == null);
            ResolvedConfig wanted = store.configs().resolve(key, client);
            String stored = delivery.storedMd5(caller, wanted, md5);
            return delivery.describe(
                    caller, wanted, ListeningClient.of(client, 0, session, wanted, stored, isAbsent()));
        }
    }

    /**
     * Adds a request.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if the polls of its caller or of all callers need too much memory
     */
    Poll add(Exchange exchange, ConfigClient client, Map<ConfigKey, Listened> listened) {
        Poll poll = new Poll(
                exchange.caller(),
                client,
                listened,
                listening.reservation(exchange.caller().authenticatedName()));
        long bytes = Budget.bytes(client.labels()) + 2L * exchange.headerLength();
        for (Map.Entry<ConfigKey, Listened> each : listened.entrySet()) {
            bytes += PLACE_BYTES
                    + each.getKey().bytes()
                    + Budget.bytes(each.getValue().answer(), each.getValue().md5());
        }
        try {
            poll.memory.add(bytes);
        } catch (RegistryException full) {
            // Its ended polls are only shown to operators and rollouts. Those of other accounts must stay visible.
            String account = poll.caller.authenticatedName();
            forgetAbsent(
                    each -> each.isOver() || each.caller.authenticatedName().equals(account));
            poll.memory.add(bytes);
        }
        listened.forEach((key, each) -> listeningClients.add(key, poll, each.md5()));
        forget(absent.remove(poll.sender()));
        return poll;
    }
}
