// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.OutputFile;
import io.roster.server.config.secret.SealedValues;
import java.io.IOException;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code config get}. */
@Command(description = "Prints the content of a configuration, or writes it to a file.")
public final class ConfigGetCommand extends SingleConfigCommand {

    @Option(
            names = "--revision",
            paramLabel = "NUMBER",
            description = "Print this revision instead of the current one.")
    private long revision;

    @Option(names = "--follow", description = "Keep running, and print or write each new content.")
    private boolean isFollowing;

    @Option(names = "--decrypt", description = "Decrypt sealed values. Needs the secrets grant.")
    private boolean decrypts;

    @Option(
            names = "--to",
            paramLabel = "FILE",
            description = "Replace this file atomically instead of printing. Sealed values need --decrypt.")
    private OutputFile file = new OutputFile("-");

    @Option(
            names = "--exec",
            paramLabel = "COMMAND",
            description = "With --to: a shell command to run on this machine when the file is ready, and after each"
                    + " change. If it fails, the previous content is put back. With --follow, the version is then"
                    + " rejected, and the command is retried.")
    private @Nullable String command;

    @Option(
            names = "--linearizable",
            description = "Fail unless a quorum confirms that the member has every acknowledged change.")
    private boolean isLinearizable;

    @Override
    boolean isLinearizable() {
        return isLinearizable;
    }

    @Override
    protected void run(Connection server, PrintWriter out) throws IOException {
        checkOptions();
        ReloadedFile reloaded = command == null ? null : new ReloadedFile(file, command, isFollowing, invocation::warn);
        if (isFollowing) {
            follow(server, reloaded, out);
            return;
        }
        if (reloaded != null) {
            atExit(reloaded::stop);
        }
        Configuration config =
                server.configs().get(request(revision).setDecrypt(decrypts).build());
        String problem = ciphertextProblem(config);
        String error = problem.isEmpty() ? deliver(config, reloaded, out) : problem;
        if (!error.isEmpty()) {
            throw new CommandException(error);
        }
    }

    private void follow(Connection server, @Nullable ReloadedFile reloaded, PrintWriter out) throws IOException {
        ConfigFollower follower = new ConfigFollower(
                GetConfigRequest.newBuilder().setKey(key()).setDecrypt(decrypts).build(),
                reloaded != null,
                this::ciphertextProblem,
                config -> deliver(config, reloaded, out),
                file,
                file.isStream() ? null : new FormerFile(file, reloaded, invocation::warn),
                invocation::warn);
        if (reloaded != null) {
            atExit(() -> {
                // In this order: a stopped delivery closes the connection that the report needs.
                follower.leave();
                reloaded.stop();
            });
        }
        follower.follow(server, connection, out::checkError);
    }

    private static void atExit(Runnable task) {
        Runtime.getRuntime().addShutdownHook(new Thread(task, "roster-leave"));
    }

    private void checkOptions() {
        if (isFollowing && revision != 0) {
            throw invocation.wrong("--follow cannot be combined with --revision");
        }
        if (isFollowing && isLinearizable) {
            throw invocation.wrong("--follow cannot be combined with --linearizable");
        }
        if (command != null && (file.isStream() || command.isBlank())) {
            throw invocation.wrong("--exec needs a non-empty command, and needs --to with a regular file");
        }
    }

    /** Returns how the command has failed, or an empty string. */
    private String deliver(Configuration config, @Nullable ReloadedFile reloaded, PrintWriter out) throws IOException {
        if (file.isStandard()) {
            printWhole(config, out);
            return "";
        }
        if (!config.getEncryptedDataKey().isEmpty()) {
            invocation.warn("the configuration is encrypted, so " + file + " gets its ciphertext");
        }
        if (config.getHoldsSecrets() && file.hideFromOthers()) {
            invocation.warn(file + " gets secrets, so only its owner can read it now");
        }
        byte[] content = config.getContentBytes().toByteArray();
        String written = file + " has revision " + config.getRevision();
        if (reloaded == null) {
            file.replace(content, invocation::warn);
            printSummary(config, written, out);
            return "";
        }
        ReloadedFile.Outcome outcome = reloaded.deliver(content);
        String ran = "the command exited with " + outcome.exitCode();
        String state = switch (outcome.content()) {
            case NEW -> written;
            case PREVIOUS -> file + " has its previous content again, not revision " + config.getRevision();
            case NONE -> file + " is deleted again, because it did not exist before";
        };
        printSummary(config, state + "; " + ran, out);
        return outcome.exitCode() == 0 ? "" : ran;
    }

    private void printSummary(Configuration config, String text, PrintWriter out) {
        Configuration.Builder summary = config.toBuilder().clearContent();
        print(config.getHoldsSecrets() ? summary.clearMd5().clearLength() : summary, text + '.', out);
    }

    /** Why a version must not be delivered with its ciphertext, or an empty string. */
    private String ciphertextProblem(Configuration config) {
        String name = key().getDataId();
        if (decrypts && config.getLacksSecretsGrant()) {
            return "permission denied: " + name + " has sealed values, and your user or token lacks the secrets grant"
                    + " for it";
        }
        boolean asksForCiphertext = file.isStandard() && !decrypts;
        if (asksForCiphertext
                || config.getHoldsSecrets()
                || SealedValues.find(config.getContent(), config.getType(), name)
                        .isEmpty()) {
            return "";
        }
        return decrypts
                ? name + ": its sealed values were not decrypted. Your user needs the secrets grant, and the server"
                        + " needs --secret-keys"
                : file + " was not written, because " + name + " has sealed values. Add --decrypt, or leave out --to"
                        + " to print the ciphertext";
    }

    private void printWhole(Configuration config, PrintWriter out) {
        if (isJson()) {
            out.println(json(config, true));
        } else {
            String content = config.getContent();
            printContent(isFollowing && !content.endsWith("\n") ? content + '\n' : content, out);
        }
    }
}
