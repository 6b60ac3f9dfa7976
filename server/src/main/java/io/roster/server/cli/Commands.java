// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import io.roster.server.admin.api.ServerVersion;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.cli.command.Completion;
import io.roster.server.cli.command.Examples;
import io.roster.server.cli.command.LogoutCommand;
import io.roster.server.files.PrivateFiles;
import io.roster.server.settings.ConfigException;
import io.roster.server.text.Suggestion;
import io.roster.server.text.Text;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Runs every command but the server. Used by one thread. */
final class Commands {

    static final List<String> LOCAL = List.of(
            "server",
            "demo",
            "backup",
            "verify-backup",
            "restore",
            "recover",
            "hash-password",
            "new-token",
            "logout",
            "completion",
            "version",
            "help");

    private final PrintWriter out;
    private final PrintWriter err;

    Commands(OutputStream out, OutputStream err) {
        this.out = new PrintWriter(out, false, StandardCharsets.UTF_8);
        this.err = new PrintWriter(err, false, StandardCharsets.UTF_8);
    }

    /**
     * Runs the command that the arguments begin with.
     *
     * @return the exit code
     * @throws ConfigException if there is no such command, or it cannot use its files
     * @throws CommandLine.ParameterException if the arguments do not fit
     */
    int run(List<String> arguments) {
        String name = ClientCommands.nameIn(arguments);
        if (name != null) {
            return ClientCommands.run(name, arguments, out, err);
        }
        List<String> rest = arguments.subList(1, arguments.size());
        boolean asksForHelp = rest.contains("--help") || rest.contains("-h");
        String plainHelp = asksForHelp ? plainHelp(arguments.get(0)) : "";
        if (!plainHelp.isEmpty()) {
            out.append(plainHelp).flush();
            return 0;
        }
        switch (arguments.get(0)) {
            case "help", "--help", "-h" -> {
                if (rest.isEmpty() || asksForHelp) {
                    out.print(Help.overview() + Examples.help("help"));
                } else {
                    return run(Stream.concat(rest.stream(), Stream.of("--help")).toList());
                }
            }
            case "demo" -> {
                return DemoCommand.run(rest, out, err);
            }
            case "version" -> {
                warnOfIgnored(rest, "for version");
                out.println("Roster " + ServerVersion.text());
            }
            case "completion" -> {
                out.println(script(rest.isEmpty() ? "bash" : rest.get(0)));
                warnOfIgnored(rest.stream().skip(1).toList(), "for completion");
            }
            case "__complete" -> Completion.of(rest, LOCAL).forEach(out::println);
            case "logout" -> {
                warnOfIgnored(rest, "for logout: there is only one saved login");
                return logOut();
            }
            default -> {
                if (arguments.contains("--version") || arguments.contains("-V")) {
                    return run(List.of("version"));
                }
                if (arguments.get(0).equals("server") || arguments.get(0).startsWith("-")) {
                    out.print(Help.ofServer(arguments.contains("--help=all")));
                } else {
                    runOther(arguments.get(0), rest);
                }
            }
        }
        out.flush();
        return 0;
    }

    /** The help of a command that has no parser; empty for the others. */
    private static String plainHelp(String name) {
        return switch (name) {
            case "version" -> Help.ofPlain(name, "", "Prints the version of this command.");
            case "logout" -> Help.ofPlain(name, "", LogoutCommand.DESCRIPTION);
            case "completion" ->
                Help.ofPlain(name, " [SHELL]", "Prints the completion script for bash (the default), zsh or fish.");
            default -> "";
        };
    }

    private void warnOfIgnored(List<String> words, String when) {
        if (!words.isEmpty() && !words.contains("--help") && !words.contains("-h")) {
            err.println("roster: warning: " + Text.shown(String.join(" ", words)) + " has no effect " + when);
            err.flush();
        }
    }

    private static String script(String shell) {
        String script = Completion.script(shell);
        if (script == null) {
            throw new ConfigException("shell: " + Text.shown(shell) + " (expected: bash, zsh or fish)");
        }
        return script;
    }

    private int logOut() {
        try {
            return new LogoutCommand(out, err).run();
        } catch (IOException failure) {
            throw new ConfigException(PrivateFiles.problem(failure));
        }
    }

    private void runOther(String word, List<String> rest) {
        if (!rest.isEmpty() && CredentialCommands.NEW_KEY.equals(word + ' ' + rest.get(0))) {
            runOther(CredentialCommands.NEW_KEY, rest.subList(1, rest.size()));
            return;
        }
        Map<String, String> below = ClientCommands.below(word);
        if (!below.isEmpty()) {
            if (!rest.isEmpty() && !rest.get(0).startsWith("-")) {
                throw unknown(word + ' ' + rest.get(0), Suggestion.of(rest.get(0), below.keySet()));
            }
            warnOfIgnored(rest, "without a command after " + word + "; nothing was done");
            out.print(Help.of(word, below.keySet()));
            return;
        }
        CommandSpec spec = Stream.concat(CredentialCommands.specs().stream(), DataCommands.specs().stream())
                .filter(each -> each.name().equals(word))
                .findFirst()
                .orElseThrow(() -> unknown(word, Suggestion.of(word, Completion.of(List.of(), LOCAL))));
        CommandLine.ParseResult command = new CommandLine(spec).parseArgs(rest.toArray(new String[0]));
        if (command.isUsageHelpRequested()) {
            spec.name("roster " + word).commandLine().usage(out);
            out.print(Examples.help(word));
        } else if (DataCommands.has(word)) {
            DataCommands.run(command);
        } else {
            CredentialCommands.run(word);
        }
    }

    private static ConfigException unknown(String typed, String suggestion) {
        return new ConfigException("unknown command: " + Text.shown(typed)
                + (suggestion.isEmpty() ? ". To list the commands, run roster help" : suggestion));
    }

    /** What is wrong with the arguments of a command or of the server, in one line. */
    static String problem(CommandLine.ParameterException wrong) {
        if (wrong instanceof CommandLine.MissingParameterException missing
                && missing.getMissing().stream()
                        .anyMatch(
                                each -> each.isPositional() && each.paramLabel().equals("IP:PORT"))) {
            return wrong.getMessage()
                    + ". This command is about one instance; roster instances SERVICE lists their addresses";
        }
        if (!(wrong instanceof CommandLine.UnmatchedArgumentException unknown)) {
            return String.valueOf(wrong.getMessage());
        }
        String typed = unknown.getUnmatched().get(0).split("=", 2)[0];
        List<String> options = wrong.getCommandLine().getCommandSpec().options().stream()
                .filter(option -> !option.hidden())
                .map(OptionSpec::longestName)
                .toList();
        return typed.startsWith("-")
                ? "unknown option: " + Text.shown(typed) + Suggestion.of(typed, options)
                : "unexpected argument: " + Text.shown(typed);
    }
}
