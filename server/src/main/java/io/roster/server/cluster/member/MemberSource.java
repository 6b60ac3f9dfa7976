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

    /** Whether it is a file, which a change of members rewrites. */
    default boolean isFile() {
        return !isFixed() && !isDelayed();
    }

    /**
     * Reads the present members. May wait for the network.
     *
     * @throws IOException if they cannot be read, or if this server is not among them
     */
    MemberList read() throws IOException;

    /** The same for a running server, which need not be among them any more. */
    MemberList read(Member self) throws IOException;

    /**
     * Does nothing if {@link #change} can work.
     *
     * @throws IOException if this source cannot be changed
     */
    void checkChangeable() throws IOException;

    /**
     * Adds a member or removes it. Does nothing if that was done before.
     *
     * @throws IOException if this source cannot be changed
     */
    void change(String member, boolean isAdded) throws IOException;
}
