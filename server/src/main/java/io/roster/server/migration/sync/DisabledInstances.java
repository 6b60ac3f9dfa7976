// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ClaimView;
import io.roster.server.migration.source.SourceReader;
import io.roster.server.outcome.RegistryException;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the disabled ephemeral instances to the list of one service. Nacos pushes only the enabled ones, so the others
 * are read when there is a sign of them. Used by one thread at a time.
 */
final class DisabledInstances {
    private static final Logger log = LoggerFactory.getLogger(DisabledInstances.class);

    private final ServiceName service;

    private SourceReader.@Nullable Listing before;

    /** The instances that either side had at the last comparison. */
    private Set<InstanceKey> expected = Set.of();

    private List<Instance> disabled = List.of();
    private long dueMs = Long.MIN_VALUE;

    DisabledInstances(ServiceName service) {
        this.service = service;
    }

    /** @param periodMs the longest time between two reads */
    @SuppressWarnings("ReferenceEquality") // See SourceReader.follow.
    SourceReader.Listing addTo(
            SourceReader.Listing pushed, SourceReader reader, List<ClaimView> claims, long nowMs, long periodMs) {
        Set<InstanceKey> listed = keys(pushed.instances().stream());
        boolean isUnexplained = pushed != before && pushed.equals(before);
        if (isUnexplained || nowMs >= dueMs || !listed.containsAll(expected)) {
            try {
                read(reader);
                dueMs = nowMs + periodMs;
            } catch (IOException | RegistryException failure) {
                // The enabled instances must not wait. ServiceSync makes the same request, and reports its failure.
                log.debug("the disabled instances of {} cannot be read", service, failure);
                dueMs = nowMs;
            }
        }
        before = pushed;
        disabled =
                disabled.stream().filter(each -> !listed.contains(each.key())).toList();
        List<Instance> all =
                Stream.concat(pushed.instances().stream(), disabled.stream()).toList();
        expected = keys(Stream.concat(
                all.stream(),
                claims.stream()
                        .filter(claim -> !claim.isHiddenByVip())
                        .map(claim -> claim.registration().instance())));
        return new SourceReader.Listing(all, pushed.isProtected());
    }

    /** An instance that was just enabled stays among them until its push has come. */
    private void read(SourceReader reader) throws IOException {
        Set<InstanceKey> former = keys(disabled.stream());
        disabled = Stream.ofNullable(reader.details(service))
                .flatMap(details -> details.instances().stream())
                .filter(each -> !each.isPersistent() && (!each.isEnabled() || former.contains(each.key())))
                .toList();
    }

    private static Set<InstanceKey> keys(Stream<Instance> instances) {
        return instances.filter(each -> !each.isPersistent()).map(Instance::key).collect(Collectors.toSet());
    }
}
