// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.local;

import io.roster.server.admin.configs.SecretChecks;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigListener;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.GrayRule;
import io.roster.server.config.NewNames;
import io.roster.server.files.PrivateFiles;
import io.roster.server.migration.journal.ChangeJournal;
import io.roster.server.migration.source.ConfigReader;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.audit.AuditDetails;
import io.roster.server.security.audit.AuditLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads, checks and changes the configurations of this server. Thread: any but an event loop. */
public final class LocalConfigs {

    private final ConfigStore configs;
    private final SecretChecks secretChecks;
    private final ChangeJournal journal;
    private final AuditLog audit;

    public LocalConfigs(ConfigStore configs, SecretChecks secretChecks, ChangeJournal journal, AuditLog audit) {
        this.configs = configs;
        this.secretChecks = secretChecks;
        this.journal = journal;
        this.audit = audit;
    }

    /** Writes a value of the source, which does not count as a change made here. */
    public void copy(ConfigCommand command) {
        Blocking.await(configs.execute(command, journal.newCopyKey()));
        audit.changedByServer("Migration.Config", "configurations", AuditDetails.of(command));
    }

    public @Nullable ConfigEntry find(ConfigKey key) {
        return configs.configs().find(key);
    }

    public Stream<ConfigKey> keys(String namespace) {
        return configs.configs().ofNamespace(namespace).stream()
                .filter(entry -> entry.current() != null || !entry.grays().isEmpty())
                .map(ConfigEntry::key);
    }

    /** The versions in force, as {@link ConfigReader#read} returns them. */
    public Map<String, ConfigReader.Version> versions(@Nullable ConfigEntry entry) {
        Map<String, ConfigReader.Version> all = new HashMap<>();
        if (entry != null) {
            entry.grays().forEach(gray -> all.put(gray.name(), version(gray.version(), gray.rule())));
            ConfigVersion current = entry.current();
            if (current != null) {
                all.put("", version(current, null));
            }
        }
        return all;
    }

    ConfigReader.Version version(ConfigVersion version, @Nullable GrayRule rule) {
        try {
            return new ConfigReader.Version(
                    new String(configs.configs().contents().read(version.digest()), StandardCharsets.UTF_8),
                    version.attributes(),
                    rule,
                    version.change());
        } catch (IOException unreadable) {
            throw RegistryException.unavailable(
                    "its content in Roster cannot be read: " + PrivateFiles.problem(unreadable));
        }
    }

    public void listen(ConfigListener listener) {
        configs.listen(listener);
    }

    /** Throws UNAVAILABLE if this server may lack durable data that other members have. */
    public void checkPresent() {
        configs.checkPresent();
    }

    /** Throws if a configuration does not exist yet, and a new one may not have its name. */
    public void checkNewName(ConfigKey key) {
        NewNames.check(configs.configs(), key);
    }

    void checkSecretsReadable(ConfigKey key, ConfigReader.Version version) {
        secretChecks.checkReadable(key, version.attributes(), version.bytes());
    }
}
