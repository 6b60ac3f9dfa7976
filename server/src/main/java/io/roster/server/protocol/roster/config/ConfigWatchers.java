// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.config;

import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigListener;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ListeningClients;
import io.roster.server.operator.ConfigOperations;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes each change of a configuration to all Watch calls. Thread: any. */
public final class ConfigWatchers implements ConfigListener, ListeningClients.Source {

    private final ConfigOperations configs;
    private final Set<Watcher> all = ConcurrentHashMap.newKeySet();

    /** 0 before the first change. */
    private volatile long reported;

    public ConfigWatchers(ConfigOperations configs) {
        this.configs = configs;
    }

    /** One Watch call. */
    interface Watcher extends ConfigListener {

        /** What the caller has of a configuration; null if it does not watch it. Any thread. */
        @Nullable
        ListeningClient describe(ConfigKey key, @Nullable ConfigEntry entry);
    }

    void add(Watcher watcher) {
        all.add(watcher);
    }

    void remove(Watcher watcher) {
        all.remove(watcher);
    }

    @Override
    public void onChange(ConfigKey key) {
        all.forEach(watcher -> watcher.onChange(key));
    }

    @Override
    public void onReported(long revision) {
        reported = revision;
        all.forEach(watcher -> watcher.onReported(revision));
    }

    /** All changes until this revision have been reported. */
    long reported() {
        long known = reported;
        return known == 0 ? configs.all().revision() : known;
    }

    @Override
    public String protocol() {
        return "roster";
    }

    @Override
    public long count() {
        return all.size();
    }

    @Override
    public void forEach(ConfigKey key, Consumer<ListeningClient> visitor) {
        ConfigEntry entry = configs.all().find(key);
        for (Watcher watcher : all) {
            ListeningClient client = watcher.describe(key, entry);
            if (client != null) {
                visitor.accept(client);
            }
        }
    }
}
