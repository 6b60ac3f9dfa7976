// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.client;

import io.roster.proto.v1.Configuration;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code config get}. */
@Command(description = "Prints the content of a configuration, or writes it to a file.")
final class ConfigGetCommand extends ConfigCommand {

    @Option(
            names = "--revision",
            paramLabel = "NUMBER",
            description = "Print this revision instead of the current one.")
    private long revision;

    @Option(names = "--follow", description = "Keep running, and print or write each new content.")
    private boolean isFollowing;

    @Option(names = "--to", paramLabel = "FILE", description = "Replace this file atomically instead of printing.")
    private @Nullable Path file;

    @Option(
            names = "--exec",
            paramLabel = "COMMAND",
            description = "With --to: a shell command to run on this machine when the file is ready, and after each"
                    + " change. With --follow, its failure rejects the version.")
    private @Nullable String command;

    @Override
    void run(Connection server, PrintWriter out) throws IOException {
        checkOptions();
        if (isFollowing) {
            new ConfigFollower(key(), command != null, config -> deliver(config, out), invocation::warn)
                    .follow(server, connection, out::checkError);
            return;
        }
        String error = deliver(get(server, revision), out);
        if (!error.isEmpty()) {
            throw new CommandException(error);
        }
    }

    private void checkOptions() {
        if (isFollowing && revision != 0) {
            throw invocation.wrong("--follow and --revision exclude each other");
        }
        if (command != null && (file == null || command.isBlank())) {
            throw invocation.wrong("--exec needs a command, and --to");
        }
        if (file != null && file.toString().equals("-")) {
            throw invocation.wrong("--to: - (expected: a file; omit --to for standard output)");
        }
    }

    /** Returns how the command has failed, or an empty string. */
    private String deliver(Configuration config, PrintWriter out) throws IOException {
        if (file == null) {
            printWhole(config, out);
            return "";
        }
        if (!config.getEncryptedDataKey().isEmpty()) {
            invocation.warn("the configuration is encrypted, so " + file + " gets its ciphertext");
        }
        AtomicFile.replace(file, config.getContentBytes().toByteArray());
        int exitCode = command == null ? 0 : runShell(command);
        String ran = command == null ? "" : "the command exited with " + exitCode;
        print(
                config.toBuilder().clearContent(),
                file + " has revision " + config.getRevision() + (ran.isEmpty() ? "" : "; " + ran) + '.',
                out);
        return exitCode == 0 ? "" : ran;
    }

    private void printWhole(Configuration config, PrintWriter out) {
        if (isJson()) {
            out.println(json(config, true));
        } else {
            String content = config.getContent();
            printContent(isFollowing && !content.endsWith("\n") ? content + '\n' : content, out);
        }
    }

    /** Nothing from the server becomes part of the command. */
    private static int runShell(String line) throws IOException {
        ProcessBuilder shell = System.getProperty("os.name", "").startsWith("Windows")
                ? new ProcessBuilder("cmd", "/c", line)
                : new ProcessBuilder("sh", "-c", line);
        Process process = shell.redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        process.getOutputStream().close();
        return process.onExit().join().exitValue();
    }
}
