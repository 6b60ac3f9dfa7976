// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

/** A command cannot do what was asked. The message is for the user. */
public final class CommandException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** The exit code of a command that has worked, and has found something to look at. */
    private static final int EXIT_FOUND = 3;

    /** The exit code of a load test whose generator was the limit. */
    private static final int EXIT_INCONCLUSIVE = 4;

    private final int exitCode;
    private final boolean isNotFound;

    public CommandException(String message) {
        this(message, 1, false);
    }

    private CommandException(String message, int exitCode, boolean isNotFound) {
        super(message);
        this.exitCode = exitCode;
        this.isNotFound = isNotFound;
    }

    /** The command has worked, and has found something to look at. */
    public static CommandException found(String message) {
        return new CommandException(message, EXIT_FOUND, false);
    }

    /** The command has worked, but its measurement allows no conclusion. */
    public static CommandException inconclusive(String message) {
        return new CommandException(message, EXIT_INCONCLUSIVE, false);
    }

    /** The service, configuration or instance of the command is missing. The message is shown if {@link NotFound} has none. */
    public static CommandException notFound(String message) {
        return new CommandException(message, 1, true);
    }

    boolean isNotFound() {
        return isNotFound;
    }

    int exitCode() {
        return exitCode;
    }
}
