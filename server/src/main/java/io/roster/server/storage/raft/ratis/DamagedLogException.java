// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.server.text.Shell;
import java.io.IOException;
import java.nio.file.Path;

/** Files of the log are missing or have other content than was written, and the other files cannot replace them. */
final class DamagedLogException extends IOException {

    private static final long serialVersionUID = 1;

    private final String problem;

    /**
     * @param directory that of the log
     * @param problem names the file
     */
    DamagedLogException(Path directory, String problem) {
        super(problem + ". Restore a backup, or keep the changes before the damage with: roster recover --data-dir "
                + Shell.quoted(
                        String.valueOf(directory.toAbsolutePath().normalize().getParent())));
        this.problem = problem;
    }

    /** The message without the remedy. */
    String problem() {
        return problem;
    }
}
