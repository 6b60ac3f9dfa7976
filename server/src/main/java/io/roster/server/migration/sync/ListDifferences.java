// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import com.google.common.collect.Sets;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.state.ClaimView;
import io.roster.server.migration.local.LocalServices;
import io.roster.server.migration.source.Source;
import io.roster.server.migration.source.SourceReader;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes how the lists of one service differ between the registries, and why.
 *
 * @param departed the instances that only Roster lists on purpose
 */
record ListDifferences(SourceReplicas remote, boolean isReadOnly, Set<InstanceKey> departed) {

    List<Sentence> of(
            List<ClaimView> claims,
            SourceReader.Listing now,
            WantedReplicas copies,
            Map<InstanceKey, String> refusals) {
        Map<InstanceKey, Instance> here = LocalServices.byKey(claims.stream()
                .filter(claim -> claim.isNewest() && !claim.isHiddenByVip())
                .map(ClaimView::effective)
                .filter(Instance::isEnabled));
        Map<InstanceKey, Instance> there =
                LocalServices.byKey(now.instances().stream().sorted(Comparator.comparing(MigrationMarks::isCopy)));
        List<Sentence> found = new ArrayList<>();
        for (InstanceKey key : new TreeSet<>(Sets.union(here.keySet(), there.keySet()))) {
            Sentence difference = difference(here.get(key), there.get(key), now.isProtected());
            if (difference != null && !departed.contains(key)) {
                boolean isOverridden = claims.stream()
                        .anyMatch(claim ->
                                (claim.override() != null || !claim.drains().isEmpty())
                                        && claim.effective().key().equals(key));
                Sentence reason;
                if (refusals.containsKey(key)) {
                    reason = MigrationText.REJECTED_HERE.of(refusals.get(key));
                } else if (remote.refusal(key) != null) {
                    reason = MigrationText.REJECTED_THERE.of(remote.refusal(key));
                } else if (copies.isMissing(key)) {
                    reason = MigrationText.MAY_RETURN_TO_SOURCE.of();
                } else if (isOverridden && copies.here().containsKey(key)) {
                    reason = MigrationText.COPY_CHANGED_HERE.of();
                } else {
                    reason = reason(here.get(key), there.get(key));
                }
                found.add(MigrationText.INSTANCE_DIFFERS.of(Text.address(key.ip(), key.port()), difference, reason));
            }
        }
        return found;
    }

    private Sentence reason(@Nullable Instance here, @Nullable Instance there) {
        if (there == null && here != null && !MigrationMarks.isCopy(here) && isReadOnly) {
            return Source.READ_ONLY;
        } else if ((here != null && here.isPersistent()) || (there != null && there.isPersistent())) {
            return MigrationText.CHECKED_ON_BOTH_SIDES.of();
        } else if (here != null && there != null && !MigrationMarks.isCopy(here) && !MigrationMarks.isCopy(there)) {
            return MigrationText.ON_BOTH_SIDES.of();
        } else if (here != null && !MigrationMarks.isCopy(here)) {
            return MigrationText.COPY_CHANGED_THERE.of();
        }
        return Stream.of(here, there).filter(Objects::nonNull).allMatch(MigrationMarks::isCopy)
                ? MigrationText.COPY_WITHOUT_ORIGINAL.of()
                : MigrationText.COPY_ON_ITS_WAY.of();
    }

    private static @Nullable Sentence difference(
            @Nullable Instance here, @Nullable Instance there, boolean isProtected) {
        if (here == null || there == null) {
            return here == null ? MigrationText.LISTED_ONLY_THERE.of() : MigrationText.LISTED_ONLY_HERE.of();
        } else if (here.isHealthy() != there.isHealthy() && !isProtected) {
            return here.isHealthy() ? MigrationText.HEALTHY_ONLY_HERE.of() : MigrationText.HEALTHY_ONLY_THERE.of();
        } else if (here.weight() != there.weight()) {
            return MigrationText.WEIGHTS_DIFFER.of(here.weight(), there.weight());
        }
        return MigrationMarks.plain(here)
                        .metadata()
                        .equals(MigrationMarks.plain(there).metadata())
                ? null
                : MigrationText.METADATA_DIFFERS.of();
    }
}
