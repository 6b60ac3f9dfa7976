// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.loop.ManualLoops;
import io.roster.server.loop.ServerClock;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClockStoreTest {

    private static final long DAY_MS = 86_400_000;

    private final ManualLoops loops = new ManualLoops(1);
    private final ServerClock earlier = new ServerClock(loops.get(0));

    @TempDir
    private Path folder;

    private Path file() {
        return folder.resolve("registry.clock");
    }

    private ServerClock restarted() {
        ServerClock clock = new ServerClock(loops.get(0));
        ClockStore.open(folder, clock, new Workers()).close();
        clock.rising().begin(loops.get(0).wallClockMs());
        return clock;
    }

    @BeforeEach
    void begin() {
        earlier.rising().begin(loops.get(0).wallClockMs());
    }

    @Test
    void theNextRunContinuesTheTimeAndTheAges() {
        long startMs = loops.get(0).wallClockMs();
        loops.skip(3 * DAY_MS);
        earlier.check();
        ClockStore.open(folder, earlier, new Workers()).close();
        long reachedMs = earlier.rising().nowMs();
        loops.setWallClock(-DAY_MS);

        ServerClock clock = restarted();

        assertThat(clock.rising().nowMs()).isGreaterThan(reachedMs);
        assertThat(clock.olderThan(2 * DAY_MS)).isEqualTo(startMs + DAY_MS);
    }

    @Test
    void aCrashLosesNoTimeThatWasReachedSinceTheLastWrite() throws IOException {
        ClockStore store = ClockStore.open(folder, earlier, new Workers());
        byte[] atCrash = Files.readAllBytes(file());
        store.close();
        Files.write(file(), atCrash);
        loops.skip(ServerClock.CHECK_MS);
        long reachedMs = earlier.rising().nowMs();
        loops.setWallClock(-3_000);

        assertThat(restarted().rising().nowMs()).isGreaterThan(reachedMs);
    }

    @Test
    void aDamagedFileMakesNothingOldAndIsReplaced() throws IOException {
        loops.skip(3 * DAY_MS);
        earlier.check();
        ClockStore.open(folder, earlier, new Workers()).close();
        byte[] whole = Files.readAllBytes(file());
        byte[] flipped = whole.clone();
        flipped[Long.BYTES] ^= 1;

        for (byte[] damaged : List.of(flipped, Arrays.copyOf(whole, 100), new byte[0], new byte[5_000])) {
            Files.write(file(), damaged);
            ServerClock clock = restarted();

            assertThat(clock.olderThan(DAY_MS)).isZero();
            assertThat(clock.rising().nowMs()).isEqualTo(loops.get(0).wallClockMs());
            assertThat(new ClockFile(folder).read().spans()).hasSize(1);
        }
    }
}
