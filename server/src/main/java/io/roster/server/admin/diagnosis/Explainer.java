// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import com.google.common.collect.Iterables;
import io.roster.proto.v1.ExplainResponse;
import io.roster.proto.v1.ExplainResponse.Fact;
import io.roster.server.client.Client;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.client.RemoteClient;
import io.roster.server.core.model.Copies;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.ListConsumer;
import io.roster.server.core.model.Listing;
import io.roster.server.core.model.Listing.Reason;
import io.roster.server.core.model.SelectedInstances;
import io.roster.server.core.model.ServiceFacts;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.StampClock;
import io.roster.server.core.model.View;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.health.probe.CheckView;
import io.roster.server.text.Text;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Puts into words what a {@link Listing} says about one instance, and where its facts come from. Used once, by one thread. */
final class Explainer {
    private final Listing listing;
    private final ListConsumer consumer;
    private final Listing.@Nullable Entry entry;
    private final long nowMs;
    private final ExplainResponse.Builder answer = ExplainResponse.newBuilder();

    /** The listed key of the instance. */
    final InstanceKey key;

    /** The service whose registration is described. */
    final ServiceName source;

    /** What a fact is about. The API has these names. */
    enum Topic {
        REGISTRATION,
        CLIENT,
        HEALTH,
        OVERRIDE,
        SELF_PRESERVATION,
        VIEW,
        PROTECTION_THRESHOLD,
        PERMISSION,
        DNS,
        SLOW_START,
        ZONE,
        ADDRESS,
        NAMESPACE
    }

    /** @param named any key of the instance */
    Explainer(Registry registry, ServiceFacts facts, InstanceKey named, ListConsumer consumer) {
        this.listing = Listing.of(facts, consumer, registry.histories().wallClockMs());
        this.consumer = consumer;
        this.entry = listing.find(named);
        this.nowMs = registry.nowMs();
        this.key = entry == null ? named : entry.facts().key();
        this.source = entry == null || is(Reason.SHADOWED) ? facts.service() : entry.service();
        if (is(Reason.SHADOWED)) {
            add(Topic.NAMESPACE, ChangeTexts.of(entry), true);
        } else if (!source.equals(facts.service())) {
            add(
                    Topic.NAMESPACE,
                    "the service has no enabled instance in this namespace, so it inherits those of "
                            + source.namespace(),
                    false);
        }
    }

    static Fact fact(Topic topic, String text, boolean isReason) {
        return Fact.newBuilder()
                .setTopic(topic.name())
                .setText(text)
                .setReason(isReason)
                .build();
    }

    /**
     * Collects the facts.
     *
     * @param claims all registrations of {@link #source}
     * @param checks the health checks of its instances
     * @param others facts that are not part of the list, such as whether the user in question may read the service
     */
    ExplainResponse explain(List<ClaimView> claims, List<CheckView> checks, List<Fact> others) {
        List<ClaimView> own = claims.stream()
                .filter(claim -> claim.registration().instance().key().equals(key))
                .toList();
        if (entry == null || own.isEmpty()) {
            add(Topic.REGISTRATION, notRegistered(claims), true);
        } else {
            ClaimView newest = own.get(0);
            registration(newest, entry.facts(), own.size() - 1);
            client(newest);
            health(newest, Iterables.find(checks, check -> check.instance().equals(key), null));
            traffic(entry);
            if (newest.isHeld()) {
                add(Topic.SELF_PRESERVATION, "self-preservation holds its removal back", false);
            }
            zone(entry.facts());
        }
        view(consumer.view(), listing.selected());
        return answer.addAllFacts(others)
                .setListed(
                        entry != null && entry.seen() != null && others.stream().noneMatch(Fact::getReason))
                .build();
    }

    private boolean is(Reason reason) {
        return entry != null && entry.reason() == reason;
    }

    private void add(Topic topic, String text, boolean isReason) {
        answer.addFacts(fact(topic, text, isReason));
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

    private void registration(ClaimView newest, InstanceFacts facts, int others) {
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
        String registered = facts.registered().key().ip();
        if (!registered.equals(key.ip())) {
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
                    is(Reason.RESERVE));
        }
    }

