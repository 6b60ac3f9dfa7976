// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import java.util.Optional;

/**
 * Receives the configurations whose data IDs have a prefix; see
 * {@link Configs#watchPrefix(ConfigName, ConfigPrefixListener)}. The calls of one subscription run on the
 * {@linkplain RosterClientBuilder#listenerExecutor listener executor}, one at a time. If the listener is slow, it skips
 * versions and receives the latest one of each configuration.
 *
 * <p>The client reports a version to the server as applied when the listener returns, and as rejected when it throws
 * an exception. It logs the exception, and the subscription continues.
 */
@FunctionalInterface
public interface ConfigPrefixListener {
    /**
     * Called for each configuration that exists, and then whenever one is created, gets another content or is deleted.
     *
     * @param name the name of the configuration, with its namespace
     * @param config empty if the configuration was deleted, or if the client may no longer read it
     */
    void onChange(ConfigName name, Optional<Config> config);
}
