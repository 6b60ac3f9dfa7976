// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import io.roster.server.outcome.RegistryException;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clients of this server. A client ends only once, even if several events end it at the same moment; its
 * registrations are then released. Thread: any.
 */
public final class ClientManager {

    /** The protocol of the clients that own persistent instances. */
    public static final String PERSISTENT_PROTOCOL = "persistent";

    /** The description of clients that only own persistent instances; their ids contain their addresses. */
    private static final ClientInfo PERSISTENT = new ClientInfo(PERSISTENT_PROTOCOL, "", "", "", "", Map.of(), 0);

    private static final Logger log = LoggerFactory.getLogger(ClientManager.class);

    /** How long an idle {@link IpPortBasedClient} without registrations is kept. */
    static final long IDLE_MS = 30_000;

    /** How often {@link #removeIdleAddresses} should be called. */
    public static final long IDLE_CHECK_MS = 500;

    /** Clients checked by one call of {@link #removeIdleAddresses}: a million at once would block a loop for 0.3 s. */
    private static final int CHECKED_AT_ONCE = 2_000;

    private static final int SESSION_BYTES = 16;

    private final ConcurrentNavigableMap<String, Client> clients = new ConcurrentSkipListMap<>();

    /** The clients that another stream can take over; not more than {@link #clients}. */
    private final ConcurrentMap<SessionHash, ConnectionBasedClient> sessions = new ConcurrentHashMap<>();

    /** Where {@link #removeIdleAddresses} continues; confined to its loop. */
    private String lastChecked = "";

    private final LongAdder connects = new LongAdder();
    private final SecureRandom random = new SecureRandom();
    private final int maxClients;

    /** The number of clients that only own persistent instances. */
    private final AtomicInteger persistentCount = new AtomicInteger();

    private final BiConsumer<Client, CloseReason> release;

    private final PrincipalUsages usages;
    private final ClientsElsewhere elsewhere;
    private final GracePeriods gracePeriods;
    private final AtomicReference<Situation> situation = new AtomicReference<>(Situation.STARTING);
    private final LongSupplier clockMs;

    /**
     * Creates a manager without clients.
     *
     * @param maxClients how many clients there may be at once
     * @param release removes the registrations of an ended client; must not block
     * @param missing watches the clients whose streams have broken
     * @param pauses gives clients time to reconnect after a process pause of the server
     * @param usages counts what the clients of each principal use
     * @param clockMs the server's monotonic clock
     */
    public ClientManager(
            int maxClients,
            BiConsumer<Client, CloseReason> release,
            GracePeriods.Listener missing,
            PauseDetector pauses,
            PrincipalUsages usages,
            LongSupplier clockMs) {
        this.maxClients = maxClients;
        this.release = release;
        this.gracePeriods = new GracePeriods(this, pauses, missing);
        this.elsewhere = new ClientsElsewhere(missing);
        this.usages = usages;
        this.clockMs = clockMs;
    }

    /**
     * Adds a new client.
     *
     * @return false if there are too many clients, or one with this id
     */
    public boolean open(ConnectionBasedClient client) {
        if (!add(client)) {
            return false;
        }
        connects.increment();
        log.info(
                ClientNetwork.logMarker(client.info().address()),
                "client {} connected over {} from {} (app {}, sdk {})",
                client.id(),
                client.info().protocol(),
                client.info().address(),
                client.info().app(),
                client.info().sdk());
        return true;
    }

    /**
     * Opens a client that only subscribes.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if there are too many clients
     */
    public ConnectionBasedClient openSubscriber(String id, ClientInfo info) {
        ConnectionBasedClient client = new ConnectionBasedClient(id, info, clockMs.getAsLong());
        if (!open(client)) {
            throw tooMany(info.principal());
        }
        return client;
    }

    /**
     * Creates the RESOURCE_EXHAUSTED error for a rejected client. It names the limit that was reached: the principal's
     * quota, {@code max-clients} or the memory.
     *
     * @param principal the name of the client's principal, or empty
     */
    public RegistryException tooMany(String principal) {
        PrincipalUsage usage = usages.of(principal);
        if (usage.clients() >= usage.quota().clients()) {
            return RegistryException.exhausted(
                    "clients of " + principal, usage.quota().clients(), "raise principal-share");
        }
        return count() >= maxClients
                ? RegistryException.exhausted("max-clients", maxClients, "raise the limit")
                : usages.heap().rejection(principal);
    }

    /** Adds a client; false if there are too many, or one with this id. */
    private boolean add(ConnectionBasedClient client) {
        PrincipalUsage usage = usages.of(client.info().principal());
        return hasRoomFor(client.info()) && usage.addClient() && addCounted(client, usage);
    }

    /** Adds a client from the registry snapshot, ignoring the limits. Returns false if its ID is in use. */
    public boolean restore(ConnectionBasedClient client) {
        PrincipalUsage usage = usages.of(client.info().principal());
        usage.countClient();
        return addCounted(client, usage);
    }

