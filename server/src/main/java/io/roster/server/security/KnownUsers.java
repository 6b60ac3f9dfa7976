// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link UserDirectory} that is in force: the users file together with the durable accounts. Thread: any.
 */
final class KnownUsers {

    private static final Logger log = LoggerFactory.getLogger(KnownUsers.class);

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    /** What the users file contains. Guarded by this object's lock. */
    private UserDirectory ofFile = new UserDirectory();

    /** The users file and the durable accounts. Written with this object's lock. */
    private volatile UserDirectory directory = new UserDirectory();

    private volatile AccountStore store = AccountStore.NONE;

    UserDirectory directory() {
        return directory;
    }

    AccountStore store() {
        return store;
    }

    /** Adds a task that runs after each change, in the order of adding. It runs on any thread and must not block. */
    void onChange(Runnable task) {
        listeners.add(task);
    }

    /** Puts a content of the users file in force. */
    void use(UserDirectory file) {
        log.info("loaded {} users, tokens and certificates", file.size());
        synchronized (this) {
            ofFile = file;
        }
        update();
    }

    /** Follows the durable accounts from now on. */
    void use(AccountStore durable) {
        store = durable;
        durable.onChange(this::update);
        update();
    }

    /** Puts a change of the durable accounts in force that their store has not reported yet. May wait for the store. */
    void catchUp() {
        if (!store.accounts().equals(directory.durable())) {
            update();
        }
    }

    private void update() {
        synchronized (this) {
            UserDirectory next = ofFile.with(store.accounts());
            directory
                    .passwordsChangedIn(next)
                    .forEach(user -> log.info("a password was changed. {}", LoginRevoker.afterPasswordChange(user)));
            directory = next;
        }
        listeners.forEach(Runnable::run);
    }
}
