// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import ch.qos.logback.classic.Level;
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
                        .description("The data directory of the server. Default: roster-data. For a cluster member, "
                                + "name its directory, such as roster-data/member-7848.")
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
        String given = command.matchedOptionValue(DATA_DIR, "");
        Path data = ServerConfig.of(Map.of(Setting.DATA_DIR, given)).dataDirectory();
        DurableFiles files = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);
        String name = command.commandSpec().name();
        try {
            switch (name) {
                case RECOVER -> System.out.println("recovered " + files.recover(data));
                case BACKUP -> backUp(files, data, command.matchedPositionalValue(0, new OutputFile("")));
                case VERIFY ->
                    System.out.println(
                            backup(command) + " is a complete backup of " + read(command, BackupVerifier::verify));
                default ->
                    System.out.println("restored " + read(command, file -> files.restore(file, data)) + " in " + data);
            }
        } catch (IOException failure) {
            throw new ConfigException(name + ": " + PrivateFiles.problem(failure));
        } catch (CommandException unusable) {
            throw new ConfigException(name + ": " + unusable.getMessage());
        } finally {
            Logging.stop();
        }
    }

    private static void backUp(DurableFiles files, Path data, OutputFile file) throws IOException {
        file.checkTakesBinary();
        String content = file.create(path -> files.backUp(data, path));
        (file.isStandard() ? System.err : System.out).println("wrote " + content + " to " + file);
    }

    private static String read(CommandLine.ParseResult command, FileArgument.Action<String> action) throws IOException {
        return backup(command).asRegularFile(RecordFile::copy, action);
    }

    private static InputFile backup(CommandLine.ParseResult command) {
        return command.matchedPositionalValue(0, new InputFile(""));
    }
}
