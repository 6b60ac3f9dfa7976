// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.core.model.Budget;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** Keeps the configurations. Thread: any; does not block. */
public interface ConfigStore {

    /** The store of a server without durable data: it has no configurations, and none can be published. */
    ConfigStore NONE = new ConfigStore() {

        private final ConfigState empty = new ConfigState(new ContentStore(Path.of("")), Budget.unlimited());

        @Override
        public ConfigState configs() {
            return empty;
        }

        @Override
        public CompletableFuture<Long> execute(ConfigCommand command, long requestKey) {
            return CompletableFuture.failedFuture(RegistryException.precondition(ErrorText.NO_DURABLE_CONFIGS.of()));
        }

        @Override
        public void listen(ConfigListener listener) {}
    };

    /** The configurations now. Call it for each read: after a restart of the log, there is another object. */
    ConfigState configs();

    /** Throws UNAVAILABLE while this server cannot know which configurations exist. */
    default void checkPresent() {}

    /** Whether there had never been a configuration when this server started, as after the loss of its disk. */
    default boolean hasStartedEmpty() {
        return false;
    }

    /**
     * Applies a command. Completes with the revision of the change, when it is on disk and every later read returns it.
     * Fails with a RegistryException.
     *
     * @param requestKey identifies the request, so that it takes effect once although its client repeats it; 0 if there
     *     is none
     */
    CompletableFuture<Long> execute(ConfigCommand command, long requestKey);

    /** The same for a request without a key. */
    default CompletableFuture<Long> execute(ConfigCommand command) {
        return execute(command, 0);
    }

    /** Adds a listener for all changes. */
    void listen(ConfigListener listener);
}
