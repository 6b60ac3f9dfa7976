// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.wire;

/** What keeps the registrations of a client alive. */
public enum Lifetime {
    /** The client's connection. */
    CONNECTION,
    /** Heartbeats. */
    HEARTBEAT
}
