// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.EarlierState;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ListState;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.TableSize;
import io.roster.server.outcome.RegistryException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Decides the {@link ListState} of this server's lists. They can be incomplete only during the startup grace: if this
 * server has not restored all registrations, or if the whole cluster is starting and those of another member are missing.
 *
 * <p>Thread: any. The lock guards the fields that are not volatile.
 */
public final class ListStates {

    private static final long STALE_RETRY_MS = 1_000;

    /** Limits the memory at a first start. Further sessions count as those of an earlier run, which is the safe side. */
    private static final int MAX_SESSIONS = TableSize.scaled(100_000);

    /**
     * What this server knows of the other members.
     *
     * @param epochs the epochs of their present runs
     * @param areKnown whether this server lists all that they have
     * @param isAnyEstablished whether a connected one serves clients, and no longer waits for those of its earlier run
     * @param mayLackRegistrations whether a connected one reports {@link ListStates#mayLackRegistrations}
     */
    public record Peers(List<Long> epochs, boolean areKnown, boolean isAnyEstablished, boolean mayLackRegistrations) {
        private static final Peers NONE = new Peers(List.of(), true, false, false);
    }

    private final RemovedInstances removed = new RemovedInstances();
    private final List<Runnable> completionListeners = new CopyOnWriteArrayList<>();
    private volatile LongSupplier graceLeftMs = () -> 0;
    private volatile BooleanSupplier isBehind = () -> false;
    private volatile BooleanSupplier lacksQuorum = () -> false;
    private volatile EarlierState earlier = EarlierState.UNKNOWN;
    private volatile boolean isGraceOver;
    private volatile boolean isIncomplete = true;

    /** The hash codes of the sessions that were opened during a first start. */
    private Set<Integer> sessions = new HashSet<>();

    private Peers peers = Peers.NONE;
    private boolean hasJoinedRunningCluster;

    /** It stays true if a member is lost later, because its instances stay listed. */
    private boolean hasCopiedAll;

    ListStates() {}

    public ListState current() {
        if (isBehind.getAsBoolean()) {
            return ListState.STALE;
        }
        return isIncomplete ? ListState.INCOMPLETE : ListState.COMPLETE;
    }

    /** The state for subscribers. Staleness does not matter to them, because they get a push when the server catches up. */
    public boolean isIncomplete() {
        return isIncomplete;
    }

    /** Whether services may exist that this server does not know. That also applies to the minority of a partition. */
    public boolean mayLackServices() {
        return isIncomplete || lacksQuorum.getAsBoolean();
    }

    /** Throws UNAVAILABLE unless lists are complete. This is for consumers that keep their list only after an error. */
    public void requireComplete() {
        rejectIfStale();
        if (isIncomplete) {
            throw RegistryException.unavailable(
                            "the server has just started and its lists may be incomplete; try again")
                    .retryAfter(retryAfterMs());
        }
    }

    /** Throws UNAVAILABLE if lists are stale. */
    public void rejectIfStale() {
        if (current() == ListState.STALE) {
            throw RegistryException.unavailable("the server is behind its cluster and its lists may be old; try again")
                    .retryAfter(STALE_RETRY_MS);
        }
    }

    /** When incomplete lists are expected to be complete. */
    public long retryAfterMs() {
        return graceLeftMs.getAsLong();
    }

    /** The instances that consumers must not keep although lists are incomplete. */
    public RemovedInstances removed() {
        return removed;
    }

    /** What is known of the earlier run. NONE becomes UNKNOWN when a client of such a run returns. */
    public EarlierState earlier() {
        return earlier;
    }

    /** Whether the snapshot or the other members have told this server which clients will return. */
    public synchronized boolean knowsEarlierClients() {
        return hasJoinedRunningCluster || earlier.isRestored();
    }

    /** Whether registrations of this server's own earlier run may be missing. */
    public synchronized boolean mayLackRegistrations() {
        return !isGraceOver
                && !hasJoinedRunningCluster
                && (earlier == EarlierState.UNKNOWN || earlier == EarlierState.OUTDATED);
    }

    /** Runs a task, on any thread, whenever lists stop being incomplete. The task must not block. */
    public void whenComplete(Runnable task) {
        completionListeners.add(task);
    }

    /**
     * Called once on a member of a cluster.
     *
     * @param isBehindOthers whether it has not caught up after a process pause, or was removed, or lacks the durable data
     */
    public void watchCluster(BooleanSupplier isBehindOthers, BooleanSupplier isWithoutQuorum) {
        isBehind = isBehindOthers;
        lacksQuorum = isWithoutQuorum;
    }

    /** Called before other members or clients can connect. */
    public void onRestored(EarlierState restored) {
        update(() -> earlier = restored);
    }

    /** The startup grace begins. A member has copied the registrations of those that it can reach. */
    public void onGraceStarted(LongSupplier remainingMs) {
        graceLeftMs = remainingMs;
        update(() -> {
            hasJoinedRunningCluster = peers.isAnyEstablished();
            hasCopiedAll = peers.areKnown();
        });
    }

    public void onGraceOver() {
        update(() -> {
            isGraceOver = true;
            sessions = new HashSet<>();
        });
        removed.close();
    }

    public void onPeers(Peers present) {
        update(() -> {
            peers = present;
            hasCopiedAll |= present.areKnown();
        });
    }

    /** A client is known to have used an earlier run, so an empty data directory means that the data was lost. */
    public void onReturningClient() {
        disproveFirstStart(() -> true);
    }

    /** A consumer has a list of another epoch than this server's. */
    public void onListOf(long epoch) {
        disproveFirstStart(() -> !peers.epochs().contains(epoch));
    }

    /** A heartbeat has arrived for an instance that is not registered. */
    public void onUnknownLease(ServiceName service, InstanceKey key) {
        disproveFirstStart(() -> !removed.of(service).contains(key));
    }

    /** A client has named a session that does not exist. In a cluster, it may have had it with another member. */
    public void onUnknownSession(int hashCode) {
        disproveFirstStart(() -> peers.epochs().isEmpty() && !sessions.contains(hashCode));
    }

    public void onNewSession(int hashCode) {
        if (isFirstStart()) {
            synchronized (this) {
                if (sessions.size() < MAX_SESSIONS) {
                    sessions.add(hashCode);
                }
            }
        }
    }

    /** Whether the startup grace lasts, and nothing has shown yet that there was an earlier run. */
    public boolean isFirstStart() {
        return !isGraceOver && earlier == EarlierState.NONE;
    }

    private void disproveFirstStart(BooleanSupplier isOfEarlierRun) {
        if (isFirstStart()) {
            update(() -> {
                if (isOfEarlierRun.getAsBoolean()) {
                    earlier = EarlierState.UNKNOWN;
                }
            });
        }
    }

    private void update(Runnable change) {
        boolean hasCompleted;
        synchronized (this) {
            change.run();
            boolean lacksPeers = peers.mayLackRegistrations() || (!hasCopiedAll && earlier != EarlierState.NONE);
            boolean next = mayLackRegistrations() || (!isGraceOver && !hasJoinedRunningCluster && lacksPeers);
            hasCompleted = isIncomplete && !next;
            isIncomplete = next;
        }
        if (hasCompleted) {
            completionListeners.forEach(Runnable::run);
        }
    }
}
