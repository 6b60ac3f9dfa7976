// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

/** A registration or deregistration of an instance. All servers of a cluster put those of one client in the same order. */
public interface ClientAction {

    /** The number of the stream on which the client has sent it; 0 if it has none, or it is not known. */
    int sessionNumber();

    /** See {@code StampClock}. */
    long stamp();

    /** Whether the client has sent it after another one. Stamps say only when a server has read them, which may be much later. */
    default boolean isAfter(ClientAction other) {
        int own = sessionNumber();
        int ofOther = other.sessionNumber();
        boolean areNumbered = own != ofOther && own != 0 && ofOther != 0;
        return areNumbered ? own > ofOther : stamp() > other.stamp();
    }
}
