// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.stall;

import io.roster.bench.process.JvmTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedFrame;
import jdk.jfr.consumer.RecordedStackTrace;
import jdk.jfr.consumer.RecordingFile;

/** The GC pauses of a server and the tasks of its loops, from JDK Flight Recorder. Used by one thread. */
final class ServerRecording {
    static final String LOOPS = "roster-loop";

    /** A sample stands for this time. */
    private static final long SAMPLE_NS = 1_000_000;

    /** The first of these that is part of a frame's class and method names the task. */
    private static final List<Map.Entry<String, String>> TASKS = List.of(
            Map.entry(".SessionKeepAlive", "checking Nacos sessions"),
            Map.entry(".KeepAlive", "pings"),
            Map.entry(".readPingFrame", "pings"),
            Map.entry(".RegistryShard.copy", "a compaction's copy"),
            Map.entry(".RegistryShard.lambda$copy", "a compaction's copy"),
            Map.entry(".UnsavedInstances.passOn", "collecting journal entries"),
            Map.entry("io.roster.server.health.", "health checks"),
            Map.entry(".NettyEventLoop.lambda$surviving", "another timer"));

    private final JvmTools tools;
    private final Instant origin = Instant.now();
    private final long originNs = System.nanoTime();

    ServerRecording(long pid) {
        tools = new JvmTools(pid);
        tools.command("JFR.start name=stalls settings=none +jdk.GCPhasePause#enabled=true"
                + " +jdk.ExecutionSample#enabled=true +jdk.ExecutionSample#period=1ms"
                + " +jdk.NativeMethodSample#enabled=true +jdk.NativeMethodSample#period=1ms");
    }

    /** Ends the recording, and adds its events to the timelines. */
    void finish(Timeline pauses, Timeline tasks) throws IOException {
        Path file = Files.createTempFile("roster-bench-", ".jfr");
        tools.command("JFR.stop name=stalls filename=\"" + file + '"');
        try (RecordingFile events = new RecordingFile(file)) {
            while (events.hasMoreEvents()) {
                RecordedEvent event = events.readEvent();
                long startNs = originNs
                        + Duration.between(origin, event.getStartTime()).toNanos();
                if (event.getEventType().getName().equals("jdk.GCPhasePause")) {
                    pauses.add(startNs, startNs + event.getDuration().toNanos(), "server: GC pause");
                } else if (isOfBusyLoop(event)) {
                    tasks.add(startNs, startNs + SAMPLE_NS, taskOf(event.getStackTrace()));
                }
            }
        } finally {
            Files.delete(file);
        }
    }

    private static boolean isOfBusyLoop(RecordedEvent sample) {
        return sample.hasField("sampledThread")
                && sample.getThread("sampledThread") != null
                && String.valueOf(sample.getThread("sampledThread").getJavaName())
                        .startsWith(LOOPS)
                && sample.getStackTrace() != null
                && !nameOf(sample.getStackTrace().getFrames().get(0)).contains(".epollWait");
    }

    private static String taskOf(RecordedStackTrace stack) {
        String frames =
                stack.getFrames().stream().map(ServerRecording::nameOf).toList().toString();
        return TASKS.stream()
                .filter(task -> frames.contains(task.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse("reading and writing");
    }

    private static String nameOf(RecordedFrame frame) {
        return frame.getMethod().getType().getName() + '.' + frame.getMethod().getName();
    }
}
