// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.settings.ConfigException;
import io.roster.server.settings.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** Each setting of a released state is still accepted as an option, a variable and a key of the file, and takes effect. */
class ReleasedSettingsTest {

    private static final Map<String, String> DEFAULTS = ServerConfig.defaults().shown();

    private final CommandLine options = new CommandLine(CommandLineConfig.spec());

    @TempDir
    private Path folder;

    static List<Path> files() throws IOException {
        try (Stream<Path> states = Files.list(Path.of("../integration-tests/released"))) {
            return states.map(state -> state.resolve("settings.txt"))
                    .filter(Files::exists)
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("files")
    void settingsKeepTheirNamesAndValues(Path settings) throws IOException {
        List<String> broken = new ArrayList<>();
        for (String line : Files.readAllLines(settings)) {
            String[] setting = line.split("=", 2);
            String variable = "ROSTER_" + setting[0].toUpperCase(Locale.ROOT).replace('-', '_');
            Path file = Files.writeString(folder.resolve("roster.properties"), line);
            check(line, broken, Map.of(), "--" + line);
            check(line, broken, Map.of(variable, setting[1]));
            check(line, broken, Map.of(), "--config", file.toString());
        }
        assertThat(broken).isEmpty();
    }

    /** The value must be among those that GetServer shows and that are not defaults. */
    private void check(String line, List<String> broken, Map<String, String> environment, String... arguments) {
        String form = environment.isEmpty() ? arguments[0] : environment.toString();
        try {
            Map<String, String> changed =
                    new TreeMap<>(CommandLineConfig.gather(options.parseArgs(arguments), environment, warning -> {})
                            .shown());
            changed.entrySet().removeAll(DEFAULTS.entrySet());
            if (!changed.containsValue(line.split("=", 2)[1])) {
                broken.add(line + " as " + form + " has no effect");
            }
        } catch (ConfigException | CommandLine.ParameterException refused) {
            broken.add(line + " as " + form + ": " + refused.getMessage());
        }
    }
}
