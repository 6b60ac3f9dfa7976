// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import io.roster.client.RosterException.Code;
import io.roster.client.internal.subscription.WrappedListener;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Builds a {@link Subscription} from the operations that subscribe and unsubscribe a listener. Stateless; any thread. */
final class Watches {
    private Watches() {}

    /** A listener that is equal to no other, so that its subscription is a new one. */
    static ServiceListener uniqueForService(ServiceListener listener) {
        return new OfService(listener);
    }

    static ConfigListener uniqueForConfig(ConfigListener listener) {
        return listener instanceof AcknowledgingConfigListener acknowledging
                ? new Acknowledging(acknowledging)
                : new OfConfig(listener);
    }

    static ConfigPrefixListener uniqueForPrefix(ConfigPrefixListener listener) {
        return new OfPrefix(listener);
    }

    static <T> BoundConfig<T> bound(Supplier<T> value, Subscription subscription) {
        return new BoundConfig<>() {
            @Override
            public T get() {
                return value.get();
            }

            @Override
            public void close() {
                subscription.close();
            }
        };
    }

    static Subscription endedBy(Runnable unsubscribe) {
        return () -> {
            try {
                unsubscribe.run();
            } catch (RosterException failure) {
                // An interrupt ends only the wait: the client has the request, and carries it out.
                if (failure.code() != Code.CLOSED && failure.code() != Code.INTERRUPTED) {
                    throw failure;
                }
            }
        };
    }

    /** If the program cancels the future, it never gets the subscription, so that is taken back. */
    static CompletableFuture<Subscription> opened(
            CompletableFuture<Void> subscribed, Supplier<CompletableFuture<Void>> unsubscribe) {
        CompletableFuture<Subscription> opened = new CompletableFuture<>();
        var unused = subscribed.whenComplete((nothing, failure) -> {
            if (failure != null) {
                opened.completeExceptionally(failure);
            } else if (!opened.complete(endedBy(() -> await(unsubscribe.get())))) {
                var unusedEnd = unsubscribe.get();
            }
        });
        var unusedCancel = opened.whenComplete((subscription, failure) -> {
            if (failure != null) {
                subscribed.cancel(false);
            }
        });
        return opened;
    }

    private static void await(CompletableFuture<Void> unsubscribed) {
        try {
            unsubscribed.join();
        } catch (CompletionException wrapped) {
            throw wrapped.getCause() instanceof RosterException failure ? failure.withCallerStack() : wrapped;
        }
    }

    private static final class OfService extends WrappedListener<ServiceListener> implements ServiceListener {
        OfService(ServiceListener listener) {
            super(listener);
        }

        @Override
        public void onChange(ServiceEvent event) {
            listener().onChange(event);
        }
    }

    private static final class OfConfig extends WrappedListener<ConfigListener> implements ConfigListener {
        OfConfig(ConfigListener listener) {
            super(listener);
        }

        @Override
        public void onChange(Optional<Config> config) {
            listener().onChange(config);
        }
    }

    private static final class OfPrefix extends WrappedListener<ConfigPrefixListener> implements ConfigPrefixListener {
        OfPrefix(ConfigPrefixListener listener) {
            super(listener);
        }

        @Override
        public void onChange(ConfigName name, Optional<Config> config) {
            listener().onChange(name, config);
        }
    }

    private static final class Acknowledging extends WrappedListener<AcknowledgingConfigListener>
            implements AcknowledgingConfigListener {
        Acknowledging(AcknowledgingConfigListener listener) {
            super(listener);
        }

        @Override
        public void onChange(Optional<Config> config, Acknowledgement acknowledgement) {
            listener().onChange(config, acknowledgement);
        }
    }
}
