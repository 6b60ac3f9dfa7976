// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.catchThrowable;

import io.roster.server.property.Property;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Whole clusters keep their {@link Promises}. A schedule that breaks one is shrunk and printed: add it to {@code schedules.txt}. */
class ScheduleTest {

    static Stream<Schedule> kept() throws IOException {
        return Stream.of(Files.readString(Path.of("src/test/resources/schedules.txt"))
                        .split("\\R\\R", -1))
                .map(Schedule::parse);
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("kept")
    void schedulesThatOnceBrokeAPromise(Schedule schedule) {
        ModelCluster.run(schedule);
    }

    @Test
    @Tag("cluster")
    @Tag("gate")
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void aSampleOfRandomSchedules() {
        checkRandomSchedules(60);
    }

    /** {@code -Droster.schedules} sets their number. */
    @Test
    @Tag("cluster")
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void randomSchedules() {
        checkRandomSchedules(Integer.getInteger("roster.schedules", 1_000));
    }

    private static void checkRandomSchedules(int count) {
        Property.checkExactly(count, values -> {
            Schedule schedule = Schedule.random(new Random(values.nextLong()));
            if (fails(schedule)) {
                Schedule shortest = schedule.shrink(ScheduleTest::fails);
                throw new AssertionError("\n" + shortest + '\n', catchThrowable(() -> ModelCluster.run(shortest)));
            }
        });
    }

    private static boolean fails(Schedule schedule) {
        return catchThrowable(() -> ModelCluster.run(schedule)) != null;
    }
}
