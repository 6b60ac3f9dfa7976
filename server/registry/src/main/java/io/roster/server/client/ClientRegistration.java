// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import org.jspecify.annotations.Nullable;

/**
 * An instance that a client has registered. The registry extends it, so that this package need not know services. The
 * registrations of a client are a linked list without further objects, because there may be millions.
 */
public abstract class ClientRegistration {

    /** The neighbours in the client's list; guarded by the client. */
    @Nullable
    ClientRegistration previous;

    @Nullable
    ClientRegistration next;

    private final int sessionNumber;

    protected ClientRegistration(int sessionNumber) {
        this.sessionNumber = sessionNumber;
    }

    /** The {@link Client#sessionNumber} with which the client has last sent this registration. */
    public final int sessionNumber() {
        return sessionNumber;
    }

    /** Whether another client has registered the instance later. Any thread. */
    public boolean wasReplaced() {
        return false;
    }

    /** The application that the instance names, or empty. */
    public String application() {
        return "";
    }

    /** Its client has another host, process or application name. Any thread; must not block. */
    protected void onClientIdentityChanged() {}
}
