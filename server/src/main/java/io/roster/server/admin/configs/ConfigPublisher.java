// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.server.admin.configs.ConfigPermissions.Permit;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigQuota;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.NewNames;
import io.roster.server.loop.ServerClock;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.audit.AuditDetails;
import io.roster.server.security.audit.AuditTargets;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the changes that callers ask for, on every protocol: checks their names and secrets, stores them, and records
 * them in the audit log. Its futures fail with a {@link RegistryException}. Thread: any; no method blocks.
 */
public final class ConfigPublisher {

    private static final Logger log = LoggerFactory.getLogger(ConfigPublisher.class);

    private final ConfigStore store;
    private final SecretChecks secretChecks;
    private final AccessControl access;
    private final ServerClock clock;
    private final LongAdder changes = new LongAdder();

    public ConfigPublisher(ConfigStore store, SecretChecks secretChecks, AccessControl access, ServerClock clock) {
        this.store = store;
        this.secretChecks = secretChecks;
        this.access = access;
        this.clock = clock;
    }

    /** Describes a change that a caller makes now. Its time decides which versions of all configurations are too old. */
    public ConfigChange change(Caller caller, String message) {
        return new ConfigChange(caller.authenticatedName(), Text.host(caller.from()), message, clock.wallClockMs());
    }

    /** The same for a request that names its author, as in Nacos. The name counts only if authentication is off. */
    public ConfigChange changeBy(Caller caller, String namedAuthor) {
        ConfigChange change = change(caller, "");
        return access.isOn() ? change : new ConfigChange(Text.shown(namedAuthor), change.address(), "", change.atMs());
    }

    /** A removal as in Nacos: of one version only. */
    public ConfigCommand removalOfOne(ConfigKey key, String gray, ConfigChange change) {
        return new ConfigCommand.Remove(
                key, ConfigRules.removedGray(gray), ConfigCommand.Condition.NONE, change, gray.isEmpty());
    }

    /** Changes the configuration of a permit. Completes with the revision of the change. */
    public CompletableFuture<Long> execute(Permit permit, ConfigCommand command) {
        return execute(permit, command, 0);
    }

    /** The same for a request with a key; see {@link ConfigStore#execute(ConfigCommand, long)}. */
    public CompletableFuture<Long> execute(Permit permit, ConfigCommand command, long requestKey) {
        ConfigCommand plain = ConfigCommand.MigrateRollout.before(permit.key, withAttributes(command));
        return executeAudited(permit.caller, permit.action, permit.key.toString(), plain, requestKey)
                .thenApply(revision -> {
                    changes.increment();
                    return revision;
                });
    }

    /** Sets a quota, or removes it if it limits nothing. The change is recorded in the audit log. */
    public CompletableFuture<?> setQuota(Caller caller, String action, ConfigQuota quota) {
        access.authorizeAll(caller, Role.OPERATE, action);
        ConfigCommand command = new ConfigCommand.SetQuota(ConfigRules.quota(quota));
        return executeAudited(caller, action, quota.toString(), command, 0);
    }

    /**
     * Changes several configurations together, or none. The caller of this method must have authorized each of them. Fails with
     * the refusal; completes with the revision of the changes.
     *
     * @param namespace the one of all these configurations, for the audit log
     */
    CompletableFuture<Long> executeAll(Caller caller, String namespace, String action, List<ConfigCommand> commands) {

        long count = commands.stream()
                .filter(each -> !(each instanceof ConfigCommand.Own))
                .count();
        String subject = AuditTargets.configurations(namespace, count);
        return executeAudited(caller, action, subject, new ConfigCommand.Batch(commands), 0)
                .thenApply(revision -> {
                    changes.add(count);
                    return revision;
                });
    }

    /** The same checks for a command that is not executed. */
    CompletableFuture<?> dryRun(Caller caller, ConfigCommand command) {
        NewNames.check(store.configs(), command);
        return secretChecks.check(caller, withAttributes(command));
    }

    /** How many changes callers have made on this server since its start. */
    public long changeCount() {
        return changes.sum();
    }

    /** A new gray version has the attributes of the stable version, own or inherited, unless it names others. */
    private ConfigCommand withAttributes(ConfigCommand command) {
        if (!(command instanceof ConfigCommand.Publish gray) || gray.gray().isEmpty()) {
            return command;
        }
        ConfigEntry entry = store.configs().find(gray.key());
        return entry != null && entry.gray(gray.gray()) != null
                ? command
                : new ConfigCommand.Publish(
                        gray.key(),
                        gray.gray(),
                        gray.rule(),
                        gray.content(),
                        store.configs()
                                .stableAttributes(gray.key())
                                .with(gray.attributes())
                                .asPatch(),
                        gray.condition(),
                        gray.change());
    }

    private CompletableFuture<Long> executeAudited(
            Caller caller, String action, String subject, ConfigCommand command, long requestKey) {
        NewNames.check(store.configs(), command);
        return secretChecks
                .check(caller, command)
                .thenCompose(checked -> store.execute(checked, requestKey))
                .handle((revision, failure) -> {
                    List<String> details = new ArrayList<>(AuditDetails.of(command));
                    details.removeIf(detail -> detail.endsWith(' ' + subject));
                    if (failure != null) {
                        RegistryException rejection = rejection(failure);
                        access.audit().operated(caller, action, subject, details, rejection.text());
                        throw rejection;
                    }
                    if (revision > 0) {
                        details.add(0, AuditTargets.revision(revision));
                    }
                    access.audit().operated(caller, action, subject, details, "OK");
                    return revision;
                });
    }

    private static RegistryException rejection(Throwable failure) {
        if (Futures.cause(failure) instanceof RegistryException rejection) {
            return rejection;
        }
        log.error("a configuration change failed", failure);
        return RegistryException.serverFailed();
    }
}