    private boolean addCounted(ConnectionBasedClient client, PrincipalUsage usage) {
        if (clients.putIfAbsent(client.id(), client) != null) {
            usage.removeClient();
            return false;
        }
        client.usage(usage);
        client.updateOwnBytes();
        if (client.session() != null) {
            sessions.put(client.session(), client);
        }
        return true;
    }

    /**
     * Finds or creates the client that owns the leases of an address, and records it as active.
     *
     * @param id see {@link IpPortBasedClient#idOf}
     * @return null if there are too many clients
     */
    public @Nullable IpPortBasedClient ipPort(String id, ClientInfo info, long nowMs) {
        return ipPort(id, info, nowMs, true);
    }

    /** Finds or creates the client of an address from the registry snapshot, ignoring the limits. */
    public IpPortBasedClient restoredIpPort(String id, ClientInfo info, long nowMs) {
        IpPortBasedClient client = Objects.requireNonNull(ipPort(id, info, nowMs, false));
        client.absence(new Absence(EvictionRule.Cause.RESTORED, nowMs));
        return client;
    }

    private @Nullable IpPortBasedClient ipPort(String id, ClientInfo info, long nowMs, boolean isLimited) {
        Client present = clients.get(id);
        while (present == null || !present.stayOpen(nowMs)) {
            if (present != null) {
                // It has just ended because it was idle.
                clients.remove(id, present);
            }
            PrincipalUsage usage = usages.of(info.principal());
            if (!isLimited) {
                usage.countClient();
            } else if (!hasRoomFor(info) || !usage.addClient()) {
                return null;
            }
            IpPortBasedClient created = new IpPortBasedClient(id, info, nowMs);
            created.usage(usage);
            present = clients.putIfAbsent(id, created);
            if (present == null) {
                created.updateOwnBytes();
                connects.increment();
                return created;
            }
            usage.removeClient();
        }
        return (IpPortBasedClient) present;
    }

    /**
     * Finds or creates the client that owns the persistent instances of an address. It represents stored data rather
     * than a running application, so it does not count toward the client limits.
     *
     * @param id see {@link IpPortBasedClient#idOfPersistent}
     */
    public IpPortBasedClient persistent(String id, long nowMs) {
        Client present = clients.get(id);
        while (present == null || !present.stayOpen(nowMs)) {
            if (present != null) {
                removePersistent(present);
            }
            IpPortBasedClient created = new IpPortBasedClient(id, PERSISTENT, nowMs);
            present = clients.putIfAbsent(id, created);
            if (present == null) {
                persistentCount.incrementAndGet();
                return created;
            }
        }
        return (IpPortBasedClient) present;
    }

    private void removePersistent(Client client) {
        if (clients.remove(client.id(), client)) {
            persistentCount.decrementAndGet();
        }
    }

    private boolean hasRoomFor(ClientInfo info) {
        return count() < maxClients && usages.heap().fits(info.principal(), Client.bytes(info));
    }

    /** What the clients of each principal use. */
    public PrincipalUsages usages() {
        return usages;
    }

    /**
     * Finds a client by its ID, or returns null. If this server has no such client with registrations, the result may
     * be a {@link RemoteClient}.
     */
    public @Nullable Client find(String id) {
        Client client = clients.get(id);
        return client == null || client.registrationCount() == 0 ? elsewhere.find(id, client) : client;
    }

    /** The replicas of the clients that are connected to other members. */
    public ClientsElsewhere elsewhere() {
        return elsewhere;
    }

    /** The grace periods of the clients whose streams have broken. */
    public GracePeriods gracePeriods() {
        return gracePeriods;
    }

    /** This server's present situation. */
    public Situation situation() {
        return Objects.requireNonNull(situation.get());
    }

    public void changeSituation(UnaryOperator<Situation> change) {
        situation.updateAndGet(change);
    }

    /** Generates a random session ID that cannot be guessed. */
    public byte[] newSession() {
        byte[] id = new byte[SESSION_BYTES];
        random.nextBytes(id);
        return id;
    }

    /**
     * Resumes a session on a new stream. Ends the client's previous stream, which may have broken unnoticed.
     *
     * @param gracePeriodMs how long the client may be without a stream from now on
     * @param then runs, on any thread, when no message of the earlier stream can take effect any more; may run at once
     * @return the client, or null if there is none with this session
     */
    public @Nullable ConnectionBasedClient takeOver(
            SessionHash session, ClientStream stream, ClientInfo info, long gracePeriodMs, Runnable then) {
        ConnectionBasedClient client = sessions.get(session);
        if (client == null || !client.takeOver(stream, info, gracePeriodMs, clockMs.getAsLong(), then)) {
            return null;
        }
        usages.identify(client, info.principal());
        client.updateOwnBytes();
        connects.increment();
        log.info(ClientNetwork.logMarker(info.address()), "client {} reconnected from {}", client.id(), info.address());
        return client;
    }

