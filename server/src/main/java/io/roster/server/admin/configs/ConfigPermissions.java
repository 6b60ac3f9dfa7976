// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import com.google.common.collect.Streams;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigQuota;
import io.roster.server.config.ConfigStore;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides who may do what with configurations. A rejection is thrown as a {@link RegistryException}. Thread: any. */
public final class ConfigPermissions {

    private final ConfigStore store;
    private final AccessControl access;

    /** The proof that a caller may change a configuration. Only {@link ConfigPermissions} creates one. */
    public static final class Permit {

        final Caller caller;
        final ConfigKey key;
        final String action;

        private Permit(Caller caller, ConfigKey key, String action) {
            this.caller = caller;
            this.key = key;
            this.action = action;
        }

        public ConfigKey key() {
            return key;
        }
    }

    public ConfigPermissions(ConfigStore store, AccessControl access) {
        this.store = store;
        this.access = access;
    }

    /** The name of a configuration in grants. */
    static String name(ConfigKey key) {
        return key.group() + '/' + key.dataId();
    }

    /** Authorizes a change. A protocol calls it once, before it checks the content. */
    public Permit authorizeWrite(Caller caller, ConfigKey key, String action) {
        authorize(caller, Role.WRITE, key, action);
        return new Permit(caller, key, action);
    }

    /** The same for a change that only an operator may make. */
    public Permit authorizeOperation(Caller caller, ConfigKey key, String action) {
        authorize(caller, Role.OPERATE, key, action);
        return new Permit(caller, key, action);
    }

    /** Checks that a caller has a role on a configuration and, for a read, that this server has the data. */
    public void authorize(Caller caller, Role role, ConfigKey key, String action) {
        access.authorizeConfig(caller, role, key.namespace(), name(key), action);
        if (role == Role.READ) {
            store.checkPresent();
        }
    }

    /** Rejects a read by an anonymous client, whatever its grants are. */
    void requireCredentials(Caller caller, ConfigKey key, String action) {
        if (caller.principal().isAnonymous()) {
            authorize(access.caller(null, caller.from()), Role.READ, key, action);
        }
    }

    /** Checks that a caller has a role on some configurations of a namespace, before a long request is read. */
    public void authorizeSome(Caller caller, Role role, String namespace, String action) {
        access.authorizeSomeConfig(caller, role, namespace, action);
    }

    /** Whether a caller has a role on a configuration. */
    public boolean may(Caller caller, Role role, ConfigKey key) {
        return access.mayConfig(caller, role, key.namespace(), name(key));
    }

    /** The parts of a prefix of data ids that a caller may read, each as a prefix. They may overlap. */
    public List<ConfigKey> readableParts(Caller caller, ConfigKey prefix) {
        if (may(caller, Role.READ, prefix)) {
            return List.of(prefix);
        }
        String name = name(prefix);
        return access.grants(caller).stream()
                .filter(grant -> grant.coversSomeConfig(Role.READ, prefix.namespace()))
                .filter(grant -> grant.prefix().startsWith(name))
                .map(grant -> new ConfigKey(
                        prefix.namespace(),
                        prefix.group(),
                        prefix.dataId() + grant.prefix().substring(name.length())))
                .toList();
    }

    /** Tests whether a caller may read a configuration. Each test uses the present permissions. */
    public Predicate<ConfigKey> readable(Caller caller) {
        store.checkPresent();
        return key -> may(caller, Role.READ, key);
    }

    /**
     * The configurations of a namespace that exist and that the caller may read, in order. A caller without any grant
     * for them is rejected, because an empty result would hide that. Not for an event loop.
     */
    public Stream<ConfigEntry> readable(Caller caller, String namespace, String action) {
        authorizeSome(caller, Role.READ, namespace, action);
        return readable(caller, store.configs().ofNamespace(namespace));
    }

    /** Those of some configurations that exist and that the caller may read. Not for an event loop. */
    public Stream<ConfigEntry> readable(Caller caller, Iterable<ConfigEntry> entries) {
        Predicate<ConfigKey> readable = readable(caller);
        return Streams.stream(entries).filter(entry -> entry.current() != null && readable.test(entry.key()));
    }

    /** A configuration, or null if there is none. */
    public @Nullable ConfigEntry find(Caller caller, ConfigKey key, String action) {
        authorize(caller, Role.READ, key, action);
        return store.configs().find(key);
    }

    /** The quotas of the namespaces and groups that a caller may read, sorted. */
    public List<ConfigQuota> quotas(Caller caller, String action) {
        access.authorizeAny(caller, Role.READ, action);
        Predicate<ConfigKey> readable = readable(caller);
        return store.configs().quotas().stream()
                .filter(quota -> readable.test(quota.scope()))
                .toList();
    }
}
