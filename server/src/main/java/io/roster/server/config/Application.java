// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

/**
 * The clients that a rollout judges together.
 *
 * @param name what they report, else a service that they register; empty if neither is known
 * @param user groups the clients without a name; empty for all others
 */
public record Application(String namespace, String name, String user) {

    public static Application of(ListenerIdentity client, String name) {
        return new Application(client.namespace(), name, name.isEmpty() ? client.user() : "");
    }

    public static Application of(Place place) {
        return of(place.client(), place.application());
    }

    public static Application of(Rollout.Failure failure) {
        return of(failure.client(), failure.application());
    }
}
