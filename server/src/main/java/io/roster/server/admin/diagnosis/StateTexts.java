// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import io.roster.proto.v1.InstanceCheck;
import io.roster.proto.v1.InstanceState;
import io.roster.proto.v1.InstanceState.Kind;
import io.roster.proto.v1.ProbeResult.Outcome;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.api.Sentences;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.client.EvictionRule.Verdict;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.TrafficRules;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registration;
import io.roster.server.text.CommonText;
import io.roster.server.text.DiagnosisText;
import io.roster.server.text.ListingText;
import io.roster.server.text.Sentence;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Names the states of the registrations of one service, each with its cause. They hold for all consumers. Immutable. */
final class StateTexts {

    private final Map<io.roster.proto.v1.InstanceKey, InstanceCheck> checks = new HashMap<>();
    private final ServiceSnapshot listed;
    private final StateStarts starts;
    private final Predicate<Instance> isOfSilentSite;
    private final long nowMs;

    /** @param nowMs the monotonic clock */
    StateTexts(
            List<InstanceCheck> checks,
            ServiceSnapshot listed,
            StateStarts starts,
            Predicate<Instance> isOfSilentSite,
            long nowMs) {
        checks.forEach(check -> this.checks.put(check.getInstance(), check));
        this.listed = listed;
        this.starts = starts;
        this.isOfSilentSite = isOfSilentSite;
        this.nowMs = nowMs;
    }

    static InstanceState state(Kind kind, long sinceMs, Sentence cause) {
        return InstanceState.newBuilder()
                .setKind(kind)
                .setSinceMs(sinceMs)
                .setCause(cause.text())
                .setCodedCause(Sentences.encode(cause))
                .build();
    }

    /** At least one state, the most important first. */
    List<InstanceState> of(ClaimView claim) {
        List<InstanceState> states = otherThanHealthy(claim);
        return states.isEmpty()
                ? List.of(state(Kind.KIND_HEALTHY, starts.ofHealth(claim, check(claim)), whyHealthy(claim)))
                : states;
    }

    List<InstanceState> otherThanHealthy(ClaimView claim) {
        List<InstanceState> states = new ArrayList<>();
        if (isUnknown(claim)) {
            states.add(state(Kind.KIND_UNKNOWN, 0, ListingText.SITE_SILENT.of()));
        } else if (!claim.health().isHealthy()) {
            states.add(state(Kind.KIND_UNHEALTHY, starts.ofHealth(claim, check(claim)), whyUnhealthy(claim)));
        }
        claim.drains().forEach(drain -> states.add(state(Kind.KIND_DRAINED, drain.sinceMs(), whyDrained(drain))));
        addDisabled(claim, states);
        addDisconnected(claim, states);
        addZeroWeight(claim, states);
        int percent = TrafficRules.startingPercent(
                listed.find(claim.registration().instance().key()));
        if (claim.isNewest() && percent > 0) {
            states.add(state(Kind.KIND_SLOW_START, starts.ofSlowStart(claim), ListingText.SHARE_OF_WEIGHT.of(percent)));
        }
        return states;
    }

    /** Whether nothing recent is known about its client and its health. */
    boolean isUnknown(ClaimView claim) {
        return isOfSilentSite.test(claim.registration().instance());
    }

    /** An instance without a health check has one without a result. */
    private InstanceCheck check(ClaimView claim) {
        return checks.getOrDefault(
                NativeEncoder.key(claim.registration().instance().key()), InstanceCheck.getDefaultInstance());
    }

    private Sentence whyHealthy(ClaimView claim) {
        InstanceCheck check = check(claim);
        Long silenceMs = claim.silenceMs();
        if (hasResult(check)) {
            Sentence result = CheckTexts.result(check);
            return hasPassed(check) ? result : ListingText.CHECK_FAILED_LATELY.of(result);
        } else if (claim.registration().isRemote()
                || claim.registration().instance().isPersistent()) {
            return ListingText.NO_PROBLEM_KNOWN.of();
        }
        return silenceMs == null
                ? ListingText.CLIENT_CONNECTED.of()
                : ListingText.SENDS_HEARTBEATS.of(silenceMs / 1_000);
    }

    private Sentence whyUnhealthy(ClaimView claim) {
        InstanceCheck check = check(claim);
        Long silenceMs = claim.silenceMs();
        if (claim.isTimedOut()) {
            return silenceMs == null || claim.registration().isRemote()
                    ? DiagnosisText.HEARTBEATS_MISSING.of()
                    : ListingText.NO_HEARTBEAT_FOR.of(silenceMs / 1_000);
        } else if (!claim.isFailing()) {
            return ListingText.REGISTERED_UNHEALTHY.of();
        } else if (!hasResult(check)) {
            return DiagnosisText.CHECK_FAILED.of();
        }
        return hasPassed(check) ? ListingText.CHECK_RECOVERING.of() : CheckTexts.result(check);
    }

