// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InterceptorsTest {

    @Test
    void aTaskRunsIfAllInterceptorsAllowIt() {
        RecordingTask task = new RecordingTask(0, 0, 0);
        new HealthCheckTaskInterceptWrapper(List.of(each -> InterceptResult.RUN, each -> InterceptResult.RUN))
                .run(task);
        assertThat(task.outcomes()).containsExactly("ran");
    }

    @Test
    void theFirstInterceptorThatSkipsATaskDecides() {
        RecordingTask task = new RecordingTask(0, 0, 0);
        List<String> asked = new ArrayList<>();
        new HealthCheckTaskInterceptWrapper(List.of(
                        each -> {
                            asked.add("first");
                            return InterceptResult.RUN;
                        },
                        each -> InterceptResult.skip("because"),
                        each -> {
                            asked.add("third");
                            return InterceptResult.RUN;
                        }))
                .run(task);
        assertThat(task.outcomes()).containsExactly("skipped: because");
        assertThat(asked).containsExactly("first");
    }

    @Test
    void theWrapperCatchesErrorsOfInterceptors() {
        RecordingTask task = new RecordingTask(0, 0, 0);
        new HealthCheckTaskInterceptWrapper(List.of(each -> {
                    throw new IllegalStateException("a defective interceptor");
                }))
                .run(task);
        assertThat(task.outcomes()).isEmpty();
    }

    @Test
    void aDisabledHealthCheckIsSkipped() {
        assertThat(new HealthCheckEnableInterceptor(() -> true).intercept(task(0, 0, 0)))
                .isEqualTo(InterceptResult.RUN);
        assertThat(new HealthCheckEnableInterceptor(() -> false).intercept(task(0, 0, 0)))
                .isEqualTo(InterceptResult.skip("health checks are switched off"));
    }

    @Test
    void checksAreSkippedWhileTheServerWarmsUp() {
        WarmUpInterceptor warmUp = new WarmUpInterceptor(5_000);
        assertThat(warmUp.intercept(task(5_999, 5_999, 1_000)))
                .isEqualTo(InterceptResult.skip(
                        "the server has been receiving heartbeats for only 4999 of the required 5000 ms"));
        assertThat(warmUp.intercept(task(6_000, 6_000, 1_000))).isEqualTo(InterceptResult.RUN);
    }

    @Test
    void aCheckLaterThanOneHeartbeatIntervalIsSkipped() {
        LateCheckInterceptor late = new LateCheckInterceptor(5_000);
        assertThat(late.intercept(task(10_000, 15_000, 0))).isEqualTo(InterceptResult.RUN);
        assertThat(late.intercept(task(10_000, 15_001, 0)))
                .isEqualTo(InterceptResult.skip("the check itself is 5001 ms late"));
    }

    private static HealthCheckTask task(long plannedAtMs, long nowMs, long receivingSinceMs) {
        return new RecordingTask(plannedAtMs, nowMs, receivingSinceMs);
    }
}
