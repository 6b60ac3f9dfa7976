// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security;

import io.roster.server.security.authentication.AccountStore;
import io.roster.server.security.authentication.TokenKey;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.security.files.FileWatcher;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Access control with a users file that the test changes. A change returns when the file has been read. */
public final class TestAccess implements AutoCloseable {

    private final Path file;
    private final FileWatcher watch = new FileWatcher(new Workers());
    private final AccessControl control;

    public TestAccess(Path folder, UsersText users) throws IOException {
        file = users.in(folder.resolve("users.json"));
        control = AccessControl.of(
                file,
                AccountStore.NONE,
                new TokenKey(null, folder.resolve("data")),
                60_000,
                watch,
                new Workers(),
                () -> 0);
    }

    public AccessControl control() {
        return control;
    }

    public void becomes(UsersText users) throws IOException {
        becomes(users.toString());
    }

    /** Replaces the text of the users file, which may be invalid. */
    public void becomes(String text) throws IOException {
        Path next = Files.writeString(file.resolveSibling("users.next"), text);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        watch.check();
    }

    /** Does what the server does every 2 s. */
    public void checkFiles() {
        watch.check();
    }

    @Override
    public void close() {
        control.close();
        watch.close();
    }
}
