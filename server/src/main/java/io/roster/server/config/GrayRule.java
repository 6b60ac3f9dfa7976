// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import com.google.common.base.Splitter;
import io.roster.server.client.ClientHosts;
import io.roster.server.text.Host;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which clients get a gray version. If several rules match, the one with the highest priority decides. Immutable. Each read of
 * the configuration uses it, so its expression is taken apart only once.
 */
public final class GrayRule {

    /** The name of the gray version for addresses, as in Nacos. */
    public static final String BETA = "beta";

    /** The label of a client that contains its tag. */
    public static final String TAG_LABEL = "Vipserver-Tag";

    private static final Splitter COMMA = Splitter.on(',').trimResults().omitEmptyStrings();

    /** What a rule compares. */
    public enum Kind {
        /** The address of the client. */
        ADDRESS,
        /** The tag that the client has sent. */
        TAG,
        /** Any other label of the client. */
        LABEL,
        /** A share of all clients in percent: always the same ones for one configuration. */
        PERCENT
    }

    private final Kind kind;
    private final String expression;
    private final int priority;

    /** The hash codes of the addresses, sorted: a set of thousands of texts would need much more memory than the expression. */
    private final int[] addresses;

    /** The addresses without spaces, in the {@link Host#canonical} spelling. */
    private final String list;

    /** The name before {@code =}; empty for other kinds. */
    private final String label;

    /**
     * @param expression addresses separated by commas, the name of a tag, {@code label=value} or a number, depending on the kind
     */
    public GrayRule(Kind kind, String expression, int priority) {
        this.kind = kind;
        this.expression = expression;
        this.priority = priority;
        String plain =
                kind == Kind.ADDRESS ? parts().map(Host::canonical).collect(Collectors.joining(",")) : expression;
        this.list = plain.equals(expression) ? expression : plain;
        this.addresses = kind == Kind.ADDRESS
                ? COMMA.splitToStream(list).mapToInt(String::hashCode).sorted().toArray()
                : new int[0];
        this.label = kind == Kind.LABEL ? expression.substring(0, Math.max(0, expression.indexOf('='))) : "";
    }

    private Stream<String> parts() {
        return COMMA.splitToStream(expression);
    }

    /** A rule for clients with these addresses; throws INVALID_ARGUMENT if the list is too long. */
    public static GrayRule addresses(String addresses) {
        return new GrayRule(Kind.ADDRESS, ConfigRules.expression(addresses), Integer.MAX_VALUE);
    }

    /** A rule for clients with this tag. */
    public static GrayRule tag(String tag) {
        return new GrayRule(Kind.TAG, tag, Integer.MAX_VALUE - 1);
    }

    public Kind kind() {
        return kind;
    }

    /** What the rule compares, as it was published. */
    public String expression() {
        return expression;
    }

    public int priority() {
        return priority;
    }

    /**
     * Whether a client gets the gray version.
     *
     * @param hosts a list may name either address; a share depends on both, since clients can have one in common
     * @param labels the labels that the client has sent
     */
    public boolean matches(ConfigKey key, ClientHosts hosts, Map<String, String> labels) {
        return switch (kind) {
            case ADDRESS -> isListed(hosts.own()) || isListed(hosts.trusted());
            case TAG -> expression.equals(labels.get(TAG_LABEL));
            case LABEL -> {
                String value = label.isEmpty() ? null : labels.get(label);
                yield value != null
                        && value.length() == expression.length() - label.length() - 1
                        && expression.endsWith(value);
            }
            case PERCENT -> share(key + "/" + hosts.trusted() + hosts.reported()) < percent();
        };
    }

    private boolean isListed(String host) {
        String address = Host.canonical(host);
        return Arrays.binarySearch(addresses, address.hashCode()) >= 0
                && (',' + list + ',').contains(',' + address + ',');
    }

    /** A number from 0 to 99 that is always the same for a text, and evenly distributed over texts. */
    private static int share(String text) {
        long spread = text.hashCode() * 0x9E3779B9L;
        return Math.floorMod(spread >>> 8, 100);
    }

    private int percent() {
        return Integer.parseInt(expression);
    }

    /** Why the expression cannot be used, or null. */
    @Nullable
    String problem() {
        return switch (kind) {
            case ADDRESS ->
                parts().anyMatch(part -> Host.address(part) != null) ? null : "IP addresses, separated by commas";
            case TAG -> expression.isBlank() ? "a non-empty string" : null;
            case LABEL -> expression.indexOf('=') > 0 ? null : "label=value";
            case PERCENT -> expression.matches("[0-9]{1,2}|100") ? null : "0 to 100";
        };
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GrayRule rule
                && kind == rule.kind
                && priority == rule.priority
                && expression.equals(rule.expression);
    }

    @Override
    public int hashCode() {
        return Objects.hash(kind, expression, priority);
    }

    @Override
    public String toString() {
        return kind + " " + expression + " (" + priority + ')';
    }
}
