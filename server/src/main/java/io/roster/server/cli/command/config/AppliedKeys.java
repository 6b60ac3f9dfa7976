// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.AppliedConfig;
import io.roster.proto.v1.AppliedConfig.Effect;
import io.roster.proto.v1.ApplyConfigsResponse;
import io.roster.proto.v1.ConfigKey;
import java.util.List;
import java.util.Set;

/** What {@code config apply --wait} waits for. Stateless. */
final class AppliedKeys {

    private static final Set<Effect> CHANGES = Set.of(Effect.EFFECT_ADD, Effect.EFFECT_REPLACE, Effect.EFFECT_DELETE);
    private static final Set<Effect> KEPT = Set.of(Effect.EFFECT_UNCHANGED, Effect.EFFECT_ADOPT);

    private AppliedKeys() {}

    /** The changed configurations. Without a change all files, so that a failed pipeline does not pass when repeated. */
    static List<ConfigKey> of(ApplyConfigsResponse result) {
        List<ConfigKey> changed = with(CHANGES, result);
        return changed.isEmpty() ? with(KEPT, result) : changed;
    }

    /** The newest revision that the apply has made or found. */
    static long revision(ApplyConfigsResponse result) {
        return result.getConfigsList().stream()
                .mapToLong(AppliedConfig::getPreviousRevision)
                .reduce(result.getRevision(), Math::max);
    }

    private static List<ConfigKey> with(Set<Effect> effects, ApplyConfigsResponse result) {
        return result.getConfigsList().stream()
                .filter(each -> effects.contains(each.getEffect()))
                .map(AppliedConfig::getKey)
                .toList();
    }
}
