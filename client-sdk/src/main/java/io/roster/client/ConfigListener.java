// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import java.util.Optional;

/**
 * Receives the changes of a configuration. The calls of one subscription run on the
 * {@linkplain RosterClientBuilder#listenerExecutor listener executor}, one at a time and in order. A listener may block
 * and may call the client. If it is slow, it skips versions and receives the latest one.
 *
 * <p>The client reports a version to the server as applied when all its listeners have returned, and as rejected when
 * one throws an exception. It logs the exception, and the subscription continues. To report the result later, implement
 * {@link AcknowledgingConfigListener}.
 */
@FunctionalInterface
public interface ConfigListener {
    /**
     * Called with the current version after subscribing, and then whenever the content changes. A new revision with
     * unchanged content causes no call.
     *
     * @param config empty if the configuration does not exist
     */
    void onChange(Optional<Config> config);
}
