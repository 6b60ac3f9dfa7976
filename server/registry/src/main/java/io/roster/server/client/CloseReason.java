// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

/** Why a client has ended. */
public enum CloseReason {
    /** The client closed its stream, or the server asked it to leave. Its instances are removed at once. */
    GRACEFUL,
    /** Its stream broke, and its instances refuse connections: its program has ended. They are removed at once. */
    ENDED,
    /** Its stream broke, or the server disconnected it: its instances may still be alive. */
    LOST
}
