// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import static io.roster.server.core.model.OverrideFields.ENABLED;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.roster.server.core.model.AttributedOverride;
import io.roster.server.core.model.OverrideFields;
import io.roster.server.core.model.OverrideOrigins;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The override of an instance while the migration changes its copies. Used by one thread. */
final class OverrideDraft {
    private final AttributedOverride stored;
    private final Map<String, String> own;
    private final Map<String, String> copies;
    private boolean isDisabledInSource;

    OverrideDraft(AttributedOverride stored) {
        this.stored = stored;
        this.own = stored.withoutCopies();
        this.copies =
                new HashMap<>(Maps.filterKeys(stored.fields(), stored.origins().copied()::contains));
        this.isDisabledInSource = stored.origins().isDisabledInSource();
    }

    /** The value that was set in this registry, or null. */
    @Nullable
    String own(String field) {
        return own.get(field);
    }

    @Nullable
    String copy(String field) {
        return copies.get(field);
    }

    boolean isDisabledInSource() {
        return isDisabledInSource;
    }

    void removeOwn(String field) {
        own.remove(field);
    }

    /** Sets a copy or, with null, removes it. A field with a value of its own gets none. */
    void setCopy(String field, @Nullable String value) {
        copies.compute(field, (same, former) -> own.containsKey(field) ? null : value);
    }

    void onDisabledInSource() {
        isDisabledInSource = true;
        own.remove(ENABLED, "true");
        setCopy(ENABLED, "false");
    }

    void onEnabledInSource() {
        isDisabledInSource = false;
        setCopy(ENABLED, null);
    }

    AttributedOverride result() {
        Map<String, String> all = new HashMap<>(copies);
        all.putAll(own);
        return new AttributedOverride(
                all.equals(stored.fields()) ? stored.values() : OverrideFields.override(all),
                new OverrideOrigins(
                        Sets.intersection(stored.origins().written(), own.keySet()),
                        copies.keySet(),
                        isDisabledInSource));
    }
}
