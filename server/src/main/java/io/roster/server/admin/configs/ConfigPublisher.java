// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.server.admin.configs.ConfigPermissions.Permit;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigCommand;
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
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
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

    /** An unconditional removal of one gray version or, if the name is empty, of a configuration with all its versions. */
    public ConfigCommand removal(ConfigKey key, String gray, ConfigChange change) {
        return new ConfigCommand.Remove(key, ConfigRules.removedGray(gray), ConfigCommand.Condition.NONE, change);
    }

    /** Changes the configuration of a permit. Completes with the revision of the change. */
    public CompletableFuture<Long> execute(Permit permit, ConfigCommand command) {
        return execute(permit, command, 0);
    }

    /** The same for a request with a key; see {@link ConfigStore#execute(ConfigCommand, long)}. */
    public CompletableFuture<Long> execute(Permit permit, ConfigCommand command, long requestKey) {
        ConfigCommand named = ConfigCommand.MigrateRollout.before(permit.key, command);
        ConfigCommand completed = InheritedAttributes.addTo(named, store.configs());
        CompletableFuture<Long> stored = store(permit.caller, completed, requestKey)
                .exceptionallyCompose(failure -> {
                    // If the version exists after all, it has attributes of its own to keep.
                    boolean mayExist = !completed.equals(named) && isAborted(failure);
                    return mayExist ? store(permit.caller, named, requestKey) : CompletableFuture.failedFuture(failure);
                });
        return audited(permit.caller, permit.action, permit.key.toString(), named, stored)
                .thenApply(revision -> {
                    changes.increment();
                    return revision;
                });
    }

    /**
     * Changes a quota, and removes it if it then limits nothing. A limit that is null keeps its value, and 0 removes it.
     * The change is recorded in the audit log.
     */
    public CompletableFuture<?> setQuota(
            Caller caller,
            String action,
            String namespace,
            String group,
            @Nullable Integer configs,
            @Nullable Integer contentBytes) {
        access.authorizeAll(caller, Role.OPERATE, action);
        if (configs == null && contentBytes == null) {
            throw RegistryException.invalidText(
                    "configs",
                    "the request names no limit, so it could keep the quota or remove it. To remove it, set configs and"
                            + " content_bytes to 0");
        }
        ConfigQuota present = Objects.requireNonNullElse(
                store.configs().quota(namespace, group), new ConfigQuota(namespace, group, 0, 0));
        ConfigQuota quota = new ConfigQuota(
                namespace,
                group,
                Objects.requireNonNullElse(configs, present.configs()),
                Objects.requireNonNullElse(contentBytes, present.contentBytes()));
        ConfigCommand command = new ConfigCommand.SetQuota(ConfigRules.quota(quota));
        return audited(caller, action, quota.toString(), command, store(caller, command, 0));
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
        ConfigCommand batch = new ConfigCommand.Batch(commands);
        return audited(caller, action, subject, batch, store(caller, batch, 0)).thenApply(revision -> {
            changes.add(count);
            return revision;
        });
    }

    /** The same checks for a command that is not executed. */
    CompletableFuture<?> dryRun(Caller caller, ConfigCommand command) {
        NewNames.check(store.configs(), command);
        // An import inherits no attributes, and the plan of an apply has them already.
        boolean inherits = !(command instanceof ConfigCommand.Batch);
        return secretChecks.check(caller, inherits ? InheritedAttributes.addTo(command, store.configs()) : command);
    }

    /** How many changes callers have made on this server since its start. */
    public long changeCount() {
        return changes.sum();
    }

    private CompletableFuture<Long> store(Caller caller, ConfigCommand command, long requestKey) {
        NewNames.check(store.configs(), command);
        return secretChecks.check(caller, command).thenCompose(checked -> store.execute(checked, requestKey));
    }

    private static boolean isAborted(Throwable failure) {
        return Futures.cause(failure) instanceof RegistryException rejection
                && rejection.code() == RegistryException.Code.ABORTED;
    }

    private CompletableFuture<Long> audited(
            Caller caller, String action, String subject, ConfigCommand command, CompletableFuture<Long> stored) {
        return stored.handle((revision, failure) -> {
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
