// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.collect.ImmutableSortedMap;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.Listing;
import io.roster.server.core.model.ServiceFacts;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.Zones;
import io.roster.server.text.Text;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An instance of any protocol as a Eureka client sees it. Immutable.
 *
 * @param values with the effect of overrides and drains
 * @param zone empty if it has none
 */
record EurekaInstance(ServiceName service, Instance values, String zone, EurekaStatus status) {

    /** Null if the consumer of the listing must not see the instance. */
    static @Nullable EurekaInstance of(ServiceFacts facts, Listing.Entry entry) {
        Instance values = entry.facts().effective();
        EurekaStatus reported = EurekaMetadata.status(values.metadata());
        EurekaStatus status = switch (entry.reason()) {
            case DRAINED, DISABLED_BY_OVERRIDE, ZERO_WEIGHT -> EurekaStatus.OUT_OF_SERVICE;
            case DISABLED -> reported == EurekaStatus.STARTING ? reported : EurekaStatus.OUT_OF_SERVICE;
            default -> ofListed(entry.seen(), reported);
        };
        return status == null ? null : new EurekaInstance(facts.service(), values, facts.zoneOf(entry.facts()), status);
    }

    private static @Nullable EurekaStatus ofListed(@Nullable Instance seen, EurekaStatus reported) {
        if (seen == null) {
            return null;
        } else if (seen.isHealthy()) {
            return EurekaStatus.UP;
        }
        return reported == EurekaStatus.UNKNOWN ? reported : EurekaStatus.DOWN;
    }

    /** A client holds one instance for each ID. An address in two clusters must not hide its healthy registration. */
    static Map<String, EurekaInstance> byId(Stream<EurekaInstance> instances) {
        return instances.collect(ImmutableSortedMap.toImmutableSortedMap(
                Comparator.naturalOrder(),
                EurekaInstance::id,
                each -> each,
                (first, other) -> first.status() == EurekaStatus.UP ? first : other));
    }

    /** Eureka's names are in upper case. */
    static String applicationOf(String name) {
        return name.toUpperCase(Locale.ROOT);
    }

    String application() {
        return applicationOf(service.name());
    }

    /** An instance of another protocol gets an ID in the form that Spring uses. */
    String id() {
        String own = values.metadata().get(EurekaMetadata.ID);
        return own != null
                ? own
                : values.key().ip() + ':' + service.name() + ':' + values.key().port();
    }

    /** Clients put it into URLs as it is, so an IPv6 address needs brackets. */
    String hostName() {
        String own = values.metadata().get(EurekaMetadata.HOST_NAME);
        return own != null ? own : Text.host(Text.address(values.key().ip(), 0));
    }

    boolean isSecure() {
        Map<String, String> metadata = values.metadata();
        return metadata.containsKey(EurekaMetadata.ID)
                ? metadata.containsKey(EurekaMetadata.PLAIN_PORT)
                : Boolean.parseBoolean(metadata.get(EurekaMetadata.SECURE));
    }

    /** The metadata without the entries that are fields in Eureka. */
    Map<String, String> metadata() {
        Map<String, String> shown = new TreeMap<>(values.metadata());
        if (shown.containsKey(EurekaMetadata.PLAIN_PORT)) {
            shown.remove(EurekaMetadata.SECURE);
        }
        // Java clients would read "@class" as the name of a class.
        shown.keySet().removeIf(key -> EurekaMetadata.isField(key) || key.isEmpty() || key.equals("@class"));
        if (!zone.isEmpty()) {
            shown.put(Zones.KEY, zone);
        }
        return shown;
    }
}
