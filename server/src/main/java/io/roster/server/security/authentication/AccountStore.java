// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import java.util.concurrent.CompletableFuture;

/** Keeps the durable accounts. Thread: any; does not block. */
public interface AccountStore {

    /** The store of a server without durable data: it has no accounts, and none can be created. */
    AccountStore NONE = new AccountStore() {
        @Override
        public Accounts accounts() {
            return Accounts.NONE;
        }

        @Override
        public CompletableFuture<Void> execute(AccountCommand command) {
            return CompletableFuture.failedFuture(RegistryException.precondition(ErrorText.NO_DURABLE_ACCOUNTS.of()));
        }

        @Override
        public void onChange(Runnable task) {}
    };

    /** The accounts now. */
    Accounts accounts();

    /** Throws UNAVAILABLE while this member may lack accounts, because it does not have its durable data yet. */
    default void checkPresent() {}

    /** Applies a command; completes when the change is on disk and in force on this server. */
    CompletableFuture<Void> execute(AccountCommand command);

    /** Adds a task that runs after each change of the accounts. It must not block. */
    void onChange(Runnable task);
}
