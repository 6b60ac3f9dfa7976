// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import io.roster.server.RosterServer;
import io.roster.server.cli.logging.Logging;
import io.roster.server.settings.Setting;
import io.roster.server.text.Suggestion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Starts servers for a program that has loaded this jar with a class loader of its own, and so shares only the types of the JDK with it.
 * Thread: any.
 */
public final class EmbeddedServers implements Function<Map<String, String>, AutoCloseable> {

    public EmbeddedServers() {
        Logging.startEmbedded();
    }

    /** Starts a server with these settings, by their keys. It serves tests, which expect to see each change at once. */
    @Override
    public AutoCloseable apply(Map<String, String> settings) {
        RosterServer.Builder server = RosterServer.builder().withoutImplicitSubscriptions();
        settings.forEach((key, value) -> server.set(setting(key), value));
        try {
            return server.start();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure.getMessage(), failure);
        }
    }

    private static Setting setting(String key) {
        List<Setting> all = List.of(Setting.values());
        List<String> keys = all.stream().map(Setting::key).toList();
        if (!keys.contains(key)) {
            throw new IllegalArgumentException("unknown setting " + key + Suggestion.of(key, keys));
        }
        return all.get(keys.indexOf(key));
    }
}
