// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import com.google.common.collect.Iterables;
import io.roster.proto.v1.ExplainResponse;
import io.roster.proto.v1.ExplainResponse.Fact;
import io.roster.proto.v1.InstanceCheck;
import io.roster.proto.v1.InstanceState;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.api.Sentences;
import io.roster.server.client.Client;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.client.EvictionRule;
import io.roster.server.client.EvictionRule.Verdict;
import io.roster.server.client.RemoteClient;
import io.roster.server.core.model.AddressRules;
import io.roster.server.core.model.EurekaFields;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.ListConsumer;
import io.roster.server.core.model.ListConsumer.Dialect;
import io.roster.server.core.model.Listing;
import io.roster.server.core.model.Listing.Reason;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.SelectedInstances;
import io.roster.server.core.model.ServiceFacts;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.StampClock;
import io.roster.server.core.model.Unrepresentable;
import io.roster.server.core.model.View;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.text.CommonText;
import io.roster.server.text.ListingText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Template;
import io.roster.server.text.Text;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Puts into words what a {@link Listing} says about one instance, and where its facts come from. Used once, by one thread. */
final class Explainer {
    private final Listing listing;
    private final ListConsumer consumer;
    private final Listing.@Nullable Entry entry;
    private final long nowMs;
    private final long clockLeadMs;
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

    /**
     * @param named any key of the instance
     * @param hasDns whether the server answers DNS queries
     */
    Explainer(Registry registry, ServiceFacts facts, InstanceKey named, ListConsumer consumer, boolean hasDns) {
        this.listing = Listing.of(facts, consumer, registry.histories().wallClockMs());
        this.consumer = consumer;
        this.entry = listing.find(named);
        this.nowMs = registry.nowMs();
        this.clockLeadMs = registry.clock().rising().leadMs();
        this.key = entry == null ? named : entry.facts().key();
        this.source = entry == null || is(Reason.SHADOWED) ? facts.service() : entry.service();
        if (is(Reason.SHADOWED)) {
            add(Topic.NAMESPACE, ChangeTexts.of(entry), true);
        } else if (!source.equals(facts.service())) {
            add(Topic.NAMESPACE, ListingText.INHERITED.of(source.namespace()), false);
        }
        leftOut(Dialect.XDS, Topic.ADDRESS, ListingText.LEFT_OUT_OF_XDS);
        if (hasDns) {
            leftOut(Dialect.DNS_ADDRESS, Topic.DNS, ListingText.LEFT_OUT_OF_DNS_ADDRESSES);
            leftOut(Dialect.DNS_SRV, Topic.DNS, ListingText.LEFT_OUT_OF_DNS_SRV);
        }
    }

    static Fact fact(Topic topic, Sentence text, boolean isReason) {
        return Fact.newBuilder()
                .setTopic(topic.name())
                .setText(text.text())
                .setCodedText(Sentences.encode(text))
                .setReason(isReason)
                .build();
    }

    /**
     * Collects the facts.
     *
     * @param claims all registrations of {@link #source}
     * @param checks the health checks of its instances
     * @param states the states of these instances
     * @param others facts that are not part of the list, such as whether the user in question may read the service
     */
    ExplainResponse explain(List<ClaimView> claims, List<InstanceCheck> checks, StateTexts states, List<Fact> others) {
        List<ClaimView> own = claims.stream()
                .filter(claim -> claim.registration().instance().key().equals(key))
                .toList();
        if (entry == null || own.isEmpty()) {
            add(Topic.REGISTRATION, notRegistered(claims), true);
            answer.addStates(StateTexts.state(InstanceState.Kind.KIND_NOT_REGISTERED, 0, notRegistered(claims)));
        } else {
            ClaimView newest = own.get(0);
            answer.addAllStates(states.of(newest));
            registration(newest, entry.facts(), own.size() - 1);
            if (states.isUnknown(newest)) {
                add(Topic.HEALTH, ListingText.SITE_SILENT.of(), false);
            } else {
                client(newest);
                health(
                        newest,
                        Iterables.find(checks, check -> check.getInstance().equals(NativeEncoder.key(key)), null));
            }
            traffic(entry);
            if (newest.isHeld()) {
                add(Topic.SELF_PRESERVATION, ListingText.EVICTION_SUSPENDED.of(), false);
            }
            zone(entry.facts());
        }
        view(consumer.view(), listing.selected());
        Sentence traffic = others.stream()
                .filter(Fact::getReason)
                .findFirst()
                .map(fact -> ListingText.NOT_RECEIVED.of(Sentences.decode(fact.getText(), fact.getCodedText())))
                .orElseGet(() -> TrafficTexts.of(listing, entry));
        Sentences.set(traffic, answer::setTraffic, answer::setCodedTraffic);
        return answer.addAllFacts(others)
                .setListed(
                        entry != null && entry.seen() != null && others.stream().noneMatch(Fact::getReason))
                .build();
    }

