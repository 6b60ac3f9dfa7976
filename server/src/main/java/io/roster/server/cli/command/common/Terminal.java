// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** The person who types a command. Used by one thread. */
@SuppressWarnings("SystemConsoleNull") // Only Java 22 to 24 have a console without a terminal.
public final class Terminal {

    private Terminal() {}

    /** Whether a person reads the output, not a program. */
    public static boolean isPresent() {
        return System.console() != null;
    }

    /** Whether a person types the input. */
    public static boolean isInteractive() {
        Console console = System.console();
        return console != null && isTerminal(console);
    }

    /** Whether a person answers a question with anything but yes. A script is not asked. */
    public static boolean declines(String question) {
        Console console = System.console();
        if (console == null || !isTerminal(console)) {
            return false;
        }
        String answer = console.readLine("%s [y/N] ", question);
        return answer == null || !answer.strip().matches("(?i)y|yes");
    }

    private static boolean isTerminal(Console console) {
        try {
            return Boolean.TRUE.equals(Console.class.getMethod("isTerminal").invoke(console));
        } catch (ReflectiveOperationException beforeJava22) {
            return true;
        }
    }

    /** Reads a password without echo, else a line of standard input. Empty if there is none. */
    public static String password(String prompt) throws IOException {
        Console console = System.console();
        if (console == null) {
            return Objects.requireNonNullElse(
                    new BufferedReader(new InputStreamReader(
                                    InputFile.standardInput().open(), StandardCharsets.UTF_8))
                            .readLine(),
                    "");
        }
        char[] typed = console.readPassword("%s: ", prompt);
        return typed == null ? "" : new String(typed);
    }
}
