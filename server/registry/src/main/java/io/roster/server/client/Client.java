// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import io.roster.server.core.model.Budget;
import io.roster.server.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A client of the server, which registers instances and subscribes to services. It holds a list of its registrations,
 * so that the server can remove them when the client ends.
 *
 * <p>Thread: any. The registrations are guarded by this object's monitor, which is held only for the operation itself.
 */
public abstract sealed class Client permits ConnectionBasedClient, IpPortBasedClient, RemoteClient {

    /**
     * A client with more registrations is assumed to register for other applications, so it takes no name from them.
     */
    private static final int MAX_OWN = 1_000;

    /** The memory of a client with its entries in the server's tables, without its description; by estimate. */
    private static final long BYTES = 200;

    private final String id;

    /** The head of the linked list of registrations: the one that was added last. */
    private @Nullable ClientRegistration lastAdded;

    private int registrationCount;
    private boolean closed;

    /** The alphabetically first application name in the client's registrations, or empty. */
    private String registeredApp = "";

    private volatile @Nullable CloseReason ending;
    private volatile long registrationBytes;
    private volatile ClientInfo info;

    /** Null until the {@link ClientManager} knows the client. */
    private volatile @Nullable PrincipalUsage usage;

    private volatile Reachability reachability = Reachability.of(Reachability.State.UNTESTED, Map.of());

    private volatile @Nullable Absence absence;
    private volatile @Nullable Long chosenGraceMs;
    private volatile long lastActiveMs;
    private volatile int subscriptions;
    private volatile int implicitSubscriptions;

    /** The memory of the client itself while the {@link ClientManager} knows it; otherwise 0. */
    private long ownBytes;

    private long subscriptionBytes;

    Client(String id, ClientInfo info, long nowMs) {
        this.id = id;
        this.info = info;
        this.lastActiveMs = nowMs;
    }

    /** The client's ID, which is unique among the clients of this server. */
    public final String id() {
        return id;
    }

    /**
     * The number of the client's current stream within its session, which grows with each takeover. It is 0 if the
     * client has no session, or was restored and has not reconnected yet.
     */
    public int sessionNumber() {
        return 0;
    }

    /** The client's protocol, address and labels, as of its latest connection. */
    public final ClientInfo info() {
        return info;
    }

    /** The name of the user, token or certificate whose quota the client uses, or empty. */
    public final String principal() {
        PrincipalUsage ofPrincipal = usage;
        return ofPrincipal == null ? info.principal() : ofPrincipal.principal();
    }

    /**
     * The application name that the client has sent. If it has sent none, this is the name in its registrations, even
     * after their removal, or else empty.
     */
    public final synchronized String application() {
        return ClientInfo.isAppName(info.app()) ? info.app() : Text.shown(registeredApp);
    }

    /** Why the client has ended. Null while it is connected or in its grace period, and if it was removed as idle. */
    public final @Nullable CloseReason ending() {
        return ending;
    }

    final void ending(CloseReason reason) {
        ending = reason;
    }

    final void info(ClientInfo newInfo) {
        ClientInfo before = info;
        info = newInfo;
        if (!before.ownHost().equals(newInfo.ownHost())
                || !before.process().equals(newInfo.process())
                || !before.app().equals(newInfo.app())) {
            registrations().forEach(ClientRegistration::onClientIdentityChanged);
        }
    }

    /** Which of the client's instances have accepted a probe. Crash detection compares later probes with this. */
    public final Reachability reachability() {
        return reachability;
    }

    /** Records the result of probing the client's instances. */
    public final synchronized void reachability(Reachability.State state, Map<Reachability.Address, Boolean> accepted) {
        reachability = Reachability.of(state, accepted);
    }

    /** Takes over which ports have accepted connections from another member, or from an earlier run of this one. */
    public final synchronized void inheritPorts(Map<Reachability.Address, Boolean> accepted) {
        if (!accepted.isEmpty() && reachability.state() != Reachability.State.KNOWN) {
            reachability = Reachability.of(reachability.state(), accepted);
        }
    }

    /** Identifies the client's process as well as possible. Nacos clients send no ID, but a port has only one owner. */
    public String process() {
        return info.process().isEmpty()
                ? reachability.accepted().keySet().stream()
                        .map(port -> port.host() + ':' + port.port())
                        .min(String::compareTo)
                        .orElse(id)
                : info.process();
    }

    /** The client's {@linkplain ClientInfo#host trusted IP address}; empty if its member has not reported it. */
    public String host() {
        return info.host();
    }

    /** The client's library and its version, or empty. */
    public String library() {
        return info.sdk();
    }

    /** A short grace period that the client's user has set, which no mass disconnect prolongs; otherwise null. */
    public final @Nullable Long chosenGraceMs() {
        return chosenGraceMs;
    }

    /** A user who asks for more than the default does not want early evictions, so such a value sets no limit. */
    public final void chosenGraceMs(@Nullable Long chosen) {
        chosenGraceMs = chosen == null || chosen > EvictionRule.DEFAULT_GRACE_MS ? null : chosen;
    }

    /** The period in which the client is missing now, or null. */
    public final @Nullable Absence absence() {
        return absence;
    }

    /** Begins an absence or, with null, ends it. */
    public final synchronized void absence(@Nullable Absence present) {
        absence = present;
    }

