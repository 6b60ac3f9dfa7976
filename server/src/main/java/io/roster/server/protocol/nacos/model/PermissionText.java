// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.model;

import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.Role;

/**
 * A grant as Nacos describes it: a resource and an action.
 *
 * @param resource {@code namespace:*:*} for everything in a namespace, {@code namespace:*:naming/prefix*} for services, or
 *     {@code namespace:group:config/prefix*} for configurations
 * @param action {@code r} to read, {@code rw} also to write
 */
public record PermissionText(String resource, String action) {

    private static final String ANY = "*";
    private static final String SERVICES = "naming/";
    private static final String CONFIGS = "config/";
    private static final String EXPECTED =
            "namespace:*:*, namespace:*:naming/prefix* or namespace:group:config/prefix*";

    public static PermissionText of(Grant grant) {
        String rest = switch (grant.scope()) {
            case ALL -> "*:*";
            case SERVICES -> "*:" + SERVICES + grant.prefix() + ANY;
            case CONFIGS -> {
                int slash = grant.prefix().indexOf('/');
                yield slash < 0
                        ? grant.prefix() + ANY + ':' + CONFIGS + ANY
                        : grant.prefix().substring(0, slash)
                                + ':'
                                + CONFIGS
                                + grant.prefix().substring(slash + 1)
                                + ANY;
            }
        };
        return new PermissionText(grant.namespace() + ':' + rest, grant.role() == Role.READ ? "r" : "rw");
    }

    /**
     * The grant that this text describes. Who may write, may also read.
     *
     * @throws RegistryException INVALID_ARGUMENT if this server has no such permission
     */
    public Grant grant() {
        Grant grant = parse();
        // In Nacos, prod* covers several namespaces. Here it would be the name of one, and permit nothing.
        if (grant.namespace().contains(ANY) && !grant.namespace().equals(ANY)) {
            throw RegistryException.invalid("resource", resource, "one namespace, or * for all");
        }
        return grant;
    }

    private Grant parse() {
        Role role = switch (action) {
            case "r" -> Role.READ;
            case "w", "rw" -> Role.WRITE;
            default -> throw RegistryException.invalid("action", action, "r, w or rw");
        };
        String[] parts = resource.split(":", 3);
        if (parts.length < 3) {
            throw RegistryException.invalid("resource", resource, EXPECTED);
        }
        // Version 2 of Nacos leaves the default namespace empty.
        String namespace = parts[0].isEmpty() ? ServiceName.DEFAULT_NAMESPACE : parts[0];
        String group = parts[1];
        String names = parts[2];
        if (names.startsWith(CONFIGS) && endsWithStar(names)) {
            String prefix = names.substring(CONFIGS.length(), names.length() - 1);
            boolean isAnyGroup = endsWithStar(group);
            if (isAnyGroup && !prefix.isEmpty()) {
                throw RegistryException.invalid("resource", resource, EXPECTED);
            }
            return new Grant(
                    role,
                    namespace,
                    Grant.Scope.CONFIGS,
                    isAnyGroup ? group.substring(0, group.length() - 1) : group + '/' + prefix);
        }
        if (group.equals(ANY) && names.equals(ANY)) {
            return new Grant(role, namespace, "");
        }
        if (!group.equals(ANY) || !names.startsWith(SERVICES) || !endsWithStar(names)) {
            throw RegistryException.invalid("resource", resource, EXPECTED);
        }
        return new Grant(role, namespace, Grant.Scope.SERVICES, names.substring(SERVICES.length(), names.length() - 1));
    }

    /** Whether a grant is listed with this text. Nacos has no action for operators: their grants are listed as {@code rw}, too. */
    public boolean describes(Grant grant) {
        return of(grant).equals(of(parse()));
    }

    private static boolean endsWithStar(String text) {
        return text.endsWith(ANY) && text.indexOf('*') == text.length() - 1;
    }
}
