// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import io.roster.server.core.model.EurekaFields;
import io.roster.server.core.model.EurekaStatus;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.ServiceName;
import io.roster.server.security.principal.Principal;
import io.roster.server.security.principal.Role;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An instance of any protocol as a Eureka client sees it. Immutable.
 *
 * @param services those that have it, that of its application first
 * @param values with the effect of overrides and drains
 * @param zone empty if it has none
 */
record EurekaInstance(
        String app,
        String id,
        List<ServiceName> services,
        Instance values,
        String zone,
        EurekaStatus status,
        Action action) {

    static final String VIP = "vipAddress";
    static final String SECURE_VIP = "secureVipAddress";

    /** A client holds one instance for each ID. It gets the one that this order puts last. */
    static final Comparator<EurekaInstance> PRECEDENCE = Comparator.comparing(
                    (EurekaInstance each) -> !MigrationMarks.isCopy(each.values))
            .thenComparingLong(EurekaInstance::changedAtMs)
            .thenComparing(each -> each.status == EurekaStatus.UP);

    /** How often a document repeats the name and the address of an instance, at most, in bytes for each character. */
    private static final int REPEATS = 12;

    /** What a client must do with an instance. In a whole list, all are added. */
    enum Action {
        ADDED,
        MODIFIED,
        DELETED
    }

    EurekaInstance as(Action other) {
        return new EurekaInstance(app, id, services, values, zone, status, other);
    }

    /** 0 for an instance of another protocol. */
    long changedAtMs() {
        EurekaFields fields = values.eureka();
        return fields == null ? 0 : fields.state().changedAtMs();
    }

    /** Its memory. Its encoded size is at most a few times that. */
    long weight() {
        return MemoryLimits.of(values)
                + (long) REPEATS * (app.length() + values.key().ip().length());
    }

    boolean isReadableBy(Principal principal) {
        return services.stream().anyMatch(each -> principal.may(Role.READ, each));
    }

    /**
     * The registered {@link #VIP} or {@link #SECURE_VIP}. Permissions cover services, so a name is left out while the
     * instance is not listed in its service.
     */
    @Nullable
    String vipAddress(String field) {
        EurekaFields fields = values.eureka();
        if (fields == null || fields.isPartial()) {
            return EurekaNames.of(services.get(0));
        }
        String registered = fields.strings().get(field);
        if (registered == null || services.size() == fields.services().names().size()) {
            return registered;
        }
        List<String> listed =
                services.stream().map(EurekaNames::of).map(EurekaNames::folded).toList();
        return EurekaNames.split(registered).stream()
                .filter(each -> listed.contains(EurekaNames.folded(each)))
                .collect(Collectors.joining(","));
    }

    boolean hasVipAddress(String field, String folded) {
        return EurekaNames.split(vipAddress(field)).stream()
                .map(EurekaNames::folded)
                .anyMatch(folded::equals);
    }
}
