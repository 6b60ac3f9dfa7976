// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import io.roster.client.RosterException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;

/** Replaces the stack trace of a failed start with its reason and the properties to check. */
final class RosterFailureAnalyzer implements FailureAnalyzer {

    @Override
    public @Nullable FailureAnalysis analyze(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String action = action(cause);
            if (action != null) {
                return new FailureAnalysis("Roster: " + cause.getMessage(), action, cause);
            }
        }
        return null;
    }

    /** Null where the stack trace is more useful. */
    private static @Nullable String action(Throwable cause) {
        if (cause instanceof SetupException) {
            return "Correct the application's properties.";
        }
        if (!(cause instanceof RosterException failure)) {
            return null;
        }
        return switch (failure.code()) {
            case TIMEOUT ->
                "Check that a server is running, and check roster.server, roster.tls-ca and roster.timeout.";
            case UNAUTHENTICATED -> "Check roster.user and roster.password, or roster.token or roster.token-file.";
            case PERMISSION_DENIED -> "Check roster.namespace and roster.group, or ask an operator for the permission.";
            case INVALID_ARGUMENT -> "Check spring.application.name, spring.config.import and the roster.* properties.";
            default -> null;
        };
    }
}
