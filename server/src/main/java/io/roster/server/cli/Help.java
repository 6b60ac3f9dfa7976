// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import com.google.common.io.Resources;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.cli.command.Examples;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;

/** The help of the program and of its server. Stateless. */
final class Help {

    private static final int WIDTH = 100;
    private static final int COLUMN = 34;
    private static final int MAX_GROUP_EXAMPLES = 3;

    private Help() {}

    /** All commands in groups, one in each line. */
    static String overview() {
        try {
            return Resources.toString(Resources.getResource(Help.class, "commands.txt"), StandardCharsets.UTF_8);
        } catch (IOException damagedJar) {
            throw new UncheckedIOException(damagedJar);
        }
    }

    /** The options of the server in their groups: all, or those that many operators set. */
    static String ofServer(boolean isComplete) {
        CommandLine.Help.TextTable table = CommandLine.Help.TextTable.forColumns(
                CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF),
                new CommandLine.Help.Column(COLUMN, 0, CommandLine.Help.Column.Overflow.SPAN),
                new CommandLine.Help.Column(WIDTH - COLUMN, 1, CommandLine.Help.Column.Overflow.WRAP));
        table.indentWrappedLines = 0;
        for (Setting.Group group : Setting.Group.values()) {
            List<Setting> shown = Stream.of(Setting.values())
                    .filter(setting -> setting.group() == group && (isComplete || setting.isCommon()))
                    .toList();
            if (!shown.isEmpty()) {
                table.addRowValues(group.title());
            }
            for (Setting setting : shown) {
                String range = isComplete && setting.type().isNumber() ? " Range: " + setting.range() + '.' : "";
                String text = isComplete
                        ? setting.description()
                        : setting.description().replaceFirst("(?s)\\. [A-Z0-9].*", ".");
                table.addRowValues(
                        "  --" + setting.key() + '=' + setting.type().label(),
                        text + range + " Default: " + setting.defaultText() + '.');
            }
        }
        return "Usage: roster server [OPTIONS]\n\n" + table + """

        You can also set an option such as --grpc-port with a variable (ROSTER_GRPC_PORT), or with a line
        (grpc-port=9848) in the file that --config names. To see all options, run roster server --help=all
        """ + Examples.help("server");
    }

    /** The commands that begin with a word, such as {@code config}, and an example of each of the first few. */
    static String of(String word, Set<String> below) {
        List<String> names = below.stream().map(each -> word + ' ' + each).toList();
        List<String> lines = overview().lines().toList();
        StringBuilder text = new StringBuilder("Usage: roster " + word + " COMMAND [OPTIONS]\n\n");
        for (String name : names) {
            text.append(String.format(
                    Locale.ROOT, "  %-14s %s\n", name.substring(word.length() + 1), summary(name, lines)));
        }
        return text
                + Examples.help(names.stream()
                        .limit(MAX_GROUP_EXAMPLES)
                        .flatMap(name -> Examples.of(name).stream().limit(1))
                        .toList());
    }

    /** The help of a command that has no options. */
    static String ofPlain(String name, String arguments, String description) {
        return "Usage: roster " + name + arguments + '\n' + description + '\n' + Examples.help(name);
    }

    private static String summary(String name, List<String> overview) {
        return Stream.of(name, ClientCommands.firstName(name))
                .map(each -> "  " + each + "  ")
                .flatMap(start -> overview.stream()
                        .filter(line -> line.startsWith(start))
                        .map(line -> line.substring(start.length()).strip()))
                .findFirst()
                .orElse("");
    }
}
