// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.setup;

/** The application cannot start as it is set up. The message is the cause; {@link #action} is what helps. */
public final class SetupException extends IllegalStateException {

    private static final long serialVersionUID = 1L;

    private final String action;

    /** For a message that names the property and what is expected. */
    public SetupException(String message) {
        this(message, "Correct the application's properties.");
    }

    public SetupException(String message, String action) {
        super(message);
        this.action = action;
    }

    String action() {
        return action;
    }
}
