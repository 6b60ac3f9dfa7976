// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import static io.roster.server.core.model.OverrideFields.ENABLED;
import static io.roster.server.core.model.OverrideFields.WEIGHT;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import com.google.common.primitives.Doubles;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.OverrideFields;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The value of {@link MigrationMarks#OVERRIDE}, such as {@code roster-7f3a;enabled;weight=5.0}: the migration, and the
 * fields that it has set in the source. The weight has the value that it replaced, and a metadata field a digest of it.
 *
 * <p>The mark is part of the source's override. So it survives a restart of Roster, and ends when that override expires
 * or is replaced. The mark of an earlier migration counts as none: its values now belong to the source.
 */
record OverrideMark(String migration) {
    static final String FIELD = OverrideFields.metadata(MigrationMarks.OVERRIDE);

    /** A new map with the marked fields among those of an instance. */
    Map<String, String> read(Map<String, String> fields) {
        Map<String, String> marked = new HashMap<>();
        List<String> parts = Splitter.on(';').splitToList(fields.getOrDefault(FIELD, ""));
        if (!parts.get(0).equals(migration)) {
            return marked;
        }
        for (String part : Iterables.skip(parts, 1)) {
            Double weight =
                    part.startsWith(WEIGHT + '=') ? Doubles.tryParse(part.substring(WEIGHT.length() + 1)) : null;
            if (weight != null && weight >= 0 && weight <= Limits.MAX_WEIGHT) {
                marked.put(WEIGHT, weight.toString());
            } else if (part.equals(ENABLED)) {
                marked.put(ENABLED, "true");
            } else if (OverrideFields.isMetadata(part) && part.contains("=")) {
                int end = part.lastIndexOf('=');
                marked.put(part.substring(0, end).replace("%3B", ";").replace("%25", "%"), part.substring(end + 1));
            }
        }
        return marked;
    }

    /** How the mark notes a replaced value. Metadata may be too long to repeat. */
    static String noted(String field, String value) {
        return field.equals(WEIGHT) ? value : Integer.toHexString(value.hashCode());
    }

    String write(Map<String, String> marked) {
        return marked.keySet().stream()
                .sorted()
                .map(field -> field.equals(ENABLED)
                        ? field
                        : field.replace("%", "%25").replace(";", "%3B") + '=' + marked.get(field))
                .collect(Collectors.joining(";", migration + ';', ""));
    }

    /** An instance of the source without the mark, and with the weight and state that it had before. */
    Instance remove(Instance shown) {
        if (!shown.metadata().containsKey(MigrationMarks.OVERRIDE)) {
            return shown;
        }
        Map<String, String> replaced = read(OverrideFields.of(shown));
        replaced.keySet().removeIf(OverrideFields::isMetadata);
        return MigrationMarks.withoutOverrideMark(
                OverrideFields.override(replaced).applyTo(shown));
    }
}
