// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.imports;

import io.roster.client.ConfigName;
import io.roster.spring.internal.setup.ClientFactory;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.commons.logging.Log;

/**
 * Chooses the group of an import if a profile changes {@code roster.group}. That group may be meant only for
 * discovery, and up to release 0.6 it did not apply to the imports of {@code application.yml}. Thread: any.
 */
final class ImportGroups {

    private final ConfigImports imports;

    /** A refresh repeats the choice of the start. */
    private final Map<ConfigName, ConfigName> chosen = new ConcurrentHashMap<>();

    /** By location, the group as of the moment when Spring has first met it. */
    private final Map<String, String> earlyGroups = new ConcurrentHashMap<>();

    /** The further imports then wait for a server together. */
    private volatile boolean hasWaitedInVain;

    ImportGroups(ConfigImports imports) {
        this.imports = imports;
    }

    void onDeclared(String location, String group) {
        earlyGroups.putIfAbsent(location, group);
    }

    String earlyGroup(String location, String otherwise) {
        return earlyGroups.getOrDefault(location, otherwise);
    }

    /**
     * Returns the name in the profile's group, unless only the early name exists and the startup would fail without it.
     * An optional import only gets a warning then: it may be missing on purpose, if the groups are stages.
     */
    ConfigName choose(ConfigName name, ConfigName early, boolean isOptional, ClientFactory factory, Log log) {
        ConfigName known = name.equals(early) ? name : chosen.get(name);
        if (known != null) {
            return known;
        }
        ConfigName choice = name;
        ImportedConfig wanted = imports.open(name, factory);
        Optional<ImportedConfig.Delivery> first = hasWaitedInVain ? Optional.empty() : wanted.peek();
        hasWaitedInVain = first.isEmpty();
        if (first.isPresent() && first.get().config().isEmpty() && imports.exists(early, factory)) {
            String fact = wanted + " does not exist, but " + ConfigImport.PREFIX + early + " does. ";
            String advice = " If the profile's roster.group is meant only for discovery, import " + ConfigImport.PREFIX
                    + early.group() + "/" + early.dataId()
                    + ". If a profile's file sets it, you can also set roster.config.use-final-environment=false.";
            if (isOptional) {
                log.warn(fact + "The application starts without it, because the import is optional." + advice);
            } else {
                log.warn(fact + "The application imports that one." + advice);
                imports.remove(wanted);
                choice = early;
            }
        }
        chosen.put(name, choice);
        return choice;
    }
}
