// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.subscription;

import java.util.Objects;

/** Gives a listener of the application an identity of its own. Logs name the listener inside. Immutable. */
public abstract class WrappedListener<L> {
    private final L listener;

    protected WrappedListener(L listener) {
        this.listener = Objects.requireNonNull(listener, "listener");
    }

    protected final L listener() {
        return listener;
    }
}
