// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.core.model.VisibleInstance;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What has changed in a service since its last published list, and why. Confined to the shard's loop. */
final class UnpublishedChanges {

    private final List<VisibleInstance> before = new ArrayList<>(2);

    /**
     * The facts that belong to each entry of {@link #before}; null where the instance was not registered. The list is
     * null while all instances are new.
     */
    private @Nullable List<@Nullable InstanceFacts> factsBefore;

    /** Null unless the settings were set. */
    private @Nullable ServiceSettings settingsBefore;

    /** Null if clients have registered all changed instances. */
    private @Nullable Map<InstanceKey, Cause> causes;

    /**
     * Why an instance has changed.
     *
     * @param claim the registration that has changed
     */
    record Cause(ChangeReason reason, Registration claim) {}

    /** Adds what consumers see of an instance before its change. */
    void add(VisibleInstance instance, @Nullable InstanceFacts facts) {
        if (factsBefore == null && facts != null) {
            factsBefore = new ArrayList<>(Collections.nCopies(before.size(), null));
        }
        before.add(instance);
        if (factsBefore != null) {
            factsBefore.add(facts);
        }
    }

    /** Adds the settings before their change. */
    void add(ServiceSettings settings) {
        settingsBefore = settingsBefore == null ? settings : settingsBefore;
    }

    /** Reports each fact of a service that differs from what it was before these changes. */
    void compare(ServiceState service, long atMs, long revision, Consumer<FactChange> changes) {
        if (settingsBefore != null && !settingsBefore.equals(service.settings())) {
            changes.accept(new FactChange.OfSettings(atMs, revision, settingsBefore));
        }
        // An instance that has changed twice was registered at one of these times.
        Set<InstanceKey> seen = factsBefore != null && before.size() > 1 ? new HashSet<>() : null;
        for (int i = 0; i < before.size(); i++) {
            InstanceKey key = before.get(i).key();
            if (seen != null && !seen.add(key)) {
                continue;
            }
            InstanceFacts was = factsBefore == null ? null : factsBefore.get(i);
            Registration newest = service.instances().newest(key);
            if (newest == null ? was != null : was == null || !was.equals(service.facts(newest))) {
                Cause cause = causeOf(key);
                Registration claim = cause == null ? newest : cause.claim();
                changes.accept(new FactChange.OfInstance(
                        atMs,
                        revision,
                        key,
                        was,
                        cause == null ? ChangeReason.REGISTERED : cause.reason(),
                        claim == null ? "" : claim.client().id(),
                        claim == null ? "" : claim.client().info().app()));
            }
        }
    }

    /** What consumers saw just before each change, of some instances perhaps twice. */
    List<VisibleInstance> before() {
        return before;
    }

    /** Remembers for operators why an instance changes, unless its client registers it. */
    void because(ChangeReason reason, Registration claim) {
        Map<InstanceKey, Cause> present = causes == null ? new HashMap<>(2) : causes;
        causes = present;
        present.put(claim.instance().key(), new Cause(reason, claim));
    }

    /** Why an instance has changed, or null if its client has registered it. */
    @Nullable
    Cause causeOf(InstanceKey key) {
        return causes == null ? null : causes.get(key);
    }
}
