// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.eviction;

import io.roster.server.client.Absence;
import io.roster.server.client.Client;
import io.roster.server.client.ClientManager;
import io.roster.server.client.CloseReason;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.client.EvictionRule;
import io.roster.server.client.EvictionRule.Cause;
import io.roster.server.client.EvictionRule.Kind;
import io.roster.server.client.EvictionRule.Ports;
import io.roster.server.client.EvictionRule.Reason;
import io.roster.server.client.EvictionRule.Verdict;
import io.roster.server.client.IpPortBasedClient;
import io.roster.server.client.RemoteClient;
import io.roster.server.client.Situation;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.TakenAddresses;
import io.roster.server.health.probe.ActiveChecks;
import io.roster.server.health.probe.ClientAddresses;
import io.roster.server.loop.EventLoop;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches each client whose stream broke, whose member was lost, or that was restored, until it returns or has no
 * instances left. It probes the client, asks the {@link EvictionRule}, and carries out the verdict. Confined to the
 * first loop, except where a method says otherwise.
 */
public final class MissingClients {

    /** How often {@link #check} should be called. */
    public static final long CHECK_MS = 500;

    /** Clients and registrations in one slice: evicting them takes about a millisecond. */
    private static final int SLICE = 1_000;

    /** The system closes the sockets of a crashed process one after the other. */
    private static final long SOCKETS_CLOSED_MS = 30;

    /** A client that returns or is found to have crashed within this time is no part of a mass disconnect. */
    private static final long COUNTED_AFTER_MS = 250;

    /** The same when a server has gone away, so that all its clients are missing for the time of a normal reconnect. */
    private static final long RECONNECT_MS = 8_000;

    private static final long PROBE_MS = 2_000;

    /** How long a port that was never seen open counts as open while its first probe waits for its turn. */
    private static final long FIRST_PROBE_MS = 5_000;

    private static final Logger log = LoggerFactory.getLogger(MissingClients.class);

    private final Registry registry;
    private final ClientManager clients;
    private final ActiveChecks probes;
    private final EvictionRule rule;
    private final BooleanSupplier isStartupEndedEarly;
    private final Consumer<Client> onCrashed;
    private final EventLoop loop;
    private final MassDisconnects massDisconnects;
    private final TakenAddresses taken;

    /** The clients of a lost member are in the order of their IDs, so that self-preservation holds the same everywhere. */
    private final Map<Client, MissingClient> missing = new LinkedHashMap<>();

    private boolean isChecking;
    private int awaited;
    private long returned;
    private volatile boolean isStopped;

    /**
     * Creates an object that watches no client yet.
     *
     * @param isStartupEndedEarly whether an operator has ended the startup grace
     * @param onCrashed gets each client that has ended because its process has crashed
     */
    public MissingClients(
            Registry registry,
            ClientManager clients,
            ActiveChecks probes,
            EvictionRule rule,
            BooleanSupplier isStartupEndedEarly,
            Consumer<Client> onCrashed) {
        this.registry = registry;
        this.clients = clients;
        this.probes = probes;
        this.rule = rule;
        this.isStartupEndedEarly = isStartupEndedEarly;
        this.onCrashed = onCrashed;
        this.loop = registry.shards().get(0).loop();
        this.massDisconnects = new MassDisconnects(registry);
        this.taken = new TakenAddresses(registry);
    }

    /** Begins to watch the restored clients, when they can return. */
    public void awaitRestored() {
        loop.forEachInSlices(
                clients.after("").iterator(),
                SLICE,
                client -> {
                    Absence absence = client.absence();
                    if (absence != null && absence.cause() == Cause.RESTORED) {
                        long graceMs = client instanceof ConnectionBasedClient stream ? stream.gracePeriodMs() : 0;

                        watch(client, absence, graceMs, "it did not reconnect after the restart of the server");
                    }
                },
                () -> {});
    }

    /** How many restored clients have neither returned nor been evicted. */
    public int awaited() {
        return awaited;
    }

    /** How many restored clients have returned, here or at another member. */
    public long returned() {
        return returned;
    }

    /** See {@link io.roster.server.client.GracePeriods.Listener}. Any thread. */
    public void onMissing(Client client, Absence absence, long graceMs, String message) {
        loop.execute(() -> {
            if (client.absence() == absence) {
                MissingClient each = watch(client, absence, graceMs, message);
                if (!each.isReported()) {
                    judge(each);
                    loop.after(SOCKETS_CLOSED_MS, () -> probe(each));
                }
                // A mass disconnect must be recognized within the first grace period, so this does not wait for the
                // next check.
                loop.after(COUNTED_AFTER_MS, () -> checkSafely(each));
            }
        });
    }

