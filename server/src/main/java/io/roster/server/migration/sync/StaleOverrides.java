// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.roster.proto.cluster.v1.PendingChange;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.model.AttributedOverride;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.OverrideFields;
import io.roster.server.core.model.ServiceName;
import io.roster.server.migration.journal.ChangeJournal;
import io.roster.server.migration.journal.SubjectData;
import io.roster.server.migration.journal.ValueFields;
import io.roster.server.migration.local.LocalServices;
import io.roster.server.text.Text;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the overrides of one service that may be left over from older data. Any other override stays when its instance is
 * copied from the source, and its values then go to the source. Guarded by its {@link ServiceSync}.
 */
final class StaleOverrides {
    private static final Logger log = LoggerFactory.getLogger(StaleOverrides.class);

    private final LocalServices localServices;
    private final ChangeJournal journal;

    private final ServiceName service;

    /** The instances on which both sides have agreed in this run, since the last data loss. Their overrides are current. */
    private final Set<InstanceKey> current = new HashSet<>();

    private int losses;

    StaleOverrides(LocalServices localServices, ChangeJournal journal, ServiceName service) {
        this.localServices = localServices;
        this.journal = journal;

        this.service = service;
    }

    /** Begins a comparison. Returns the parts whose pending changes are still needed. */
    List<String> compare(SubjectData here, Map<InstanceKey, Instance> there, boolean mayBeIncomplete) {
        if (losses != journal.losses()) {
            losses = journal.losses();
            current.clear();
        }
        Set<InstanceKey> keys =
                Sets.union(here.instances().keySet(), here.overrides().keySet());
        current.retainAll(keys);
        keys.stream()
                .filter(key -> there.containsKey(key) || !mayBeIncomplete)
                .filter(key -> isEqual(here, there, key))
                .forEach(current::add);
        return here.overrides().keySet().stream()
                .filter(key -> !there.containsKey(key) || !isEqual(here, there, key))
                .map(SubjectData::overridePart)
                .toList();
    }

    private static boolean isEqual(SubjectData here, Map<InstanceKey, Instance> there, InstanceKey key) {
        return ServiceSync.digest(here.effective(key)) == ServiceSync.digest(there.get(key));
    }

    /** Whether an override stays in force and makes a copy equal to the instance here. */
    boolean hides(Instance copy, SubjectData here) {
        InstanceOverride override = here.overrides().get(copy.key());
        return override != null
                && current.contains(copy.key())
                && ServiceSync.digest(override.applyTo(copy)) == ServiceSync.digest(here.effective(copy.key()));
    }

    /** Removes the stale values that would hide those of an instance. Must be called before it is copied. */
    void removeBefore(Instance copy, ChangeJournal.View view) {
        InstanceKey key = copy.key();
        InstanceOverride override = view.data().overrides().get(key);
        PendingChange change = view.changes().get(SubjectData.overridePart(key));
        boolean isCurrent = current.contains(key)
                || (change != null && ValueMerge.isInitial(change))
                || (losses == 0 && (!view.data().instances().containsKey(key) || stopsTraffic(override)));
        if (override != null && !isCurrent) {
            InstanceOverride rest = retain(override, copy, change == null ? List.of() : change.getFieldsList());
            if (!rest.applyTo(copy).equals(override.applyTo(copy))) {
                if (rest.equals(new InstanceOverride(null, null, null))) {
                    localServices.copy(new DurableCommand.ReplaceOverrides(service, Map.of(), Set.of(key)));
                } else {
                    // A copy would end the pending change of the values that stay.
                    localServices.execute(new DurableCommand.ReplaceOverrides(service, Map.of(key, rest), Set.of()));
                }
                log.warn(
                        "values of the source replace those of an override that may be outdated: {}",
                        Text.shown("service " + service + ", instance " + key));
            }
        }
        current.add(key);
        if (!copy.isEnabled()) {
            stopEnabling(key);
        }
    }

    /** A restart without data loss must not return an instance to traffic. */
    private static boolean stopsTraffic(@Nullable InstanceOverride override) {
        return override != null && (Boolean.FALSE.equals(override.enabled()) || Objects.equals(override.weight(), 0.0));
    }

    /** An override that enables an instance is older than the source's change that disables it. */
    private void stopEnabling(InstanceKey key) {
        AttributedOverride stored = localServices.override(service, key);
        if (Boolean.TRUE.equals(stored.values().enabled())) {
            OverrideDraft draft = new OverrideDraft(stored);
            draft.removeOwn(OverrideFields.ENABLED);
            localServices.copy(new DurableCommand.SwapOverride(service, key, stored, draft.result()));
        }
    }

    /** The values that hide nothing, or whose change is recorded. */
    private static InstanceOverride retain(InstanceOverride override, Instance copy, List<String> changed) {
        Instance effective = override.applyTo(copy);
        Map<String, String> metadata = Maps.filterKeys(
                Objects.requireNonNullElse(override.metadata(), Map.<String, String>of()),
                key -> changed.contains(ValueFields.metadata(key))
                        || Objects.equals(
                                effective.metadata().get(key), copy.metadata().get(key)));
        return new InstanceOverride(
                (changed.contains(ValueFields.ENABLED) || effective.isEnabled() == copy.isEnabled())
                        ? override.enabled()
                        : null,
                changed.contains(ValueFields.WEIGHT) || effective.weight() == copy.weight() ? override.weight() : null,
                metadata.isEmpty() ? null : metadata);
    }
}
