// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.cli.command.ClientCommands;
import io.roster.server.cli.command.Completion;
import io.roster.server.cli.command.Examples;
import io.roster.server.settings.Setting;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class HelpTest {

    private static final Pattern WORD = Pattern.compile("'[^']*'|\"[^\"]*\"|\\S+");

    /** The command in a line for a shell, without its redirections. */
    private static final Pattern COMMAND = Pattern.compile("(?:^|[ (])roster ((?:'[^']*'|[^|<>)])*)");

    static List<String> commands() {
        return Stream.of(ClientCommands.names(), Commands.LOCAL, List.of(CredentialCommands.NEW_KEY))
                .flatMap(Collection::stream)
                .toList();
    }

    @Test
    void aMissingAddressNamesTheCommandThatListsAddresses() {
        PrintWriter out = new PrintWriter(new StringWriter());

        assertThatThrownBy(() -> ClientCommands.run("explain", List.of("explain", "shipping"), out, out))
                .isInstanceOfSatisfying(
                        CommandLine.ParameterException.class,
                        wrong -> assertThat(Commands.problem(wrong)).contains("IP:PORT", "roster instances SERVICE"));
    }

    @Test
    void theOverviewHasOneLineForEachCommand() {
        List<String> listed = Help.overview()
                .lines()
                .filter(line -> line.matches("  [a-z].*"))
                .map(line -> line.strip().split("  ", 2)[0])
                .toList();

        assertThat(listed)
                .containsExactlyInAnyOrderElementsOf(commands().stream()
                        .map(name -> name.replaceFirst("^move .*", "move"))
                        .distinct()
                        .toList())
                .startsWith("status", "service list", "instances");
        assertThat(Help.overview().lines()).allMatch(line -> line.length() <= 100);
    }

    @Test
    void theHelpOfEachCommandEndsWithItsExamples() {
        for (String name : commands()) {
            assertThat(Examples.of(name))
                    .as("examples of %s in examples.txt", name)
                    .isNotEmpty();
            assertThat(help(name))
                    .startsWith("Usage: roster " + (name.equals("help") ? "COMMAND" : name))
                    .endsWith(Examples.help(name));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"service", "config", "rollout", "secret", "namespace", "user", "token", "migrate", "move"})
    void theHelpOfAGroupHasSummariesAndExamples(String word) {
        String help = help(word);

        assertThat(help).contains("\nExamples:\n  # ");
        ClientCommands.below(word)
                .keySet()
                .forEach(name -> assertThat(help).containsPattern("\n  " + name + " +[A-Z]"));
    }

    @Test
    void theOwnOptionsOfACommandComeFirst() {
        assertThat(help("rollout start"))
                .containsSubsequence("--steps=", "--deadline=", "--namespace=", "--server=", "--help");
        assertThat(help("drain")).containsSubsequence("--zone=", "--server=");
    }

    @Test
    void eachExampleSaysWhatItDoesAndParses() {
        Examples.all().forEach((name, examples) -> {
            assertThat(name).isIn(commands());
            for (Examples.Example example : examples) {
                assertThat(example.purpose()).as(example.line()).matches("[A-Z].{10,94}\\.");
                assertThatCode(() -> parse(name, example.line()))
                        .as(example.line())
                        .doesNotThrowAnyException();
            }
        });
    }

    private static void parse(String name, String line) {
        String command =
                COMMAND.matcher(line).results().findFirst().orElseThrow().group(1);
        assertThat(command).startsWith(name);
        String[] arguments = WORD.matcher(command.substring(name.length()))
                .results()
                .map(word -> word.group().replaceAll("^['\"]|['\"]$", ""))
                .toArray(String[]::new);
        switch (name) {
            case "help" -> assertThat(String.join(" ", arguments)).isIn(commands());
            case "completion" -> assertThat(Completion.script(arguments[0])).isNotNull();
            case "version", "logout" -> assertThat(arguments).isEmpty();
            default -> parser(name).parseArgs(arguments);
        }
    }

    private static CommandLine parser(String name) {
        if (ClientCommands.names().contains(name)) {
            return ClientCommands.parser(name);
        }
        return new CommandLine(Stream.of(List.of(DemoCommand.spec()), DataCommands.specs(), CredentialCommands.specs())
                .flatMap(List::stream)
                .filter(spec -> spec.name().equals(name))
                .findFirst()
                .orElseGet(CommandLineConfig::spec));
    }

    private static String help(String name) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        assertThat(new Commands(out, out).run(List.of(("help " + name).split(" ", -1))))
                .isZero();
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void theServerShowsItsCommonOptionsFirstAndAllOnRequest() {
        List<String> all = Stream.of(Setting.values()).map(Setting::key).toList();
        List<String> common = Stream.of(Setting.values())
                .filter(Setting::isCommon)
                .map(Setting::key)
                .toList();

        assertThat(options(Help.ofServer(false)))
                .containsExactlyInAnyOrderElementsOf(common)
                .contains("port", "data-dir")
                .hasSizeLessThan(all.size() / 2);
        assertThat(Help.ofServer(false)).contains("--help=all");
        assertThat(options(Help.ofServer(true))).containsExactlyInAnyOrderElementsOf(all);
    }

    private static List<String> options(String help) {
        return help.lines()
                .filter(line -> line.startsWith("  --"))
                .map(line -> line.substring("  --".length(), line.indexOf('=')))
                .toList();
    }
}
