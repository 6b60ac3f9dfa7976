// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.text.Endpoint;
import io.roster.server.text.Host;
import io.roster.server.text.Text;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An operator's order to keep instances out of traffic. It is independent of their overrides. Immutable.
 *
 * @param author the user, else the address of the request; empty if it is not known
 * @param sinceMs wall clock; 0 if it is not known
 * @param isHeld whether it also covers instances that register later, and never expires
 * @param keepsListed whether consumers see the instance with weight 0; otherwise it is disabled
 */
public record Drain(
        Selector selector,
        Scope scope,
        String author,
        String reason,
        long sinceMs,
        boolean isHeld,
        boolean keepsListed) {

    /** What a selector compares. The names are stored. */
    public enum By {
        APP,
        IP,
        ZONE,
        /** Nothing: the drain belongs to one instance. */
        INSTANCE;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Selects instances. The Raft log compares selectors with {@code equals}, as all releases do; other code asks {@link #isSame}. */
    public static final class Selector {

        public static final Selector INSTANCE = new Selector(By.INSTANCE, "");

        private final By by;
        private final String value;
        private final String canonical;
        private final int port;

        public Selector(By by, String value) {
            this(by, value, Endpoint.NO_PORT);
        }

        /** Takes the one port that a selector by IP selects, or {@link Endpoint#NO_PORT} for the whole host. */
        public Selector(By by, String value, int port) {
            this.by = by;
            this.value = value;
            this.canonical = by == By.IP ? Host.canonical(value) : value;
            this.port = port;
        }

        /** Reads the {@link #text} of a selector with a port. Returns null for any other string. */
        public static @Nullable Selector ofAddress(String text) {
            Endpoint address = Endpoint.parse(text);
            return address == null
                            || address.port() == Endpoint.NO_PORT
                            || !(address.scheme() + address.path()).isEmpty()
                    ? null
                    : new Selector(By.IP, address.host(), address.port());
        }

        public By by() {
            return by;
        }

        /** The value as the operator has spelled it, without the port. */
        public String value() {
            return value;
        }

        public boolean hasPort() {
            return port != Endpoint.NO_PORT;
        }

        public int port() {
            return port;
        }

        /** The value with the port, if there is one. */
        public String text() {
            return hasPort() ? Text.address(value, port) : value;
        }

        public Selector withoutPort() {
            return new Selector(by, value);
        }

        /** Whether both select the same instances. */
        public boolean isSame(Selector other) {
            return by == other.by && canonical.equals(other.canonical) && port == other.port;
        }

        private boolean hasAddressOf(InstanceKey key) {
            return canonical.equals(key.ip()) && (!hasPort() || port == key.port());
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Selector selector
                    && by == selector.by
                    && value.equals(selector.value)
                    && port == selector.port;
        }

        @Override
        public int hashCode() {
            return 31 * (31 * by.hashCode() + value.hashCode()) + port;
        }

        @Override
        public String toString() {
            return by == By.INSTANCE ? by.word() : by.word() + ' ' + text();
        }
    }

    /** Where a selector looks for instances. An empty part stands for all. */
    public record Scope(String namespace, String group, String cluster) {

        public static final Scope ALL = new Scope("", "", "");

        public boolean has(ServiceName service) {
            return covers(namespace, service.namespace()) && covers(group, service.group());
        }

        public boolean has(ServiceName service, InstanceKey instance) {
            return has(service) && covers(cluster, instance.cluster());
        }

        public boolean contains(Scope other) {
            return covers(namespace, other.namespace) && covers(group, other.group) && covers(cluster, other.cluster);
        }

        public boolean overlaps(Scope other) {
            return (other.namespace.isEmpty() || covers(namespace, other.namespace))
                    && (other.group.isEmpty() || covers(group, other.group))
                    && (other.cluster.isEmpty() || covers(cluster, other.cluster));
        }

        private static boolean covers(String part, String name) {
            return part.isEmpty() || part.equals(name);
        }

        @Override
        public String toString() {
            return (namespace.isEmpty() ? "all namespaces" : "namespace " + namespace)
                    + (group.isEmpty() ? "" : ", group " + group)
                    + (cluster.isEmpty() ? "" : ", cluster " + cluster);
        }
    }

    /** A drain of which only the selection is known. */
    public static Drain of(Selector selector, Scope scope) {
        return new Drain(selector, scope, "", "", 0, false, false);
    }

    /** Whether it is the drain of a single instance. */
    public boolean isSingle() {
        return selector.by == By.INSTANCE;
    }

    /**
     * Whether the selector and the scope match an instance. The drain of a single instance matches none.
     *
     * @param registered the key that the client has sent, {@link InstanceKey#canonical}
     * @param listed the key that consumers see, also canonical
     */
    public boolean matches(ServiceName service, InstanceKey registered, InstanceKey listed, String zone, String app) {
        return scope.has(service, registered)
                && switch (selector.by) {
                    case IP -> selector.hasAddressOf(listed) || selector.hasAddressOf(registered);
                    case ZONE -> selector.value.equals(zone);
                    case APP -> selector.value.equals(app);
                    case INSTANCE -> false;
                };
    }

    /** This drain after an operator has given the same order again, which may add a reason or a hold. */
    public Drain repeatedAs(Drain next) {
        Drain kept = next.reason.isEmpty() && sinceMs != 0 ? this : next;
        return new Drain(selector, scope, kept.author, kept.reason, kept.sinceMs, isHeld || next.isHeld, keepsListed);
    }

    public Drain withSelector(Selector other) {
        return new Drain(other, scope, author, reason, sinceMs, isHeld, keepsListed);
    }

    public Drain withoutHold() {
        return new Drain(selector, scope, author, reason, sinceMs, false, keepsListed);
    }

    /** The instance out of traffic. */
    public Instance applyTo(Instance instance) {
        return keepsListed ? instance.withWeight(0) : instance.withEnabled(false);
    }

    @Override
    public String toString() {
        return selector + (scope.equals(Scope.ALL) ? "" : " in " + scope);
    }
}
