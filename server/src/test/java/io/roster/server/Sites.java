// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** The servers and proxies of a test of a move. They end with it. */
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
}
