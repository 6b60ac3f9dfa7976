// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.heartbeat;

import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a health-check task unless an interceptor skips it. The first interceptor that skips it decides. A task that
 * throws is logged, so that its timer continues. Stateless.
 */
public final class HealthCheckTaskInterceptWrapper {

    private static final Logger log = LoggerFactory.getLogger(HealthCheckTaskInterceptWrapper.class);

    private final List<HealthCheckInterceptor> interceptors;

    /**
     * @param interceptors called in this order
     */
    public HealthCheckTaskInterceptWrapper(List<HealthCheckInterceptor> interceptors) {
        this.interceptors = List.copyOf(interceptors);
    }

    /** Runs the task on the caller's thread, or informs it that it was skipped. */
    public void run(HealthCheckTask task) {
        try {
            for (HealthCheckInterceptor interceptor : interceptors) {
                if (interceptor.intercept(task) instanceof InterceptResult.Skip skip) {
                    task.onSkipped(skip);
                    return;
                }
            }
            task.run();
        } catch (RuntimeException failure) {
            log.error("health check {} failed; the next one will run", task.name(), failure);
        }
    }
}
