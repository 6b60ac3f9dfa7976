// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.Absence;
import io.roster.server.client.Client;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.ClientRegistration;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.client.EvictionRule;
import io.roster.server.client.EvictionRule.Verdict;
import io.roster.server.client.RemoteClient;
import io.roster.server.client.RemoteClients;
import io.roster.server.core.command.ClientAction;
import io.roster.server.core.command.TrafficRecord;
import io.roster.server.core.model.AddressRules;
import io.roster.server.core.model.Digest;
import io.roster.server.core.model.EurekaFields;
import io.roster.server.core.model.Health;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Lease;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.core.model.StampClock;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A claim: one client states that one instance serves one service. Several clients may claim the same instance;
 * consumers see the newest claim.
 *
 * <p>Thread: any for the values given at construction; the flags and the link to the next older claim belong to the
 * shard's loop.
 */
public final class Registration extends ClientRegistration implements ClientAction {

    static final long NOT_ARRIVED = Long.MAX_VALUE;

    private final ServiceState state;
    private final Client client;
    private final Instance instance;
    private final HeartbeatLimits limits;
    private final @Nullable Lease lease;
    private final long stamp;

    /** The name that its client had sent by then. Held drains match it, so it must not change. */
    private final String clientApp;

    /** See {@link InstanceFacts#otherKeys}. Written by the loop; the list is immutable. */
    private List<InstanceKey> otherKeys;

    /** Since when this server has had its instance without a break, on the monotonic clock. Set once, when it is added. */
    long arrivedMs = NOT_ARRIVED;

    /** See {@link InstanceFacts#inTrafficSinceMs}. */
    long inTrafficSinceMs;

    /** Whether that time was decided elsewhere, so that entering this server's list does not set it. */
    boolean isSinceGiven;

    /** See {@link Instance#startingPercent}. Only {@link SlowStarts} sets it. */
    byte startingPercent;

    private boolean timedOut;
    private boolean held;
    private boolean failing;

    /** See {@link #isOverdue}. */
    boolean hasOverdueLease;

    /** Whether {@link #renewedMs} is the time of a reconnect. */
    private boolean reconnected;

    /** The latest decision about its lease; null while heartbeats arrive. */
    @Nullable
    Verdict leaseVerdict;

    /** Whether a probe runs because its heartbeats are missing. */
    boolean isProbed;

    /** When this claim got a heartbeat of its own; heartbeats of its stream only renew the shared lease. */
    private long renewedMs = Long.MIN_VALUE;

    /** Whether the saved state may have it, or one of its client with the same values. */
    boolean isSaved;

    /** Whether it has changed since it was passed to the journal. Only {@link UnsavedInstances} uses it. */
    boolean awaitsJournal;

    /** Written by the loop. */
    private volatile boolean wasReplaced;

    /** The next older claim of the same instance. */
    @Nullable
    Registration older;

    /**
     * @param stamp see {@link StampClock}
     */
    Registration(
            ServiceState state,
            Client client,
            Instance instance,
            @Nullable Lease lease,
            HeartbeatLimits limits,
            int sessionNumber,
            long stamp) {
        super(sessionNumber);
        this.stamp = stamp;
        this.state = state;
        this.client = client;
        this.instance = instance;
        this.lease = lease;
        this.limits = limits;
        this.clientApp = client.info().app();
        InstanceKey sent = sent().key();
        this.otherKeys = withSharedPort(sent.equals(instance.key()) ? List.of() : List.of(sent));
    }

    /** The registrations of a client, as a copy in no order. Any thread. */
    public static List<Registration> of(Client client) {
        return client.registrations().stream().map(Registration.class::cast).toList();
    }

    /** The estimated memory that it uses; always the same. */
    long bytes() {
        return MemoryLimits.of(instance);
    }

    public ServiceName service() {
        return state.name();
    }

    public Client client() {
        return client;
    }

    /** The instance as its client has sent it. */
    public Instance sent() {
        return AddressRules.registered(instance);
    }

    /** See {@link InstanceFacts#otherKeys}. */
    public List<InstanceKey> otherKeys() {
        return otherKeys;
    }

    /** Whether one of its keys has this address, in any spelling. */
    public boolean isAt(String ip, int port) {
        return instance.key().isAt(ip, port)
                || (!otherKeys.isEmpty() && otherKeys.stream().anyMatch(key -> key.isAt(ip, port)));
    }

    /** Whether one of its keys has exactly this string as its host. */
    public boolean hasSpelling(String ip) {
        return Aliases.keys(this).anyMatch(key -> key.ip().equals(ip));
    }

    /** The application that drains select it by. */
    String selectedApp() {
        return ClientInfo.isAppName(clientApp) ? clientApp : application();
    }

