// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import java.time.Duration;
import java.util.Optional;

/**
 * The configurations of a server. Any thread may call these methods, except the client's own. They wait for the server, at most
 * for the client's timeout, and throw {@link RosterException}.
 */
public interface Configs {
    /**
     * A configuration as the server has it now; empty if there is none. If no server responds and this client watches
     * the configuration, it returns the last version that no listener has rejected, unless a server has denied access
     * since. Without a connection, it does so at once. See also {@link #cacheAge}.
     */
    Optional<Config> get(ConfigName name);

    /** {@link #get(ConfigName)} in the default group. */
    default Optional<Config> get(String dataId) {
        return get(ConfigName.of(dataId));
    }

    /**
     * How long ago a configuration was saved, if the client has last taken it from the {@linkplain
     * RosterClientBuilder#localCache local cache}; it may be stale then. Empty once a server has sent it.
     */
    default Optional<Duration> cacheAge(ConfigName name) {
        return Optional.empty();
    }

    /**
     * Publishes a content and returns its revision. When it returns, the content is on the disk, and every later read returns it.
     * After {@link RosterException.Code#TIMEOUT}, it may have been published.
     */
    long publish(ConfigName name, String content);

    /** {@link #publish(ConfigName, String)} in the default group. */
    default long publish(String dataId, String content) {
        return publish(ConfigName.of(dataId), content);
    }

    /**
     * Publishes a content if the configuration still has the expected revision; otherwise it fails with {@link
     * RosterException.Code#ABORTED}.
     *
     * @param expectedRevision the revision that the program has read; 0 if the configuration must not exist
     */
    long publish(ConfigName name, String content, long expectedRevision);

    /** {@link #publish(ConfigName, String, long)} in the default group. */
    default long publish(String dataId, String content, long expectedRevision) {
        return publish(ConfigName.of(dataId), content, expectedRevision);
    }

    /** Removes a configuration. Returns normally if there is none. */
    void delete(ConfigName name);

    /** {@link #delete(ConfigName)} in the default group. */
    default void delete(String dataId) {
        delete(ConfigName.of(dataId));
    }

    /**
     * Subscribes a listener to a configuration, which need not exist yet. The listener receives the content and every change of it,
     * across reconnects, until it is unsubscribed or the client is closed. Subscribing an equal listener again has no effect.
     *
     * @see RosterClientBuilder#subscribeOffline
     */
    void subscribe(ConfigName name, ConfigListener listener);

    /** {@link #subscribe(ConfigName, ConfigListener)} in the default group. */
    default void subscribe(String dataId, ConfigListener listener) {
        subscribe(ConfigName.of(dataId), listener);
    }

    /** Ends a subscription. The listener may still receive one event. Returns normally if there is no subscription. */
    void unsubscribe(ConfigName name, ConfigListener listener);

    /** {@link #unsubscribe(ConfigName, ConfigListener)} in the default group. */
    default void unsubscribe(String dataId, ConfigListener listener) {
        unsubscribe(ConfigName.of(dataId), listener);
    }

    /**
     * Like {@link #subscribe(ConfigName, ConfigListener)}, but returns a subscription to close. Each call opens a new one, also for
     * an equal listener, and {@code unsubscribe} does not end it.
     */
    default Subscription watch(ConfigName name, ConfigListener listener) {
        ConfigListener unique = Watches.uniqueForConfig(listener);
        subscribe(name, unique);
        return Watches.endedBy(() -> unsubscribe(name, unique));
    }

    /** {@link #watch(ConfigName, ConfigListener)} in the default group. */
    default Subscription watch(String dataId, ConfigListener listener) {
        return watch(ConfigName.of(dataId), listener);
    }
}