    /** Marks the client's instances as being probed. Returns false if they are marked already. */
    public final synchronized boolean startReachabilityTest() {
        if (reachability.state() == Reachability.State.TESTING) {
            return false;
        }
        reachability = Reachability.of(Reachability.State.TESTING, reachability.accepted());
        return true;
    }

    /** When the client last sent something, on the server's monotonic clock. */
    public final long lastActiveMs() {
        return lastActiveMs;
    }

    /** Records that the client has sent something, at a time on the server's monotonic clock. */
    public final void touch(long nowMs) {
        lastActiveMs = nowMs;
    }

    /**
     * Adds a registration.
     *
     * @param bytes the estimated memory that it uses
     * @return false if the client has ended; nothing was added
     */
    public final synchronized boolean add(ClientRegistration registration, long bytes) {
        if (closed) {
            return false;
        }
        ClientRegistration next = lastAdded;
        registration.next = next;
        if (next != null) {
            next.previous = registration;
        }
        lastAdded = registration;
        String app = registrationCount < MAX_OWN ? registration.application() : "";
        if (registrationCount == 0 || app.compareTo(registeredApp) < 0) {
            registeredApp = app;
        }
        count(1, bytes);
        return true;
    }

    /** Removes a registration that {@link #add} has added with the same number of bytes. */
    public final synchronized void remove(ClientRegistration registration, long bytes) {
        ClientRegistration previous = registration.previous;
        ClientRegistration next = registration.next;
        if (previous != null) {
            previous.next = next;
        } else {
            assert lastAdded == registration : "not added, or removed twice";
            lastAdded = next;
        }
        if (next != null) {
            next.previous = previous;
        }
        registration.previous = null;
        registration.next = null;
        count(-1, -bytes);
    }

    private synchronized void count(int more, long bytes) {
        registrationCount += more;
        registrationBytes += bytes;
        PrincipalUsage ofPrincipal = usage;
        if (ofPrincipal != null) {
            ofPrincipal.addRegistrations(more, bytes);
        }
    }

    /** What all clients of this client's principal use together, or null if the client counts toward no quota. */
    public final @Nullable PrincipalUsage usage() {
        return usage;
    }

    /** Moves the counts of the client's registrations and subscriptions to another principal's quota. */
    final synchronized void usage(PrincipalUsage newUsage) {
        PrincipalUsage former = usage;
        if (former != null) {
            former.addRegistrations(-registrationCount, -registrationBytes);
            former.addSubscriptions(-subscriptions);
            former.addHeldBytes(-ownBytes - subscriptionBytes);
        }
        newUsage.addRegistrations(registrationCount, registrationBytes);
        newUsage.addSubscriptions(subscriptions);
        newUsage.addHeldBytes(ownBytes + subscriptionBytes);
        usage = newUsage;
    }

    /** The memory of a client with this description, without registrations and subscriptions; by estimate. */
    static long bytes(ClientInfo info) {
        return BYTES
                + Budget.bytes(info.app(), info.sdk())
                + (info.labels().isEmpty() ? 0 : Budget.bytes(info.labels()));
    }

    /** Charges the client's principal for the client itself, with its present description, unless it has ended. */
    final synchronized void updateOwnBytes() {
        long next = closed ? 0 : bytes(info);
        PrincipalUsage ofPrincipal = usage;
        if (ofPrincipal != null) {
            ofPrincipal.addHeldBytes(next - ownBytes);
        }
        ownBytes = next;
    }

    /** All registrations, as a copy in no order. */
    public final synchronized List<ClientRegistration> registrations() {
        List<ClientRegistration> all = new ArrayList<>(registrationCount);
        for (ClientRegistration each = lastAdded; each != null; each = each.next) {
            all.add(each);
        }
        return all;
    }

    public final synchronized int registrationCount() {
        return registrationCount;
    }

    /** The estimated memory of all registrations. */
    public final long registrationBytes() {
        return registrationBytes;
    }

    public final int subscriptionCount() {
        return subscriptions + implicitSubscriptions;
    }

    /**
     * Counts subscriptions and their memory for the client and its principal. Negative numbers subtract.
     *
     * @param implicit those that the client library has made on its own
     */
    public final synchronized void addSubscriptions(int explicit, int implicit, long bytes) {
        subscriptions += explicit;
        implicitSubscriptions += implicit;
        subscriptionBytes += bytes;
        PrincipalUsage ofPrincipal = usage;
        if (ofPrincipal != null) {
            ofPrincipal.addSubscriptions(explicit);
            ofPrincipal.addHeldBytes(bytes);
        }
    }

    /**
     * Ends the client: it can register nothing more.
     *
     * @return whether this call ended it; of several calls, one does
     */
    synchronized boolean close() {
        boolean isFirst = !closed;
        closed = true;
        return isFirst;
    }

    /** Records activity, so that {@link #closeIfIdle} keeps the client. Returns false if it has already ended. */
    final synchronized boolean stayOpen(long nowMs) {
        if (!closed) {
            lastActiveMs = nowMs;
        }
        return !closed;
    }

    /** Whether the client has ended. Its registrations may stay a little longer. */
    public final synchronized boolean isClosed() {
        return closed;
    }

    /** Ends the client if it has registered nothing and has sent nothing for {@code idleMs}. */
    final synchronized boolean closeIfIdle(long nowMs, long idleMs) {
        if (closed || registrationCount > 0 || nowMs - lastActiveMs < idleMs) {
            return false;
        }
        closed = true;
        return true;
    }

    @Override
    public final String toString() {
        return id;
    }
}
