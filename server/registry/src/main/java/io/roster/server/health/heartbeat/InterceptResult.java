// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.heartbeat;

/** An interceptor's decision: run the health check, or skip it for a reason. */
public sealed interface InterceptResult {

    InterceptResult RUN = new Run();

    static InterceptResult skip(String reason) {
        return new Skip(reason);
    }

    /** The check may run. */
    record Run() implements InterceptResult {}

    /**
     * The check must not run now.
     *
     * @param reason for the log
     */
    record Skip(String reason) implements InterceptResult {}
}
