// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.Configuration;
import io.roster.server.config.Steps;

/** Describes the versions of a configuration for people. Stateless. */
public final class VersionText {

    private VersionText() {}

    /** What an entry of the history did. */
    public static String change(Configuration version) {
        String verb = version.getRemoved() ? "deleted" : "published";
        if (version.getGray().isEmpty()) {
            return verb;
        }
        Steps steps = Steps.ofGray(version.getGray());
        if (steps == null) {
            return "gray version " + version.getGray() + ' ' + verb;
        }
        return version.getRemoved() ? "rollout ended" : "rollout started (" + steps.text() + ')';
    }

    /** The version that a listener should have, from the name of its gray version. */
    public static String assigned(String gray) {
        if (gray.isEmpty()) {
            return "stable";
        }
        return Steps.isRolloutName(gray) ? "rollout" : "gray " + gray;
    }
}
