// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

/** What a connection to an instance has shown whose client is lost. */
public enum Finding {
    /** The address refuses connections: the program has ended. The instance is removed. */
    ENDED,
    /** It accepts them: the instance stays healthy until its delete timeout. */
    ALIVE,
    /** There was no answer: the instance becomes unhealthy. */
    UNKNOWN
}
