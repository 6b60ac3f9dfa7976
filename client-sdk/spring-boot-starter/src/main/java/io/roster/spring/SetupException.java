// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

/** The properties do not allow the application to start. */
final class SetupException extends IllegalStateException {

    private static final long serialVersionUID = 1L;

    SetupException(String message) {
        super(message);
    }
}
