// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.imports;

import io.roster.client.AcknowledgingConfigListener;
import io.roster.client.AcknowledgingConfigListener.Acknowledgement;
import io.roster.client.Config;
import io.roster.client.ConfigName;
import io.roster.client.Configs;
import io.roster.client.RosterClient;
import io.roster.client.RosterException;
import io.roster.client.ServerStatus;
import io.roster.client.UnusedProperties;
import io.roster.spring.internal.setup.SetupException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.PropertySource;

/**
 * One imported configuration: its subscription, what has arrived last, and what the application uses. The first read is
 * a subscription already, so that a rollout learns of a start that fails. Thread: any; the state is guarded by this.
 */
public final class ImportedConfig {

    private static final Logger log = LoggerFactory.getLogger(ImportedConfig.class);

    private static final long RETRY_MS = 5_000;

    public record Delivery(Optional<Config> config, Acknowledgement acknowledgement) {
        public Optional<String> content() {
            return config.map(Config::content);
        }

        boolean isCanary() {
            return acknowledgement.isCanary();
        }
    }

    /**
     * What an operator may see; never the content.
     *
     * @param revision that with which the content in use has arrived; 0 without one
     * @param rejection why the last version is not in use
     * @param cacheAge set while the content is from the local cache
     */
    public record Status(
            String name,
            boolean isConnected,
            boolean isRead,
            long revision,
            boolean isCanary,
            Optional<String> rejection,
            Optional<Duration> cacheAge,
            List<String> restartProperties,
            Map<String, String> overriddenProperties,
            List<String> sealedProperties) {}

    private final ConfigName name;
    private final Runnable onDelivery;
    private final CompletableFuture<Void> first = new CompletableFuture<>();
    private @Nullable Subscription subscription;
    private @Nullable Delivery pending;
    private @Nullable Delivery inUse;
    private @Nullable String rejection;
    private @Nullable Delivery rejected;

    /** The last content that was applied and is no canary. */
    private @Nullable Delivery stable;

    private UnusedProperties unused = UnusedProperties.NONE;
    private List<String> sealedProperties = List.of();
    private boolean existedAtStart;
    private boolean isNamed;
    private boolean hasSeenSecrets;
    private boolean isRead;
    private boolean isReadAgain;

    ImportedConfig(ConfigName name, Runnable onDelivery) {
        this.name = name;
        this.onDelivery = onDelivery;
    }

    ConfigName name() {
        return name;
    }

    /** Subscribes in the background, unless it has a subscription at these servers. */
    void subscribe(List<String> servers, Supplier<RosterClient> client) {
        Subscription former;
        synchronized (this) {
            former = subscription;
            if (former != null && former.servers.equals(servers)) {
                return;
            }
            try {
                subscription = new Subscription(servers, client.get());
                subscription.thread.start();
            } catch (SetupException noServer) {
                first.completeExceptionally(noServer);
                return;
            }
        }
        if (former != null) {
            log.warn(
                    "{} was first read from {}, because roster.server={} was set only after Spring had"
                            + " processed the imports. Set roster.server in the file that has spring.config.import,"
                            + " on the command line or as ROSTER_SERVER.",
                    this,
                    former.servers,
                    servers);
            former.end();
        }
    }

    /** What the environment must have. The first call waits for it. */
    Optional<Config> read() {
        Throwable failure = first.handle((done, failed) -> failed).join();
        synchronized (this) {
            isReadAgain = true;
            if (!isRead) {
                isRead = true;
                inUse = pending;
                existedAtStart = inUse != null && inUse.config().isPresent();
                rememberStable();
            }
            if (inUse == null && failure instanceof RuntimeException unread) {
                throw unread;
            }
            return inUse == null ? Optional.empty() : inUse.config();
        }
    }

    /** The application imports it by its name, not only as the variant for a profile. */
    synchronized void markNamed() {
        isNamed = true;
    }

    synchronized boolean isNamed() {
        return isNamed;
    }

    /** Whether any content so far had decrypted secrets. Beans may still hold those of an earlier one. */
    synchronized boolean hasSeenSecrets() {
        return hasSeenSecrets;
    }

    synchronized boolean existedAtStart() {
        return existedAtStart;
    }

    /** What the application must use after a delivery. The stable content of a named import outlasts its deletion. */
    public synchronized Delivery target(Delivery next) {
        // Not when it is applied: a canary may be promoted later.
        rememberStable();
        return next.config().isEmpty() && isNamed && stable != null ? stable : next;
    }

    /** Lets {@link #take} return a rejected delivery again, unless there is a newer one. */
    public synchronized void retry() {
        if (pending == null) {
            pending = rejected;
        }
    }

    /** The stable version before the last delivery; null if the application has had none. */
    public synchronized @Nullable Delivery stable() {
        return stable;
    }

    private synchronized void rememberStable() {
        if (inUse != null && inUse.config().isPresent() && !inUse.isCanary()) {
            stable = inUse;
        }
    }

    /** Before a refresh. */
    public synchronized void expectRead() {
        isReadAgain = false;
    }

    public synchronized boolean isReadAgain() {
        return isReadAgain;
    }

