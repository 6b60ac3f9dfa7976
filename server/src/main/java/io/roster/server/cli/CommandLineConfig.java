// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import io.roster.server.operator.ServerVersion;
import io.roster.server.settings.ConfigException;
import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Reads the configuration from options, environment variables and the configuration file, in this order of precedence.
 * Settings that are in none of them have their defaults.
 */
final class CommandLineConfig {

    private static final String CONFIG = "config";

    private CommandLineConfig() {}

    /** The options and commands of the program. */
    static CommandSpec spec() {
        CommandSpec spec = CommandSpec.create()
                .name("roster-server")
                .version("Roster " + ServerVersion.text())
                .mixinStandardHelpOptions(true);
        spec.usageMessage()
                .description("Roster, a service registry: keeps a list of the live instances of each service"
                        + " and pushes changes to subscribers.")
                .footer(
                        "`roster server` starts a server with these options.",
                        "Each option is also an environment variable (--grpc-port: ROSTER_GRPC_PORT)",
                        "and a key of the configuration file (grpc-port=9848).");
        for (Setting setting : Setting.values()) {
            String range = setting.type().isNumber() ? " Range: " + setting.range() + '.' : "";
            String help = setting.description() + range + " Default: " + setting.defaultText() + '.';
            spec.addOption(option(setting.key(), setting.type().label(), help).build());
            for (String former : setting.formerKeys()) {
                if (spec.findOption("--" + former) == null) {
                    spec.addOption(option(former, setting.type().label(), "")
                            .hidden(true)
                            .build());
                }
            }
        }
        CredentialCommands.specs().forEach(command -> spec.addSubcommand(command.name(), command));
        DataCommands.specs().forEach(command -> spec.addSubcommand(command.name(), command));
        return spec.addOption(option(CONFIG, "FILE", "Configuration file: lines of key=value.")
                .build());
    }

    static OptionSpec.Builder option(String key, String label, String description) {
        OptionSpec.Builder option = OptionSpec.builder("--" + key)
                .type(String.class)
                .paramLabel(label)
                .description(description);
        // --insecure without a value means --insecure=true.
        return label.equals("BOOLEAN") ? option.arity("0..1").fallbackValue("true") : option;
    }

    /**
     * Combines all sources into one configuration.
     *
     * @param warnings gets a line for each former name, and for each unknown variable
     * @throws ConfigException if a value or the configuration file is invalid
     */
    static ServerConfig gather(
            CommandLine.ParseResult options, Map<String, String> environment, Consumer<String> warnings) {
        Map<String, String> variables = EnvironmentVariables.settings(environment, warnings);
        String file = options.matchedOptionValue("--" + CONFIG, variables.get(EnvironmentVariables.CONFIG));
        Properties inFile = file == null ? new Properties() : read(file);
        List<Source> sources = List.of(
                new Source(key -> "--" + key, name -> options.matchedOptionValue(name, (String) null)),
                new Source(Setting::variable, variables::get),
                new Source(key -> key, inFile::getProperty));
        Map<Setting, String> given = new EnumMap<>(Setting.class);
        Map<String, String> renamed = new LinkedHashMap<>();
        for (Setting setting : Setting.values()) {
            for (Source source : sources) {
                String value = source.value(setting, renamed);
                if (value != null) {
                    given.put(setting, value);
                    break;
                }
            }
        }
        renamed.forEach((former, now) -> warnings.accept(former + " is now called " + now));
        return ServerConfig.of(given);
    }

    /**
     * A place with values of settings.
     *
     * @param naming the name that a key has there
     * @param values the value of a name, or null
     */
    private record Source(UnaryOperator<String> naming, Function<String, @Nullable String> values) {

        /** The value of a setting, also under a former name, which is then added to {@code renamed} with the present one. */
        @Nullable
        String value(Setting setting, Map<String, String> renamed) {
            String name = naming.apply(setting.key());
            String value = values.apply(name);
            for (String key : setting.formerKeys()) {
                String former = naming.apply(key);
                if (value == null && (value = values.apply(former)) != null) {
                    renamed.merge(former, name, (one, other) -> one + " and " + other);
                }
            }
            return value;
        }
    }

    private static Properties read(String file) {
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(Path.of(file), StandardCharsets.UTF_8)) {
            properties.load(reader);
        } catch (IOException | IllegalArgumentException failure) {
            throw new ConfigException("config: " + file + " cannot be read (" + failure + ")");
        }
        Set<String> options = spec().optionsMap().keySet();
        for (String key : new TreeSet<>(properties.stringPropertyNames())) {
            if (!options.contains("--" + key) || key.equals(CONFIG)) {
                throw new ConfigException("config: " + file + " has the unknown key " + key + nearest(key));
            }
        }
        return properties;
    }

    /** Suggests the option with the most similar name, as the option parser does. */
    private static String nearest(String key) {
        try {
            new CommandLine(spec()).parseArgs("--" + key);
            return "";
        } catch (CommandLine.UnmatchedArgumentException unknown) {
            List<String> near = unknown.getSuggestions();
            return near.isEmpty() ? "" : " (did you mean: " + near.get(0).replaceFirst("^--", "") + "?)";
        } catch (CommandLine.ParameterException other) {
            return "";
        }
    }

    /** A command besides the server. */
    static CommandSpec command(String name, String description) {
        CommandSpec spec = CommandSpec.create().name(name).mixinStandardHelpOptions(true);
        spec.usageMessage().description(description);
        return spec;
    }
}
