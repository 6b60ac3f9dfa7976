// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

/**
 * Limits the memory of the change logs of one shard, which keep the keys of instances that have ended. While the logs are
 * too large together, each gets only a small part of what its service's registrations take. A subscriber that is further
 * behind than its log reaches gets the full list. Confined to the shard's loop.
 */
final class ChangeLogs {
    /** For the logs of one shard. A server has at most one shard for each 128 MiB, unless an operator sets more. */
    static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 128;

    /** Enough for the full depth of a log with one change in each revision. */
    private static final long SERVICE_BYTES = 16 << 10;

    /** Enough for a difference that is as long as the list, after a log was cut in half. */
    private static final long REGISTRATION_BYTES = 250;

    /** Enough for one change. */
    private static final long SCARCE_SERVICE_BYTES = 200;

    private static final long SCARCE_REGISTRATION_BYTES = 50;

    private final long maxBytes;
    private long bytes;

    ChangeLogs(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** The memory that the log of a service may take with its next list. */
    long maxBytesOf(ServiceState service) {
        return bytes < maxBytes
                ? SERVICE_BYTES + REGISTRATION_BYTES * service.claimCount()
                : SCARCE_SERVICE_BYTES + SCARCE_REGISTRATION_BYTES * service.claimCount();
    }

    /** A service has published a list. */
    void onPublished(ServiceState service) {
        count(service.list(), service.list().snapshot().logBytes());
    }

    /** The shard no longer holds a service. */
    void onDropped(ServiceState service) {
        count(service.list(), 0);
    }

    private void count(PublishedList list, long logBytes) {
        bytes += logBytes - list.logBytes;
        list.logBytes = logBytes;
    }
}
