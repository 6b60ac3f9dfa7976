// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import java.io.IOException;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Calls some paths of an application in turn, about five times a second, and keeps the results. Thread: any. */
final class SteadyCalls implements AutoCloseable {

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final List<String> responses = new CopyOnWriteArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();

    @SuppressWarnings("FutureReturnValueIgnored") // A call records its failure.
    SteadyCalls(int port, String... paths) {
        thread.scheduleWithFixedDelay(
                () -> List.of(paths).forEach(path -> call(port, path)), 0, 200, TimeUnit.MILLISECONDS);
    }

    int count() {
        return responses.size() + failures.size();
    }

    /** The bodies of the latest successful calls. */
    List<String> latest(int count) {
        List<String> all = List.copyOf(responses);
        return all.subList(Math.max(0, all.size() - count), all.size());
    }

    List<String> failures() {
        return List.copyOf(failures);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }

    private void call(int port, String path) {
        try {
            responses.add(Packages.get(port, path));
        } catch (IOException | RuntimeException failure) {
            failures.add(LocalTime.now(ZoneId.systemDefault()) + " " + path + ": " + failure);
        }
    }
}
