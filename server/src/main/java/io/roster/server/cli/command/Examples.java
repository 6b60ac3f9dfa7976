// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import com.google.common.io.Resources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The examples in the help of all commands, from the resource {@code examples.txt}. There, a line {@code [COMMAND]} is followed
 * by pairs of lines: a comment that says what an example does, and the example. Indented lines
 * continue an example. Stateless.
 */
public final class Examples {

    /** A line for a shell, and a sentence that says what it does. */
    public record Example(String purpose, String line) {}

    private Examples() {}

    /** The examples of each command. */
    public static Map<String, List<Example>> all() {
        Map<String, List<Example>> all = new LinkedHashMap<>();
        List<Example> current = new ArrayList<>();
        String purpose = "";
        for (String line : lines()) {
            if (line.startsWith("[")) {
                current = all.computeIfAbsent(line.substring(1, line.length() - 1), command -> new ArrayList<>());
            } else if (line.startsWith("# ")) {
                purpose = line.substring(2);
            } else if (line.startsWith(" ")) {
                Example begun = current.remove(current.size() - 1);
                current.add(new Example(begun.purpose(), begun.line() + '\n' + line));
            } else if (!line.isEmpty()) {
                current.add(new Example(purpose, line));
                purpose = "";
            }
        }
        return all;
    }

    /** The examples of a command. An alias has those of the command that it stands for. */
    public static List<Example> of(String command) {
        return all().getOrDefault(ClientCommands.firstName(command), List.of());
    }

    /** The end of the help of a command. */
    public static String help(String command) {
        return help(of(command));
    }

    /** The end of a help that has these examples. */
    public static String help(List<Example> examples) {
        return (examples.size() == 1 ? "\nExample:\n" : "\nExamples:\n")
                + script(examples).replaceAll("(?m)^(?=.)", "  ");
    }

    /** The examples as a shell script with comments. */
    public static String script(List<Example> examples) {
        return examples.stream()
                .map(each -> "# " + each.purpose() + '\n' + each.line() + '\n')
                .collect(Collectors.joining("\n"));
    }

    private static List<String> lines() {
        try {
            return Resources.readLines(Resources.getResource(Examples.class, "examples.txt"), StandardCharsets.UTF_8);
        } catch (IOException damagedJar) {
            throw new UncheckedIOException(damagedJar);
        }
    }
}