    private static boolean hasResult(InstanceCheck check) {
        return check.hasLastResult() && check.getLastResult().getOutcome() != Outcome.OUTCOME_NOT_RUN;
    }

    private static boolean hasPassed(InstanceCheck check) {
        return check.getLastResult().getOutcome() == Outcome.OUTCOME_PASSED;
    }

    private static Sentence whyDrained(Drain drain) {
        Sentence what = Sentence.concat(
                drain.isSingle() ? ListingText.DRAINED_SINGLY.of() : ListingText.DRAINED_WITH.of(drain.selector()),
                drain.author().isEmpty() ? "" : ListingText.REQUESTED_BY.of(drain.author()));
        return drain.reason().isEmpty() ? what : CommonText.REMARK.of(what, drain.reason());
    }

    private void addDisabled(ClaimView claim, List<InstanceState> states) {
        Predicate<InstanceFacts> isDisabled = facts -> !withoutDrains(facts).isEnabled();
        InstanceOverride override = claim.override();
        Boolean isEnabled = override == null ? null : override.enabled();
        if (isEnabled != null && !isEnabled) {
            states.add(state(
                    Kind.KIND_DISABLED, starts.ofOverride(claim, isDisabled), ListingText.DISABLED_BY_OVERRIDE.of()));
        } else if (isEnabled == null && !claim.registration().instance().isEnabled()) {
            states.add(state(
                    Kind.KIND_DISABLED,
                    starts.ofRegistration(claim, isDisabled),
                    ListingText.REGISTERED_DISABLED.of()));
        } else if (claim.isHiddenByVip()) {
            states.add(state(Kind.KIND_DISABLED, 0, ListingText.OTHER_VIP.of()));
        }
    }

    private void addDisconnected(ClaimView claim, List<InstanceState> states) {
        Registration registration = claim.registration();
        Verdict verdict = claim.verdict();
        if (claim.isHeld()) {
            states.add(state(Kind.KIND_DISCONNECTED, 0, ListingText.EVICTION_SUSPENDED.of()));
        } else if (registration.instance().isPersistent() || claim.silenceMs() != null) {
            return;
        } else if (verdict != null && (registration.isRemote() || isBeyondUsualGrace(verdict))) {
            states.add(state(Kind.KIND_DISCONNECTED, 0, VerdictTexts.of(verdict)));
        } else if (registration.client().isClosed()) {
            states.add(state(Kind.KIND_DISCONNECTED, 0, ListingText.CLIENT_MAY_RETURN.of()));
        } else if (registration.isAwaitingReturn()) {
            states.add(state(Kind.KIND_DISCONNECTED, 0, ListingText.RESTORED.of()));
        } else if (registration.client() instanceof ConnectionBasedClient stream) {
            Long brokenAtMs = stream.disconnectedAtMs();
            if (brokenAtMs != null) {
                long lostMs = nowMs - brokenAtMs;
                long leftS = Math.max(0, stream.gracePeriodMs() - lostMs + 999) / 1_000;
                states.add(state(Kind.KIND_DISCONNECTED, starts.ago(lostMs), ListingText.IN_GRACE_PERIOD.of(leftS)));
            }
        }
    }

    private static boolean isBeyondUsualGrace(Verdict verdict) {
        return switch (verdict.reason()) {
            case STARTUP_GRACE, GRACE_PERIOD, NACOS_GRACE -> false;
            default -> true;
        };
    }

    private void addZeroWeight(ClaimView claim, List<InstanceState> states) {
        Predicate<InstanceFacts> isZero = facts -> withoutDrains(facts).weight() == 0;
        InstanceOverride override = claim.override();
        Double weight = override == null ? null : override.weight();
        if (weight != null && weight == 0) {
            states.add(state(
                    Kind.KIND_ZERO_WEIGHT, starts.ofOverride(claim, isZero), ListingText.ZERO_WEIGHT_BY_OVERRIDE.of()));
        } else if (weight == null && claim.registration().instance().weight() == 0) {
            states.add(state(
                    Kind.KIND_ZERO_WEIGHT,
                    starts.ofRegistration(claim, isZero),
                    ListingText.REGISTERED_ZERO_WEIGHT.of()));
        }
    }

    private static Instance withoutDrains(InstanceFacts facts) {
        return facts.withDrains(List.of()).effective();
    }
}
