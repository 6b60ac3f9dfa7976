// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.config;

import io.roster.client.AcknowledgingConfigListener;
import io.roster.client.Config;
import io.roster.client.ConfigListener;
import io.roster.client.UnusedProperties;
import io.roster.proto.v1.Configuration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Calls one listener with the contents of one configuration, and keeps what it says about the last one. A mailbox
 * serializes the calls of {@link #deliver}; any thread may read the outcome.
 */
final class ConfigReceiver {
    private static final String WITHHELD = "the reason is withheld, because it may quote a secret";

    private final ConfigListener listener;
    private final LongAdder rejections;
    private final Runnable onOutcome;

    /** Written by {@link #deliver}. */
    private volatile @Nullable Delivery last;

    /**
     * @param rejections counts each rejected content once, however often the listener reports it
     * @param onOutcome runs on any thread when the listener has applied or rejected a version
     */
    ConfigReceiver(ConfigListener listener, LongAdder rejections, Runnable onOutcome) {
        this.rejections = rejections;
        this.listener = listener;
        this.onOutcome = onOutcome;
    }

    /** The report of the listener about a version; null until it reports. */
    @Nullable
    Outcome outcome(Optional<Config> config) {
        Delivery delivery = last;
        return delivery != null && delivery.content.equals(config.map(Config::content)) ? delivery.outcome : null;
    }

    /** The same content may have been published again. */
    void deliver(Configuration version) {
        Optional<Config> config = ConfigMessages.config(version);
        boolean isCanary = config.isPresent() && !version.getGray().isEmpty();
        Delivery before = last;
        Delivery delivery = new Delivery(config.map(Config::content), isCanary, version);
        if (before != null && before.content.equals(delivery.content)) {
            if (delivery.holdsSecrets) {
                before.holdsSecrets = true;
            }
            if (!isCanary) {
                before.isCanary = false;
            }
            return;
        }
        last = delivery;
        try {
            if (listener instanceof AcknowledgingConfigListener acknowledging) {
                acknowledging.onChange(config, delivery);
            } else {
                listener.onChange(config);
                delivery.applied();
            }
        } catch (Throwable failure) {
            delivery.rejected(failure.toString());
            if (delivery.holdsSecrets) {
                throw withoutMessages(failure);
            }
            throw failure;
        }
    }

    /** For the log, and for the application. */
    static RuntimeException withoutMessages(Throwable failure) {
        RuntimeException safe = new RuntimeException(failure.getClass().getName() + ": " + WITHHELD);
        safe.setStackTrace(failure.getStackTrace());
        return safe;
    }

    private final class Delivery implements AcknowledgingConfigListener.Acknowledgement {
        private final Optional<String> content;
        private final boolean lacksSecretsGrant;
        private final AtomicBoolean wasRejected = new AtomicBoolean();
        private volatile @Nullable Outcome outcome;
        private volatile boolean isCanary;
        private volatile boolean holdsSecrets;

        Delivery(Optional<String> content, boolean isCanary, Configuration version) {
            this.content = content;
            this.isCanary = isCanary;
            this.holdsSecrets = version.getHoldsSecrets();
            this.lacksSecretsGrant = version.getLacksSecretsGrant();
        }

        @Override
        public boolean isCanary() {
            return isCanary;
        }

        @Override
        public boolean holdsSecrets() {
            return holdsSecrets;
        }

        @Override
        public boolean lacksSecretsGrant() {
            return lacksSecretsGrant;
        }

        @Override
        public void applied() {
            report(Outcome.APPLIED);
        }

        @Override
        public void needsRestart(Collection<String> properties) {
            accepted(new UnusedProperties(List.copyOf(properties), false, Map.of()));
        }

        @Override
        public void accepted(UnusedProperties unused) {
            report(Outcome.APPLIED.with(unused));
        }

        @Override
        public void rejected(String reason) {
            // Many listeners fail on a removal without keeping the content.
            if (content.isEmpty() && !(listener instanceof ConfigBinding<?>)) {
                return;
            }
            if (wasRejected.compareAndSet(false, true)) {
                rejections.increment();
            }
            String shown = holdsSecrets ? WITHHELD : reason;
            report(Outcome.rejected(shown));
        }

        private void report(Outcome reported) {
            outcome = reported;
            onOutcome.run();
        }
    }
}