    private static String describe(Client client) {
        if (client instanceof RemoteClient remote) {
            return " with server " + remote.home().member();
        }
        String app = client.info().app();
        return " from " + client.info().ownAddress() + (app.isEmpty() ? "" : " (" + app + ')');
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

    private void health(ClaimView newest, @Nullable CheckView check) {
        // The last resort of a service without a threshold does not reach all clients.
        boolean isObstacle = !is(Reason.PROTECTED)
                || (listing.source().settings().protectionThreshold() == 0
                        && !consumer.view().healthyOnly());
        if (newest.isTimedOut()) {
            add(Topic.HEALTH, "it is unhealthy: heartbeats are missing", isObstacle);
        }
        if (check != null) {
            String result = check.last() == null
                    ? "no result yet"
                    : check.last().detail() + ", " + check.lastAgoMs() + " ms ago";
            add(
                    Topic.HEALTH,
                    "its health check " + check.check() + " counts as " + (check.isHealthy() ? "passing" : "failing")
                            + ": " + (check.skipped().isEmpty() ? result : check.skipped()),
                    isObstacle && !check.isHealthy());
        } else if (newest.isFailing()) {
            add(Topic.HEALTH, "it is unhealthy: its health check fails", isObstacle);
        }
        boolean isRegisteredHealthy = newest.registration().instance().isHealthy();
        if (!isRegisteredHealthy
                && (check == null || !newest.registration().instance().isPersistent())) {
            add(Topic.HEALTH, "it is registered as unhealthy", isObstacle);
        } else if (check == null && isRegisteredHealthy && !newest.isFailing() && !newest.isTimedOut()) {
            add(Topic.HEALTH, "it is healthy; it has no health check", false);
        }
    }

    /** An override is marked also behind a drain, because it outlasts the drain. */
    private void traffic(Listing.Entry found) {
        InstanceFacts facts = found.facts();
        InstanceOverride override = facts.override();
        Boolean isEnabled = override == null ? null : override.enabled();
        if (override != null && !values(override).isEmpty()) {
            add(Topic.OVERRIDE, "an operator has set: " + values(override), isEnabled != null && !isEnabled);
        }
        if (isEnabled == null && !facts.instance().isEnabled()) {
            add(Topic.OVERRIDE, "its client has registered it as disabled", true);
        }
        // Scripts look for a drain under this topic.
        facts.drains().forEach(drain -> add(Topic.OVERRIDE, ChangeTexts.of(drain), true));
        if (is(Reason.ZERO_WEIGHT)) {
            add(Topic.OVERRIDE, ChangeTexts.of(found), true);
        } else if (is(Reason.STARTING) && found.seen() != null) {
            add(
                    Topic.SLOW_START,
                    "it starts slowly: consumers see " + found.seen().startingPercent() + " % of its weight",
                    false);
        }
    }

    private void zone(InstanceFacts facts) {
        int needed = listing.source().settings().policy().sameZone();
        if (needed == 0) {
            return;
        }
        String zone = listing.source().zoneOf(facts);
        String own = zone.isEmpty() ? "it is in no zone; " : "it is in zone " + zone + "; ";
        String rule = consumer.zone().isEmpty()
                ? "consumers without a zone get all instances"
                : "zone " + Text.shown(consumer.zone()) + " has " + listing.readyInZone() + " healthy and needs "
                        + needed
                        + (listing.isZoneOnly()
                                ? ", so its consumers get no others"
                                : ", so its consumers get all instances");
        add(Topic.ZONE, own + rule, is(Reason.OTHER_ZONE));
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

    private void view(View view, SelectedInstances selected) {
        if (!view.clusters().isEmpty() && !view.clusters().contains(key.cluster())) {
            add(Topic.VIEW, "the view has only the clusters " + String.join(", ", view.clusters()), true);
        }
        if (view.healthyOnly() || is(Reason.PROTECTED)) {
            add(
                    Topic.PROTECTION_THRESHOLD,
                    selected.healthy() + " of " + selected.total()
                            + " instances are healthy, and the protection threshold is "
                            + listing.source().settings().protectionThreshold() + ": unhealthy ones are "
                            + (selected.isProtected() ? "listed, too" : "not listed"),
                    false);
        }
    }
}
