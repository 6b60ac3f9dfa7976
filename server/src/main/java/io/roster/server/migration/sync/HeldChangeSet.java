// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import io.roster.proto.v1.HeldChange;
import io.roster.proto.v1.ResolveHeldChangesRequest.Decision;
import io.roster.proto.v1.ResolveHeldChangesResponse;
import io.roster.server.admin.api.Sentences;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The held changes of one {@link SyncItem}. Each comparison finds them again, so they are not stored. Guarded by the item, but
 * any thread may call {@link #all}.
 */
final class HeldChangeSet {
    private static final Logger log = LoggerFactory.getLogger(HeldChangeSet.class);

    private final List<HeldChange> found = new ArrayList<>();
    private volatile List<HeldChange> all = List.of();
    private @Nullable Resolution resolution;

    /** An operator's decision, and the results so far. */
    record Resolution(Decision decision, Set<String> ids, ResolveHeldChangesResponse.Builder results) {}

    List<HeldChange> all() {
        return all;
    }

    /** Begins a comparison, which may carry out a decision. */
    void begin(@Nullable Resolution decided) {
        found.clear();
        resolution = decided;
    }

    /** Null unless the operator has decided about this change. */
    @Nullable
    Resolution resolutionOf(HeldChange change) {
        return resolution != null && resolution.ids().contains(change.getId()) ? resolution : null;
    }

    void add(HeldChange change) {
        found.add(change);
    }

    /** The comparison is complete. */
    void end() {
        Set<HeldChange> before = Set.copyOf(all);
        found.stream()
                .filter(each -> !before.contains(each))
                .forEach(each -> log.warn("{}, {}", each.getSubject(), describe(each)));
        all = List.copyOf(found);
        begin(null);
    }

    /** @param digest of the value's name, and of what both sides have */
    static HeldChange change(
            long digest, Sentence subject, Sentence part, HeldChange.Direction direction, HeldChange.Reason reason) {
        return HeldChange.newBuilder()
                .setId(HexFormat.of().toHexDigits(digest))
                .setSubject(subject.shown().text())
                .setCodedSubject(Sentences.encode(subject.shown()))
                .setPart(part.shown().text())
                .setCodedPart(Sentences.encode(part.shown()))
                .setDirection(direction)
                .setReason(reason)
                .build();
    }

    static Sentence describe(HeldChange change) {
        Sentence reason = switch (change.getReason()) {
            case REASON_MISSING_IN_SOURCE -> MigrationText.MISSING_IN_SOURCE.of();
            case REASON_OLDER_IN_SOURCE -> MigrationText.OLDER_IN_SOURCE.of();
            case REASON_DELETED_WHILE_READ_ONLY -> MigrationText.DELETED_WHILE_READ_ONLY.of();
            case REASON_DELETED_IN_COPIED_DIRECTORY -> MigrationText.DELETED_IN_COPY.of();
            case REASON_CONFLICT -> MigrationText.CONFLICTING_VALUES.of();
            case REASON_ACCOUNT_DIFFERS -> MigrationText.ACCOUNT_DIFFERS.of();
            case REASON_UNSPECIFIED, UNRECOGNIZED -> throw new IllegalArgumentException("a hold without a reason");
        };
        return MigrationText.HELD_CHANGE.of(Sentences.decode(change.getPart(), change.getCodedPart()), reason);
    }
}
