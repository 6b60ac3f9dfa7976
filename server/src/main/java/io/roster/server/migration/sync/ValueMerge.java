// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import io.roster.proto.cluster.v1.ChangeSubject;
import io.roster.proto.cluster.v1.PendingChange;
import io.roster.proto.v1.HeldChange;
import io.roster.proto.v1.HeldChange.Direction;
import io.roster.proto.v1.HeldChange.Reason;
import io.roster.proto.v1.ResolveHeldChangesRequest.Decision;
import io.roster.server.migration.journal.ChangeJournal;
import io.roster.server.migration.plan.SyncedDigests;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One comparison of one durable value. That a side lacks the value, or has another one, is no reason to change the other
 * side: a write to the source needs an entry of the {@link ChangeJournal}, and replacing a value here needs
 * {@link ChangeEvidence}. Anything else is held until an operator decides. Used once, by one thread.
 */
public final class ValueMerge<V> {
    private static final Logger log = LoggerFactory.getLogger(ValueMerge.class);

    private final SyncItem item;
    private final SyncedDigests agreed;
    private final ChangeJournal journal;
    private final ValueKind<V> kind;
    private final String id;
    private final Sentence what;
    private final @Nullable V here;
    private final @Nullable V there;
    private final @Nullable PendingChange change;
    private final List<Sentence> differences = new ArrayList<>();
    private boolean winsConflict;
    private boolean mayCreate;
    private boolean yields;
    private boolean holdsConflict;
    private boolean isDisputed;
    private ChangeEvidence evidence;
    private boolean isEarlier;
    private boolean isHeld;

    /** Gives a value to one side or, with null, removes it. */
    @FunctionalInterface
    interface Writer<V> {
        void write(@Nullable V value) throws IOException;
    }

    /**
     * @param id the same in each run
     * @param what names the value within its item, for people
     * @param change read at the same moment as the value here; null if none is pending
     */
    ValueMerge(
            SyncItem item,
            ValueKind<V> kind,
            String id,
            Sentence what,
            @Nullable V here,
            @Nullable V there,
            @Nullable PendingChange change) {
        this.item = item;
        this.agreed = item.synchronizer.agreed();
        this.journal = item.journal;
        this.kind = kind;
        this.id = id;
        this.what = what;
        this.here = here;
        this.there = there;
        this.change = change;
        this.evidence = item.observations;
        // A standby runs unattended, so an operator must decide each conflict.
        this.holdsConflict = item.synchronizer.isReserve();
        // The source may have got an inherited change long ago, and a later one since.
        this.winsConflict = item.synchronizer.prefersOurs()
                && change != null
                && (isInitial(change) || !journal.isInherited(change));
    }

    /** Decides in place of the operator's choice if both sides have changed the value. */
    ValueMerge<V> winningConflictIf(boolean condition) {
        winsConflict = condition;
        return this;
    }

    /** Also holds the value in a migration, if both sides have changed it since the start. */
    ValueMerge<V> holdingConflictIf(boolean condition) {
        holdsConflict |= condition;
        return this;
    }

    /** Holds any difference, because each side may have been given its value on purpose. */
    ValueMerge<V> disputedIf(boolean condition) {
        isDisputed = condition;
        return this;
    }

    /** Allows to create the value in the source without a pending change. That replaces nothing. */
    ValueMerge<V> creatingIf(boolean condition) {
        mayCreate = condition;
        return this;
    }

    /** Lets the source's change win over the pending one, which then counts as delivered. */
    ValueMerge<V> yieldingIf(boolean condition) {
        yields = condition;
        if (yields && item.observations.isWatched(id)) {
            item.observations.onSeen(id, kind.digest(here));
        }
        return this;
    }

    /** Replaces the item's {@link ObservedEvidence} as the evidence. */
    ValueMerge<V> judgedBy(ChangeEvidence other) {
        evidence = other;
        return this;
    }

    /** Also needs evidence if the source has a value that this part had earlier. */
    ValueMerge<V> guarding(ChangeSubject subject, String part) {
        isEarlier = there != null && journal.hadEarlier(subject, part, kind.fields(there));
        return this;
    }

