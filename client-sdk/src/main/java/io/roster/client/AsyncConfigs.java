// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The non-blocking form of {@link Configs}, returned by {@link RosterClient#asyncConfigs}. Thread-safe. Each future
 * completes with the result, or with the {@link RosterException} that the blocking method throws.
 * {@link AsyncServiceRegistry} describes the timeout and the threads that complete the futures.
 *
 * <p>Cancelling the future of a subscription undoes the subscription. A cancelled publish or delete may still take
 * effect.
 *
 * <p>Concurrent changes take effect in any order. If the order matters, start the next change when the future of the
 * previous one has completed.
 */
public interface AsyncConfigs {
    /**
     * Reads a configuration without blocking; the result is empty if it does not exist.
     *
     * @see Configs#get(ConfigName)
     */
    CompletableFuture<Optional<Config>> getAsync(ConfigName name);

    /**
     * Reads a configuration of the default group without blocking; the result is empty if it does not exist.
     *
     * @see Configs#get(ConfigName)
     */
    default CompletableFuture<Optional<Config>> getAsync(String dataId) {
        return getAsync(ConfigName.of(dataId));
    }

    /**
     * Lists configurations by a prefix without blocking.
     *
     * @see Configs#list(ConfigName)
     */
    default CompletableFuture<List<ConfigName>> listAsync(ConfigName prefix) {
        return CompletableFuture.failedFuture(ClientConfigs.unimplemented(this, "listAsync"));
    }

    /**
     * Lists configurations of the default group by a prefix without blocking.
     *
     * @see Configs#list(ConfigName)
     */
    default CompletableFuture<List<ConfigName>> listAsync(String dataIdPrefix) {
        return listAsync(ConfigName.of(dataIdPrefix));
    }

    /**
     * Creates or replaces a configuration without blocking; the result is its revision.
     *
     * @see Configs#publish(ConfigName, String)
     */
    CompletableFuture<Long> publishAsync(ConfigName name, String content);

    /**
     * Creates or replaces a configuration of the default group without blocking; the result is its revision.
     *
     * @see Configs#publish(ConfigName, String)
     */
    default CompletableFuture<Long> publishAsync(String dataId, String content) {
        return publishAsync(ConfigName.of(dataId), content);
    }

    /**
     * Publishes a configuration if it still has the expected revision, without blocking.
     *
     * @see Configs#publish(ConfigName, String, long)
     */
    CompletableFuture<Long> publishAsync(ConfigName name, String content, long expectedRevision);

    /**
     * Publishes a configuration of the default group if it still has the expected revision, without blocking.
     *
     * @see Configs#publish(ConfigName, String, long)
     */
    default CompletableFuture<Long> publishAsync(String dataId, String content, long expectedRevision) {
        return publishAsync(ConfigName.of(dataId), content, expectedRevision);
    }

    /**
     * Publishes a configuration with a message for its history, without blocking.
     *
     * @see Configs#publish(ConfigName, String, String)
     */
    default CompletableFuture<Long> publishAsync(ConfigName name, String content, String message) {
        return publishAsync(name, content);
    }

    /**
     * Publishes a configuration of the default group with a message, without blocking.
     *
     * @see Configs#publish(ConfigName, String, String)
     */
    default CompletableFuture<Long> publishAsync(String dataId, String content, String message) {
        return publishAsync(ConfigName.of(dataId), content, message);
    }

    /**
     * Publishes a configuration with a message if it still has the expected revision, without blocking.
     *
     * @see Configs#publish(ConfigName, String, long, String)
     */
    default CompletableFuture<Long> publishAsync(
            ConfigName name, String content, long expectedRevision, String message) {
        return publishAsync(name, content, expectedRevision);
    }

    /**
     * Publishes a configuration if its syntax is right, without blocking.
     *
     * @see Configs#publish(ConfigName, String, PublishOptions)
     */
    default CompletableFuture<Long> publishAsync(ConfigName name, String content, PublishOptions options) {
        return CompletableFuture.failedFuture(ClientConfigs.unimplemented(this, "publishAsync with options"));
    }

    /**
     * Publishes a configuration of the default group if its syntax is right, without blocking.
     *
     * @see Configs#publish(ConfigName, String, PublishOptions)
     */
    default CompletableFuture<Long> publishAsync(String dataId, String content, PublishOptions options) {
        return publishAsync(ConfigName.of(dataId), content, options);
    }

    /**
     * Deletes a configuration without blocking.
     *
     * @see Configs#delete(ConfigName)
     */
    CompletableFuture<Void> deleteAsync(ConfigName name);