    private boolean is(Reason reason) {
        return entry != null && entry.reason() == reason;
    }

    private void add(Topic topic, Sentence text, boolean isReason) {
        answer.addFacts(fact(topic, text, isReason));
    }

    /** Every explanation has this, because the protocol of a consumer is known only while it subscribes here. */
    private void leftOut(Dialect dialect, Topic topic, Template text) {
        Reason reason = Unrepresentable.in(listing.visible(), dialect).get(key);
        if (reason != null) {
            add(topic, text.of(ChangeTexts.ofUnrepresentable(reason)), dialect == consumer.dialect());
        }
    }

    private Sentence notRegistered(List<ClaimView> claims) {
        String elsewhere = claims.stream()
                .map(claim -> claim.registration().instance().key())
                .filter(key::isAt)
                .map(InstanceKey::cluster)
                .findFirst()
                .orElse("");
        return elsewhere.isEmpty() ? ListingText.NOT_REGISTERED.of() : ListingText.IN_OTHER_CLUSTER.of(elsewhere);
    }

    private void registration(ClaimView newest, InstanceFacts facts, int others) {
        Registration claim = newest.registration();
        Client client = claim.client();
        long atMs = StampClock.wallClockMs(claim.stamp(), clockLeadMs);
        Sentence by = claim.instance().isPersistent() ? ListingText.PERSISTENT.of() : describe(client);
        Sentence at = atMs == 0
                ? ListingText.UNCHANGED_SINCE_START.of()
                : ListingText.LAST_CHANGED.of(Instant.ofEpochMilli(atMs));
        Sentence older = others == 0 ? Sentence.EMPTY : ListingText.OLDER_REGISTRATIONS.of(others);
        add(Topic.REGISTRATION, Sentence.concat(by, at, older), false);
        String registered = facts.registered().key().ip();
        if (AddressRules.isListedByHostName(claim.instance())) {
            add(Topic.ADDRESS, ListingText.LISTED_BY_HOST_NAME.of(registered), false);
        } else if (!registered.equals(key.ip())) {
            add(Topic.ADDRESS, ListingText.ADDRESS_REPLACED.of(registered, key.ip()), false);
        }
        String origin = claim.instance().metadata().get(MigrationMarks.MARK);
        if (origin != null) {
            add(Topic.REGISTRATION, ListingText.COPIED_INSTANCE.of(origin), false);
        }
        if (is(Reason.OTHER_VIP)) {
            add(Topic.REGISTRATION, ListingText.OTHER_VIP.of(), true);
        }
        if (MigrationMarks.isReserve(claim.instance())) {
            add(Topic.REGISTRATION, ListingText.RESERVE.of(), is(Reason.RESERVE));
        }
    }

    private static Sentence describe(Client client) {
        if (client instanceof RemoteClient remote) {
            return ListingText.REGISTERED_WITH_SERVER.of(
                    client.id(), remote.home().member());
        }
        String app = client.info().app();
        String address = client.info().ownAddress();
        return ListingText.REGISTERED_FROM.of(
                client.id(), app.isEmpty() ? address : CommonText.REMARK.of(address, app));
    }

