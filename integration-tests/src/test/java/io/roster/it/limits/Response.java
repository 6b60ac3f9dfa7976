// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

/** A response on any protocol, with its beginning for people. */
record Response(Kind kind, String text) {

    enum Kind {
        ACCEPTED,
        /** The caller lacks a permission. */
        DENIED,
        REJECTED,
        /** An internal error, or no usable response. */
        FAILED
    }
}
