// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The quotas of namespaces and groups, and how many configurations each of them has. One thread at a time changes it; any
 * thread reads it.
 */
final class ConfigQuotas {

    private static final int MAX_QUOTAS = 10_000;

    private final ConcurrentNavigableMap<ConfigKey, ConfigQuota> quotas = new ConcurrentSkipListMap<>();

    /** The number of configurations by {@link ConfigQuota#scope}. */
    private final ConcurrentMap<ConfigKey, Integer> counts = new ConcurrentHashMap<>();

    /** All quotas, sorted by namespace and group. */
    Collection<ConfigQuota> all() {
        return quotas.values();
    }

    @Nullable
    ConfigQuota find(String namespace, String group) {
        return quotas.get(new ConfigKey(namespace, group, ""));
    }

    /** Sets or removes a quota. */
    void set(ConfigQuota quota) {
        if (quota.isNone()) {
            quotas.remove(quota.scope());
        } else if (quotas.size() >= MAX_QUOTAS && !quotas.containsKey(quota.scope())) {
            throw RegistryException.exhausted("quotas of configurations", MAX_QUOTAS, ErrorText.REMOVE_SOME.of());
        } else {
            quotas.put(quota.scope(), quota);
        }
    }

    /** How many configurations a namespace or, unless it is empty, one of its groups has. */
    int count(String namespace, String group) {
        return counts.getOrDefault(new ConfigKey(namespace, group, ""), 0);
    }

    /** Configurations were added or, if the number is negative, removed. */
    void add(ConfigKey key, int number) {
        if (number != 0) {
            for (ConfigKey scope : scopes(key)) {
                counts.merge(scope, number, (present, change) -> present + change == 0 ? null : present + change);
            }
        }
    }

    private static List<ConfigKey> scopes(ConfigKey key) {
        return List.of(new ConfigKey(key.namespace(), "", ""), new ConfigKey(key.namespace(), key.group(), ""));
    }

    /**
     * Checks a change before it takes effect.
     *
     * @param before the configurations before the change
     * @param changed those that it adds or replaces
     * @throws RegistryException RESOURCE_EXHAUSTED, with a field that names the kind of the quota
     */
    void check(Map<ConfigKey, ConfigEntry> before, Map<ConfigKey, ConfigEntry> changed) {
        if (quotas.isEmpty()) {
            return;
        }
        Map<ConfigKey, Integer> growth = new HashMap<>();
        changed.forEach((key, entry) -> {
            ConfigEntry former = before.get(key);
            // A rollout does not start if the quota would reject its promotion.
            int number = (startsRollout(entry, former) ? 1 : present(entry)) - present(former);
            for (ConfigKey scope : scopes(key)) {
                growth.merge(scope, number, Integer::sum);
                ConfigQuota quota = quotas.get(scope);
                if (quota != null && quota.contentBytes() > 0) {
                    checkContent(
                            quota,
                            entry,
                            former == null ? 0 : former.history().get(0).revision());
                }
            }
        });
        checkGrowth(growth);
    }

    /** The same for a dry run of commands that each publish or remove another configuration. */
    void checkPlanned(Map<ConfigKey, ConfigEntry> before, List<ConfigCommand> commands) {
        Map<ConfigKey, Integer> growth = new HashMap<>();
        for (ConfigCommand command : commands) {
            if (command instanceof ConfigCommand.Publish publish) {
                for (ConfigKey scope : scopes(publish.key())) {
                    growth.merge(scope, 1 - present(before.get(publish.key())), Integer::sum);
                    checkLength(quotas.get(scope), publish.key(), publish.content().length);
                }
            } else if (command instanceof ConfigCommand.Remove remove) {
                scopes(remove.key())
                        .forEach(scope -> growth.merge(scope, -present(before.get(remove.key())), Integer::sum));
            }
        }
        checkGrowth(growth);
    }

    private void checkGrowth(Map<ConfigKey, Integer> growth) {
        growth.forEach((scope, number) -> {
            ConfigQuota quota = quotas.get(scope);
            int count = counts.getOrDefault(scope, 0);
            if (quota != null && quota.configs() > 0 && number > 0 && count + number > quota.configs()) {
                throw RegistryException.exhausted(ErrorText.COUNT_QUOTA.of(quota.owner(), count, quota.configs()))
                        .within(quota.group().isEmpty() ? "namespace" : "group");
            }
        });
    }

    private static boolean startsRollout(ConfigEntry entry, @Nullable ConfigEntry former) {
        return entry.runningRollout() != null && (former == null || !former.isRollingOut());
    }

    private static int present(@Nullable ConfigEntry entry) {
        return entry == null || entry.current() == null ? 0 : 1;
    }

    /** Versions that exist already may be longer. */
    private static void checkContent(ConfigQuota quota, ConfigEntry entry, long since) {
        for (ConfigVersion version : entry.history()) {
            if (version.revision() <= since) {
                break;
            }
            if (!version.isRemoval()) {
                checkLength(quota, entry.key(), version.digest().length());
            }
        }
    }

    private static void checkLength(@Nullable ConfigQuota quota, ConfigKey key, long bytes) {
        if (quota != null && quota.contentBytes() > 0 && bytes > quota.contentBytes()) {
            throw RegistryException.exhausted(ErrorText.SIZE_QUOTA.of(key, bytes, quota.contentBytes(), quota.owner()))
                    .within("content");
        }
    }

    void clear() {
        quotas.clear();
        counts.clear();
    }
}
