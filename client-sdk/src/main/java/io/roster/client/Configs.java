// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads, publishes and follows configurations. {@link RosterClient#configs} returns the implementation. Thread-safe.
 *
 * <p>Unless stated otherwise, a method blocks until a server responds, for at most the client's
 * {@linkplain RosterClientBuilder#timeout timeout}, and throws {@link RosterException} if it fails.
 * {@link AsyncConfigs} has the non-blocking forms. A method that takes only a data ID uses the client's namespace and
 * {@link ServiceName#DEFAULT_GROUP}.
 *
 * <p>In your own implementation of this interface, {@code bind}, {@code list}, {@code watchPrefix} and a publish with
 * options throw UNIMPLEMENTED unless you override them.
 */
public interface Configs {
    /**
     * Reads a configuration from the server. If a gray version applies to this client, it gets that version.
     *
     * <p>If no server responds and this client is subscribed to the configuration, the result is the last version that
     * no listener has rejected, unless a server has denied access since. Without a connection, that version is returned
     * at once. Otherwise the client falls back to its {@linkplain RosterClientBuilder#localCache local cache}, if it
     * has one.
     *
     * @return the configuration, or empty if it does not exist
     * @throws RosterException PERMISSION_DENIED also if it has sealed values and the client lacks the secrets grant;
     *     see {@link RosterClientBuilder#ciphertext}
     * @see #cacheAge
     */
    Optional<Config> get(ConfigName name);

    /** Reads a configuration of the default group; see {@link #get(ConfigName)}. */
    default Optional<Config> get(String dataId) {
        return get(ConfigName.of(dataId));
    }

    /**
     * Lists the configurations of a group whose data IDs begin with a prefix, sorted by data ID. The list has only
     * those that the client may read. It includes inherited ones, unless the server is older than 0.10.
     *
     * @param prefix the group, with the prefix as its data ID. An empty prefix selects the whole group
     */
    default List<ConfigName> list(ConfigName prefix) {
        throw ClientConfigs.unimplemented(this, "list");
    }

    /** Lists configurations of the default group; see {@link #list(ConfigName)}. */
    default List<ConfigName> list(String dataIdPrefix) {
        return list(ConfigName.of(dataIdPrefix));
    }

    /**
     * Returns how long ago a configuration was saved, if the client last took it from the
     * {@linkplain RosterClientBuilder#localCache local cache}. Such a version may be stale. The result is empty once a
     * server has sent the configuration. Does not block.
     */
    default Optional<Duration> cacheAge(ConfigName name) {
        return Optional.empty();
    }

    /**
     * Creates a configuration or replaces its content. When this method returns, the content is on disk, and later
     * reads from the same server reflect it. Other members of a cluster may lag behind. After
     * {@link RosterException.Code#TIMEOUT}, the content may or may not have been published.
     *
     * <p>The client logs the server's warnings about the content, such as a syntax error. To reject such content,
     * use {@link #publish(ConfigName, String, PublishOptions)}.
     *
     * @return the revision of the published version
     */
    long publish(ConfigName name, String content);

    /** Creates or replaces a configuration of the default group; see {@link #publish(ConfigName, String)}. */
    default long publish(String dataId, String content) {
        return publish(ConfigName.of(dataId), content);
    }

    /**
     * Publishes a configuration only if it still has the expected revision (compare-and-set). After
     * {@link RosterException.Code#TIMEOUT}, read the configuration to find out whether it was published.
     *
     * @param expectedRevision the {@link Config#revision} that you have read, or 0 if the configuration must not exist
     * @return the revision of the published version
     * @throws RosterException ABORTED if the configuration has another revision
     */
    long publish(ConfigName name, String content, long expectedRevision);

    /**
     * Publishes a configuration of the default group only if it still has the expected revision; see
     * {@link #publish(ConfigName, String, long)}.
     */
    default long publish(String dataId, String content, long expectedRevision) {
        return publish(ConfigName.of(dataId), content, expectedRevision);
    }

    /**
     * Publishes a configuration with a message for its history; see {@link #publish(ConfigName, String)}. Another
     * implementation of this interface ignores the message unless it overrides this method.
     *
     * @param message why it is published, in at most 1,024 characters
     */
    default long publish(ConfigName name, String content, String message) {
        return publish(name, content);
    }

    /** Publishes a configuration of the default group with a message; see {@link #publish(ConfigName, String, String)}. */
    default long publish(String dataId, String content, String message) {
        return publish(ConfigName.of(dataId), content, message);
    }

    /**
     * Publishes a configuration with a message, if it still has the expected revision; see
     * {@link #publish(ConfigName, String, long)} and {@link #publish(ConfigName, String, String)}.
     */
    default long publish(ConfigName name, String content, long expectedRevision, String message) {
        return publish(name, content, expectedRevision);
    }

    /**
     * Publishes a configuration only if its syntax is right, as {@code roster config put} does; see
     * {@link #publish(ConfigName, String)}.
     *
     * @return the revision of the published version
     * @throws RosterException INVALID_ARGUMENT, with the line, if the content has a syntax error. FAILED_PRECONDITION
     *     if it has the configuration's first sealed value while listeners lack the secrets grant
     */
    default long publish(ConfigName name, String content, PublishOptions options) {
        throw ClientConfigs.unimplemented(this, "publish with options");
    }

    /**
     * Publishes a configuration of the default group only if its syntax is right; see
     * {@link #publish(ConfigName, String, PublishOptions)}.
     */
    default long publish(String dataId, String content, PublishOptions options) {
        return publish(ConfigName.of(dataId), content, options);
    }

    /**
     * Deletes a configuration. Returns normally if it does not exist. After {@link RosterException.Code#TIMEOUT}, it
     * may or may not have been deleted.
     */
    void delete(ConfigName name);

    /** Deletes a configuration of the default group; see {@link #delete(ConfigName)}. */
    default void delete(String dataId) {
        delete(ConfigName.of(dataId));
    }

    /**
     * Subscribes a listener to a configuration, which need not exist yet. The listener receives the content and every
     * change of it, across reconnects, until it is unsubscribed or the client is closed. Its first call may come after
     * this method has returned. Subscribing an equal listener again has no effect, and neither has a call that throws.
     *
     * @see RosterClientBuilder#subscribeOffline
     * @see RosterClientBuilder#ciphertext
     */
    void subscribe(ConfigName name, ConfigListener listener);

    /**
     * Subscribes a listener to a configuration of the default group; see
     * {@link #subscribe(ConfigName, ConfigListener)}.
     */
    default void subscribe(String dataId, ConfigListener listener) {
        subscribe(ConfigName.of(dataId), listener);
    }

    /**
     * Unsubscribes a listener from a configuration, without waiting for the server. The listener may still be called
     * once. Returns normally if no equal listener is subscribed.
     */
    void unsubscribe(ConfigName name, ConfigListener listener);

    /**
     * Unsubscribes a listener from a configuration of the default group; see
     * {@link #unsubscribe(ConfigName, ConfigListener)}.
     */
    default void unsubscribe(String dataId, ConfigListener listener) {
        unsubscribe(ConfigName.of(dataId), listener);
    }

    /**
     * Subscribes a listener to a configuration until the returned subscription is closed. Each call opens a new
     * subscription, even for an equal listener, and {@code unsubscribe} does not end it.
     *
     * @see #subscribe(ConfigName, ConfigListener)
     */
    default Subscription watch(ConfigName name, ConfigListener listener) {
        ConfigListener unique = Watches.uniqueForConfig(listener);
        subscribe(name, unique);
        return Watches.endedBy(() -> unsubscribe(name, unique));
    }

    /**
     * Opens a closeable subscription to a configuration of the default group; see
     * {@link #watch(ConfigName, ConfigListener)}.
     */
    default Subscription watch(String dataId, ConfigListener listener) {
        return watch(ConfigName.of(dataId), listener);
    }

    /**
     * Follows a configuration as a parsed value. This method returns once the parser has accepted the current version,
     * so the application never runs without a value. If no server responds, it uses the
     * {@linkplain RosterClientBuilder#localCache local cache}. It ignores {@link RosterClientBuilder#subscribeOffline}.
     *
     * <p>If the parser rejects a later version, or the configuration is deleted, the last value stays. The client logs
     * that, and reports it to the server as rejected.
     *
     * <pre>{@code
     * BoundConfig<Integer> limit = client.configs().bind("limit.txt", Integer::valueOf);
     * if (orders.size() > limit.get()) { ... }
     * }</pre>
     *
     * @param parser turns content into an immutable or thread-safe value, and rejects it by throwing an exception or
     *     returning null. It runs on the {@linkplain RosterClientBuilder#listenerExecutor listener executor}. Its first
     *     call has a timeout of its own
     * @throws RosterException FAILED_PRECONDITION if the parser rejects the current version, NOT_FOUND if the
     *     configuration does not exist, or TIMEOUT. A call that throws leaves no subscription
     */
    default <T> BoundConfig<T> bind(ConfigName name, Function<String, ? extends T> parser) {
        throw ClientConfigs.unimplemented(this, "bind");
    }

    /** Follows a configuration of the default group as a parsed value; see {@link #bind(ConfigName, Function)}. */
    default <T> BoundConfig<T> bind(String dataId, Function<String, ? extends T> parser) {
        return bind(ConfigName.of(dataId), parser);
    }

    /**
     * Follows an optional configuration as a parsed value; see {@link #bind(ConfigName, Function)}.
     *
     * @param defaultValue the value while the configuration does not exist, also after its deletion. It replaces
     *     neither rejected content nor a server that does not respond
     */
    default <T> BoundConfig<T> bind(ConfigName name, Function<String, ? extends T> parser, T defaultValue) {
        throw ClientConfigs.unimplemented(this, "bind");
    }

    /**
     * Follows an optional configuration of the default group as a parsed value; see
     * {@link #bind(ConfigName, Function, Object)}.
     */
    default <T> BoundConfig<T> bind(String dataId, Function<String, ? extends T> parser, T defaultValue) {
        return bind(ConfigName.of(dataId), parser, defaultValue);
    }

    /**
     * Follows all configurations of a group whose data IDs begin with a prefix, up to 100,000, until the returned
     * subscription is closed. This method returns when the listener has been called for each one that exists. The
     * local cache does not save them.
     *
     * <p>After a reconnect, the listener gets what has changed meanwhile, including deletions. A server that lags
     * behind, or has started empty, removes nothing that it merely lacks.
     *
     * <p>The listener gets only what the client may read, and no ciphertext unless the policy is
     * {@link CiphertextPolicy#IGNORE}. If the client loses its permission for the whole prefix, the listener is not
     * called until it has one again.
     *
     * @param prefix the group, with the prefix as its data ID. An empty prefix selects the whole group
     * @throws RosterException PERMISSION_DENIED if the client may read no part of the prefix. A server older than 0.10
     *     demands the permission for all of it. The listener may have been called before this method throws
     * @see RosterClientBuilder#subscribeOffline
     */
    default Subscription watchPrefix(ConfigName prefix, ConfigPrefixListener listener) {
        throw ClientConfigs.unimplemented(this, "watchPrefix");
    }

    /** Follows configurations of the default group; see {@link #watchPrefix(ConfigName, ConfigPrefixListener)}. */
    default Subscription watchPrefix(String dataIdPrefix, ConfigPrefixListener listener) {
        return watchPrefix(ConfigName.of(dataIdPrefix), listener);
    }
}
