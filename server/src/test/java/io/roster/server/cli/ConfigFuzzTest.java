// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fixture.Mutations;
import io.roster.server.property.Generator;
import io.roster.server.property.Property;
import io.roster.server.settings.ConfigException;
import io.roster.server.settings.Setting;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/**
 * Reads random and mutated options, environment variables and configuration files. The result is a configuration or an
 * error message.
 */
class ConfigFuzzTest {

    private static final byte[] DEFAULTS_FILE = Arrays.stream(Setting.values())
            .map(setting -> setting.key() + '=' + setting.defaultValue() + '\n')
            .collect(Collectors.joining())
            .getBytes(StandardCharsets.UTF_8);

    private static final CommandLine PARSER = new CommandLine(CommandLineConfig.spec());
    private static final List<Setting> SETTINGS = List.of(Setting.values());
    private static final List<String> VALUES =
            List.of("-1", "0", "1", "99999999999999999999", "NaN", "1e9", "true", "/", "//", "..", "0.5", "");
    private static final List<String> FILE_NAMES = List.of("\0", "a\0b", "/", "/dev/null", "x".repeat(5_000));

    private final InputStream standardInput = System.in;

    /** A generated file name may be {@code -}, and the real standard input of a test never ends. */
    @BeforeEach
    void replaceStandardInput() {
        System.setIn(new ByteArrayInputStream(new byte[0]));
    }

    @AfterEach
    void restoreStandardInput() {
        System.setIn(standardInput);
    }

    @Test
    void theFileMayBeStandardInput() {
        assertThat(isAccepted(List.of("--config", "-"), Map.of())).isTrue();
        assertThat(isAccepted(List.of(), Map.of("ROSTER_CONFIG", "/dev/stdin"))).isTrue();
    }

    @Test
    void anyFileIsAcceptedOrRefused() throws IOException {
        Property.check(100, values -> {
            byte[] content = Mutations.any(values, 200, List.of(DEFAULTS_FILE));
            Path file = Files.createTempFile("roster-fuzz", ".properties");
            try {
                Files.write(file, content);
                values.count("option", isAccepted(List.of("--config", file.toString()), Map.of()), 1);
                values.count("variable", isAccepted(List.of(), Map.of("ROSTER_CONFIG", file.toString())), 1);
            } finally {
                Files.delete(file);
            }
        });
    }

    @Test
    void anyValueOfAnySettingIsAcceptedOrRefused() {
        Property.check(100, values -> {
            Setting setting = values.show(values.pick(SETTINGS));
            String value = value(values);
            values.count("option", isAccepted(List.of("--" + setting.key() + '=' + value), Map.of()), 5);
            values.count("variable", isAccepted(List.of(), Map.of(setting.variable(), value)), 5);
        });
    }

    @Test
    void anyFileNameIsAcceptedOrRefused() {
        Property.check(20, values -> {
            String name = values.nextBoolean() ? value(values) : values.show(values.pick(FILE_NAMES));
            // Almost all names are refused, so the result does not matter here.
            boolean unused = isAccepted(List.of("--config", name), Map.of());
            unused = isAccepted(List.of(), Map.of("ROSTER_CONFIG", name));
        });
    }

    @Test
    void anyArgumentsAreAcceptedOrRefused() {
        Property.check(150, values -> {
            List<String> arguments = values.show(values.list(0, 6, () -> argument(values)));
            values.count("accepted", isAccepted(arguments, Map.of()), 10);
        });
    }

    private static boolean isAccepted(List<String> arguments, Map<String, String> environment) {
        try {
            CommandLine.ParseResult options = PARSER.parseArgs(arguments.toArray(new String[0]));
            if (!options.isUsageHelpRequested() && !options.isVersionHelpRequested()) {
                assertThat(CommandLineConfig.gather(options, environment, warning -> {})
                                .shown())
                        .isNotEmpty();
            }
            return true;
        } catch (CommandLine.ParameterException | ConfigException refused) {
            assertThat(refused.getMessage()).isNotBlank();
            return false;
        }
    }

    private static String value(Generator values) {
        return values.nextBoolean() ? values.text(20) : values.show(values.pick(VALUES));
    }

    private static String argument(Generator values) {
        return switch (values.nextInt(3)) {
            case 0 -> "--" + values.pick(SETTINGS).key() + '=' + value(values);
            case 1 -> value(values);
            default -> values.pick(List.of("--", "-", "@x", "--help", "-h", "-V", "--config"));
        };
    }
}
