// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.mirror;

import io.roster.proto.cluster.v1.PendingChange;
import io.roster.server.durable.ChangeJournal;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One comparison of one durable value. Every durable write of the mirror to the source is made here, and each needs an entry
 * of the {@link ChangeJournal}: that this side lacks a value, or has another one, is no reason. Used once, by one thread.
 */
final class Merge<V> {
    private static final Logger log = LoggerFactory.getLogger(Merge.class);

    private static final long CONFIRM_MS = 1_000;

    private final Item item;
    private final Agreed agreed;
    private final ChangeJournal journal;
    private final ValueKind<V> kind;
    private final String id;
    private final String what;
    private final @Nullable V here;
    private final @Nullable V there;
    private final @Nullable PendingChange change;
    private final List<String> differences = new ArrayList<>();
    private boolean winsConflict;
    private boolean mayCreate;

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
    Merge(
            Item item,
            ValueKind<V> kind,
            String id,
            String what,
            @Nullable V here,
            @Nullable V there,
            @Nullable PendingChange change) {
        this.item = item;
        this.agreed = item.mirror.agreed();
        this.journal = item.mirror.own().journal();
        this.kind = kind;
        this.id = id;
        this.what = what;
        this.here = here;
        this.there = there;
        this.change = change;
        // The source may have got an inherited change long ago, and a later one since.
        this.winsConflict =
                item.mirror.prefersOurs() && change != null && (isInitial(change) || !journal.isInherited(change));
    }

    /** Decides in place of the operator's choice if both sides have changed the value. */
    Merge<V> winningConflictIf(boolean condition) {
        winsConflict = condition;
        return this;
    }

    /** Allows to create the value in the source without a pending change. That replaces nothing. */
    Merge<V> creatingIf(boolean condition) {
        mayCreate = condition;
        return this;
    }

    /** Makes both sides equal, as far as it may. Returns the differences that remain. */
    List<String> run(Writer<V> toHere, Writer<V> toThere) throws IOException {
        long theirs = kind.digest(there);
        if (change != null && !agreed.isSent(id) && kind.isReplacedBy(change, there)) {
            // Both sides had it, even if only another server or an earlier run has seen that.
            agreed.set(id, theirs);
        }
        Agreed.Step step = agreed.decide(id, kind.digest(here), theirs, item.mirror.nowMs());
        switch (step) {
            case NOTHING -> {
                if (change != null && !agreed.isSent(id)) {
                    journal.settle(change);
                }
            }
            case WAIT -> reportNotShown();
            case WRITE_HERE -> take(toHere);
            case WRITE_THERE, CONFLICT -> {
                if (theirs == Agreed.ABSENT && mayCreate) {
                    send(here, toThere);
                } else if (theirs == Agreed.ABSENT && change == null) {
                    // Either side may have lost data, so neither is changed.
                    return List.of(
                            what
                                    + ": only Roster has this, and no change here is recorded; remove it here, or set it in the source");
                } else if (change == null || (step == Agreed.Step.CONFLICT && !winsConflict)) {
                    take(toHere);
                } else {
                    deliver(change, toHere, toThere);
                }
            }
        }
        if (step != Agreed.Step.NOTHING || agreed.isSent(id)) {
            item.again(CONFIRM_MS);
        }
        return differences;
    }

    /** Whether the value was here when the operator started the migration. */
    static boolean isInitial(PendingChange change) {
        return change.getFirstIndex() == 0;
    }

    private void deliver(PendingChange pending, Writer<V> toHere, Writer<V> toThere) throws IOException {
        if (there == null || kind.isReplacedBy(pending, there) || (here != null && isInitial(pending))) {
            send(here, toThere);
            return;
        }
        // The change was made to another value than the source has. It neither deletes that, nor resets its other
        // fields.
        V combined = here == null ? there : kind.combine(here, there, pending);
        if (kind.digest(combined) == kind.digest(there)) {
            take(toHere);
        } else if (send(combined, toThere) && kind.digest(combined) != kind.digest(here)) {
            copyHere(combined, toHere);
        }
    }

    private void take(Writer<V> toHere) throws IOException {
        if (copyHere(there, toHere)) {
            agreed.set(id, kind.digest(there));
            if (change != null) {
                log.info(
                        "the value of the source replaces a change made here: {}, {}",
                        Text.shown(item.subject()),
                        Text.shown(what));
            }
        }
    }

    private boolean copyHere(@Nullable V value, Writer<V> toHere) throws IOException {
        return Item.attempt(what + " cannot be copied here", differences, () -> toHere.write(value));
    }

    private boolean send(@Nullable V value, Writer<V> toThere) throws IOException {
        boolean isSent;
        try {
            isSent = Item.attempt(what + " cannot be copied there", differences, () -> {
                journal.ensureSaved();
                toThere.write(value);
            });
        } catch (IOException unanswered) {
            log.warn("the mirror may have {}", describe(value));
            throw unanswered;
        }
        if (isSent) {
            log.info("the mirror has {}", describe(value));
            agreed.onSent(id, kind.digest(value), kind.digest(there), item.mirror.nowMs());
            reportNotShown();
        }
        return isSent;
    }

    private String describe(@Nullable V value) {
        return (value == null ? "deleted" : there == null ? "created" : "overwritten") + " in " + item.mirror.origin()
                + ": "
                + Text.shown(item.subject()) + ", " + Text.shown(what)
                + (change == null ? "" : " (Raft log index " + change.getLastIndex() + ")");
    }

    private void reportNotShown() {
        differences.add(what + " was copied there, but the source does not show it");
    }
}
