// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link UserDirectory} that is in force: the users file together with the durable accounts. The removal
 * of a user revokes its logins, unless the other of the two still has the name. Thread: any.
 */
public final class KnownUsers {

    private static final Logger log = LoggerFactory.getLogger(KnownUsers.class);

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final RemovedUsers removed =
            new RemovedUsers(new LoginRevoker(this::directory, this::store, Issuers.NONE)::revoke);

    /** What the users file contains. Written with this object's lock. */
    private volatile UserDirectory ofFile = new UserDirectory();

    /** The users file and the durable accounts. Written with this object's lock. */
    private volatile UserDirectory directory = new UserDirectory();

    private final AccountStore store;

    /** Follows the durable accounts in a store that has not been opened yet. */
    public KnownUsers(AccountStore store) {
        this.store = store;
        store.onChange(this::update);
    }

    public UserDirectory directory() {
        return directory;
    }

    /** What the users file contains, including its revoked tokens. */
    UserDirectory ofFile() {
        return ofFile;
    }

    public AccountStore store() {
        return store;
    }

    /** Adds a task that runs after each change, in the order of adding. It runs on any thread and must not block. */
    public void onChange(Runnable task) {
        listeners.add(task);
    }

    /** Applies a version of the users file. */
    public void use(UserDirectory file) {
        log.info("loaded {} users, tokens and certificates", file.size());
        if (file.anonymous() != null) {
            log.info("clients without credentials have the anonymous grants; roster status lists their hosts");
        }
        List<String> gone;
        synchronized (this) {
            gone = ofFile.usersMissingIn(file)
                    .filter(name -> store.accounts().find(name) == null)
                    .toList();
            gone.forEach(name -> removed.add(name, store.accounts().revocations()));
            ofFile = file;
        }
        update();
        for (String name : gone) {
            var unused = removed.save(name);
        }
    }

    /** This server has deleted a durable user. Completes when it has tried to store the revocation. */
    CompletableFuture<Void> onDeleted(String name) {
        synchronized (this) {
            if (ofFile.user(name) != null) {
                return CompletableFuture.completedFuture(null);
            }
            removed.add(name, store.accounts().revocations());
        }
        update();
        return removed.save(name);
    }

    /** Tries again to store the revocations of removed users. Does not block. */
    public void saveRemovals() {
        removed.retry();
    }

    /** Puts a change of the durable accounts in force that their store has not reported yet. May wait for the store. */
    void catchUp() {
        if (!store.accounts().equals(directory.durable())) {
            update();
        }
    }

    private void update() {
        synchronized (this) {
            Accounts durable = store.accounts();
            UserDirectory next = ofFile.with(durable, removed.notIn(durable.revocations()));
            directory
                    .passwordsChangedIn(next)
                    .forEach(user -> log.info("a password was changed. {}", LoginRevoker.afterPasswordChange(user)));
            directory = next;
        }
        listeners.forEach(Runnable::run);
    }
}
