// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.setup;

import io.roster.client.RosterException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.core.Ordered;

/** Replaces the stack trace of a failed start with its reason and the settings or grants that help. */
final class RosterFailureAnalyzer implements FailureAnalyzer, Ordered {

    @Override
    public @Nullable FailureAnalysis analyze(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String action = action(cause);
            if (!action.isEmpty()) {
                return new FailureAnalysis("Roster: " + cause.getMessage(), action, cause);
            }
        }
        return null;
    }

    /** Spring Boot's own text for a missing import knows no namespaces. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    /** Empty where the stack trace is more useful. */
    private static String action(Throwable cause) {
        for (Throwable suppressed : cause.getSuppressed()) {
            if (suppressed instanceof Advice advice) {
                return String.valueOf(advice.getMessage());
            }
        }
        if (cause instanceof SetupException setup) {
            return setup.action();
        }
        return cause instanceof RosterException failure ? Advice.forAny(failure) : "";
    }
}
