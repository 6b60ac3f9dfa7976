// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import io.roster.server.admin.diagnosis.Explanation.Fact;
import io.roster.server.admin.diagnosis.Explanation.Topic;
import io.roster.server.client.Client;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.client.RemoteClient;
import io.roster.server.core.model.AddressRules;
import io.roster.server.core.model.Copies;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.SelectedInstances;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.StampClock;
import io.roster.server.core.model.TrafficRules;
import io.roster.server.core.model.View;
import io.roster.server.core.model.Zones;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registration;
import io.roster.server.health.probe.CheckView;
import io.roster.server.text.Text;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Explains why a view contains an instance or does not. Used once, by one thread. */
final class Explainer {

    /** The list of the consumer in question. */
    private ServiceSnapshot snapshot;

    /** The instance in the whole list, or null. */
    private final @Nullable Instance listed;

    private final InstanceKey key;
    private final View view;
    private final long nowMs;
    private final List<Fact> facts = new ArrayList<>();
    private final List<Fact> ofZone = new ArrayList<>();

    /**
     * @param nowMs the server's monotonic clock
     */
    Explainer(ServiceSnapshot snapshot, InstanceKey key, View view, long nowMs) {
        this.snapshot = snapshot;
        this.key = key;
        this.listed = snapshot.find(key);
        this.view = view;
        this.nowMs = nowMs;
    }

    /** Explains it for a consumer in a zone, or with an empty text for one without. */
    Explainer inZone(Zones zones, String zone) {
        if (snapshot.sameZone() == 0 || listed == null) {
            return this;
        }
        long ready = Zones.countReady(snapshot.select(View.of(view.clusters(), false)).instances().stream()
                .filter(each -> zones.of(each).equals(zone))
                .toList());
        ServiceSnapshot part = zones.select(snapshot, view, zone);
        String own = zones.of(listed).isEmpty() ? "it is in no zone; " : "it is in zone " + zones.of(listed) + "; ";
        String rule = zone.isEmpty()
                ? "consumers without a zone get all instances"
                : "zone " + Text.shown(zone) + " has " + ready + " healthy and needs " + snapshot.sameZone()
                        + (part.equals(snapshot)
                                ? ", so its consumers get all instances"
                                : ", so its consumers get no others");
        ofZone.add(new Fact(Topic.ZONE, own + rule, part.find(key) == null));

        snapshot = part;
        return this;
    }

    /**
     * Collects the facts.
     *
     * @param claims all registrations of the service
     * @param checks the health checks of its instances
     * @param others facts that do not depend on the instance, such as whether the users in question may read the service
     */
    Explanation explain(List<ClaimView> claims, List<CheckView> checks, List<Fact> others) {
        List<ClaimView> own = claims.stream()
                .filter(claim -> claim.registration().instance().key().equals(key))
                .toList();
        SelectedInstances selected = snapshot.select(view);
        if (own.isEmpty()) {
            add(Topic.REGISTRATION, notRegistered(claims), true);
        } else {
            ClaimView newest = own.get(0);
            registration(newest, own.size() - 1);
            client(newest);
            health(
                    newest,
                    checks.stream()
                            .filter(check -> check.instance().equals(key))
                            .findFirst()
                            .orElse(null),
                    selected);
            override(newest);
            int percent = TrafficRules.startingPercent(listed);
            if (percent > 0) {
                add(Topic.SLOW_START, "it starts slowly: consumers see " + percent + " % of its weight", false);
            }
            if (newest.isHeld()) {
                add(Topic.SELF_PRESERVATION, "self-preservation holds its removal back", false);
            }
        }
        view(selected);
        facts.addAll(ofZone);
        facts.addAll(others);
        boolean isListed = selected.instances().stream()
                .anyMatch(instance -> instance.key().equals(key));
        return new Explanation(isListed && others.stream().noneMatch(Fact::isReason), List.copyOf(facts));
    }

    private void add(Topic topic, String text, boolean isReason) {
        facts.add(new Fact(topic, text, isReason));
    }

    private String notRegistered(List<ClaimView> claims) {
        String elsewhere = claims.stream()
                .map(claim -> claim.registration().instance().key())
                .filter(other -> other.port() == key.port() && other.ip().equals(key.ip()))
                .map(InstanceKey::cluster)
                .findFirst()
                .orElse("");
        return "it is not registered" + (elsewhere.isEmpty() ? "" : " in this cluster, but in cluster " + elsewhere);
    }

    private void registration(ClaimView newest, int others) {
        Registration claim = newest.registration();
        Client client = claim.client();
        long atMs = StampClock.wallClockMs(claim.stamp());
        String by = claim.instance().isPersistent()
                ? "it is a persistent instance"
                : "client " + client.id() + " has registered it" + describe(client);
        String at = atMs == 0
                ? ", unchanged since the last start of the server"
                : ", last changed at " + Instant.ofEpochMilli(atMs);
        String older = others == 0 ? "" : "; " + others + " older registrations of other clients have no effect";
        add(Topic.REGISTRATION, by + at + older, false);
        String registered = claim.instance().metadata().get(AddressRules.REGISTERED);
        if (registered != null) {
            add(Topic.ADDRESS, "a rule has replaced the registered address " + registered + " by " + key.ip(), false);
        }
        String origin = claim.instance().metadata().get(Copies.MARK);
        if (origin != null) {
            add(Topic.REGISTRATION, "it is a copy of an instance of " + origin, false);
        }
        if (Copies.isReserve(claim.instance())) {
            add(
                    Topic.REGISTRATION,
                    "it is a reserve: listed only while no other instance is healthy",
                    newest.effective().isEnabled() && listed == null);
        }
    }

