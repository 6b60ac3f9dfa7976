// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static io.roster.server.cli.Reference.row;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.cli.command.Examples;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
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
        // This command has no options of its own.
        List<String> shared =
                rows(ClientCommands.parser("secret status").getCommandSpec().options(), List.of());
        List<String> scope = Stream.of("instances", "clients")
                .flatMap(name ->
                        rows(ClientCommands.parser(name).getCommandSpec().options(), shared).stream())
                .toList();
        List<String> described = Stream.concat(shared.stream(), scope.stream()).toList();
        String variables = ClientCommands.COMMON_OPTIONS.stream()
                .map(ClientCommands::variable)
                .collect(Collectors.joining("`, `", "These variables set the defaults: `", "`."));
        String page = """
        # Commands

        This page lists every `roster` command with its options and examples. `roster help` lists them by
        subject, and `roster help COMMAND` describes one. If you are new to Roster, begin with
        [First steps](getting-started.md). For scripts, see also the [exit codes](exit-codes.md).

        ## Shared options

        Client commands are those that call a running server. They all take these options:

        %s
        A command with `[-n]`, `[-g]` or `[-A]` in its synopsis also takes these, unless its own table redefines them:

        %s
        %s

        ## Namespaces

        The default namespace depends on what a command does:

        | The command | With `-n` | With only `ROSTER_NAMESPACE` | With neither |
        |---|---|---|---|
        | is about one item, such as `service get` or `config put` | that namespace | that namespace | `public` |
        | lists items, such as `service list`, `config list` or `search` | that namespace | that namespace | all namespaces |
        | drains or undrains a host, zone or application | that namespace | that namespace; rejected if it would reach another | all namespaces |

        `-A` covers all namespaces even if `ROSTER_NAMESPACE` is set. It cannot be combined with `-n`, and a command about one
        item rejects it.

        ## Output for scripts

        Tables and sentences are for people, and may change between releases. In scripts, use `-o json` or `-o yaml`. Both have
        the same data, with the field names of the gRPC API.

        - A command may print several responses: one for each page of a long list, or for each change that it follows. In JSON,
          each response is one line; only `roster call` indents its output. In YAML, each is a document, and `---` separates
          them.
        - As usual in the JSON form of Protocol Buffers, fields with their default value are left out, and 64-bit integers such
          as revisions are strings.
        - If the output cannot be written, for example on a full disk, the exit code is 1. It is no error if the reader of a
          pipe, such as `head`, stops early.

        ## Files

        A `FILE` argument may be a regular file, a pipe, or `-` for standard input or output. To name a file that is called `-`,
        write `./-`. These limits apply to pipes and `-`:

        - Only one argument of a command can read standard input. The exception is `--cert - --key -`, which reads both from it.
        - A backup that goes through a pipe is first copied to the temporary directory, which needs room for it.
        - `config get --exec` needs a regular file. So does `login`, because it saves the paths for later commands.

        ## Durations, times and addresses

        - Write a duration as `90s`, `1m30s`, `1.5 min` or `PT90S`. The units are `ms`, `s`, `m`, `h` and `d`. An option
          labelled `SECONDS` or `MINUTES` also takes a number without a unit. In metadata and health checks, a duration must be
          one number with one unit, such as `90s`.
        - You can paste a time from a log: `14:03:12`, `2026-03-01 14:03:12,250`, `2026/03/01 14:03:12`,
          `01/Mar/2026:14:03:12 +0100`, or Unix seconds or milliseconds. A time without an offset is local time. You can also
          give a date, or an age such as `2h` for two hours ago. `--since` and `--at` warn you if the time is in the future.
        - Write an address as `HOST:PORT` or as a URL. Put an IPv6 address in brackets: `[2001:db8::7]:8080`.

        ## Client commands
        %s
        ## Local commands

        | command | meaning |
        |---|---|
        | `roster server [OPTIONS]` | Starts a server with the given [settings](server-settings.md). |
        | `roster logout` | Ends the saved login on all members, and deletes the saved address and token. An API token stays valid. |
        | `roster completion [SHELL]` | Prints the completion script for bash (default), zsh or fish. |
        | `roster version` | Prints the version. |
        | `roster help [COMMAND]` | Lists the commands, or describes one. |
        %s""".formatted(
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

    private static String link(String command) {
        return "[%s](#%s)".formatted(command, command.replace(' ', '-'));
    }

    private static String sections(Stream<CommandSpec> commands, List<String> described) {
        Map<String, String> firstCommandByRow = new HashMap<>();
        StringBuilder sections = new StringBuilder();
        commands.forEachOrdered(spec -> sections.append(section(spec, described, firstCommandByRow)));
        return sections.toString();
    }

    private static String section(CommandSpec spec, List<String> described, Map<String, String> firstCommandByRow) {
        StringBuilder text = new StringBuilder("`roster " + spec.name());
        spec.positionalParameters()
                .forEach(each ->
                        text.append(' ').append(each.arity().min() == 0 ? '[' + label(each) + ']' : label(each)));
        Stream.of("-n", "-g", "-A")
                .filter(spec.optionsMap()::containsKey)
                .forEach(each -> text.append(" [" + each + ']'));
        text.append("`: ").append(String.join(" ", spec.usageMessage().description()));
        Stream.of(spec.aliases()).forEach(alias -> text.append(" Alias: `" + alias + "`."));
        StringBuilder table = new StringBuilder();
        Map<String, List<String>> repeated = new LinkedHashMap<>();
        for (String row :
                Iterables.concat(rows(spec.positionalParameters(), described), rows(spec.options(), described))) {
            String first = firstCommandByRow.putIfAbsent(row, spec.name());
            if (first == null) {
                table.append(row);
            } else {
                repeated.computeIfAbsent(first, any -> new ArrayList<>()).add(row.split("`", 3)[1]);
            }
        }
        return "\n### " + spec.name() + "\n\n" + wrapped(withCode(text.toString())) + '\n'
                + (table.isEmpty() ? "" : '\n' + HEADER + table) + references(repeated)
                + examples(Examples.of(spec.name()));
    }

    /** Names the arguments that earlier commands have described. */
    private static String references(Map<String, List<String>> argumentsByCommand) {
        StringBuilder lines = new StringBuilder();
        argumentsByCommand.forEach((command, arguments) -> lines.append('\n')
                .append(wrapped("As in " + link(command) + ": `" + String.join("`, `", arguments) + "`."))
                .append('\n'));
        return lines.toString();
    }

    /** The comment of a command's only example would repeat its description. */
    private static String examples(List<Examples.Example> examples) {
        String script = Examples.script(examples);
        return "\n```shell\n" + (examples.size() == 1 ? script.replaceFirst("#.*\n", "") : script) + "```\n";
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
        return text.replaceAll("(?<= )(-o json|-A|drain --dry-run|--?[a-z][a-z-]*|(ROSTER_|\\$)[A-Z_]+)", "`$1`");
    }

    private static String wrapped(String paragraph) {
        return paragraph.replaceAll("(.{1,120})( |$)", "$1\n").strip();
    }
}
