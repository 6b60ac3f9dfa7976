// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.text.Durations;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** The traffic rules of a service. Immutable. */
public final class TrafficPolicy {

    /** A kind of rule. */
    public enum Rule {
        SLOW_START(TrafficRules.SLOW_START),
        SAME_ZONE(TrafficRules.SAME_ZONE),
        ADDRESSES(TrafficRules.ADDRESSES);

        private final String key;

        Rule(String key) {
            this.key = key;
        }

        /** The key of the service metadata by which the APIs set and show the rule. */
        public String key() {
            return key;
        }
    }

    public static final TrafficPolicy NONE = new TrafficPolicy(Map.of());

    private final Map<Rule, String> written;
    private final long slowStartMs;
    private final int sameZone;
    private final NetworkMap addresses;

    /** An invalid value has no effect: requests are checked, but an earlier version may have stored one. */
    private TrafficPolicy(Map<Rule, String> written) {
        this.written = Map.copyOf(written);
        this.slowStartMs = Math.min(
                TimeUnit.DAYS.toMillis(1),
                Math.max(0, Durations.canonicalMillis(written.getOrDefault(Rule.SLOW_START, "0s"))));
        String count = written.getOrDefault(Rule.SAME_ZONE, "");
        this.sameZone = count.matches("[1-9][0-9]{0,5}") ? Integer.parseInt(count) : 0;
        this.addresses = Objects.requireNonNullElse(
                AddressRules.parse(written.getOrDefault(Rule.ADDRESSES, "")), NetworkMap.EMPTY);
    }

    /** This policy with other values for some rules. An empty value turns a rule off. */
    public TrafficPolicy with(Map<Rule, String> changes) {
        if (changes.isEmpty()) {
            return this;
        }
        Map<Rule, String> all = new HashMap<>(written);
        all.putAll(changes);
        all.values().removeIf(String::isEmpty);
        return new TrafficPolicy(all);
    }

    /** How long the weight of a new instance rises; 0 if it has its whole weight at once. */
    public long slowStartMs() {
        return slowStartMs;
    }

    /** How many healthy instances a zone needs, so that its consumers get no others; 0 if zones do not matter. */
    public int sameZone() {
        return sameZone;
    }

    /** See {@link AddressRules}. */
    public NetworkMap addresses() {
        return addresses;
    }

    /** The rules that are on, as the operator wrote them. */
    public Map<Rule, String> written() {
        return written;
    }

    public boolean isEmpty() {
        return written.isEmpty();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof TrafficPolicy that && written.equals(that.written);
    }

    @Override
    public int hashCode() {
        return written.hashCode();
    }

    @Override
    public String toString() {
        return new TreeMap<>(written).toString();
    }
}
