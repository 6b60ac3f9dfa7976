// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import java.util.Optional;

/**
 * Receives the changes of a configuration, on the client's listener executor, one at a time and in order. If it is slow, it
 * receives only the latest content. See {@link ServiceListener} about blocking and exceptions.
 *
 * <p>The client reports a content to the server as applied when all listeners have returned, and as rejected when one
 * throws an exception. See also {@link AcknowledgingConfigListener}.
 */
@FunctionalInterface
public interface ConfigListener {
    /**
     * The content has changed. The first call has the first content.
     *
     * @param config empty if the configuration does not exist
     */
    void onChange(Optional<Config> config);
}
