// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.cli.command.ClientCommands;
import io.roster.server.cli.command.common.DurationOptions;
import io.roster.server.cli.command.common.FileArgument;
import io.roster.server.cli.command.common.InputFile;
import io.roster.server.cli.command.common.OutputFile;
import io.roster.server.cli.command.common.TimeArgument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Each file and each time on a command line goes through the one class for it. */
class ArgumentsTest {

    private static final Pattern FILE_LABEL = Pattern.compile(".*(FILE|PATH|DIR|FOLDER).*");
    private static final Pattern FILE_NAME = Pattern.compile(".* --(.*-)?(file|path|dir|ca|cert|key)");
    private static final Pattern TIME_LABEL = Pattern.compile("TIME.*|DATE|DURATION|AGE|WHEN");
    private static final Pattern TIME_NAME = Pattern.compile(".* --(since|until|at|before|after|deadline|timeout|ttl)");

    /** Each is a revision or a file, which the command tells apart. */
    private static final List<String> MAY_BE_FILES = List.of("config diff FROM", "config diff TO");

    private static final Pattern TOUCHES_FILES_OR_PARSES_TIMES = Pattern.compile(String.join(
            "|",
            "System\\.in\\b",
            "\\b(Path(\\.|::)of|Paths(\\.|::)get|Files(\\.|::)(new|read|write|lines|copy))",
            "new (File\\w*(Stream|Reader|Writer)|File|RandomAccessFile)\\(",
            "\\b(Instant|Duration|\\w*(Date|Time)|Timestamps)(\\.|::)parse",
            "Durations(\\.|::)(millis|in)\\b"));

    private static final List<String> THE_PLACE =
            List.of("FileAccess", "FileArgument", "InputFile", "OutputFile", "TimeArgument", "DurationOptions");

    private static final List<String> USERS_OF_OTHER_FILES = List.of(
            // Files of Roster and of the system.
            "CdsTraining",
            "ClassArchive",
            "CommandTraining",
            "Main",
            "ProcessArguments",
            "SavedLogin",
            "Logging",
            "OutOfMemoryExit",
            // The times in a sentence of the server, which it shows in the local time zone.
            "StateText",
            // The draft for the editor.
            "ConfigChanges",
            // The files within a directory.
            "ConfigDirectory",
            "GitCheckout",
            "GitIndex");

    private final Map<String, ArgSpec> arguments = allArguments();

    @Test
    void eachArgumentForAFileHasATypeOfFileArgument() {
        assertThat(arguments.keySet())
                .filteredOn(name -> looksLike(name, FILE_LABEL, FILE_NAME)
                        || type(name).getName().matches("java\\.n?io\\..*"))
                // The setting of the server, which is the same for all local commands.
                .filteredOn(name -> !name.endsWith("--data-dir"))
                // The server's own option, which SettingsFile reads as an InputFile.
                .filteredOn(name -> !name.matches("(backup|restore|recover) --config"))
                .contains("restore FILE", "--token-file")
                .allSatisfy(name -> assertThat(type(name)).as(name).isIn(InputFile.class, OutputFile.class));
    }

    @Test
    void eachArgumentForATimeIsATimeArgumentOrHasAUnit() {
        assertThat(arguments.keySet())
                .filteredOn(name -> looksLike(name, TIME_LABEL, TIME_NAME)
                        || type(name).getName().startsWith("java.time."))
                .filteredOn(name -> Stream.of(argument(name).converters())
                        .noneMatch(converter -> converter.getClass().getEnclosingClass() == DurationOptions.class))
                .contains("audit --since", "unused --for")
                .allSatisfy(name -> assertThat(type(name)).as(name).isEqualTo(TimeArgument.class));
    }

    @Test
    void eachFileArgumentIsTriedWithStandardStreamsAndPipes() {
        Stream<String> files = arguments.keySet().stream()
                .filter(name -> FileArgument.class.isAssignableFrom(type(name)))
                .filter(name -> !argument(name).paramLabel().equals("DIR"));

        assertThat(Stream.concat(PipesTest.READS.stream(), PipesTest.WRITES.stream())
                        .map(PipesTest.Use::argument))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(files, MAY_BE_FILES.stream()).toList());
    }

    /** This also finds an argument whose name and label hide what it is. */
    @Test
    void noCommandOpensAFileOrParsesATimeItself() throws IOException {
        Set<String> found = new TreeSet<>();
        try (Stream<Path> all = Files.walk(Path.of("src/main/java/io/roster/server/cli"))) {
            for (Path source : all.filter(Files::isRegularFile).toList()) {
                if (TOUCHES_FILES_OR_PARSES_TIMES
                        .matcher(Files.readString(source))
                        .find()) {
                    found.add(source.getFileName().toString().replace(".java", ""));
                }
            }
        }

        assertThat(found)
                .containsExactlyInAnyOrderElementsOf(Stream.concat(THE_PLACE.stream(), USERS_OF_OTHER_FILES.stream())
                        .toList());
    }

    private boolean looksLike(String name, Pattern label, Pattern option) {
        return label.matcher(argument(name).paramLabel()).matches()
                || option.matcher(' ' + name).matches();
    }

    private ArgSpec argument(String name) {
        return Objects.requireNonNull(arguments.get(name));
    }

    /** For a list, that of its elements. */
    private Class<?> type(String name) {
        return argument(name).auxiliaryTypes()[0];
    }

    /** By the command and the name or label. The options of all client commands have no command. */
    private static Map<String, ArgSpec> allArguments() {
        Map<String, ArgSpec> all = new TreeMap<>();
        List<CommandSpec> commands = Stream.of(
                        CommandsPage.clientCommands(),
                        List.of(DemoCommand.spec()),
                        DataCommands.specs(),
                        CredentialCommands.specs())
                .flatMap(List::stream)
                .toList();
        for (CommandSpec command : commands) {
            for (ArgSpec argument : command.args()) {
                String name = argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
                all.put(ClientCommands.COMMON_OPTIONS.contains(name) ? name : command.name() + ' ' + name, argument);
            }
        }
        return all;
    }
}
