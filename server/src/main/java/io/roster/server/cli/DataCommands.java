// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import ch.qos.logback.classic.Level;
import io.roster.server.DataDirectory;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.FileArgument;
import io.roster.server.cli.command.common.InputFile;
import io.roster.server.cli.command.common.OutputFile;
import io.roster.server.cli.logging.Logging;
import io.roster.server.files.PrivateFiles;
import io.roster.server.settings.ConfigException;
import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import io.roster.server.storage.format.RecordFile;
import io.roster.server.storage.raft.BackupVerifier;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** The commands that copy and recover durable data. */
final class DataCommands {

    private static final String BACKUP = "backup";
    private static final String VERIFY = "verify-backup";
    private static final String RESTORE = "restore";
    private static final String RECOVER = "recover";
    private static final String DATA_DIR = "--" + Setting.DATA_DIR.key();

    private DataCommands() {}

    static List<CommandSpec> specs() {
        return List.of(
                spec(
                                BACKUP,
                                "Backs up the durable data to a file: configurations, persistent instances, overrides, "
                                        + "service settings, namespaces, and users and tokens that are not in the users file. The "
                                        + "server may be running. This reads the data directory; download-backup asks a server.")
                        .addPositional(file(
                                OutputFile.class,
                                OutputFile::new,
                                "The backup to write, or - for standard output. An existing file is replaced.")),
                CommandLineConfig.command(
                                VERIFY,
                                "Checks that a backup of this or an earlier release is complete and can be "
                                        + "restored. It needs no server and writes nothing.")
                        .addPositional(
                                file(InputFile.class, InputFile::new, "The backup to read, or - for standard input.")),
                spec(RESTORE, "Restores the durable data of a server from a backup. The server must be stopped.")
                        .addPositional(
                                file(InputFile.class, InputFile::new, "The backup to read, or - for standard input.")),
                spec(
                        RECOVER,
                        "Replaces damaged durable data with what can still be read, and keeps the damaged files. "
                                + "Changes after the damage are lost. The server must be stopped."));
    }

    private static CommandSpec spec(String name, String description) {
        return CommandLineConfig.command(name, description)
                .addOption(CommandLineConfig.option(Setting.DATA_DIR.key(), "DIRECTORY")
                        .description(
                                "The data directory of the server. Default, as for the server: ROSTER_DATA_DIR, the settings "
                                        + "file, or else roster-data. For a cluster member with the default, name its directory, such as "
                                        + "roster-data/member-7848.")
                        .build())
                .addOption(CommandLineConfig.option(CommandLineConfig.CONFIG, "FILE")
                        .description(
                                "The server's settings file, in which to look up the data directory. Default: ROSTER_CONFIG.")
                        .build());
    }

    private static <T> PositionalParamSpec file(Class<T> type, ITypeConverter<T> converter, String description) {
        return PositionalParamSpec.builder()
                .type(type)
                .converters(converter)
                .paramLabel("FILE")
                .arity("1")
                .description(description)
                .build();
    }

    /** Whether a command is one of these. */
    static boolean has(String name) {
        return List.of(BACKUP, VERIFY, RESTORE, RECOVER).contains(name);
    }

    /**
     * Runs a command and prints what it has done.
     *
     * @throws ConfigException if the data or the file cannot be used
     */
    static void run(CommandLine.ParseResult command) {
        Logging.start(Level.WARN, System.err);
        DurableFiles files = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);
        String name = command.commandSpec().name();
        try {
            switch (name) {
                case RECOVER ->
                    System.out.println("recovered " + inDirectory(command, DataDirectory.Use.RECOVER, files::recover));
                case BACKUP -> backUp(files, command, command.matchedPositionalValue(0, new OutputFile("")));
                case VERIFY ->
                    System.out.println(
                            backup(command) + " is a complete backup of " + read(command, BackupVerifier::verify));
                default -> System.out.println("restored " + read(command, file -> restore(files, command, file)));
            }
        } catch (IOException failure) {
            throw new ConfigException(name + ": " + PrivateFiles.problem(failure));
        } catch (CommandException unusable) {
            throw new ConfigException(name + ": " + unusable.getMessage());
        } finally {
            Logging.stop();
        }
    }

    private static void backUp(DurableFiles files, CommandLine.ParseResult command, OutputFile file)
            throws IOException {
        file.checkTakesBinary();
        String content =
                inDirectory(command, DataDirectory.Use.BACK_UP, data -> file.create(path -> files.backUp(data, path)));
        (file.isStandard() ? System.err : System.out).println("wrote " + content + " to " + file);
    }

    private static String restore(DurableFiles files, CommandLine.ParseResult command, Path backup) throws IOException {
        // An unusable file must not leave a new directory behind.
        BackupVerifier.verify(backup);
        return inDirectory(command, DataDirectory.Use.RESTORE, data -> files.restore(backup, data) + " in " + data);
    }

    private static String inDirectory(
            CommandLine.ParseResult command, DataDirectory.Use use, FileArgument.Action<String> action)
            throws IOException {
        // With the option, a settings file that this user cannot read does not matter.
        Map<String, String> variables = command.matchedOptionValue(DATA_DIR, "").isEmpty() ? System.getenv() : Map.of();
        Path path = CommandLineConfig.gather(command, variables, aboutOtherSettings -> {}, ServerConfig::dataDirectory);
        if (use == DataDirectory.Use.RESTORE
                && path.equals(ServerConfig.dataDirectory(Map.of()))
                && Files.notExists(path)) {
            System.err.println("roster: warning: no server has used " + path + " yet. If yours has another data"
                    + " directory, such as /var/lib/roster, repeat the command with --data-dir");
        }
        try (DataDirectory directory = DataDirectory.open(path, use)) {
            return action.apply(directory.path());
        }
    }

    private static String read(CommandLine.ParseResult command, FileArgument.Action<String> action) throws IOException {
        return backup(command).asRegularFile(RecordFile::copy, action);
    }

    private static InputFile backup(CommandLine.ParseResult command) {
        return command.matchedPositionalValue(0, new InputFile(""));
    }
}
