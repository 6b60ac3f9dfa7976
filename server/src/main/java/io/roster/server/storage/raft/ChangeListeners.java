// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigListener;
import io.roster.server.config.ConfigState;
import io.roster.server.core.model.Lineage;
import io.roster.server.security.authentication.Accounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Notifies listeners that accounts or configurations have changed. Listeners are added on any thread, and called on the one that
 * applies the log.
 */
final class ChangeListeners {

    private final List<Runnable> ofAccounts = new CopyOnWriteArrayList<>();
    private final List<ConfigListener> ofConfigs = new CopyOnWriteArrayList<>();
    private final Consumer<Lineage> ofLineage;
    private Accounts shownAccounts = Accounts.NONE;
    private Lineage shownLineage = Lineage.NONE;

    /** @param ofLineage learns which namespaces inherit from which */
    ChangeListeners(Consumer<Lineage> ofLineage) {
        this.ofLineage = ofLineage;
    }

    void addForAccounts(Runnable task) {
        ofAccounts.add(task);
    }

    void addForConfigs(ConfigListener listener) {
        ofConfigs.add(listener);
    }

    /** Calls the listeners for what has changed since the last call. */
    void show(DurableState state) {
        Set<ConfigKey> changed = state.takeChangedConfigs();
        if (!changed.isEmpty()) {
            show(changed.stream(), state.configs());
        }
        Lineage lineage = state.lineage();
        if (!lineage.equals(shownLineage)) {
            List<ConfigKey> keys = new ArrayList<>();
            lineage.forEachChanged(
                    shownLineage,
                    (heir, ancestor) -> state.configs()
                            .ofNamespace(ancestor)
                            .forEach(entry -> keys.add(entry.key().in(heir))));
            shownLineage = lineage;
            ofLineage.accept(lineage);

            if (!keys.isEmpty()) {
                show(keys.stream(), state.configs());
            }
        }
        Accounts present = state.accounts();
        if (present != shownAccounts) {
            shownAccounts = present;
            ofAccounts.forEach(Runnable::run);
        }
    }

    private void show(Stream<ConfigKey> changed, ConfigState configs) {
        Stream<ConfigKey> all = configs.lineage().isEmpty()
                ? changed
                : changed.flatMap(key -> Stream.concat(Stream.of(key), configs.heirs(key)));
        all.forEach(key -> ofConfigs.forEach(listener -> listener.onChange(key)));
        ofConfigs.forEach(listener -> listener.onReported(configs.revision()));
    }

    /** Another state has replaced the present one: the log was opened again, or another server has sent a snapshot. */
    void showDifference(DurableState before, DurableState next) {
        next.takeChangedConfigs();
        show(next);
        ConfigState earlier = before.configs();
        ConfigState present = next.configs();
        Stream<ConfigKey> added = present.all().stream()
                .filter(entry -> !entry.equals(earlier.find(entry.key())))
                .map(ConfigEntry::key);
        Stream<ConfigKey> removed =
                earlier.all().stream().map(ConfigEntry::key).filter(key -> present.find(key) == null);
        show(Stream.concat(added, removed), present);
    }
}