    private void client(ClaimView newest) {
        Registration claim = newest.registration();
        Long silenceMs = newest.silenceMs();
        EurekaFields eureka = claim.instance().eureka();
        if (eureka != null) {
            add(
                    Topic.CLIENT,
                    ListingText.EUREKA_CLIENT.of(
                            eureka.id(),
                            eureka.state().reported().name(),
                            Objects.toString(eureka.state().override(), "-")),
                    false);
        }
        if (claim.instance().isPersistent()) {
            add(Topic.CLIENT, ListingText.STAYS_REGISTERED.of(), false);
        } else if (silenceMs != null) {
            add(
                    Topic.CLIENT,
                    ListingText.LAST_HEARTBEAT.of(
                            silenceMs,
                            claim.limits().timeoutMs(),
                            claim.limits().deleteMs()),
                    false);
        } else if (newest.isHeld()) {
            add(Topic.CLIENT, ListingText.CLIENT_IS_LOST.of(), false);
        } else if (claim.client().isClosed()) {
            add(Topic.CLIENT, ListingText.CLIENT_MAY_RETURN.of(), false);
        } else if (claim.isAwaitingReturn()) {
            add(Topic.CLIENT, ListingText.RESTORED.of(), false);
        } else if (claim.client() instanceof ConnectionBasedClient stream && stream.disconnectedAtMs() != null) {
            long lostMs = nowMs - stream.disconnectedAtMs();
            add(Topic.CLIENT, ListingText.STREAM_BROKEN.of(lostMs, stream.gracePeriodMs()), false);
        } else if (claim.client() instanceof RemoteClient remote) {
            add(
                    Topic.CLIENT,
                    ListingText.CLIENT_ON_OTHER_SERVER.of(remote.home().member()),
                    false);
        } else {
            add(Topic.CLIENT, ListingText.CLIENT_CONNECTED.of(), false);
        }
        Verdict verdict = newest.verdict();
        if (verdict != null && verdict.reason() != EvictionRule.Reason.EXPIRED) {
            add(Topic.CLIENT, VerdictTexts.of(verdict), false);
        } else if (verdict == null && claim.isRemote() && !claim.isElsewhere()) {
            add(Topic.CLIENT, ListingText.KEPT_FOR_SILENT_MEMBER.of(), false);
        }
    }

    private void health(ClaimView newest, @Nullable InstanceCheck check) {
        // The last resort of a service without a threshold does not reach all clients.
        boolean isObstacle = !is(Reason.PROTECTED)
                || (listing.source().settings().protectionThreshold() == 0
                        && !consumer.view().healthyOnly());
        if (newest.isTimedOut()) {
            add(Topic.HEALTH, ListingText.UNHEALTHY_BY_HEARTBEATS.of(), isObstacle);
        }
        if (check != null) {
            Sentence result = !check.hasLastResult()
                    ? ListingText.NO_CHECK_RESULT.of()
                    : ListingText.CHECK_RESULT.of(
                            CheckTexts.result(check), check.getLastResult().getAgoMs());
            Template state = check.getHealthy() ? ListingText.CHECK_PASSING : ListingText.CHECK_FAILING;
            add(
                    Topic.HEALTH,
                    state.of(CheckTexts.schedule(check), check.getSkipped().isEmpty() ? result : check.getSkipped()),
                    isObstacle && !check.getHealthy());
        } else if (newest.isFailing()) {
            add(Topic.HEALTH, ListingText.UNHEALTHY_BY_CHECK.of(), isObstacle);
        }
        boolean isRegisteredHealthy = newest.registration().instance().isHealthy();
        if (!isRegisteredHealthy
                && (check == null || !newest.registration().instance().isPersistent())) {
            add(Topic.HEALTH, ListingText.REGISTERED_UNHEALTHY.of(), isObstacle);
        } else if (check == null && isRegisteredHealthy && !newest.isFailing() && !newest.isTimedOut()) {
            add(Topic.HEALTH, ListingText.HEALTHY_WITHOUT_CHECK.of(), false);
        }
    }