    /** An import that could not be read has logged that already. */
    public void logImport() {
        Delivery used = inUse();
        if (used != null) {
            used.config()
                    .ifPresentOrElse(
                            config -> log.info(
                                    "imported revision {} of {} as {}",
                                    config.revision(),
                                    this,
                                    ConfigFormats.of(toString(), config)),
                            () -> log.info("the optional {} does not exist", this));
        }
    }

    /** Removes and returns the last delivery; null if there is no new one. */
    public synchronized @Nullable Delivery take() {
        Delivery taken = pending;
        pending = null;
        return taken;
    }

    public synchronized @Nullable Delivery inUse() {
        return inUse;
    }

    /** The next refresh reads this. */
    public synchronized void use(@Nullable Delivery delivery) {
        inUse = delivery;
    }

    public synchronized void accept() {
        rejection = null;
        rejected = null;
        report();
    }

    /** Sets the keys of the content in use that have no effect. Another import can change them, by overriding one. */
    public synchronized void setUnused(UnusedProperties keys) {
        unused = keys;
        if (rejection == null) {
            report();
        }
    }

    public synchronized UnusedProperties unused() {
        return unused;
    }

    /** Sets the keys of the content in use that have ciphertext. The server gets them with the next report. */
    synchronized void setSealedProperties(List<String> keys) {
        sealedProperties = keys;
    }

    synchronized List<String> sealedProperties() {
        return sealedProperties;
    }

    /** Ciphertext counts as a rejection although the application runs with it, so that a rollout does not spread it. */
    private synchronized void report() {
        if (inUse == null) {
            return;
        }
        if (sealedProperties.isEmpty()) {
            inUse.acknowledgement().accepted(unused);
        } else {
            inUse.acknowledgement().rejected("the application runs with " + Ciphertext.describe(sealedProperties));
        }
    }

    public synchronized void reject(Delivery delivery, String reason) {
        rejection = "revision " + delivery.config().map(Config::revision).orElse(0L) + " was rejected: " + reason;
        rejected = delivery;
        delivery.acknowledgement().rejected(reason);
    }

    public synchronized Status status() {
        Optional<Subscription> current = Optional.ofNullable(subscription);
        Optional<Delivery> used = Optional.ofNullable(inUse);
        return new Status(
                toString(),
                current.filter(each -> each.client.serverStatus().state() == ServerStatus.State.CONNECTED)
                        .isPresent(),
                used.isPresent(),
                used.flatMap(Delivery::config).map(Config::revision).orElse(0L),
                used.filter(Delivery::isCanary).isPresent(),
                Optional.ofNullable(rejection),
                current.flatMap(each -> each.configs.cacheAge(name)),
                unused.needRestart(),
                unused.overridden(),
                sealedProperties);
    }

    /** Why the application may not have the server's content. */
    synchronized Optional<String> problem() {
        if (rejection != null) {
            return Optional.of(rejection);
        }
        if (subscription == null || inUse == null) {
            return Optional.of("not read from Roster yet");
        }
        return subscription
                .configs
                .cacheAge(name)
                .map(age -> "stale: from the local cache, saved " + age.toSeconds() + " s ago");
    }

    /** Whether a property source has a document of this configuration. */
    public boolean owns(PropertySource<?> source) {
        return source.getName().equals(toString()) || source.getName().startsWith(this + " (");
    }

    void unsubscribe() {
        Subscription ended;
        synchronized (this) {
            ended = subscription;
        }
        if (ended != null) {
            ended.end();
        }
    }

    @Override
    public String toString() {
        return ConfigImport.PREFIX + name;
    }

    private final class Subscription implements AcknowledgingConfigListener {

        private final List<String> servers;
        private final RosterClient client;
        private final Configs configs;
        private final Thread thread = new Thread(this::subscribeUntilDone, "roster-import");

        Subscription(List<String> servers, RosterClient client) {
            this.servers = servers;
            this.client = client;
            this.configs = client.configs();
            thread.setDaemon(true);
        }

        private void subscribeUntilDone() {
            try {
                while (!trySubscribe()) {
                    Thread.sleep(RETRY_MS);
                }
            } catch (InterruptedException ended) {
                Thread.currentThread().interrupt();
            }
        }

        private boolean trySubscribe() {
            try {
                configs.subscribe(name, this);
                return true;
            } catch (RosterException failure) {
                if (!first.completeExceptionally(failure) && !thread.isInterrupted()) {
                    log.warn("cannot listen for changes to {} yet: {}", name, failure.getMessage());
                }
                return false;
            }
        }

        @Override
        public void onChange(Optional<Config> config, Acknowledgement acknowledgement) {
            synchronized (ImportedConfig.this) {
                if (subscription != this) {
                    return;
                }
                pending = new Delivery(config, acknowledgement);
                hasSeenSecrets |= acknowledgement.holdsSecrets();
            }
            first.complete(null);
            onDelivery.run();
        }

        void end() {
            thread.interrupt();
            try {
                configs.unsubscribe(name, this);
            } catch (RosterException interrupted) {
                log.debug(
                        "cannot stop listening to {} now; the listener is removed when its client closes",
                        name,
                        interrupted);
            }
        }
    }
}