    /**
     * Takes over a client whose session belongs to another server of the cluster. Its registrations still belong to
     * that server: see {@link #elsewhere}.
     *
     * @return null if no other server has a client with this session, or if {@link #open} rejects the client
     */
    public @Nullable ConnectionBasedClient adopt(
            SessionHash session, ClientStream stream, ClientInfo info, long nowMs, long gracePeriodMs) {
        List<RemoteClient> former = elsewhere.of(session);
        if (former.isEmpty()) {
            return null;
        }
        ConnectionBasedClient client =
                new ConnectionBasedClient(former.get(0).id(), info, nowMs, session, stream, gracePeriodMs);
        return open(client) ? client : null;
    }

    /**
     * The highest {@linkplain Client#sessionNumber session number} that this session is known to have had at any
     * member.
     */
    public int highestNumber(SessionHash session) {
        ConnectionBasedClient own = sessions.get(session);
        return elsewhere.of(session).stream()
                .flatMap(remote -> remote.registrations().stream())
                .mapToInt(ClientRegistration::sessionNumber)
                .reduce(own == null ? 0 : own.highestNumber(), Math::max);
    }

    /**
     * Gives a client that was taken over its next session number.
     *
     * @param requested the number that the client has chosen, or 0 for one above {@link #highestNumber}
     */
    public void renumber(ConnectionBasedClient client, int requested) {
        int highest = highestNumber(Objects.requireNonNull(client.session()));
        client.sessionNumber(requested != 0 ? requested : Math.min(Math.max(highest, 1), Integer.MAX_VALUE - 1) + 1);
    }

    /** Ends a client and releases what it has registered. Calling it again has no effect. */
    public void close(Client client, CloseReason reason, String message) {
        if (client.close()) {
            release(client, reason, message);
        }
    }

    /** Ends a client that has closed its stream. Has no effect if the client has another stream. */
    public void onStreamClosed(ConnectionBasedClient client, ClientStream stream, String message) {
        if (client.closeWith(stream)) {
            release(client, CloseReason.GRACEFUL, message);
        }
    }

    /**
     * Ends a missing client, and leaves its registrations to the caller. May be repeated with another reason.
     *
     * @return false if the client has returned
     */
    public boolean endMissing(Client client, Absence absence, CloseReason reason, String message) {
        boolean isFirst;
        synchronized (client) {
            if (client.absence() != absence) {
                return false;
            }
            isFirst = client.close();
        }
        client.ending(reason);
        if (isFirst) {
            remove(client, message);
        }
        return true;
    }

    /** Releases what an ended client has registered. */
    void release(Client client, CloseReason reason, String message) {
        client.ending(reason);
        remove(client, message);
        release.accept(client, reason);
    }

    private void remove(Client client, String message) {
        clients.remove(client.id(), client);
        forget(client);
        if (client instanceof ConnectionBasedClient stream && stream.session() != null) {
            sessions.remove(stream.session(), stream);
        }
        log.info(
                ClientNetwork.logMarker(client.info().address()),
                "client {} was removed: {}; registrations: {}",
                client.id(),
                message,
                client.registrationCount());
    }

    private static void forget(Client client) {
        client.updateOwnBytes();
        PrincipalUsage usage = client.usage();
        if (usage != null) {
            usage.removeClient();
        }
    }

    /**
     * Removes each {@link IpPortBasedClient} that has no registrations and has been idle for 30 s. Checks
     * {@value #CHECKED_AT_ONCE} clients, and the following ones when called again. Must always be called on the same
     * loop.
     */
    public void removeIdleAddresses(long nowMs) {
        int left = CHECKED_AT_ONCE;
        for (Client client : after(lastChecked)) {
            if (left-- == 0) {
                return;
            }
            lastChecked = client.id();
            if (client instanceof IpPortBasedClient address && client.registrationCount() == 0) {
                if (client.closeIfIdle(nowMs, IDLE_MS)) {
                    removeIdle(address);
                }
            }
        }
        lastChecked = "";
    }

    private void removeIdle(IpPortBasedClient client) {
        if (client.isEphemeral()) {
            clients.remove(client.id(), client);
            forget(client);
        } else {
            removePersistent(client);
        }
    }

    /** A live view of this server's clients whose IDs sort after {@code id}, in that order. An empty ID selects all. */
    public Collection<Client> after(String id) {
        return clients.tailMap(id, false).values();
    }

    /** How many times a client has connected or reconnected since the server started. */
    public long connectCount() {
        return connects.sum();
    }

    /** How many clients there are, without the owners of persistent instances, which every member has. */
    public int count() {
        return Math.max(0, clients.size() - persistentCount.get());
    }
}