    private static String describe(Client client) {
        if (client instanceof RemoteClient remote) {
            return " with server " + remote.home().member();
        }
        String app = client.info().app();
        return " from " + client.info().address() + (app.isEmpty() ? "" : " (" + app + ')');
    }

    private void client(ClaimView newest) {
        Registration claim = newest.registration();
        Long silenceMs = newest.silenceMs();
        if (claim.instance().isPersistent()) {
            add(Topic.CLIENT, "it stays registered until it is deregistered", false);
        } else if (silenceMs != null) {
            add(
                    Topic.CLIENT,
                    "its last heartbeat came " + silenceMs + " ms ago; without one it becomes unhealthy after "
                            + claim.limits().timeoutMs() + " ms and is removed after "
                            + claim.limits().deleteMs() + " ms",
                    false);
        } else if (newest.isHeld()) {
            add(Topic.CLIENT, "its client is lost", false);
        } else if (claim.client().isClosed()) {
            add(Topic.CLIENT, "its client is lost; its program may still register it again", false);
        } else if (claim.isAwaitingReturn()) {
            add(Topic.CLIENT, "it was restored after a restart, and its client has not returned yet", false);
        } else if (claim.client() instanceof ConnectionBasedClient stream && stream.disconnectedAtMs() != null) {
            long lostMs = nowMs - stream.disconnectedAtMs();
            add(
                    Topic.CLIENT,
                    "the stream of its client broke " + lostMs + " ms ago; the client may return within "
                            + stream.gracePeriodMs() + " ms",
                    false);
        } else {
            add(Topic.CLIENT, "its client is connected", false);
        }
    }

    private void health(ClaimView newest, @Nullable CheckView check, SelectedInstances selected) {
        boolean isHidden = view.healthyOnly() && !selected.isProtected();
        if (newest.isTimedOut()) {
            add(Topic.HEALTH, "it is unhealthy: heartbeats are missing", isHidden);
        }
        if (check != null) {
            String result = check.last() == null
                    ? "no result yet"
                    : check.last().detail() + ", " + check.lastAgoMs() + " ms ago";
            add(
                    Topic.HEALTH,
                    "its health check " + check.check() + " counts as " + (check.isHealthy() ? "passing" : "failing")
                            + ": " + (check.skipped().isEmpty() ? result : check.skipped()),
                    isHidden && !check.isHealthy());
        } else if (newest.isFailing()) {
            add(Topic.HEALTH, "it is unhealthy: its health check fails", isHidden);
        }
        boolean isRegisteredHealthy = newest.registration().instance().isHealthy();
        if (!isRegisteredHealthy
                && (check == null || !newest.registration().instance().isPersistent())) {
            add(Topic.HEALTH, "it is registered as unhealthy", isHidden);
        } else if (check == null && isRegisteredHealthy && !newest.isFailing() && !newest.isTimedOut()) {
            add(Topic.HEALTH, "it is healthy; it has no health check", false);
        }
    }

    private void override(ClaimView newest) {
        boolean isEnabled = newest.effective().isEnabled();
        boolean isDisabledByClient = !newest.registration().instance().isEnabled() && !isEnabled;
        String values = newest.override() == null ? "" : values(newest.override());
        if (!values.isEmpty()) {
            add(Topic.OVERRIDE, "an operator has set: " + values, !isEnabled && !isDisabledByClient);
        }
        if (isDisabledByClient) {
            add(Topic.OVERRIDE, "its client has registered it as disabled", true);
        }
    }

    private static String values(InstanceOverride override) {
        List<String> values = new ArrayList<>();
        if (override.enabled() != null) {
            values.add(override.enabled() ? "enabled" : "disabled");
        }
        if (override.weight() != null) {
            values.add("weight " + override.weight());
        }
        if (override.metadata() != null) {
            values.add("metadata " + override.metadata());
        }
        return String.join(", ", values);
    }

    private void view(SelectedInstances selected) {
        if (!view.clusters().isEmpty() && !view.clusters().contains(key.cluster())) {
            add(Topic.VIEW, "the view has only the clusters " + String.join(", ", view.clusters()), true);
        }
        if (view.healthyOnly()) {
            add(
                    Topic.PROTECTION_THRESHOLD,
                    selected.healthy() + " of " + selected.total()
                            + " instances are healthy, and the protection threshold is "
                            + snapshot.protectionThreshold() + ": unhealthy ones are "
                            + (selected.isProtected() ? "listed, too" : "not listed"),
                    false);
        }
    }
}
