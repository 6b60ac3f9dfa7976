// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.ServiceName;

/**
 * Learns which instances the server may have to connect to. Called on the shard's loop while a command takes effect: it must
 * neither block nor execute commands.
 */
public interface CheckListener {

    /** A persistent instance or one of this server's clients was registered, or has changed. */
    void onRegistered(Registration claim);

    /** A registration was removed. The same command may still add another one in its place. */
    void onRemoved(Registration claim);

    /** The settings of a service or one of its overrides have changed. */
    void onConfigured(ServiceName service);

    /**
     * An instance without a registration is about to get one.
     *
     * @return whether it is unhealthy until its check has passed
     */
    boolean awaitFirstCheck(CheckedInstance instance);
}
