// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.RegistryException;
import org.jspecify.annotations.Nullable;

/**
 * The pattern of a fuzzy watch. It matches services of one namespace by group and name. Each of the two is an exact
 * text, {@code *}, {@code start*}, {@code *end} or {@code *part*}.
 */
record FuzzyPattern(String namespace, String group, String service) {

    private static final String SEPARATOR = ">>";
    private static final String KEY_SEPARATOR = "@@";
    private static final int MAX_LENGTH = 1_024;

    /** Parses {@code namespace>>group>>service}. */
    static FuzzyPattern parse(String text) {
        String[] parts = text.length() > MAX_LENGTH ? new String[0] : text.split(SEPARATOR, -1);
        if (parts.length != 3 || parts[1].isEmpty() || parts[2].isEmpty()) {
            throw RegistryException.invalid("groupKeyPattern", text, "namespace>>group>>service");
        }
        return new FuzzyPattern(parts[0].isEmpty() ? ServiceName.DEFAULT_NAMESPACE : parts[0], parts[1], parts[2]);
    }

    /** The only group that can match, or null. */
    @Nullable
    String onlyGroup() {
        return group.indexOf('*') < 0 ? group : null;
    }

    boolean matches(ServiceName name) {
        return namespace.equals(name.namespace()) && matches(group, name.group()) && matches(service, name.name());
    }

    private static boolean matches(String part, String text) {
        boolean isOpenAtEnd = part.endsWith("*");
        boolean isOpenAtStart = part.startsWith("*");
        if (part.equals("*")) {
            return true;
        } else if (isOpenAtEnd && isOpenAtStart) {
            return text.contains(part.substring(1, part.length() - 1));
        } else if (isOpenAtEnd) {
            return text.startsWith(part.substring(0, part.length() - 1));
        }
        return isOpenAtStart ? text.endsWith(part.substring(1)) : text.equals(part);
    }

    /** The key of a service in fuzzy watches: {@code namespace@@group@@service}. */
    static String key(ServiceName name) {
        return name.namespace() + KEY_SEPARATOR + name.group() + KEY_SEPARATOR + name.name();
    }

    /** Parses the key of a service; null if it is not one. */
    static @Nullable ServiceName parseKey(String key) {
        String[] parts = key.length() > MAX_LENGTH ? new String[0] : key.split(KEY_SEPARATOR, -1);
        return parts.length == 3 ? new ServiceName(parts[0], parts[1], parts[2]) : null;
    }

    @Override
    public String toString() {
        return namespace + SEPARATOR + group + SEPARATOR + service;
    }
}
