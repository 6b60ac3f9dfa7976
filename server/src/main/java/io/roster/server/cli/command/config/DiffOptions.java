// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.server.cli.command.common.Invocation;
import io.roster.server.cli.command.common.Terminal;
import picocli.CommandLine.Option;

/** Whether a command that changes configurations prints their contents. A pipeline's log gets them only on request. */
final class DiffOptions {

    @Option(
            names = "--diff",
            description = "Print the differences, which may include secrets. Default: only in a terminal.")
    private boolean isRequested;

    @Option(names = "--no-diff", description = "Print no contents, not even in a terminal.")
    private boolean isDeclined;

    boolean isRequested() {
        return isRequested;
    }

    /** Call it before the first request, since it rejects contradicting options. */
    boolean showsContents(Invocation invocation) {
        if (isRequested && isDeclined) {
            throw invocation.wrong("--diff cannot be combined with --no-diff");
        }
        return isRequested || (!isDeclined && Terminal.isInteractive());
    }
}
