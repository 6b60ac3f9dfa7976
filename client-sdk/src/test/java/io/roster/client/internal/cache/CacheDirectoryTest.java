// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CacheDirectoryTest {

    private static final int MAX_FILES = 3;
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(longs = {0, 40, -40})
    void aFullCacheKeepsWhatWasWrittenLastAfterAJumpOfTheClock(long days) throws IOException {
        CacheDirectory earlierRun = new CacheDirectory(folder, MAX_FILES);
        List<String> earlier = List.of("first", "second", "third");
        for (String name : earlier) {
            earlierRun.write(name, new Saved<>(new byte[1], START.plusSeconds(earlier.indexOf(name))));
        }

        CacheDirectory cache = new CacheDirectory(folder, MAX_FILES);
        for (String name : List.of("fourth", "fifth")) {
            cache.write(name, new Saved<>(new byte[1], START.plusSeconds(60).plus(Duration.ofDays(days))));
        }

        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("third", "fourth", "fifth");
    }
}
