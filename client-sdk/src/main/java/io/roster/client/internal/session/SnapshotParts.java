// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.roster.proto.v1.Instance;
import io.roster.proto.v1.Snapshot;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Joins the messages of one list, which the server splits if it is long (see {@code Snapshot.more} in {@code
 * roster/v1/registry.proto}). A part of another revision begins a new list. Loop only.
 */
public final class SnapshotParts {
    /** Limits the memory for one list. It is far above the number of instances that a server holds in all. */
    public static final int MAX_INSTANCES = 5_000_000;

    /** A list has more than {@link #MAX_INSTANCES} instances. */
    public static final class TooLongException extends Exception {
        private static final long serialVersionUID = 1L;

        TooLongException(long instances) {
            super("the list has " + instances + " instances, but the client accepts at most " + MAX_INSTANCES);
        }
    }

    private List<Instance> instances = new ArrayList<>();
    /** The number of instances so far; over the limit, the instances themselves are not kept. */
    private long count;

    private long epoch;
    private long revision;

    /**
     * Adds a part.
     *
     * @return the whole list, or null if more parts follow
     * @throws TooLongException after the last part of a list over the limit
     */
    public @Nullable Snapshot add(Snapshot part) throws TooLongException {
        if (part.getEpoch() != epoch || part.getRevision() != revision) {
            discard();
        }
        if (count == 0 && !part.getMore()) {
            return part;
        }
        epoch = part.getEpoch();
        revision = part.getRevision();
        count += part.getInstancesCount();
        if (count <= MAX_INSTANCES) {
            instances.addAll(part.getInstancesList());
        } else {
            instances = new ArrayList<>();
        }
        return part.getMore() ? null : join(part);
    }

    /** Forgets an unfinished list. */
    public void discard() {
        instances = new ArrayList<>();
        count = 0;
    }

    private Snapshot join(Snapshot last) throws TooLongException {
        List<Instance> all = instances;
        long total = count;
        discard();
        if (total > MAX_INSTANCES) {
            throw new TooLongException(total);
        }
        return last.toBuilder().clearInstances().addAllInstances(all).build();
    }
}