    /** What other servers and the next run must know; null if neither slow starts nor earlier addresses matter. */
    public @Nullable TrafficRecord traffic() {
        if (otherKeys.isEmpty() && !state.list().hasSlowStarts()) {
            return null;
        }
        InstanceKey sent = sent().key();
        return new TrafficRecord(
                inTrafficSinceMs,
                otherKeys.stream()
                        .filter(key -> !key.equals(sent) && key.port() == sent.port())
                        .map(InstanceKey::ip)
                        .toList());
    }

    /** Takes what was decided elsewhere. For a claim that was added, use {@link ServiceState#setTraffic}. */
    void traffic(TrafficRecord given) {
        InstanceKey key = instance.key();
        inTrafficSinceMs = given.inTrafficSinceMs();
        isSinceGiven = true;
        otherKeys = withSharedPort(Stream.concat(Stream.of(sent().key().ip()), given.formerIps().stream())
                .distinct()
                .filter(ip -> !ip.equals(key.ip()))
                .map(ip -> new InstanceKey(ip, key.port(), key.cluster()))
                .toList());
    }

    /** A Eureka instance that is listed at its plain port keeps its secure port as a name. */
    private List<InstanceKey> withSharedPort(List<InstanceKey> others) {
        EurekaFields fields = instance.eureka();
        InstanceKey own = instance.key();
        if (fields == null || fields.mainPort() == own.port()) {
            return others;
        }
        return Stream.concat(
                        others.stream(),
                        Stream.concat(Stream.of(own), others.stream())
                                .map(key -> new InstanceKey(key.ip(), fields.mainPort(), key.cluster())))
                .distinct()
                .toList();
    }

    void copyHealth(Registration other) {
        timedOut = other.timedOut;
        failing = other.failing;
        renewedMs = other.renewedMs;
        reconnected = other.reconnected;
    }

    /** Goes on where another claim of the same instance is. Called before it is added. */
    void succeed(Registration earlier) {
        if (!isSinceGiven) {
            inTrafficSinceMs = earlier.inTrafficSinceMs;
            if (!earlier.otherKeys.isEmpty() && earlier.sent().key().equals(sent().key())) {
                otherKeys = withSharedPort(earlier.otherKeys);
            }
        }
    }

    /** The registered values at the address that consumers see, without the effect of health and overrides. */
    public Instance instance() {
        return instance;
    }

    /** Dubbo writes its application into the metadata; others name their service after it. */
    @Override
    public String application() {
        return instance().metadata().getOrDefault("application", service().name());
    }

    public HeartbeatLimits limits() {
        return limits;
    }

    /** Orders the registrations of an instance on all servers of a cluster: the highest is the newest. */
    @Override
    public long stamp() {
        return stamp;
    }

    /** Whether it replaces another one of the same instance; all servers of a cluster decide alike. A copy replaces only copies. */
    boolean isNewerThan(Registration other) {
        boolean isCopy = MigrationMarks.isCopy(instance);
        if (isCopy != MigrationMarks.isCopy(other.instance)) {
            return !isCopy;
        }
        return stamp == other.stamp ? client.id().compareTo(other.client.id()) > 0 : stamp > other.stamp;
    }

    /** The lease that heartbeats renew, or null if the client's stream keeps the registration alive. */
    public @Nullable Lease lease() {
        return lease;
    }

    /** Whether heartbeats keep the registration. That of another server's client has no lease here. */
    public boolean isLeased() {
        return lease != null || (client instanceof RemoteClient remote && remote.isLeased());
    }

    /** Records a heartbeat for this claim alone; other claims may share the lease. */
    void renew(long nowMs) {
        renewedMs = nowMs;
        reconnected = false;
        if (lease != null) {
            lease.confirmReturn();
        }
    }

    /** It continues a registration with another server, or with an earlier run of this one. */
    void onReconnect(long nowMs) {
        if (client instanceof ConnectionBasedClient stream) {
            stream.onReconnect(nowMs);
        } else if (lease != null) {
            renewedMs = nowMs;
            reconnected = true;
        }
    }

    /** Whether it has a lease whose client has not returned yet, or has not sent heartbeats for long since then. */
    boolean isReconnecting() {
        return lease != null
                && (lease.isAwaited() || (reconnected && lease.lastHeartbeatMs() - renewedMs < EvictionRule.STEADY_MS));
    }

    /** When the last heartbeat for this claim came, on the server's monotonic clock. Only for claims with a lease. */
    public long lastHeartbeatMs() {
        return lease == null ? renewedMs : Math.max(renewedMs, lease.lastHeartbeatMs());
    }

