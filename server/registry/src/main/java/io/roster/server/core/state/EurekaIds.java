// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.EurekaFields;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.text.Text;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the registrations of Eureka's clients on all members by application and ID, which is all that their requests name.
 * The loops of the shards write; any thread may read.
 */
public final class EurekaIds {

    private static final Logger log = LoggerFactory.getLogger(EurekaIds.class);

    private final Map<Id, List<Registration>> claims = new ConcurrentHashMap<>();

    private record Id(String app, String id) {}

    EurekaIds() {}

    /** The registrations of an instance in all services, the newest first. */
    public List<Registration> find(String app, String id) {
        return claims.getOrDefault(new Id(app.toUpperCase(Locale.ROOT), id), List.of());
    }

    /** Called before the claim replaces another one, so that a reader always finds one of them. */
    void add(Registration claim) {
        Id id = idOf(claim);
        if (id != null) {
            claims.merge(
                    id,
                    List.of(claim),
                    (all, added) -> Stream.concat(all.stream(), added.stream())
                            .distinct()
                            .sorted(Comparator.comparingLong(Registration::stamp)
                                    .reversed())
                            .toList());
        }
    }

    void remove(Registration claim) {
        Id id = idOf(claim);
        if (id != null) {
            claims.computeIfPresent(id, (same, all) -> {
                List<Registration> rest =
                        all.stream().filter(each -> each != claim).toList();
                return rest.isEmpty() ? null : rest;
            });
        }
    }

    /**
     * Keeps only the newest claim of each client at the address of a changed claim. Another member may still have that of
     * the former process, whose cancellation must not reach its successor.
     */
    void onChanged(Registration changed) {
        if (!changed.isLeased() || claims.isEmpty()) {
            return;
        }
        Set<String> clients = new HashSet<>();
        for (Registration claim : changed.state().claims(changed.instance().key())) {
            if (clients.add(claim.client().id())) {
                add(claim);
            } else {
                remove(claim);
            }
        }
    }

    /** Only the member that has the earlier registration warns. */
    static void warnIfDisplaced(@Nullable Registration earlier, Registration later) {
        if (earlier == null || idOf(earlier) == null || !earlier.isOwn()) {
            return;
        }
        EurekaFields displaced = Objects.requireNonNull(earlier.instance().eureka());
        EurekaFields next = later.instance().eureka();
        if (next == null || !next.isSameInstance(displaced)) {
            log.warn(
                    "Eureka instance {} of {} is replaced by {}, which has the same address {}; if both are running, give each its own",
                    Text.shown(displaced.id()),
                    earlier.service(),
                    next == null ? "an instance of another protocol" : Text.shown(next.id()),
                    later.instance().key());
        }
    }

    private static @Nullable Id idOf(Registration claim) {
        EurekaFields fields = claim.instance().eureka();
        if (fields == null || !claim.isLeased() || MigrationMarks.isCopy(claim.instance())) {
            return null;
        }
        String app = fields.app().isEmpty() ? claim.service().name() : fields.app();
        return new Id(app.toUpperCase(Locale.ROOT), fields.id());
    }
}