    /** Evicts nothing from now on: subscribers must not see the lists shrink because the server stops. Any thread. */
    public void stop() {
        isStopped = true;
    }

    /** Applies the rule to all missing clients, in slices. */
    public void check() {
        if (isChecking) {
            return;
        }
        isChecking = true;
        List<RemoteClient> orphans = new ArrayList<>();
        clients.elsewhere().lost().forEach(home -> orphans.addAll(home.all()));
        loop.forEachInSlices(
                massDisconnects.takeOld(loop.nowMs()).iterator(), SLICE, MassDisconnects.Entry::remove, () -> {});
        loop.forEachInSlices(
                orphans.iterator(),
                SLICE,
                this::watchOrphan,
                () -> loop.inSlices(
                        List.copyOf(missing.values()).iterator(), SLICE, this::checkSafely, () -> isChecking = false));
    }

    private void watchOrphan(RemoteClient client) {
        MissingClient present = missing.get(client);
        if (client.registrationCount() > 0 && (present == null || present.isReported())) {
            long heardMs =
                    Math.min(client.home().heardMs(), present == null ? loop.nowMs() : present.absence.sinceMs());
            Absence absence = new Absence(Cause.MEMBER_LOST, loop.nowMs(), heardMs);
            client.absence(absence);
            watch(
                    client,
                    absence,
                    0,
                    "it did not reconnect after " + client.home().member() + " was lost");
        }
    }

    private MissingClient watch(Client client, Absence absence, long graceMs, String message) {
        MissingClient former = missing.get(client);
        if (former != null) {
            forget(former);
        }
        ClientAddresses addresses =
                new ClientAddresses(client, registry.limits().checked());
        MissingClient added = new MissingClient(client, addresses, absence, graceMs, message, loop.nowMs());
        missing.put(client, added);
        awaited += added.isAwaited ? 1 : 0;
        return added;
    }

    private int checkSafely(MissingClient each) {
        int cost = 1 + each.client.registrationCount();
        try {
            if (missing.get(each.client) == each) {
                checkOne(each);
            }
        } catch (RuntimeException failure) {
            log.error("could not check the missing client {}; continuing with the others", each.client, failure);
        }
        return cost;
    }

    private void checkOne(MissingClient each) {
        if (each.isOver(clients.situation())) {
            forget(each);
            return;
        }
        long countedAfterMs = each.absence.cause() == Cause.STREAM_BROKE ? COUNTED_AFTER_MS : RECONNECT_MS;
        if (each.entry == null
                && !(each.client instanceof IpPortBasedClient)
                && loop.nowMs() - each.watchedMs >= countedAfterMs) {
            each.entry = massDisconnects.add(each.client, loop.nowMs());
            replicate(each);
            if (each.absence.cause() == Cause.STREAM_BROKE) {
                each.entry.pingOtherProviders(loop.nowMs());
            }
        }
        if (each.isAwaited && each.isReplaced()) {
            stopAwaiting(each);
        }
        if (!each.isReported()) {
            probe(each);
            judge(each);
        }
    }

    private void forget(MissingClient each) {
        missing.remove(each.client);
        stopAwaiting(each);
        if (each.entry != null) {
            each.entry.end();
        }
        if (each.client instanceof ConnectionBasedClient) {
            replicate(each);
            clients.endMissing(
                    each.client,
                    each.absence,
                    Objects.requireNonNullElse(each.client.ending(), CloseReason.LOST),
                    each.message);
        } else if (each.client.absence() == each.absence) {
            each.client.absence(null);
        }
        if (each.client instanceof RemoteClient remote) {
            remote.home().removeIfIdle(remote, loop.nowMs());
        }
    }

    private void stopAwaiting(MissingClient each) {
        if (each.isAwaited) {
            each.isAwaited = false;
            awaited--;
            returned += each.ports == Ports.REFUSE ? 0 : 1;
        }
    }

    /** Tells the other members whether a client of this server is missing. */
    private void replicate(MissingClient each) {
        if (each.client instanceof ConnectionBasedClient) {
            registry.onClientChanged(each.client, /* isSaved= */ false);
        }
    }

    private void probe(MissingClient each) {
        if (loop.nowMs() < each.nextProbeMs
                || loop.nowMs() - each.watchedMs < SOCKETS_CLOSED_MS
                || !each.needsProbe()) {
            return;
        }
        if (probes.probeMissing(each.addresses, ports -> onProbed(each, ports))) {
            each.nextProbeMs = Long.MAX_VALUE;
            // Not with the first probe: a client that runs has usually reconnected before the second one.
            if (each.ports != null && each.kind != Kind.LEASE && each.isMassDisconnect()) {
                taken.ask(each.client, each.absence.heardMs(), () -> each.isTaken = true);
            }
        } else {
            each.ports = null;
        }
    }

