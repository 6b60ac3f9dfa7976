// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/** Gives tests in other packages the program's parser of options. */
public final class ProgramOptions {

    private ProgramOptions() {}

    /** The configuration of a server that is started with these options and environment variables. */
    public static ServerConfig parse(List<String> options, Map<String, String> environment) {
        return CommandLineConfig.gather(
                new CommandLine(CommandLineConfig.spec()).parseArgs(options.toArray(String[]::new)),
                environment,
                warning -> {});
    }

    /** Like {@link #parse}, but all other settings have their defaults and are not checked. */
    public static ServerConfig parseOnly(List<String> options, Map<String, String> environment, Setting... settings) {
        CommandLine.ParseResult parsed =
                new CommandLine(CommandLineConfig.spec()).parseArgs(options.toArray(String[]::new));
        Map<Setting, String> given = new EnumMap<>(Setting.class);
        for (Setting setting : settings) {
            String value = parsed.matchedOptionValue("--" + setting.key(), environment.get(setting.variable()));
            if (value != null) {
                given.put(setting, value);
            }
        }
        return ServerConfig.of(given);
    }
}
