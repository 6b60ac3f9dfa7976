// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The operations of {@link Configs} without waiting. The futures complete as those of {@link AsyncServiceRegistry} do, and
 * cancelling one takes a subscription back in the same way. A cancelled publication or deletion may still take effect.
 *
 * <p>Changes that are under way at the same time take effect in any order. If the order matters, start the next one when the
 * future of the previous one has completed.
 */
public interface AsyncConfigs {
    /** See {@link Configs#get(ConfigName)}. */
    CompletableFuture<Optional<Config>> getAsync(ConfigName name);

    /** See {@link Configs#get(String)}. */
    default CompletableFuture<Optional<Config>> getAsync(String dataId) {
        return getAsync(ConfigName.of(dataId));
    }

    /** See {@link Configs#publish(ConfigName, String)}. */
    CompletableFuture<Long> publishAsync(ConfigName name, String content);

    /** See {@link Configs#publish(String, String)}. */
    default CompletableFuture<Long> publishAsync(String dataId, String content) {
        return publishAsync(ConfigName.of(dataId), content);
    }

    /** See {@link Configs#publish(ConfigName, String, long)}. */
    CompletableFuture<Long> publishAsync(ConfigName name, String content, long expectedRevision);

    /** See {@link Configs#publish(String, String, long)}. */
    default CompletableFuture<Long> publishAsync(String dataId, String content, long expectedRevision) {
        return publishAsync(ConfigName.of(dataId), content, expectedRevision);
    }

    /** See {@link Configs#delete(ConfigName)}. */
    CompletableFuture<Void> deleteAsync(ConfigName name);

    /** See {@link Configs#delete(String)}. */
    default CompletableFuture<Void> deleteAsync(String dataId) {
        return deleteAsync(ConfigName.of(dataId));
    }

    /** See {@link Configs#subscribe(ConfigName, ConfigListener)}. */
    CompletableFuture<Void> subscribeAsync(ConfigName name, ConfigListener listener);

    /** See {@link Configs#subscribe(String, ConfigListener)}. */
    default CompletableFuture<Void> subscribeAsync(String dataId, ConfigListener listener) {
        return subscribeAsync(ConfigName.of(dataId), listener);
    }

    /** See {@link Configs#unsubscribe(ConfigName, ConfigListener)}. */
    CompletableFuture<Void> unsubscribeAsync(ConfigName name, ConfigListener listener);

    /** See {@link Configs#unsubscribe(String, ConfigListener)}. */
    default CompletableFuture<Void> unsubscribeAsync(String dataId, ConfigListener listener) {
        return unsubscribeAsync(ConfigName.of(dataId), listener);
    }

    /** See {@link Configs#watch(ConfigName, ConfigListener)}. */
    default CompletableFuture<Subscription> watchAsync(ConfigName name, ConfigListener listener) {
        ConfigListener unique = Watches.uniqueForConfig(listener);
        return Watches.opened(subscribeAsync(name, unique), () -> unsubscribeAsync(name, unique));
    }

    /** See {@link Configs#watch(String, ConfigListener)}. */
    default CompletableFuture<Subscription> watchAsync(String dataId, ConfigListener listener) {
        return watchAsync(ConfigName.of(dataId), listener);
    }
}
