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
        CONFIGS;

        /** The scope of a grant with these prefixes, each null if absent. Beside another prefix, an empty one is ignored. */
        public static Scope of(@Nullable String service, @Nullable String config) {
            boolean hasServices = service != null && (config == null || config.isEmpty());
            boolean hasConfigs = config != null && (service == null || service.isEmpty());
            if (hasServices == hasConfigs) {
                return ALL;
            }
            return hasServices ? SERVICES : CONFIGS;
        }

        /** Continues a sentence about a grant whose prefix is empty, as after a template with an unset variable. */
        public String emptyPrefixWarning() {
            return "has an empty prefix, so it covers "
                    + switch (this) {
                        case ALL -> "all services and configurations. If you intend that, leave out both prefixes";
                        case SERVICES ->
                            "all services and no configurations. If you intend that, write * as the prefix";
                        case CONFIGS -> "all configurations and no services. If you intend that, write * as the prefix";
                    };
        }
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

    /** Whether there can be a service in a namespace that this grant permits to read. */
    public boolean coversSomeService(String inNamespace) {
        return scope != Scope.CONFIGS && isIn(inNamespace);
    }

    /** Whether it permits everything that another grant does. */
    public boolean includes(Grant other) {
        return role.includes(other.role)
                && isIn(other.namespace)
                && (scope == Scope.ALL || scope == other.scope)
                && other.prefix.startsWith(prefix)
                && (hasSecrets || !other.hasSecrets);
    }

    public boolean coversAll(Role wanted) {
        return scope == Scope.ALL && role.includes(wanted) && namespace.equals(EVERY);
    }
}
