// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static io.roster.server.cli.Reference.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.cli.client.ClientCommands;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates {@code commands.md} from the help texts. */
final class CommandsPage {

    private static final String HEADER = "| argument | meaning |\n|---|---|\n";

    private CommandsPage() {}

    static String text() {
        List<String> shared =
                rows(ClientCommands.parser("status").getCommandSpec().options(), List.of());
        List<String> scope =
                rows(ClientCommands.parser("instances").getCommandSpec().options(), shared);
        List<String> described = Stream.concat(shared.stream(), scope.stream()).toList();
        String variables = ClientCommands.COMMON_OPTIONS.stream()
                .map(ClientCommands::variable)
                .collect(Collectors.joining("`, `", "These variables set the defaults: `", "`."));
        String page = """
        # Commands

        `roster help COMMAND` prints the same descriptions. For scripts, see also the [exit codes](exit-codes.md).

        ```text
        %s```

        ## Shared options

        Every client command takes these options:

        %s
        A command with `[-n]` or `[-g]` in its synopsis also takes these, unless its own table redefines them:

        %s
        %s

        An option that has no effect, such as `--weight` with `override --remove`, causes a warning on standard error.
        With `-o json`, each message is one line; only `roster call` indents its output.
        Output that cannot be written, as on a full disk, gives exit code 1. The reader of a pipe may stop early.

        ## Files

        - A `FILE` may be a pipe, or `-` for standard input or output. A file of that name is `./-`.
        - Standard input serves one argument of a command. `--cert -` and `--key -` may share it.
        - A backup in a pipe needs room for a copy in the temporary directory.
        - `--exec` needs a regular file, and so does `login` for the paths that it saves.

        ## Durations, times and addresses

        - A duration is written as `90s`, `1m30s`, `1.5 min` or `PT90S`, with the units `ms`, `s`, `m`, `h` and `d`. An option
          labelled `SECONDS` or `MINUTES` also takes a bare number. Metadata and health checks take one number and one unit.
        - A time is written as logs print it: `14:03:12`, `2026-03-01 14:03:12,250`, `2026/03/01 14:03:12`,
          `01/Mar/2026:14:03:12 +0100`, or Unix seconds or milliseconds. Without an offset, it is local time.
          It may also be a date, or an age such as `2h`. `--since` and `--at` warn of a time in the future.
        - An address is `HOST:PORT` or a URL, with IPv6 in brackets.
        - Where the locale cannot decode an argument, it is read as UTF-8 or rejected.

        ## Client commands
        %s
        ## Local commands

        | command | meaning |
        |---|---|
        | `roster server [OPTIONS]` | Starts a server with the given [settings](server-settings.md). |
        | `roster logout` | Deletes the server address and token that `roster login` saved. |
        | `roster completion [SHELL]` | Prints the completion script for bash (default), zsh or fish. |
        | `roster version` | Prints the version. |
        | `roster help [COMMAND]` | Lists the commands, or describes one. |
        %s""".formatted(
                        Help.overview(),
                        HEADER + String.join("", shared),
                        HEADER + String.join("", scope),
                        wrapped(variables),
                        sections(clientCommands().stream(), described),
                        sections(
                                Stream.of(List.of(DemoCommand.spec()), DataCommands.specs(), CredentialCommands.specs())
                                        .flatMap(List::stream),
                                described));
        assertThat(Commands.LOCAL).allMatch(name -> page.contains("`roster " + name));
        return page;
    }

    /** Each command once, under its first name. Commands with the same first word are adjacent. */
    static List<CommandSpec> clientCommands() {
        Map<Class<?>, CommandSpec> all = new LinkedHashMap<>();
        for (String name : ClientCommands.names()) {
            CommandSpec spec = ClientCommands.parser(name).getCommandSpec().name(name);
            CommandSpec first = all.putIfAbsent(spec.userObject().getClass(), spec);
            if (first != null) {
                first.aliases(Stream.concat(Stream.of(first.aliases()), Stream.of(name))
                        .toArray(String[]::new));
            }
        }
        return all.values().stream()
                .sorted(Comparator.comparing(spec -> spec.name().split(" ", 2)[0]))
                .toList();
    }

    private static String sections(Stream<CommandSpec> commands, List<String> described) {
        return commands.map(spec -> section(spec, described)).collect(Collectors.joining());
    }

    private static String section(CommandSpec spec, List<String> described) {
        StringBuilder text = new StringBuilder("`roster " + spec.name());
        spec.positionalParameters()
                .forEach(each ->
                        text.append(' ').append(each.arity().min() == 0 ? '[' + label(each) + ']' : label(each)));
        Stream.of("-n", "-g").filter(spec.optionsMap()::containsKey).forEach(each -> text.append(" [" + each + ']'));
        text.append("`: ").append(String.join(" ", spec.usageMessage().description()));
        Stream.of(spec.aliases()).forEach(alias -> text.append(" Alias: `" + alias + "`."));
        String rows = String.join("", rows(spec.positionalParameters(), described))
                + String.join("", rows(spec.options(), described));
        return "\n### " + spec.name() + "\n\n" + wrapped(withCode(text.toString())) + '\n'
                + (rows.isEmpty() ? "" : '\n' + HEADER + rows);
    }

    private static List<String> rows(List<? extends ArgSpec> arguments, List<String> described) {
        return arguments.stream()
                // The synopsis already says that SERVICE is the name of a service.
                .filter(each -> each.isOption() || !each.description()[0].startsWith("The name "))
                .map(each -> row('`' + label(each) + '`', withCode(String.join(" ", each.description()))))
                .filter(row -> !described.contains(row))
                .toList();
    }

    private static String label(ArgSpec argument) {
        if (argument instanceof OptionSpec option) {
            return String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : ' ' + option.paramLabel());
        }
        return argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
    }

    /** Marks options and variables as code. */
    private static String withCode(String text) {
        return text.replaceAll("(?<= )(-o json|drain --dry-run|--?[a-z][a-z-]*|(ROSTER_|\\$)[A-Z_]+)", "`$1`");
    }

    private static String wrapped(String paragraph) {
        return paragraph.replaceAll("(.{1,120})( |$)", "$1\n").strip();
    }
}
