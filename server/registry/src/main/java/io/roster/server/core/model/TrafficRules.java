// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Durations;
import io.roster.server.text.ErrorText;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The rules about traffic in the metadata of a service or an instance. A request with an invalid rule is refused. A stored one has
 * no effect, because an earlier version may have accepted it. Stateless; thread: any.
 */
public final class TrafficRules {

    /** How long the weight of a new instance rises, such as {@code 60s}. The value of an instance comes before that of its service. */
    public static final String SLOW_START = "roster.slow-start";

    /** Of a service: how many healthy instances a zone needs, so that its callers get no others. */
    public static final String SAME_ZONE = "roster.same-zone";

    /** Of a service: see {@link AddressRules}. */
    public static final String ADDRESSES = "roster.addresses";

    /** Consumers see this key during a slow start, with the share of the weight, such as {@code 40%}. */
    public static final String STARTING = "roster.starting";

    /** The same as {@link #SLOW_START} in milliseconds, like Nacos's keys for heartbeats. */
    private static final String SLOW_START_MS = "preserved.slow.start";

    private static final long MAX_SLOW_START_MS = 86_400_000;
    private static final Pattern COUNT = Pattern.compile("[1-9][0-9]{0,5}");

    private TrafficRules() {}

    /** Checks the rules in the metadata of a request. */
    static void check(Map<String, String> metadata) {
        if (metadata.isEmpty()) {
            return;
        }
        String time = metadata.get(SLOW_START);
        if (time != null
                && (Durations.canonicalMillis(time) < 0 || Durations.canonicalMillis(time) > MAX_SLOW_START_MS)) {
            throw invalid(SLOW_START, time, ErrorText.VALID_SLOW_START.of());
        }
        String count = metadata.get(SAME_ZONE);
        if (count != null && !COUNT.matcher(count).matches()) {
            throw invalid(SAME_ZONE, count, ErrorText.VALID_SAME_ZONE.of());
        }
        String rules = metadata.get(ADDRESSES);
        if (rules != null && AddressRules.parse(rules) == null) {
            throw invalid(ADDRESSES, rules, AddressRules.EXPECTED);
        }
    }

    private static RegistryException invalid(String key, String value, CharSequence expected) {
        return RegistryException.invalid("metadata[" + key + "]", value, expected);
    }

    /** How long the weight of a new instance rises; 0 if it has its whole weight at once. */
    public static long slowStartMs(ServiceSettings settings, Instance instance) {
        long own = slowStartMs(instance.metadata());
        return Math.min(
                MAX_SLOW_START_MS,
                Math.max(0, own >= 0 ? own : settings.policy().slowStartMs()));
    }

    private static long slowStartMs(Map<String, String> metadata) {
        if (metadata.isEmpty()) {
            return -1;
        }
        String time = metadata.get(SLOW_START);
        if (time != null) {
            return Durations.canonicalMillis(time);
        }
        String ms = metadata.get(SLOW_START_MS);
        return ms == null ? -1 : Durations.canonicalMillis(ms + "ms");
    }

    /** The share of its weight in percent that a listed instance has during its slow start; else 0. */
    public static int startingPercent(@Nullable Instance listed) {
        return listed == null ? 0 : listed.startingPercent();
    }
}