    /**
     * Deletes a configuration of the default group without blocking.
     *
     * @see Configs#delete(ConfigName)
     */
    default CompletableFuture<Void> deleteAsync(String dataId) {
        return deleteAsync(ConfigName.of(dataId));
    }

    /**
     * Subscribes a listener to a configuration without blocking.
     *
     * @see Configs#subscribe(ConfigName, ConfigListener)
     */
    CompletableFuture<Void> subscribeAsync(ConfigName name, ConfigListener listener);

    /**
     * Subscribes a listener to a configuration of the default group without blocking.
     *
     * @see Configs#subscribe(ConfigName, ConfigListener)
     */
    default CompletableFuture<Void> subscribeAsync(String dataId, ConfigListener listener) {
        return subscribeAsync(ConfigName.of(dataId), listener);
    }

    /**
     * Unsubscribes a listener from a configuration without blocking.
     *
     * @see Configs#unsubscribe(ConfigName, ConfigListener)
     */
    CompletableFuture<Void> unsubscribeAsync(ConfigName name, ConfigListener listener);

    /**
     * Unsubscribes a listener from a configuration of the default group without blocking.
     *
     * @see Configs#unsubscribe(ConfigName, ConfigListener)
     */
    default CompletableFuture<Void> unsubscribeAsync(String dataId, ConfigListener listener) {
        return unsubscribeAsync(ConfigName.of(dataId), listener);
    }

    /**
     * Opens a closeable subscription to a configuration without blocking.
     *
     * @see Configs#watch(ConfigName, ConfigListener)
     */
    default CompletableFuture<Subscription> watchAsync(ConfigName name, ConfigListener listener) {
        ConfigListener unique = Watches.uniqueForConfig(listener);
        return Watches.opened(subscribeAsync(name, unique), () -> unsubscribeAsync(name, unique));
    }

    /**
     * Opens a closeable subscription to a configuration of the default group without blocking.
     *
     * @see Configs#watch(ConfigName, ConfigListener)
     */
    default CompletableFuture<Subscription> watchAsync(String dataId, ConfigListener listener) {
        return watchAsync(ConfigName.of(dataId), listener);
    }

    /**
     * Follows a configuration as a parsed value, without blocking.
     *
     * @see Configs#bind(ConfigName, Function)
     */
    default <T> CompletableFuture<BoundConfig<T>> bindAsync(ConfigName name, Function<String, ? extends T> parser) {
        return CompletableFuture.failedFuture(ClientConfigs.unimplemented(this, "bindAsync"));
    }

    /**
     * Follows a configuration of the default group as a parsed value, without blocking.
     *
     * @see Configs#bind(ConfigName, Function)
     */
    default <T> CompletableFuture<BoundConfig<T>> bindAsync(String dataId, Function<String, ? extends T> parser) {
        return bindAsync(ConfigName.of(dataId), parser);
    }

    /**
     * Follows an optional configuration as a parsed value, without blocking.
     *
     * @see Configs#bind(ConfigName, Function, Object)
     */
    default <T> CompletableFuture<BoundConfig<T>> bindAsync(
            ConfigName name, Function<String, ? extends T> parser, T defaultValue) {
        return CompletableFuture.failedFuture(ClientConfigs.unimplemented(this, "bindAsync"));
    }

    /**
     * Follows an optional configuration of the default group as a parsed value, without blocking.
     *
     * @see Configs#bind(ConfigName, Function, Object)
     */
    default <T> CompletableFuture<BoundConfig<T>> bindAsync(
            String dataId, Function<String, ? extends T> parser, T defaultValue) {
        return bindAsync(ConfigName.of(dataId), parser, defaultValue);
    }

    /**
     * Follows configurations by a prefix without blocking.
     *
     * @see Configs#watchPrefix(ConfigName, ConfigPrefixListener)
     */
    default CompletableFuture<Subscription> watchPrefixAsync(ConfigName prefix, ConfigPrefixListener listener) {
        return CompletableFuture.failedFuture(ClientConfigs.unimplemented(this, "watchPrefixAsync"));
    }

    /**
     * Follows configurations of the default group by a prefix without blocking.
     *
     * @see Configs#watchPrefix(ConfigName, ConfigPrefixListener)
     */
    default CompletableFuture<Subscription> watchPrefixAsync(String dataIdPrefix, ConfigPrefixListener listener) {
        return watchPrefixAsync(ConfigName.of(dataIdPrefix), listener);
    }
}
