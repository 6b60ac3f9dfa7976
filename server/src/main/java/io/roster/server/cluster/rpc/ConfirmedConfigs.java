// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigListener;
import io.roster.server.config.ConfigState;
import io.roster.server.config.ConfigStore;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import java.util.concurrent.CompletableFuture;

/**
 * Acknowledges changes of configurations when all connected members return them. Thread: any.
 *
 * @param next stores the configurations
 */
public record ConfirmedConfigs(ConfigStore next, ConfigClients members) implements ConfigStore {

    @Override
    public ConfigState configs() {
        return next.configs();
    }

    @Override
    public CompletableFuture<Long> execute(ConfigCommand command, long requestKey) {
        return next.execute(command, requestKey)
                .thenCompose(revision -> members.whenAppliedByAll().handle((done, failure) -> {
                    if (failure != null) {
                        throw RegistryException.unavailable("the change has taken effect, but "
                                + Futures.cause(failure).getMessage());
                    }
                    return revision;
                }));
    }

    @Override
    public void listen(ConfigListener listener) {
        next.listen(listener);
    }

    @Override
    public void checkPresent() {
        next.checkPresent();
    }

    @Override
    public boolean hasStartedEmpty() {
        return next.hasStartedEmpty();
    }
}
