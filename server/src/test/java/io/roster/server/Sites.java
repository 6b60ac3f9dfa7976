// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.roster.server.loop.Threads;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** The servers, proxies and programs of a test. They end with it. */
abstract class Sites {
    @TempDir
    Path folder;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    /** A server that is started again with the same name finds its data. */
    final Site site(String name) throws IOException {
        return site(name, Map.of());
    }

    final Site site(String name, Map<Setting, Object> settings) throws IOException {
        return opened(new Site(folder.resolve(name), settings));
    }

    final <T extends AutoCloseable> T opened(T resource) {
        opened.push(resource);
        return resource;
    }

    @AfterEach
    final void stop() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    /** A member of the cluster with these cluster ports. The caller closes it. */
    final Site member(int port, List<Integer> all, Map<Setting, Object> settings) {
        Map<Setting, Object> own = new HashMap<>(settings);
        own.put(Setting.CLUSTER_PORT, port);
        own.put(
                Setting.CLUSTER_MEMBERS,
                all.stream().map(each -> "127.0.0.1:" + each).collect(Collectors.joining(",")));
        try {
            return new Site(folder.resolve("member-" + port), own);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Starts the members of a cluster side by side, and waits until each reaches all others. */
    final List<Site> cluster(List<Integer> ports, Map<Setting, Object> settings) {
        List<Site> members = ports.stream()
                .map(port ->
                        CompletableFuture.supplyAsync(() -> member(port, ports, settings), Threads.oneEach("start")))
                .toList()
                .stream()
                .map(started -> opened(started.join()))
                .toList();
        members.forEach(member -> member.awaitMembers(ports.size()));
        members.forEach(Site::awaitDurableData);
        return members;
    }
}
