// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The option {@code -A}. Its commands cover all namespaces if they have no namespace, so it only removes that. Stateless. */
final class AllNamespaces {

    static final String OPTION = "--all-namespaces";
    static final List<String> NAMES = List.of("-A", OPTION);

    private static final Set<String> COMMANDS = Set.of(
            "search",
            "service list",
            "services",
            "config list",
            "rollout list",
            "secret reseal",
            "drain",
            "undrain",
            // Fixed text: the name of a released command.
            "rehearse stop",
            "held",
            "why",
            "unused",
            "addresses",
            "versions",
            "clients",
            "audit");

    /** The commands that are about one thing if they have an argument, and its label. */
    private static final Map<String, String> NARROWING_ARGUMENTS =
            Map.of("drain", "SERVICE", "undrain", "SERVICE", "held", "SERVICE", "secret reseal", "FILE");

    private AllNamespaces() {}

    /** Adds the option if the command can cover all namespaces. */
    static CommandLine addTo(String command, CommandLine parser) {
        if (COMMANDS.contains(command)) {
            parser.getCommandSpec()
                    .addOption(OptionSpec.builder(NAMES.toArray(new String[0]))
                            .description("Cover all namespaces, even if ROSTER_NAMESPACE is set.")
                            .build());
        }
        return parser;
    }

    /**
     * Applies the option after the arguments were parsed.
     *
     * @throws ParameterException if other arguments contradict it
     */
    static void apply(String command, CommandLine parser) {
        ParseResult typed = parser.getParseResult();
        if (!typed.hasMatchedOption(OPTION) || !typed.matchedOptionValue(OPTION, false)) {
            return;
        }
        if (typed.hasMatchedOption("--namespace")) {
            throw new ParameterException(
                    parser, "-A and -n cannot be combined. Use -A for all namespaces, or -n for one.");
        }
        if (NARROWING_ARGUMENTS.containsKey(command)
                && !typed.matchedPositionals().isEmpty()) {
            throw narrowed(parser, NARROWING_ARGUMENTS.get(command));
        }
        if (typed.hasMatchedOption("--service")) {
            throw narrowed(parser, "--service");
        }
        OptionSpec namespace = parser.getCommandSpec().findOption("--namespace");
        if (namespace != null) {
            namespace.setValue("");
        }
    }

    /** The error for a command that does not have the option. */
    static ParameterException unsupported(String command, CommandLine parser) {
        String reason = parser.getCommandSpec().findOption("--namespace") == null
                ? "which does not list anything by namespace. Leave it out."
                : "which works in one namespace. Choose the namespace with -n.";
        return new ParameterException(parser, "-A cannot be used with roster " + command + ", " + reason);
    }

    private static ParameterException narrowed(CommandLine parser, String argument) {
        return new ParameterException(
                parser,
                "-A cannot be combined with " + argument + ". "
                        + (argument.equals("FILE")
                                ? "Leave out one of the two."
                                : "A service is in one namespace; choose it with -n."));
    }
}
