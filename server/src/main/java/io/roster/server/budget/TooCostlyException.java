// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.budget;

import io.roster.server.text.Sentence;

/** Ends a {@link Work}. It is no RegistryException, so that code within the work cannot take it for bad input. */
final class TooCostlyException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Sentence cause;

    TooCostlyException(Sentence cause) {
        super(cause.text(), null, false, false);
        this.cause = cause;
    }

    Sentence cause() {
        return cause;
    }
}
