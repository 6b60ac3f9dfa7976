// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.server.cli.command.common.OutputFile;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What a followed file held before it got a canary as its first version. Used by one thread. */
final class FormerFile {

    private final OutputFile file;
    private final @Nullable ReloadedFile reloaded;
    private final Consumer<String> warnings;
    private boolean isSaved;

    /** Null if the file did not exist. */
    private byte @Nullable [] content;

    /** @param isComplete whether the canary is out of use */
    record Result(boolean isComplete, String text) {}

    /** @param reloaded null without a command */
    FormerFile(OutputFile file, @Nullable ReloadedFile reloaded, Consumer<String> warnings) {
        this.file = file;
        this.reloaded = reloaded;
        this.warnings = warnings;
    }

    void save() throws IOException {
        content = file.presentContent();
        isSaved = true;
    }

    /** Puts the saved content back, or deletes the file that was created for the canary, and runs the command. */
    Result restore(byte[] canary) throws IOException {
        // A follower that restarts during the rollout finds the canary in the file.
        if (!isSaved || Arrays.equals(content, canary)) {
            return new Result(false, file + " stays as it is, because no earlier content is known");
        }
        if (content == null) {
            file.delete();
        } else {
            file.replace(content, warnings);
        }
        String done = file
                + (content == null
                        ? " is deleted, because it did not exist before"
                        : " has its previous content again");
        int exitCode = reloaded == null ? 0 : reloaded.reload();
        return new Result(exitCode == 0, exitCode == 0 ? done : done + ", but the command exited with " + exitCode);
    }
}
