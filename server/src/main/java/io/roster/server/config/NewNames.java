// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import java.util.function.BooleanSupplier;

/**
 * Rejects the group and the name "." and ".." for a new configuration: Nacos clients and unpacked exports use both as
 * paths. Earlier releases have accepted them, so this is checked before a command enters the log, and not when it is
 * applied. Stateless; thread: any.
 */
public final class NewNames {
    private NewNames() {}

    /** Throws INVALID_ARGUMENT if a command would create such a configuration. Stored ones may change. */
    public static void check(ConfigState state, ConfigCommand command) {
        if (command instanceof ConfigCommand.Batch batch) {
            batch.commands().forEach(each -> check(state, each));
        } else if (command instanceof ConfigCommand.Publish publish) {
            check(state, publish.key());
        } else if (command instanceof ConfigCommand.StartRollout start) {
            check(state, start.key());
        }
    }

    /** The same for a configuration that is about to be published. */
    public static void check(ConfigState state, ConfigKey key) {
        check(key.group(), key.dataId(), () -> {
            ConfigEntry stored = state.find(key);
            return stored != null && !stored.inForce().isEmpty();
        });
    }

    /** The same for a caller without the state. */
    public static void check(String group, String dataId, BooleanSupplier isStored) {
        if ((isDots(group) || isDots(dataId)) && !isStored.getAsBoolean()) {
            throw isDots(group)
                    ? RegistryException.invalid("group", group, ErrorText.NOT_DOTS.of())
                    : RegistryException.invalid("data_id", dataId, ErrorText.NOT_DOTS.of());
        }
    }

    private static boolean isDots(String name) {
        return name.equals(".") || name.equals("..");
    }
}
