// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.cli.CommandProcess.Result;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.settings.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** No command that works without a running server ignores an option in silence. */
@Tag("commands")
@Tag("gate")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LocalOptionsTest {

    private CommandProcess commands;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        Files.copy(Path.of("../integration-tests/released/0.2/backup"), folder.resolve("file"));
        commands = new CommandProcess(folder, Map.of());
    }

    @AfterAll
    void stop() {
        commands.close();
    }

    @Test
    void eachCommonOptionIsRejectedOrWarnedOf() {
        List<String> forms =
                new ArrayList<>(commands.run("__complete").out().lines().toList());
        forms.removeAll(ClientCommands.names());
        // The words after "help" are its topic, and Main parses those after "server".
        forms.removeAll(List.of("help", "server"));
        forms.add("completion zsh");

        assertThat(forms).contains("logout", "backup", "rehearse");
        assertThat(forms.stream()
                        .flatMap(form ->
                                ClientCommands.COMMON_OPTIONS.stream().map(option -> form + ' ' + option + "=true"))
                        .filter(line -> {
                            Result result = commands.run(line);
                            return result.exitCode() != 2 && !result.err().contains("has no effect");
                        }))
                .isEmpty();
    }

    @Test
    void eachOwnOptionShowsInTheOutput() {
        Stream.concat(DataCommands.specs().stream(), CredentialCommands.specs().stream())
                .forEach(spec -> {
                    String form = spec.name()
                            + " file".repeat(spec.positionalParameters().size());
                    String value = "value-for-" + spec.name();
                    for (OptionSpec option : spec.options()) {
                        Result result = commands.run(
                                form + ' ' + option.longestName() + (option.usageHelp() ? "" : '=' + value));
                        assertThat(result.out() + result.err())
                                .as("%s %s", form, option)
                                .contains(option.usageHelp() ? "Usage" : value);
                    }
                });
    }

    @Test
    void eachOptionOfTheServerReachesItsSettings() {
        String defaults = settings();

        assertThat(CommandLineConfig.spec().options().stream().map(OptionSpec::longestName))
                .isNotEmpty()
                .noneMatch(option -> settings(option + "=127.0.0.7").equals(defaults));
    }

    /** The settings, or why they are rejected. */
    private static String settings(String... options) {
        try {
            return CommandLineConfig.gather(
                            new CommandLine(CommandLineConfig.spec()).parseArgs(options), Map.of(), warning -> {})
                    .shown()
                    .toString();
        } catch (ConfigException invalid) {
            return invalid.toString();
        }
    }
}