    private void onProbed(MissingClient each, Ports ports) {
        each.nextProbeMs = loop.nowMs() + PROBE_MS;
        if (ports != each.ports) {
            each.ports = ports;
            each.portsSinceMs = loop.nowMs();
            judge(each);
        }
    }

    private Ports portsOf(MissingClient each) {
        if (each.ports != null) {
            return each.ports;
        }
        boolean mayBeOpen = each.hasAccepted() || loop.nowMs() - each.watchedMs < FIRST_PROBE_MS;
        return mayBeOpen && each.needsProbe() && probes.canProbe(each.addresses) ? Ports.ACCEPT : Ports.UNKNOWN;
    }

    private void judge(MissingClient each) {
        Situation member = clients.situation();
        if (isStopped || each.isOver(member)) {
            return;
        }
        long nowMs = loop.nowMs();
        if (member.isInMinority()) {
            each.portsSinceMs = nowMs;
        }
        boolean isAfterPause = clients.gracePeriods().isAfterPause(loop);
        Ports ports = portsOf(each);
        boolean isFixed = each.absence.cause() == Cause.RESTORED && isStartupEndedEarly.getAsBoolean();
        boolean isReplaced = each.isReplaced();
        Function<@Nullable HeartbeatLimits, Verdict> decide = lease -> rule.decide(
                member,
                each.describe(lease, isFixed, isAfterPause, isReplaced, nowMs),
                each.isMassDisconnect(),
                ports,
                nowMs - each.portsSinceMs);
        Verdict verdict = each.kind == Kind.LEASE ? judgeLeases(each, decide) : decide.apply(null);
        each.absence.update(verdict, ports);
        if (verdict.reason() == Reason.CRASHED) {
            removeCrashed(each);
        } else if (!each.isEvicted) {
            carryOut(each, verdict, nowMs);
        }
        each.isEvicted |= verdict.reason().removes();
    }

    /** Each lease has its own timeouts. Evicts those that are due, and returns the verdict for the last to go. */
    private Verdict judgeLeases(MissingClient each, Function<@Nullable HeartbeatLimits, Verdict> decide) {
        Map<Registration, Verdict> verdicts = new HashMap<>();
        Registration.of(each.client).forEach(claim -> verdicts.put(claim, decide.apply(claim.limits())));
        Verdict last = verdicts.values().stream()
                .max(Comparator.comparing((Verdict verdict) -> !verdict.reason().removes())
                        .thenComparingLong(Verdict::keepMs))
                .orElseGet(() -> decide.apply(null));
        if (!last.reason().removes() && verdicts.size() > 1) {
            registry.release(
                    each.client,
                    CloseReason.LOST,
                    claim -> verdicts.getOrDefault(claim, last).reason().removes());
        }
        return last;
    }

    private void removeCrashed(MissingClient each) {
        if (each.client instanceof IpPortBasedClient) {
            // The client stays, because the next process at its address is the same client.
            registry.release(
                    each.client,
                    CloseReason.ENDED,
                    claim -> claim.isAwaitingReturn() && claim.limits().isChecked());
        } else {
            evict(each, CloseReason.ENDED, "it is missing, and its instances do not accept connections");
        }
    }

    private void carryOut(MissingClient each, Verdict verdict, long nowMs) {
        Client client = each.client;
        if (verdict.reason() == Reason.MASS_DISCONNECT) {
            massDisconnects.warn(verdict.keepMs(), nowMs);
        }
        if (verdict.reason() == Reason.EXPIRED) {
            evict(each, CloseReason.LOST, each.message);
        } else if (each.kind.isNacos()
                && (verdict.reason() == Reason.NACOS_GRACE || verdict.reason() == Reason.MASS_DISCONNECT)) {
            // It returns as a new client, and must not count twice toward the limits.
            clients.endMissing(
                    client,
                    each.absence,
                    CloseReason.LOST,
                    each.message + " (its instances stay while they accept connections, for a limited time)");
        }
        if (client instanceof ConnectionBasedClient && verdict.keepMs() > 0 && verdict.keepMs() < CHECK_MS) {
            loop.after(verdict.keepMs(), () -> judge(each));
        }
    }

    private void evict(MissingClient each, CloseReason reason, String message) {
        if (clients.endMissing(each.client, each.absence, reason, message)) {
            if (reason == CloseReason.ENDED) {
                onCrashed.accept(each.client);
            }
            registry.release(each.client, reason);
        }
    }
}
