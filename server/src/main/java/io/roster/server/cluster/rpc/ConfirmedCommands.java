// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.roster.server.cluster.replication.Feeds;
import io.roster.server.core.command.CommandExecutor;
import io.roster.server.core.command.EphemeralCommand.DeregisterAll;
import io.roster.server.core.command.EphemeralCommand.DeregisterInstances;
import io.roster.server.core.command.EphemeralCommand.RegisterInstances;
import io.roster.server.core.command.EphemeralCommand.ReplaceInstances;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import org.jspecify.annotations.Nullable;

/**
 * Acknowledges registrations and deregistrations of ephemeral instances when all connected members list them, if the request or
 * the configuration of the server asks for it. Thread: any.
 */
public final class ConfirmedCommands {

    private final CommandExecutor next;
    private final Feeds feeds;
    private final boolean isDefault;

    public ConfirmedCommands(CommandExecutor next, Feeds feeds, boolean isDefault) {
        this.next = next;
        this.feeds = feeds;
        this.isDefault = isDefault;
    }

    /** See {@link CommandExecutor}. */
    public <T extends @Nullable Object> void confirm(RegistryCommand<T> command, long requestKey, Ack<T> ack) {
        if (!isConfirmed(command, ack.level())) {
            next.execute(command, requestKey, ack);
            return;
        }
        next.execute(command, requestKey, outcome -> {
            if (!outcome.isApplied()) {
                ack.done(outcome);
                return;
            }
            feeds.confirm(
                    command.service(),
                    problem -> ack.done(problem == null ? outcome : Outcome.refused(refusal(problem))));
        });
    }

    private boolean isConfirmed(RegistryCommand<?> command, Ack.Level level) {
        boolean isWanted = level == Ack.Level.ALL || (level == Ack.Level.DEFAULT && isDefault);
        return isWanted
                && (command instanceof RegisterInstances
                        || command instanceof ReplaceInstances
                        || command instanceof DeregisterInstances
                        || command instanceof DeregisterAll);
    }

    private static RegistryException refusal(String problem) {
        return RegistryException.unavailable(
                "the change has taken effect on this server, but " + problem + "; repeat the request to wait again");
    }
}