    /** Makes both sides equal, as far as it may. Returns the differences that remain. */
    List<Sentence> run(Writer<V> toHere, Writer<V> toThere) throws IOException {
        if (item.synchronizer.isOwn(item.subject(), what)) {
            item.settle(change);
            return differences;
        }
        long theirs = kind.digest(there);
        item.observations.onCompared(id);
        if (change != null && !agreed.isSent(id) && kind.isReplacedBy(change, there)) {
            // Both sides had it, even if only another server or an earlier run has seen that.
            agreed.set(id, theirs);
        }
        SyncedDigests.Step step = agreed.decide(id, kind.digest(here), theirs, item.synchronizer.nowMs());
        if (step != SyncedDigests.Step.NOTHING
                && !agreed.isSent(id)
                && (isDisputed || (holdsConflict && isConflict()))) {
            hold(Direction.DIRECTION_FROM_SOURCE, Reason.REASON_CONFLICT, toHere, toThere);
        } else {
            carryOut(step, toHere, toThere);
        }
        if ((step != SyncedDigests.Step.NOTHING && !isHeld) || agreed.isSent(id)) {
            item.again(ObservedEvidence.CONFIRM_MS);
        }
        return differences;
    }

    /** Whether both sides have changed or deleted the value. The operator has decided about those of the start. */
    private boolean isConflict() {
        long common = agreed.get(id);
        long ours = kind.digest(here);
        long theirs = kind.digest(there);
        if (theirs == SyncedDigests.ABSENT && mayCreate) {
            return false;
        } else if (change == null) {
            return common != SyncedDigests.ABSENT
                    && here != null
                    && there != null
                    && ours != common
                    && theirs != common;
        } else if (isInitial(change) && common == SyncedDigests.ABSENT) {
            return false;
        }
        // A cluster does not save the common value. But the change shows whether it was made to what the source has.
        return common == SyncedDigests.ABSENT ? !kind.isReplacedBy(change, there) : ours != common && theirs != common;
    }

    private void carryOut(SyncedDigests.Step step, Writer<V> toHere, Writer<V> toThere) throws IOException {
        long theirs = kind.digest(there);
        switch (step) {
            case NOTHING -> {
                item.observations.onEqual(id, theirs);
                if (change != null && !agreed.isSent(id)) {
                    journal.settle(change);
                }
            }
            case WAIT -> reportNotShown();
            case WRITE_HERE -> takeIfProven(toHere, toThere);
            case WRITE_THERE, CONFLICT -> {
                if (theirs == SyncedDigests.ABSENT && mayCreate) {
                    send(here, toThere);
                } else if (change == null || yields || (step == SyncedDigests.Step.CONFLICT && !winsConflict)) {
                    takeIfProven(toHere, toThere);
                } else {
                    deliver(change, toHere, toThere);
                }
            }
        }
    }

    /** Whether the value was here when the operator started the migration. */
    static boolean isInitial(PendingChange change) {
        return change.getFirstIndex() == 0;
    }

    private void deliver(PendingChange pending, Writer<V> toHere, Writer<V> toThere) throws IOException {
        if (there == null || kind.isReplacedBy(pending, there) || (here != null && isInitial(pending))) {
            Reason doubt = kind.digest(here) == SyncedDigests.ABSENT ? journal.doubtAbout(pending) : null;
            if (doubt == null) {
                send(here, toThere);
            } else {
                hold(Direction.DIRECTION_TO_SOURCE, doubt, toHere, toThere);
            }
            return;
        }
        // The change was made to another value than the source has. It neither deletes that, nor resets its other
        // fields.
        V combined = here == null ? there : kind.combine(here, there, pending);
        if (kind.digest(combined) == kind.digest(there)) {
            takeIfProven(toHere, toThere);
        } else if (kind.digest(combined) != kind.digest(here) && difference().looksLikeLoss()) {
            holdFromSource(toHere, toThere);
        } else if (send(combined, toThere) && kind.digest(combined) != kind.digest(here)) {
            copyHere(combined, toHere);
        }
    }

