// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A working tree of Git, read from its files: the program is often missing where a pipeline runs. */
record GitCheckout(Path root) {

    /** The innermost checkout that contains a real path; null if there is none. */
    static @Nullable GitCheckout around(Path directory) {
        Path root = directory;
        while (root != null && !Files.exists(root.resolve(".git"))) {
            root = root.getParent();
        }
        return root == null ? null : new GitCheckout(root);
    }

    /** The directory with its index. A worktree and a submodule have a file that names it. */
    Path gitDirectory() throws IOException {
        Path git = root.resolve(".git");
        return Files.isRegularFile(git) ? root.resolve(text(git).replaceFirst("^gitdir:\\s*", "")) : git;
    }

    /** The settings of its repository; empty if there are none. */
    String config() throws IOException {
        Path git = gitDirectory();
        return text(git.resolve(text(git.resolve("commondir"))).resolve("config"));
    }

    /** Empty if there is no such file. */
    static String text(Path file) throws IOException {
        return Files.isRegularFile(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip() : "";
    }
}
