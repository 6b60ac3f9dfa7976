// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.audit;

import com.google.common.base.Strings;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the parts of audit events that the server reads back. The audit files have no fields for a
 * namespace or a revision, so these forms belong to the stored format. They are not messages: do not reword them.
 * Thread: any.
 */
public final class AuditTargets {

    private static final String INSTANCE = "instance ";
    private static final String OF_SERVICE = " of ";
    private static final String IN_NAMESPACE = " in namespace ";
    private static final String IN_ALL_NAMESPACES = " in all namespaces";
    private static final String CONFIGURATIONS = " configurations in ";
    private static final String REVISION = "revision ";

    /** The first group is the namespace in a name, as in {@code public/DEFAULT_GROUP/orders}. */
    private static final Pattern NAMESPACE = Pattern.compile("(?:^|^" + INSTANCE + ".+?" + OF_SERVICE
            + ")([^/ ]+)/[^/]+/|(?:" + IN_NAMESPACE + "|" + CONFIGURATIONS + ")([^, ]+)");

    private static final Pattern DRAIN = Pattern.compile("(ip|zone|app) (.+?)(?:(?:" + IN_ALL_NAMESPACES + "|"
            + IN_NAMESPACE + "([^, ]+))(?:, group (.+?))?(?:, cluster (.+))?)?");

    private AuditTargets() {}

    public static String instance(ServiceName service, InstanceKey key) {
        return INSTANCE + key + OF_SERVICE + service;
    }

    public static String drain(Drain drain) {
        Drain.Scope scope = drain.scope();
        if (scope.equals(Drain.Scope.ALL)) {
            return drain.selector().toString();
        }
        return drain.selector()
                + (scope.namespace().isEmpty() ? IN_ALL_NAMESPACES : IN_NAMESPACE + scope.namespace())
                + (scope.group().isEmpty() ? "" : ", group " + scope.group())
                + (scope.cluster().isEmpty() ? "" : ", cluster " + scope.cluster());
    }

    /** Several configurations at once. The count is 0 if only their owner changes. */
    public static String configurations(String namespace, long count) {
        return (count == 0 ? "the owner of" : Long.toString(count)) + CONFIGURATIONS + namespace;
    }

    /** The first detail of an event that concerns a revision of a configuration. */
    public static String revision(long revision) {
        return REVISION + revision;
    }

    /** Returns null if the target names no single namespace. */
    public static @Nullable String namespaceOf(AuditEvent event) {
        Matcher named = NAMESPACE.matcher(event.on());
        return named.find() ? Objects.requireNonNullElse(named.group(1), named.group(2)) : null;
    }

    /** Whether a target is this service or one of its instances. */
    public static boolean names(String target, ServiceName service) {
        return target.equals(service.toString())
                || (target.startsWith(INSTANCE) && target.endsWith(OF_SERVICE + service));
    }

    /** Reads what {@link #drain} has written. Returns null for another target. */
    public static @Nullable Drain drainOf(String target) {
        Matcher parts = DRAIN.matcher(target);
        if (!parts.matches()) {
            return null;
        }
        Drain.By by = Drain.By.valueOf(parts.group(1).toUpperCase(Locale.ROOT));
        Drain.Selector address = by == Drain.By.IP ? Drain.Selector.ofAddress(parts.group(2)) : null;
        return Drain.of(
                address == null ? new Drain.Selector(by, parts.group(2)) : address,
                new Drain.Scope(
                        Strings.nullToEmpty(parts.group(3)),
                        Strings.nullToEmpty(parts.group(4)),
                        Strings.nullToEmpty(parts.group(5))));
    }

    /** Whether the event concerns a revision, or several configurations at once. */
    public static boolean hasRevision(AuditEvent event) {
        return event.detail().startsWith(REVISION) || event.on().contains(CONFIGURATIONS);
    }
}
