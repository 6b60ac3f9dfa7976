// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.member;

import java.io.IOException;

/** Where a server learns the addresses of the members. Thread: one at a time. */
public interface MemberSource {

    /** Whether the result is always the same. */
    boolean isFixed();

    /** Whether some members may be missing when the server starts, and follow later. */
    boolean isDelayed();

    /**
     * Reads the present members. May wait for the network.
     *
     * @throws IOException if they cannot be read, or if this server is not among them
     */
    MemberList read() throws IOException;

    /**
     * Adds a member or removes it. Does nothing if that was done before.
     *
     * @throws IOException if this source cannot be changed
     */
    void change(String member, boolean isAdded) throws IOException;
}