    /** An override is marked also behind a drain, because it outlasts the drain. */
    private void traffic(Listing.Entry found) {
        InstanceFacts facts = found.facts();
        InstanceOverride override = facts.override();
        Boolean isEnabled = override == null ? null : override.enabled();
        if (override != null && !values(override).isEmpty()) {
            add(Topic.OVERRIDE, ListingText.OVERRIDE.of(values(override)), isEnabled != null && !isEnabled);
        }
        if (isEnabled == null && !facts.instance().isEnabled()) {
            add(Topic.OVERRIDE, ListingText.REGISTERED_DISABLED.of(), true);
        }
        // Scripts look for a drain under this topic.
        facts.drains().forEach(drain -> add(Topic.OVERRIDE, ChangeTexts.of(drain), true));
        if (is(Reason.ZERO_WEIGHT)) {
            add(Topic.OVERRIDE, ChangeTexts.of(found), true);
        } else if (is(Reason.STARTING) && found.seen() != null) {
            add(Topic.SLOW_START, ListingText.SLOW_START.of(found.seen().startingPercent()), false);
        }
    }

    private void zone(InstanceFacts facts) {
        int needed = listing.source().settings().policy().sameZone();
        if (needed == 0) {
            return;
        }
        String zone = listing.source().zoneOf(facts);
        Template ofZone = listing.isZoneOnly() ? ListingText.ZONE_SUFFICES : ListingText.ZONE_TOO_SMALL;
        Sentence rule = consumer.zone().isEmpty()
                ? ListingText.CONSUMER_WITHOUT_ZONE.of()
                : ofZone.of(Text.shown(consumer.zone()), listing.readyInZone(), needed);
        add(
                Topic.ZONE,
                zone.isEmpty() ? ListingText.IN_NO_ZONE.of(rule) : ListingText.IN_ZONE.of(zone, rule),
                is(Reason.OTHER_ZONE));
    }

    private static Sentence values(InstanceOverride override) {
        List<Sentence> values = new ArrayList<>();
        if (override.enabled() != null) {
            values.add(override.enabled() ? ListingText.ENABLED.of() : ListingText.DISABLED.of());
        }
        if (override.weight() != null) {
            values.add(ListingText.WEIGHT.of(override.weight()));
        }
        if (override.metadata() != null) {
            values.add(ListingText.METADATA.of(override.metadata()));
        }
        return Sentence.join(CommonText.COMMA, values);
    }

    private void view(View view, SelectedInstances selected) {
        if (!view.clusters().isEmpty() && !view.clusters().contains(key.cluster())) {
            add(Topic.VIEW, ListingText.VIEW_CLUSTERS.of(String.join(", ", view.clusters())), true);
        }
        if (is(Reason.OTHER_METADATA)) {
            Template filter = view.prefersMetadata() ? ListingText.VIEW_PREFERS : ListingText.VIEW_METADATA;
            add(Topic.VIEW, filter.of(view.metadataText()), true);
        } else if (selected.isFallback()) {
            add(Topic.VIEW, ListingText.VIEW_FALLBACK.of(view.metadataText()), false);
        }
        if (view.healthyOnly() || is(Reason.PROTECTED)) {
            add(Topic.PROTECTION_THRESHOLD, protection(selected), false);
        }
    }

    private Sentence protection(SelectedInstances selected) {
        double threshold = listing.source().settings().protectionThreshold();
        if (threshold == 0) {
            return selected.isProtected()
                    ? ListingText.LAST_RESORT.of()
                    : ListingText.NO_THRESHOLD.of(selected.healthy(), selected.total());
        }
        Template state = selected.isProtected() ? ListingText.THRESHOLD_APPLIES : ListingText.ABOVE_THRESHOLD;
        return state.of(selected.healthy(), selected.total(), threshold);
    }
}
