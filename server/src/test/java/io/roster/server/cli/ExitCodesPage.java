// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static io.roster.server.cli.Reference.constant;

/** Generates {@code exit-codes.md} from the constants. */
final class ExitCodesPage {

    private ExitCodesPage() {}

    static String text() {
        return """
        # Exit codes

        Use the exit code to decide what a script or a supervisor does next. Exit codes are stable across releases, while the
        wording of messages may change. Errors and warnings go to standard error, and a warning never changes the exit code.

        ## Commands

        | code | meaning |
        |---|---|
        | 0 | Success. |
        | %s | The command failed: a value or the request was rejected, the server is unreachable, or the item does not exist. The `roster` script also exits with 1 if Java is missing or too old. |
        | %s | The command was used wrongly, for example with an unknown option. Or a local command such as `backup` cannot use its files. |
        | %s | The command worked and found something that needs attention. |
        | %s | A measurement was inconclusive. |

        The description of each [command](commands.md) says when it exits with 3 or 4.

        If a cluster member does not respond, `why`, `callers`, `unused`, `addresses` and `versions` print what the other
        members know, and exit with 1. Run the command again when all members are up.

        If `logout` cannot end its login, it says that the token remains valid, and exits with 0.

        ## Server

        A server that cannot start prints one line that says what to do. It may already have repaired damaged files.

        | code | meaning |
        |---|---|
        | %s | A port is in use, the server cannot resolve its own name in `--cluster-members`, or the data directory is not writable, is damaged, has lost its Raft log, or belongs to a newer version or another product. |
        | %s | A [setting](server-settings.md) is invalid, or names a file that cannot be used. |
        | %s | The server ran out of memory. It exits so that a supervisor can restart it. |
        | %s | The server shut down after SIGTERM. The shutdown takes at most `--shutdown-grace`, plus `--leave-grace` in a cluster. |
        """.formatted(
                        constant("cli.command.common.ServerCommand", "EXIT_REFUSED"),
                        constant("cli.Main", "EXIT_INVALID"),
                        constant("cli.command.common.CommandException", "EXIT_FOUND"),
                        constant("cli.command.common.CommandException", "EXIT_INCONCLUSIVE"),
                        constant("cli.Main", "EXIT_FAILED"),
                        constant("cli.Main", "EXIT_INVALID"),
                        constant("cli.jvm.OutOfMemoryExit", "EXIT_CODE"),
                        constant("cli.Main", "EXIT_STOPPED"));
    }
}
