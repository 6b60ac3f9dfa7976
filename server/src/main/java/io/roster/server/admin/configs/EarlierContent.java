// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.proto.v1.ConfigWrite;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.Rollout;
import io.roster.server.config.Steps;
import io.roster.server.text.ConfigText;
import io.roster.server.text.Sentence;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What became of the content of a write when its configuration last had it. Immutable.
 *
 * @param history the versions before the write, the newest first
 * @param version the newest of them with that content
 */
record EarlierContent(ConfigEntry entry, List<ConfigVersion> history, ConfigVersion version, boolean isRollback) {

    /** Empty if the history does not have the content before this revision. */
    static Optional<EarlierContent> find(@Nullable ConfigEntry entry, ConfigWrite write, long beforeRevision) {
        if (entry == null) {
            return Optional.empty();
        }
        ConfigVersion restored = entry.version(write.getToRevision());
        String md5 = restored == null || restored.isRemoval()
                ? write.getMd5()
                : restored.digest().md5Text();
        List<ConfigVersion> history = entry.history().stream()
                .filter(each -> each.revision() < beforeRevision)
                .toList();
        return history.stream()
                .filter(each -> !each.isRemoval() && each.digest().md5Text().equals(md5))
                .findFirst()
                .map(found -> new EarlierContent(entry, history, found, restored != null));
    }

    List<Sentence> warnings(List<Long> rejectedRevisions) {
        List<Sentence> warnings = new ArrayList<>();
        if (rejectedRevisions.contains(version.revision())) {
            warnings.add(ConfigText.CONTENT_WAS_REJECTED.of(version.revision()));
        }
        if (isFailedRollout()) {
            warnings.add(ConfigText.CONTENT_WAS_ROLLED_BACK.of(version.revision()));
        }
        // A publish often switches a value back and forth on purpose.
        if (isRollback && version.gray().isEmpty()) {
            successor()
                    .filter(this::restoresOlderContent)
                    .ifPresent(rollback -> warnings.add(ConfigText.UNDOES_ROLLBACK.of(rollback.revision())));
        }
        return warnings;
    }

    private boolean isFailedRollout() {
        Rollout last = entry.lastRollout();
        if (last != null && last.revision() == version.revision()) {
            Rollout.Outcome.Kind end =
                    last.outcome() == null ? null : last.outcome().kind();
            return end == Rollout.Outcome.Kind.ROLLED_BACK || end == Rollout.Outcome.Kind.ABORTED;
        }
        // Only the history remains of an earlier rollout. A promoted or superseded one ends with a stable version.
        return Steps.isRolloutName(version.gray())
                && successor()
                        .filter(end -> stable().noneMatch(each ->
                                each.change().atMs() == end.change().atMs()))
                        .isPresent();
    }

    /** The version that has replaced or removed it. */
    private Optional<ConfigVersion> successor() {
        return history.stream()
                .filter(each ->
                        each.revision() > version.revision() && each.gray().equals(version.gray()))
                .min(Comparator.comparingLong(ConfigVersion::revision));
    }

    private boolean restoresOlderContent(ConfigVersion next) {
        return !next.isRemoval()
                && stable().anyMatch(each ->
                        each.revision() < version.revision() && Objects.equals(next.content(), each.content()));
    }

    private Stream<ConfigVersion> stable() {
        return history.stream().filter(each -> each.gray().isEmpty());
    }
}
