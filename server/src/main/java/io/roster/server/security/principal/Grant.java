// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.principal;

import io.roster.server.core.model.ServiceName;
import org.jspecify.annotations.Nullable;

/**
 * A role on some services or configurations.
 *
 * @param namespace their namespace, or {@link #EVERY}
 * @param scope what the role is about
 * @param prefix how the names of the services begin, or the {@code group/dataId} of the configurations; empty for all
 * @param hasSecrets whether sealed values of these configurations are decrypted; only the users file can set it
 */
public record Grant(Role role, String namespace, Scope scope, String prefix, boolean hasSecrets) {

    /** Stands for every namespace. */
    public static final String EVERY = "*";

    public static final String PREFIXES = "a name prefix, with * only at its end";

    /** What a grant is about. */
    public enum Scope {
        ALL,
        SERVICES,
        CONFIGS
    }

    /** A grant without secrets. */
    public Grant(Role role, String namespace, Scope scope, String prefix) {
        this(role, namespace, scope, prefix, false);
    }

    /**
     * A role on all services and configurations, or on services.
     *
     * @param servicePrefix how the names of the services begin; empty for all services and configurations
     */
    public Grant(Role role, String namespace, String servicePrefix) {
        this(role, namespace, servicePrefix.isEmpty() ? Scope.ALL : Scope.SERVICES, servicePrefix);
    }

    /** A prefix as people write it, with a star or spaces at its end; null if it would match nothing. */
    public static @Nullable String prefixOf(String text) {
        String prefix = text.strip().replaceFirst("\\*$", "");
        return text.isEmpty() || (!text.isBlank() && prefix.matches("[^*\\s]*")) ? prefix : null;
    }

    private boolean isIn(String wanted) {
        return namespace.equals(EVERY) || namespace.equals(wanted);
    }

    boolean covers(Role wanted, ServiceName service) {
        return scope != Scope.CONFIGS
                && role.includes(wanted)
                && isIn(service.namespace())
                && service.name().startsWith(prefix);
    }

    boolean coversConfig(Role wanted, String inNamespace, String name) {
        return scope != Scope.SERVICES && role.includes(wanted) && isIn(inNamespace) && name.startsWith(prefix);
    }

    /** Whether it permits decrypting the configuration {@code group/dataId} that a namespace stores. */
    public boolean coversSecrets(String inNamespace, String name) {
        return hasSecrets && coversConfig(Role.READ, inNamespace, name);
    }

    /** Whether there can be a configuration in a namespace that {@link #coversConfig} accepts. */
    public boolean coversSomeConfig(Role wanted, String inNamespace) {
        return scope != Scope.SERVICES && role.includes(wanted) && isIn(inNamespace);
    }

    public boolean coversAll(Role wanted) {
        return scope == Scope.ALL && role.includes(wanted) && namespace.equals(EVERY);
    }

    /** The prefix if the grant is about services only, else empty. */
    public String servicePrefix() {
        return scope == Scope.SERVICES ? prefix : "";
    }
}
