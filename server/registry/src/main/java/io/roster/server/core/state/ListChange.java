// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.ClientInfo;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.VisibleInstance;
import org.jspecify.annotations.Nullable;

/**
 * A change of one instance in the list of a service, as consumers saw it. Immutable.
 *
 * @param atMs when it was published: wall clock, milliseconds since 1970
 * @param revision the first revision that contains it
 * @param before what consumers saw before, or null if they did not see the instance
 * @param after what they see since then, or null
 * @param clientId the client that has registered the instance; empty if it is not known
 * @param client the description of this client, or null
 * @param bytes the memory of the change, by estimate
 */
public record ListChange(
        long atMs,
        long revision,
        InstanceKey key,
        @Nullable Instance before,
        @Nullable Instance after,
        ChangeReason reason,
        String clientId,
        @Nullable ClientInfo client,
        int bytes) {

    private static final int BYTES = 120;

    /** Labels up to this size are not counted, because many changes share one client. */
    private static final long USUAL_LABEL_BYTES = 2_000;

    /**
     * A change in the list that was just published.
     *
     * @param claim the registration that has changed, or null
     */
    static ListChange of(
            ServiceSnapshot published,
            VisibleInstance after,
            @Nullable Instance before,
            ChangeReason reason,
            @Nullable Registration claim) {
        return new ListChange(
                published.publishedAtMs(),
                published.revision(),
                after.key(),
                before,
                after.instance(),
                reason,
                claim == null ? "" : claim.client().id(),
                claim == null ? null : claim.client().info(),
                (int) (BYTES + bytesOf(before, after.instance(), claim)));
    }

    private static long bytesOf(@Nullable Instance before, @Nullable Instance after, @Nullable Registration claim) {
        if (claim == null) {
            return before == null ? 0 : MemoryLimits.of(before);
        }

        // One of both instances is often used elsewhere, too.
        long bytes = before == null || after == null ? claim.bytes() : Math.max(claim.bytes(), MemoryLimits.of(before));
        return bytes + Math.max(0, MemoryLimits.of(claim.client().info().labels()) - USUAL_LABEL_BYTES);
    }
}
