// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.journal;

import com.google.common.collect.Iterables;
import io.roster.proto.cluster.v1.ChangeSubject;
import io.roster.proto.cluster.v1.JournalState;
import io.roster.proto.cluster.v1.PendingChange;
import io.roster.server.core.model.Budget;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entries of a {@link ChangeJournal}, at most one for each value. They count for their namespaces in the budget of
 * the heap, which rejects further growth before it is in the log. Guarded by the journal.
 */
final class PendingChanges {
    private static final Logger log = LoggerFactory.getLogger(PendingChanges.class);

    /** A migration has no more services and configurations. */
    private static final int MAX_CHANGES = 400_000;

    /** The source has one of the first values if it was unreachable, and else one of the last. */
    private static final int MAX_REPLACED = 64;

    /** Only metadata with ever new keys reaches it. */
    private static final int MAX_FIELDS = 10_000;

    /** The memory of an entry without its texts, by estimate. */
    private static final long CHANGE_BYTES = 300;

    /** The same for a subject, with the state of its synchronization, which a pending change keeps alive. */
    private static final long SUBJECT_BYTES = 1_000;

    private static final long FINGERPRINT_BYTES = 8;

    private final Budget heap;
    private final Map<ChangeSubject, Map<String, PendingChange>> bySubject = new HashMap<>();

    /** The subjects with new entries since {@link #takeChanged}. */
    private final Set<ChangeSubject> changed = new HashSet<>();

    private int size;

    PendingChanges(Budget heap) {
        this.heap = heap;
    }

    /** Adds what the command at an index has done. */
    void record(ChangeSubject subject, SubjectData.Edit edit, long index) {
        PendingChange former = of(subject)
                .getOrDefault(
                        edit.part(),
                        PendingChange.newBuilder()
                                .setSubject(subject)
                                .setPart(edit.part())
                                .setFirstIndex(index)
                                .build());
        List<Long> replaced = new ArrayList<>(former.getReplacedList());
        long fingerprint = edit.before().fingerprint();
        if (!replaced.contains(fingerprint)) {
            replaced.add(fingerprint);
        }
        if (replaced.size() > MAX_REPLACED) {
            replaced.remove(MAX_REPLACED / 2);
        }
        Set<String> fields = new LinkedHashSet<>(edit.after().differingFrom(edit.before()));
        fields.addAll(former.getFieldsList());
        put(former.toBuilder()
                .setLastIndex(index)
                .clearReplaced()
                .addAllReplaced(replaced)
                .clearFields()
                .addAllFields(Iterables.limit(fields, MAX_FIELDS))
                .build());
    }

    void put(PendingChange change) {
        ChangeSubject subject = change.getSubject();
        if (!of(subject).containsKey(change.getPart())) {
            if (size == MAX_CHANGES) {
                log.warn(
                        "{} changes are waiting for the source registry, which is the limit; the change of"
                                + " {}/{}/{} will not be sent",
                        size,
                        subject.getNamespace(),
                        subject.getGroup(),
                        subject.getName());
                return;
            }
            size++;
        }
        long ofSubject = bySubject.containsKey(subject) ? 0 : SUBJECT_BYTES;
        PendingChange former =
                bySubject.computeIfAbsent(subject, same -> new HashMap<>(2)).put(change.getPart(), change);
        count(subject, ofSubject + bytes(change) - (former == null ? 0 : bytes(former)));
        changed.add(subject);
    }

    void remove(ChangeSubject subject, String part) {
        Map<String, PendingChange> parts = bySubject.get(subject);
        PendingChange removed = parts == null ? null : parts.remove(part);
        if (parts == null || removed == null) {
            return;
        }
        size--;
        count(subject, -bytes(removed));
        if (parts.isEmpty()) {
            bySubject.remove(subject);
            changed.remove(subject);
            count(subject, -SUBJECT_BYTES);
        }
    }

    private void count(ChangeSubject subject, long more) {
        heap.count(Budget.namespace(subject.getNamespace()), more);
    }

    private static long bytes(PendingChange change) {
        return CHANGE_BYTES
                + change.getSubject().getSerializedSize()
                + change.getPart().length()
                + FINGERPRINT_BYTES * change.getReplacedCount()
                + Budget.bytes(change.getFieldsList());
    }

    void clear() {
        removeIf(any -> true);
    }

    void removeIf(Predicate<PendingChange> condition) {
        all().filter(condition).toList().forEach(each -> remove(each.getSubject(), each.getPart()));
    }

    /** By part. */
    Map<String, PendingChange> of(ChangeSubject subject) {
        return bySubject.getOrDefault(subject, Map.of());
    }

    Stream<PendingChange> all() {
        return bySubject.values().stream().flatMap(parts -> parts.values().stream());
    }

    Stream<PendingChange> slice(int slice, int slices) {
        return all().filter(
                        each -> Math.floorMod(each.getSubject().getName().hashCode(), Math.max(1, slices)) == slice);
    }

    /**
     * Removes the changes that another server has seen and has no more: the source has got them.
     *
     * @param lastIndex the last entry of the log that the other server has applied completely
     */
    void removeSettledBy(JournalState other, long lastIndex) {
        PendingChanges theirs = new PendingChanges(Budget.unlimited());
        other.getChangesList().forEach(theirs::put);
        for (PendingChange own : slice(other.getSlice(), other.getSlices()).toList()) {
            if (own.getFirstIndex() > other.getAfterIndex() && own.getLastIndex() <= lastIndex) {
                PendingChange left = theirs.of(own.getSubject()).get(own.getPart());
                if (left == null) {
                    remove(own.getSubject(), own.getPart());
                } else if (left.getLastIndex() == own.getLastIndex() && left.getFirstIndex() > own.getFirstIndex()) {
                    put(left);
                }
            }
        }
    }

    List<ChangeSubject> subjects() {
        return List.copyOf(bySubject.keySet());
    }

    List<ChangeSubject> takeChanged() {
        List<ChangeSubject> taken = List.copyOf(changed);
        changed.clear();
        return taken;
    }

    int size() {
        return size;
    }
}