    private ChangeEvidence.Difference difference() {
        return new ChangeEvidence.Difference(id, kind.digest(here), kind.digest(there), isEarlier);
    }

    private void takeIfProven(Writer<V> toHere, Writer<V> toThere) throws IOException {
        // The operator has decided the conflicts that existed at the start.
        boolean isChosen = change != null && isInitial(change) && !difference().looksLikeLoss();
        switch (here == null || isChosen ? ChangeEvidence.Verdict.PROVEN : evidence.judge(difference())) {
            case PROVEN -> take(toHere);
            case UNCONFIRMED -> differences.add(MigrationText.CHANGE_UNCONFIRMED.of(what));
            case DOUBTFUL -> holdFromSource(toHere, toThere);
        }
    }

    private void holdFromSource(Writer<V> toHere, Writer<V> toThere) throws IOException {
        Reason reason = kind.digest(there) == SyncedDigests.ABSENT
                ? Reason.REASON_MISSING_IN_SOURCE
                : Reason.REASON_OLDER_IN_SOURCE;
        hold(Direction.DIRECTION_FROM_SOURCE, reason, toHere, toThere);
    }

    /** Changes neither side, unless the operator has decided about exactly these two values. */
    private void hold(Direction direction, Reason reason, Writer<V> toHere, Writer<V> toThere) throws IOException {
        HeldChange held = HeldChangeSet.change(
                SyncedDigests.digest(id, kind.digest(here), kind.digest(there)),
                item.subject(),
                what,
                direction,
                reason);
        HeldChangeSet.Resolution resolution = item.holds.resolutionOf(held);
        if (resolution != null) {
            boolean oursWins =
                    (resolution.decision() == Decision.DECISION_KEEP) == (direction == Direction.DIRECTION_FROM_SOURCE);
            if (oursWins ? send(here, toThere) : take(toHere)) {
                log.info("{} for a held change: {}, {}", resolution.decision(), held.getSubject(), held.getPart());
                resolution.results().addResolved(held);
                if (oursWins && here != null) {
                    NamespaceSync.createAgain(agreed, item.namespace());
                }
                return;
            }
            resolution.results().putFailures(held.getId(), Text.shown(String.join("; ", differences)));
        }
        isHeld = true;
        item.holds.add(held);
        differences.add(HeldChangeSet.describe(held));
    }

    private boolean take(Writer<V> toHere) throws IOException {
        if (!copyHere(there, toHere)) {
            return false;
        }
        agreed.set(id, kind.digest(there));
        item.observations.onEqual(id, kind.digest(there));
        if (change != null) {
            log.info(
                    "the value of the source replaces a change made in Roster: {}, {}",
                    item.subject().shown(),
                    what.shown());
        }
        return true;
    }

    private boolean copyHere(@Nullable V value, Writer<V> toHere) throws IOException {
        return SyncItem.attempt(MigrationText.COPY_HERE_FAILED.of(what), differences, () -> toHere.write(value));
    }

    private boolean send(@Nullable V value, Writer<V> toThere) throws IOException {
        boolean isSent;
        try {
            isSent = SyncItem.attempt(MigrationText.COPY_THERE_FAILED.of(what), differences, () -> {
                journal.ensureSaved();
                toThere.write(value);
            });
        } catch (IOException unanswered) {
            log.warn("the migration may have {}", describe(value));
            throw unanswered;
        }
        if (isSent) {
            log.info("the migration has {}", describe(value));
            agreed.onSent(id, kind.digest(value), kind.digest(there), item.synchronizer.nowMs());
            reportNotShown();
        }
        return isSent;
    }

    private String describe(@Nullable V value) {
        String written = there == null ? "created" : "overwritten";
        return (value == null ? "deleted" : written) + " in " + item.synchronizer.origin()
                + ": "
                + item.subject().shown() + ", " + what.shown()
                + (change == null ? "" : " (Raft log index " + change.getLastIndex() + ")");
    }

    private void reportNotShown() {
        differences.add(MigrationText.COPY_NOT_SHOWN.of(what));
    }
}
