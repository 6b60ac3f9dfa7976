// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.Lease;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * The services with leases, and when each must be checked next. A table of columns: a health check of very many services
 * reads them one after the other, and needs no other memory of a service in which every heartbeat is in time. Each service
 * knows its row. Confined to the shard's loop.
 */
final class LeasedServices {

    private static final int SMALLEST = 16;

    private final List<ServiceState> services = new ArrayList<>();

    /** No heartbeat can be missing before this moment, as far as was known when each registration was looked at. */
    private long[] dueMs = new long[SMALLEST];

    /**
     * The lease of all registrations that have one: a client may renew many of them with one heartbeat. Null if they have
     * several leases, or it is not known.
     */
    private @Nullable Lease[] shared = new Lease[SMALLEST];

    /** The shortest time without a heartbeat of the shared lease after which a registration must be checked. */
    private long[] timeoutMs = new long[SMALLEST];

    /** Adds a service if it is not there. In any case, the next check looks at each registration. */
    void add(ServiceState service) {
        if (service.leasesRow < 0) {
            int row = services.size();
            services.add(service);
            if (row == dueMs.length) {
                resize(2 * row);
            }
            service.leasesRow = row;
        }
        forget(service);
    }

    /** The next check looks at each registration of a service. */
    void forget(ServiceState service) {
        if (service.leasesRow >= 0) {
            set(service.leasesRow, Long.MIN_VALUE, null, 0);
        }
    }

    private void set(int row, long newDueMs, @Nullable Lease newShared, long newTimeoutMs) {
        dueMs[row] = newDueMs;
        shared[row] = newShared;
        timeoutMs[row] = newTimeoutMs;
    }

    /** Removes a service if it is there. The last one gets its row. */
    void remove(ServiceState service) {
        int row = service.leasesRow;
        if (row < 0) {
            return;
        }
        service.leasesRow = -1;
        int end = services.size() - 1;
        ServiceState last = services.remove(end);
        if (last != service) {
            services.set(row, last);
            set(row, dueMs[end], shared[end], timeoutMs[end]);
            last.leasesRow = row;
        }
        shared[end] = null;
        if (dueMs.length > SMALLEST && end < dueMs.length / 4) {
            resize(dueMs.length / 2);
        }
    }

    private void resize(int length) {
        dueMs = Arrays.copyOf(dueMs, length);
        shared = Arrays.copyOf(shared, length);
        timeoutMs = Arrays.copyOf(timeoutMs, length);
    }

    /** Goes through the services from the last to the first. They may change meanwhile: each that stays is visited. */
    Cursor cursor() {
        return new Cursor();
    }

    /** A position in the table, and the iterator that moves it. */
    final class Cursor implements Iterator<Cursor> {

        private int row = services.size();

        @Override
        public boolean hasNext() {
            row = Math.min(row, services.size());
            return row > 0;
        }

        @Override
        public Cursor next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            row--;
            return this;
        }

        ServiceState service() {
            return services.get(row);
        }

        /**
         * Whether every heartbeat is in time, without a look at the registrations.
         *
         * @param receivingSinceMs since when the server has been able to receive heartbeats
         */
        boolean isInTime(long nowMs, long receivingSinceMs) {
            Lease lease = shared[row];
            return nowMs < dueMs[row]
                    || (lease != null && nowMs - Math.max(lease.lastHeartbeatMs(), receivingSinceMs) < timeoutMs[row]);
        }

        /** Nothing is to be decided before a moment, nor until a lease, if there is one, was not renewed for a time. */
        void learn(long newDueMs, @Nullable Lease lease, long ofLeaseMs) {
            set(row, newDueMs, lease, ofLeaseMs);
        }
    }
}
