// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigState;

/**
 * A new gray version, and the first own version of an inherited configuration, take the attributes that they do not name
 * from the stable version. The Raft log does not do that, so they are written into the command. Stateless; thread: any.
 */
final class InheritedAttributes {

    private InheritedAttributes() {}

    /** Returns an equal command if nothing is inherited. Any other one is ABORTED if its version exists by then. */
    static ConfigCommand addTo(ConfigCommand command, ConfigState configs) {
        if (command instanceof ConfigCommand.Batch batch) {
            return new ConfigCommand.Batch(
                    batch.commands().stream().map(each -> addTo(each, configs)).toList());
        }
        if (!(command instanceof ConfigCommand.Publish publish) || !inherits(publish, configs)) {
            return command;
        }
        return new ConfigCommand.Publish(
                publish.key(),
                publish.gray(),
                publish.rule(),
                publish.content(),
                configs.stableAttributes(publish.key())
                        .with(publish.attributes())
                        .asPatch(),
                new ConfigCommand.Condition(0L, publish.condition().md5()),
                publish.change());
    }

    private static boolean inherits(ConfigCommand.Publish publish, ConfigState configs) {
        Long expected = publish.condition().revision();
        ConfigEntry stable = configs.findOrInherit(publish.key());
        if ((expected != null && expected != 0) || stable == null || stable.current() == null) {
            return false;
        }
        if (publish.gray().isEmpty()) {
            return !stable.key().equals(publish.key());
        }
        ConfigEntry own = configs.find(publish.key());
        return own == null || own.gray(publish.gray()) == null;
    }
}
