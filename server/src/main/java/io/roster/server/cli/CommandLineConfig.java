// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import io.roster.server.settings.ConfigException;
import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Reads the configuration from options, environment variables and the configuration file, in this order of precedence.
 * Settings that are in none of them have their defaults.
 */
final class CommandLineConfig {

    static final String CONFIG = "config";

    private CommandLineConfig() {}

    /** The options of the server; {@link Help} describes them. */
    static CommandSpec spec() {
        CommandSpec spec = CommandSpec.create();
        for (Setting setting : Setting.values()) {
            spec.addOption(option(setting.key(), setting.type().label()).build());
        }
        return spec.addOption(option(CONFIG, "FILE").build());
    }

    static OptionSpec.Builder option(String key, String label) {
        OptionSpec.Builder option =
                OptionSpec.builder("--" + key).type(String.class).paramLabel(label);
        // --insecure without a value means --insecure=true.
        return label.equals("BOOLEAN") ? option.arity("0..1").fallbackValue("true") : option;
    }

    /**
     * Combines all sources into one configuration.
     *
     * @param warnings gets a line for each unknown variable, and for each key that the file repeats
     * @throws ConfigException if a value or the configuration file is invalid
     */
    static ServerConfig gather(
            CommandLine.ParseResult options, Map<String, String> environment, Consumer<String> warnings) {
        return gather(options, environment, warnings, ServerConfig::of);
    }

    /** The same for a part of the configuration, which {@code reader} takes from the given values. */
    static <T> T gather(
            CommandLine.ParseResult options,
            Map<String, String> environment,
            Consumer<String> warnings,
            Function<Map<Setting, String>, T> reader) {
        Map<String, String> variables = EnvironmentVariables.settings(environment, warnings);
        String file = options.matchedOptionValue("--" + CONFIG, variables.get(EnvironmentVariables.CONFIG));
        SettingsFile inFile = file == null ? SettingsFile.NONE : SettingsFile.read(file, warnings);
        Map<Setting, String> given = new EnumMap<>(Setting.class);
        for (Setting setting : Setting.values()) {
            String otherwise = variables.getOrDefault(setting.variable(), inFile.get(setting.key()));
            String value = options.matchedOptionValue("--" + setting.key(), otherwise);
            if (value != null) {
                given.put(setting, value);
            }
        }
        try {
            return reader.apply(given);
        } catch (ConfigException invalid) {
            throw inFile.located(invalid);
        }
    }

    /** A command besides the server. */
    static CommandSpec command(String name, String description) {
        CommandSpec spec = CommandSpec.create()
                .name(name)
                .addOption(OptionSpec.builder("-h", "--help")
                        .usageHelp(true)
                        .description("Show this help.")
                        .build());
        spec.usageMessage().description(description);
        return spec;
    }
}
