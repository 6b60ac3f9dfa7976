// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.config.Place;
import io.roster.server.config.Rollout.Failure;

/**
 * The clients that are judged together.
 *
 * @param name what they report, else a service that they register; empty if neither is known
 */
record Application(String namespace, String name) {

    static Application of(Place place) {
        return new Application(place.client().namespace(), place.application());
    }

    static Application of(Failure failure) {
        return new Application(failure.client().namespace(), failure.application());
    }
}
