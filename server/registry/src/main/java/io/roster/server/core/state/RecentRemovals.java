// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.command.HeldRemovalsDecision;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The recent losses of one service, for {@link SelfPreservation}: how many instances are expected, how many are alive,
 * and which removals are held back. A service without recent losses has no such object. Confined to the shard's loop.
 */
final class RecentRemovals {

    private final RegistryCounters counters;
    private final long windowMs;

    /**
     * Registrations that stay listed although their clients are lost, in the order in which they would have been
     * removed.
     */
    private final Set<Registration> held = new LinkedHashSet<>();

    /** Instances whose newest claim is alive. */
    private int alive;

    /** Instances that were alive at the start or came later, decreasing over the window; never below {@link #alive}. */
    private double expected;

    /** The largest value that {@link #expected} had, or has had since removals are held back. */
    private double peak;

    /** The instances before the losses, without those that were deregistered. */
    private int before;

    private boolean keptByOperator;
    private long removalConfirmedMs;

    /** Whether the start of self-preservation was logged. */
    boolean isAnnounced;

    /** How many of the removals that were held back have taken place. */
    int removedLater;

    RecentRemovals(RegistryCounters counters, long windowMs, int alive) {
        this.counters = counters;
        this.windowMs = windowMs;
        this.alive = alive;
        this.expected = alive;
        this.peak = alive;
        this.before = alive;
    }

    int before() {
        return before;
    }

    int alive() {
        return alive;
    }

    double expected() {
        return expected;
    }

    /** Instances that are alive or listed as if they were. */
    int listed() {
        return alive + held.size();
    }

    boolean isHolding() {
        return !held.isEmpty();
    }

    List<Registration> held() {
        return List.copyOf(held);
    }

    int heldCount() {
        return held.size();
    }

    void hold(Registration claim) {
        if (held.isEmpty()) {
            // Earlier losses must not shorten the window of this one.
            peak = expected;
        }
        if (held.add(claim)) {
            counters.heldRemovals.addAndGet(1);
        }
    }

    void release(Registration claim) {
        if (held.remove(claim)) {
            counters.heldRemovals.addAndGet(-1);
            keptByOperator &= !held.isEmpty();
        }
    }

    /** An instance began or ceased to be alive. */
    void update(boolean wasAlive, boolean isAlive) {
        alive += (isAlive ? 1 : 0) - (wasAlive ? 1 : 0);
        expected = Math.max(expected, alive);
        peak = Math.max(peak, expected);
        before = Math.max(before, alive);
    }

    /** Instances were deregistered: they are no longer expected. */
    void expectFewer(int count) {
        expected = Math.max(alive, expected - count);
        before = Math.max(alive, before - count);
    }

    /** Time has passed: fewer instances are expected. */
    void pass(long elapsedMs) {
        removalConfirmedMs = Math.max(0, removalConfirmedMs - elapsedMs);
        if (!keptByOperator) {
            expected = Math.max(alive, expected - peak * elapsedMs / windowMs);
        }
    }

    void decide(HeldRemovalsDecision decision) {
        keptByOperator = decision == HeldRemovalsDecision.KEEP;
        removalConfirmedMs = decision == HeldRemovalsDecision.REMOVE ? windowMs : 0;
    }

    /** Whether an operator has decided to keep what is held. */
    boolean isKeptByOperator() {
        return keptByOperator;
    }

    /** Whether an operator has confirmed removals within the last window. */
    boolean isRemovalConfirmed() {
        return removalConfirmedMs > 0;
    }

    /** Whether the losses have no effect any more, so that this object can be dropped. */
    boolean isOver() {
        return held.isEmpty() && removalConfirmedMs == 0 && expected <= alive;
    }
}
