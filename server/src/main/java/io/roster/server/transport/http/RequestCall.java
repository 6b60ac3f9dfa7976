// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

/** Handles the requests of one route. Called on a thread of the port; must not block. */
@FunctionalInterface
public interface RequestCall {

    /**
     * Responds to the request, before or after this method returns.
     *
     * @throws RuntimeException an {@link HttpError} or {@link io.roster.server.outcome.RegistryException} becomes
     *     the answer
     */
    void answer(Exchange exchange);
}
