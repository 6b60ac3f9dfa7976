// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The commands that the manual prints together with their output, also those that need a Nacos server to run. */
class PrintedCommandsTest {

    private static final Pattern COMMAND = Pattern.compile("(?m)^\\$ roster ([^|<>#&\n]*)");
    private static final Pattern WORD = Pattern.compile("'[^']*'|\"[^\"]*\"|\\S+");

    static List<String> commands() throws IOException {
        List<String> commands = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("docs"))) {
            for (Path page : files.filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList()) {
                COMMAND.matcher(Files.readString(page)).results().forEach(found -> commands.add(found.group(1)));
            }
        }
        return commands;
    }

    @ParameterizedTest
    @MethodSource("commands")
    void theCommandLineAcceptsIt(String command) {
        List<String> words = ClientCommands.commandFirst(
                WORD.matcher(command).results().map(MatchResult::group).toList());
        String name = String.valueOf(ClientCommands.nameIn(words));

        assertThat(name).as(command).isIn(ClientCommands.names());
        assertThatCode(() -> ClientCommands.parser(name).parseArgs(ClientCommands.after(name, words)))
                .as(command)
                .doesNotThrowAnyException();
    }
}
