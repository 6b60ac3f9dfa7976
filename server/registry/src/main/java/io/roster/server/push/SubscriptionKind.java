// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

/** Who has asked for a subscription. */
public enum SubscriptionKind {
    /** The application, which keeps using its list after a lost connection. */
    EXPLICIT,
    /**
     * The client library, to save queries. It counts only while its stream lives, and never takes the room of an
     * explicit one.
     */
    IMPLICIT
}
