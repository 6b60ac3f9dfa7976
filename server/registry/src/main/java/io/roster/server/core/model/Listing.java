// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What one consumer gets of a service, with a reason for each instance. {@link #of} is a pure function. The registry
 * runs the same stages, but only for what has changed, and shares their results between consumers. Immutable.
 *
 * @param source the facts whose instances and settings apply: the service's own, or inherited ones
 * @param visible the instances that are there for all consumers, before their protocol, zone and view apply
 * @param selected the list as the consumer's protocol encodes it
 * @param isZoneOnly whether the consumer gets only its own zone
 * @param readyInZone how many instances can take their full share of calls in the consumer's zone and view
 * @param entries the instances of the service, then those of each ancestor, sorted by key
 */
public record Listing(
        ServiceFacts source,
        List<Instance> visible,
        SelectedInstances selected,
        boolean isZoneOnly,
        int readyInZone,
        List<Entry> entries) {
    /** Why an instance gets calls or none. The first that applies counts. */
    public enum Reason {
        /** A nearer namespace has instances of its own. */
        SHADOWED,
        /** A drain hides it, or lists it with weight 0. */
        DRAINED,
        DISABLED_BY_OVERRIDE,
        /** It was registered as disabled. */
        DISABLED,
        /** See {@link VipAddresses}. */
        OTHER_VIP,
        /** It is a reserve, and another instance takes calls. */
        RESERVE,
        OTHER_CLUSTER,
        /** It lacks the metadata that the view selects or prefers. */
        OTHER_METADATA,
        /** The protocol needs a port. This and the next four reasons come from {@link Unrepresentable}. */
        NO_PORT,
        /** The protocol needs an IP address. */
        HOST_NAME,
        /** It has neither an IP address nor a host name. */
        INVALID_HOST,
        LINK_LOCAL,
        /** It has an IP address, and DNS responds with the host name of a better instance. */
        BESIDE_ALIAS,
        OTHER_ZONE,
        /** It is listed as unhealthy, or left out by the view. */
        UNHEALTHY,
        ZERO_WEIGHT,
        /** It is unhealthy, and gets calls because the protection threshold applies. */
        PROTECTED,
        /** It gets a part of its calls; see {@link Instance#startingPercent}. */
        STARTING,
        IN_TRAFFIC
    }

    /**
     * One instance.
     *
     * @param service where it is registered
     * @param seen what the consumer sees, or null if its list lacks the instance
     */
    public record Entry(
            ServiceName service,
            InstanceFacts facts,
            @Nullable Instance seen,
            Reason reason) {
        public boolean takesCalls() {
            return reason == Reason.IN_TRAFFIC || reason == Reason.STARTING || reason == Reason.PROTECTED;
        }
    }

    /** The list of a consumer at a time on the wall clock. */
    public static Listing of(ServiceFacts facts, ListConsumer consumer, long atMs) {
        ServiceFacts source = facts.source();
        ServiceSnapshot whole = ServiceSnapshot.of(facts.service(), visible(source, atMs), source.settings());
        ServiceSnapshot part = whole.forConsumer(consumer, source.zones());
        SelectedInstances selected = part.select(consumer.view(), consumer.dialect());
        Map<InstanceKey, Instance> seen =
                selected.instances().stream().collect(Collectors.toMap(Instance::key, each -> each));
        List<Instance> visible = whole.all().instances();
        Map<InstanceKey, Reason> leftOut = Unrepresentable.in(visible, consumer.dialect());
        List<Entry> entries = new ArrayList<>();
        boolean isShadowed = false;
        for (ServiceFacts level = facts; level != null; level = level.parent()) {
            boolean isSource = level.service().equals(source.service());
            List<InstanceFacts> sorted = new ArrayList<>(level.instances());
            sorted.sort(Comparator.comparing(InstanceFacts::key));
            for (InstanceFacts each : sorted) {
                Reason reason =
                        isShadowed ? Reason.SHADOWED : reason(each, consumer.view(), whole, leftOut, part, selected);
                entries.add(new Entry(level.service(), each, isSource ? seen.get(each.key()) : null, reason));
            }
            isShadowed |= isSource;
        }
        long ready =
                Zones.countReady(whole.representableBy(consumer.dialect()).select(consumer.view()).instances().stream()
                        .filter(each -> source.zones().of(each).equals(consumer.zone()))
                        .toList());
        return new Listing(source, visible, selected, !part.zone().isEmpty(), (int) ready, List.copyOf(entries));
    }

    /** The instance that a key names by any of its addresses, or null. One that the consumer sees comes first. */
    public @Nullable Entry find(InstanceKey key) {
        return entries.stream()
                .filter(each -> each.facts().isNamed(key))
                .min(Comparator.comparing((Entry each) -> each.seen() == null)
                        .thenComparing(each -> !each.facts().key().isSame(key))
                        .thenComparing(each -> !each.facts().key().equals(key)))
                .orElse(null);
    }

    /** The stages that are the same for all consumers. */
    private static List<Instance> visible(ServiceFacts facts, long atMs) {
        List<InstanceFacts> candidates = VipAddresses.listed(facts);
        boolean needsReserve = MigrationMarks.needsReserve(candidates);
        List<InstanceFacts> listed = candidates.stream()
                .filter(each ->
                        each.effective().isEnabled() && (needsReserve || !MigrationMarks.isReserve(each.instance())))
                .toList();
        Map<InstanceKey, Integer> percents = SlowStart.percents(listed, facts.settings(), atMs);
        return listed.stream()
                .map(each -> each.effective().starting(percents.getOrDefault(each.key(), 0)))
                .toList();
    }

    private static Reason reason(
            InstanceFacts facts,
            View view,
            ServiceSnapshot whole,
            Map<InstanceKey, Reason> leftOut,
            ServiceSnapshot part,
            SelectedInstances selected) {
        Instance listed = whole.find(facts.key());
        if (!facts.drains().isEmpty()) {
            return Reason.DRAINED;
        } else if (!facts.effective().isEnabled()) {
            return facts.override() != null && facts.override().enabled() != null
                    ? Reason.DISABLED_BY_OVERRIDE
                    : Reason.DISABLED;
        } else if (listed == null) {
            return MigrationMarks.isReserve(facts.instance()) ? Reason.RESERVE : Reason.OTHER_VIP;
        } else if (!view.selects(facts.key().cluster())) {
            return Reason.OTHER_CLUSTER;
        } else if (!selected.counts(listed, view)) {
            return Reason.OTHER_METADATA;
        } else if (leftOut.containsKey(facts.key())) {
            return leftOut.get(facts.key());
        } else if (part.find(facts.key()) == null) {
            return Reason.OTHER_ZONE;
        } else if (!listed.isHealthy() && !selected.isProtected()) {
            return Reason.UNHEALTHY;
        } else if (listed.weight() == 0) {
            return Reason.ZERO_WEIGHT;
        } else if (!listed.isHealthy()) {
            return Reason.PROTECTED;
        }
        return listed.startingPercent() > 0 ? Reason.STARTING : Reason.IN_TRAFFIC;
    }
}
