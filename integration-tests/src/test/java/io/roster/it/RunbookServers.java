// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A cluster or a standalone server whose processes do not run until they are started. Thread: any. */
final class RunbookServers implements Runbook.Servers, AutoCloseable {

    private final Path folder;
    private final List<Integer> ports;
    private final List<Integer> clusterPorts;
    private final Map<Integer, RosterProcess> processes = new ConcurrentHashMap<>();

    RunbookServers(Path folder, int size) {
        this.folder = folder;
        this.ports = Stream.generate(RosterProcess::freePorts).limit(size).toList();
        this.clusterPorts =
                Stream.generate(RosterProcess::freePorts).limit(size).toList();
    }

    @Override
    public List<Integer> ports() {
        return ports;
    }

    @Override
    public Path data(int server) {
        return folder.resolve("data-" + ports.get(server));
    }

    @Override
    public void start(List<Integer> some) {
        CompletableFuture.allOf(some.stream().map(this::startAsync).toArray(CompletableFuture<?>[]::new))
                .join();
    }

    CompletableFuture<Void> startAsync(int server) {
        List<String> options = new ArrayList<>(List.of("--data-dir=" + data(server), "--startup-grace=2000"));
        if (ports.size() > 1) {
            options.add("--cluster-port=" + clusterPorts.get(server));
            options.add("--cluster-members="
                    + clusterPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",")));
        }
        return CompletableFuture.runAsync(
                () -> processes.put(server, RosterProcess.startOn(ports.get(server), options.toArray(String[]::new))),
                task -> new Thread(task).start());
    }

    @Override
    public void stop(List<Integer> some) throws InterruptedException {
        for (int server : some) {
            RosterProcess process = processes.remove(server);
            if (process != null) {
                try (process) {
                    process.stop();
                }
            }
        }
    }

    void kill(int server) throws InterruptedException {
        Objects.requireNonNull(processes.remove(server)).kill();
    }

    void loseDisk(int server) throws IOException, InterruptedException {
        kill(server);
        Files.move(data(server), Files.createTempDirectory(folder, "lost").resolve("data"));
    }

    @Override
    public void close() {
        processes.values().forEach(RosterProcess::close);
    }
}
