// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static io.roster.server.cli.Reference.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.cli.command.ClientCommands;
import io.roster.server.cli.command.Examples;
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

    /** These share one table, and have no section of their own. */
    private static final List<String> IN_TABLE = List.of("server", "logout", "completion", "version", "help");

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

        This page lists every `roster` command with its options and examples. `roster help` describes each command in one
        line, and `roster help COMMAND` prints its section. If you are new to Roster, begin with
        [First steps](getting-started.md). For scripts, see also the [exit codes](exit-codes.md).

        %s

        ## Shared options

        Client commands are those that call a running server. They all take these options:

        %s
        A command with `[-n]`, `[-g]` or `[-A]` in its synopsis also takes these, unless its own table redefines them:

        %s
        %s

        If you give an option that has no effect, such as `--weight` with `override --remove`, the command still runs, and
        prints a warning on standard error.

        ## Namespaces

        The default namespace depends on what a command does:

        | The command | With `-n` | With only `ROSTER_NAMESPACE` | With neither |
        |---|---|---|---|
        | is about one item, such as `service get` or `config put` | that namespace | that namespace | `public` |
        | lists items, such as `service list`, `config list` or `search` | that namespace | that namespace | all namespaces |
        | drains or undrains a host, zone or application | that namespace | that namespace; rejected if it would reach another | all namespaces |

        `-A` covers all namespaces even if `ROSTER_NAMESPACE` is set. It cannot be combined with `-n`, and a command about one
        item rejects it.

        If a service, configuration or instance is not found, the error says where it does exist. It names only namespaces that
        you may read:

        ```text
        roster: Service orders was not found in namespace public. It exists in prod and staging; choose one with -n.
        ```

        ## Older servers

        The commands need a server of Roster 0.9 or newer. An older one would ignore options such as `--dry-run`, so a
        command exits with 1 before it sends them. Use the `roster` command of that server's own release instead.

        A server of 0.9 empties the fields that `user set` and `namespace create` omit. If that would lose a value, the command
        exits with 1 and changes nothing.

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
        - If the locale cannot decode an argument, as with Chinese text under `LC_ALL=C`, Roster reads it as UTF-8. If that
          fails too, it rejects the argument.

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

        %s%s""".formatted(
                        index(),
                        HEADER + String.join("", shared),
                        HEADER + String.join("", scope),
                        wrapped(variables),
                        sections(clientCommands().stream(), described),
                        examples(IN_TABLE.stream()
                                        .flatMap(name -> Examples.of(name).stream())
                                        .toList())
                                .stripLeading(),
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

    /** Links each command, in the groups of {@code roster help}. */
    private static String index() {
        return Stream.of(Help.overview().split("\n\n"))
                .map(group -> group.lines().toList())
                .filter(lines -> lines.size() > 1)
                .filter(lines -> !List.of("Common options:", "Aliases:").contains(lines.get(0)))
                .map(lines -> lines.stream()
                        .skip(1)
                        .map(line -> link(line.strip().split(" {2}", 2)[0]))
                        .collect(Collectors.joining(", ", "- **" + lines.get(0) + "** ", "")))
                .map(item -> item.replaceAll("(.{1,117})(?:(,) |$)", "$1$2\n  ").strip())
                .collect(Collectors.joining("\n"));
    }

    private static String link(String command) {
        return "[%s](#%s)"
                .formatted(command, IN_TABLE.contains(command) ? "local-commands" : command.replace(' ', '-'));
    }

    private static String sections(Stream<CommandSpec> commands, List<String> described) {
        return commands.map(spec -> section(spec, described)).collect(Collectors.joining());
    }

    private static String section(CommandSpec spec, List<String> described) {
        StringBuilder text = new StringBuilder("`roster " + spec.name());
        spec.positionalParameters()
                .forEach(each ->
                        text.append(' ').append(each.arity().min() == 0 ? '[' + label(each) + ']' : label(each)));
        Stream.of("-n", "-g", "-A")
                .filter(spec.optionsMap()::containsKey)
                .forEach(each -> text.append(" [" + each + ']'));
        text.append("`: ").append(String.join(" ", spec.usageMessage().description()));
        Stream.of(spec.aliases()).forEach(alias -> text.append(" Alias: `" + alias + "`."));
        String rows = String.join("", rows(spec.positionalParameters(), described))
                + String.join("", rows(spec.options(), described));
        return "\n### " + spec.name() + "\n\n" + wrapped(withCode(text.toString())) + '\n'
                + (rows.isEmpty() ? "" : '\n' + HEADER + rows) + examples(Examples.of(spec.name()));
    }

    private static String examples(List<Examples.Example> examples) {
        return "\n```shell\n" + Examples.script(examples) + "```\n";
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