    /** Whether it was restored from a snapshot and its client has not returned yet. */
    public boolean isAwaitingReturn() {
        return lease != null
                ? lease.isAwaited()
                : client instanceof ConnectionBasedClient stream && stream.isAwaitingReturn();
    }

    /** Identifies the registration and its health; the same on all servers of a cluster. */
    long digest() {
        long ofHealth = (timedOut ? 1L : 0) + (failing ? 2L : 0);
        return Digest.mix(stamp ^ ofHealth << 62);
    }

    ServiceState state() {
        return state;
    }

    /** Whether an operator has set values of the instance. */
    private boolean isOverridden() {
        return state.controls().overrideOf(this) != null;
    }

    /** False if it has no health check. This is cheaper than finding its check. */
    public boolean mayHaveCheck() {
        return instance.isPersistent()
                || instance.metadata().containsKey(HealthCheck.KEY)
                || settings().hasCheck()
                || isOverridden();
    }

    /** What operators have set for its service. Any thread. */
    public ServiceSettings settings() {
        return state.settings();
    }

    /** Whether its client belongs to another server of the cluster. */
    public boolean isRemote() {
        return client instanceof RemoteClient;
    }

    /** Whether its client belongs to another server that is connected. */
    public boolean isElsewhere() {
        return client instanceof RemoteClient remote && remote.home().isConnected();
    }

    boolean isOf(RemoteClients home) {
        return client() instanceof RemoteClient remote && remote.home() == home;
    }

    /** Whether its client belongs to another server that is lost. */
    boolean isOrphan() {
        return client() instanceof RemoteClient remote && !remote.home().isConnected();
    }

    /** Whether its client has lost its stream or its server, has missed its heartbeats, or has not returned after a restart. */
    boolean isMissing() {
        if (!isAlive() || hasOverdueLease || isAwaitingReturn()) {
            return true;
        }
        if (client instanceof RemoteClient remote) {
            return isOrphan() || remote.isReportedMissing();
        }
        return client instanceof ConnectionBasedClient && client.absence() != null;
    }

    /** Whether its client has no session and has lost its connection, so that it can return only with another id. */
    public boolean isAbandoned() {
        if (client instanceof ConnectionBasedClient stream) {
            return stream.session() == null && (stream.isClosed() || stream.disconnectedAtMs() != null);
        }
        return isOrphan() && isRemoteStreamWithoutSession();
    }

    /** Whether it is abandoned, or another server may know that it is. */
    boolean mayBeAbandoned() {
        return isAbandoned() || isRemoteStreamWithoutSession();
    }

    private boolean isRemoteStreamWithoutSession() {
        return client instanceof RemoteClient remote && !remote.isLeased() && remote.session() == null;
    }

    /** Whether this server sends it to the other servers. They receive persistent instances through the durable log. */
    public boolean isOwn() {
        return !isRemote() && !instance().isPersistent();
    }

    public Health health() {
        return Health.of(instance.isHealthy(), timedOut, failing);
    }

    /** Whether heartbeats are missing for so long that it counts as unhealthy. */
    public boolean isTimedOut() {
        return timedOut;
    }

    void timedOut(boolean isTimedOut) {
        timedOut = isTimedOut;
    }

    /** Whether the server's health check of the instance fails. */
    public boolean isFailing() {
        return failing;
    }

    void failing(boolean isFailing) {
        failing = isFailing;
    }

    /** Why it stays although its client is missing, or null. */
    @Nullable
    Verdict verdict() {
        Absence absence = client.absence();
        return leaseVerdict != null || absence == null ? leaseVerdict : absence.verdict();
    }

    /** The check with which crash detection probes it. Any thread. */
    public HealthCheck crashCheck() {
        InstanceOverride override = state.controls().overrideOf(this);
        return HealthCheck.ofLost(settings(), override == null ? instance : override.applyTo(instance));
    }

    /** Whether only a network partition keeps it, in which this server is in the minority. */
    public boolean isOverdue() {
        Absence absence = client.absence();
        return hasOverdueLease || (client instanceof ConnectionBasedClient && absence != null && absence.isOverdue());
    }

    @Override
    public boolean wasReplaced() {
        return wasReplaced;
    }

    void onNewer(Registration newer) {
        if (!newer.client.id().equals(client.id())) {
            wasReplaced = true;
        }
    }

    /** Whether self-preservation holds its removal back. */
    boolean isHeld() {
        return held;
    }

    void held(boolean isHeld) {
        held = isHeld;
    }

    /** Whether its client is alive as far as is known. */
    boolean isAlive() {
        return !timedOut && !held;
    }

    @Override
    protected void onClientIdentityChanged() {
        state.onClientIdentityChanged(this);
    }
}
