// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Where the {@link OverrideFields} of one override come from. An operator has set all that are not named here. Immutable.
 *
 * @param written the fields that a caller with only {@code write} has set
 * @param copied the fields that a migration has copied from its source
 * @param isDisabledInSource whether a migration has seen the source disable the instance. If the override enables it,
 *     that is the later change
 */
public record OverrideOrigins(Set<String> written, Set<String> copied, boolean isDisabledInSource) {
    public static final OverrideOrigins OPERATOR = new OverrideOrigins(Set.of(), Set.of(), false);

    public OverrideOrigins {
        written = Set.copyOf(written);
        copied = Set.copyOf(copied);
    }

    public boolean isOfOperator(String field) {
        return !written.contains(field) && !copied.contains(field);
    }

    /** The origins after an operator has set or removed some fields. */
    public OverrideOrigins without(Predicate<String> fields) {
        return new OverrideOrigins(
                written.stream().filter(fields.negate()).collect(Collectors.toSet()),
                copied.stream().filter(fields.negate()).collect(Collectors.toSet()),
                isDisabledInSource);
    }
}
