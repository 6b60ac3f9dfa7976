// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.DeleteConfigRequest;
import io.roster.proto.v1.DeleteConfigResponse;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.RollbackConfigRequest;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.InputFile;
import io.roster.server.cli.command.common.Table;
import io.roster.server.cli.command.common.Terminal;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code config ...} that publish and remove. */
public final class ConfigChanges {

    static final String WHY = "A change message for the history.";
    static final String FORCE = "Publish even if the syntax is invalid, the configuration is encrypted, or listeners"
            + " lack the secrets grant.";

    private ConfigChanges() {}

    @Command(description = "Publishes a configuration. Its syntax is checked first.")
    public static final class Put extends SingleConfigCommand {
        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "FILE",
                description = "The content. Default: standard input.")
        private InputFile file = InputFile.standardInput();

        @Option(
                names = "--type",
                paramLabel = "TYPE",
                description =
                        "The format, such as yaml or json. Default: the current format, else the extension of the "
                                + "name.")
        private @Nullable String type;

        @Option(
                names = {"-m", "--message"},
                paramLabel = "TEXT",
                description = WHY)
        private String message = "";

        @Option(names = "--force", description = FORCE)
        private boolean isForced;

        @Option(
                names = "--if-revision",
                paramLabel = "NUMBER",
                description =
                        "Publish only if this is the current revision; 0: only if the configuration does not exist.")
        private @Nullable Long ifRevision;

        @Mixin
        private final WaitOptions waiting = new WaitOptions();

        @Override
        protected void run(Connection server, PrintWriter out) throws IOException {
            if (ifRevision != null && ifRevision < 0) {
                throw invocation.wrong("--if-revision: " + ifRevision + " (expected: 0 or a revision)");
            }
            PublishConfigRequest.Builder request =
                    publication(server, isForced).setContent(file.readText()).setMessage(message);
            if (type != null) {
                request.setType(type);
            }
            if (ifRevision != null) {
                request.setExpectedRevision(ifRevision);
            }
            DeliveryWait wait = waiting.prepare(this, server, () -> List.of(key()));
            wait.await(List.of(key()), publish(server, request.build(), out), out);
        }
    }

    @Command(
            description = "Opens a configuration in $VISUAL or $EDITOR and publishes it, unless it was changed in the"
                    + " meantime.")
    public static final class Edit extends SingleConfigCommand {
        @Option(
                names = {"-m", "--message"},
                paramLabel = "TEXT",
                description = WHY)
        private String message = "";

        @Option(names = "--force", description = FORCE)
        private boolean isForced;

        @Override
        protected void run(Connection server, PrintWriter out) throws IOException {
            ConfigVersions versions = ConfigVersions.read(server, key());
            Configuration stable = versions.stable();
            PublishConfigRequest.Builder request =
                    versions.expecting(stable.getRevision(), publication(stable, isForced));
            Configuration before = versions.withContent(server, stable);
            Path draft = Files.writeString(
                    Files.createTempFile(
                            "roster-",
                            '-' + key().getDataId().replaceAll("[^\\w.]", "_").replaceAll(".*(.{64})", "$1")),
                    before.getContent());
            boolean isKept = false;
            try {
                edit(draft);
                isKept = true;
                String content = new InputFile(draft.toString()).readText();
                if (content.equals(before.getContent())) {
                    invocation.warnOfIgnored("if nothing is published", "--json", "--output", "--message", "--force");
                    out.println(Table.printable(WriteEffect.UNCHANGED.of(key()) + " Nothing was published."));
                } else {
                    publish(
                            server,
                            request.setContent(content)
                                    .setEncryptedDataKey(before.getEncryptedDataKey())
                                    .setMessage(message)
                                    .build(),
                            out);
                }
                isKept = false;
            } finally {
                if (isKept) {
                    out.println("Your edit is saved in " + draft);
                } else {
                    Files.deleteIfExists(draft);
                }
            }
        }

        /** An editor such as sed changes only some lines. */
        @Override
        boolean mayQuoteContent() {
            return Terminal.isInteractive();
        }

        private static void edit(Path file) throws IOException {
            if (startEditor(file).onExit().join().exitValue() != 0) {
                throw new CommandException("nothing was published, because the editor exited with an error");
            }
        }

        private static Process startEditor(Path file) throws IOException {
            ProcessBuilder shell = new ProcessBuilder().inheritIO();
            try {
                return shell.command("sh", "-c", "eval \"${VISUAL:-${EDITOR:-vi}}\" '\"$1\"'", "sh", file.toString())
                        .start();
            } catch (IOException noShell) {
                if (!System.getProperty("os.name", "").startsWith("Windows")) {
                    throw noShell;
                }
                Map<String, String> variables = shell.environment();
                String editor = variables.getOrDefault("VISUAL", variables.getOrDefault("EDITOR", "notepad"));
                // Java and cmd would each change the quotes of an argument.
                variables.put("EDIT_COMMAND", editor + " \"" + file + '"');
                return shell.command("cmd", "/c", "%EDIT_COMMAND%").start();
            }
        }
    }

    @Command(description = "Restores a deleted configuration with its last content and attributes.")
    public static final class Undelete extends SingleConfigCommand {

        @Option(
                names = {"-m", "--message"},
                paramLabel = "TEXT",
                description = WHY)
        private String message = "";

        @Option(names = "--force", description = ConfigRollbackCommand.FORCE)
        private boolean isForced;

        @Override
        protected void run(Connection server, PrintWriter out) {
            Configuration last = versions(server).stream()
                    .filter(each -> !each.getRemoved())
                    .findFirst()
                    .orElseThrow(() -> new CommandException("not found: the history has no content of "
                            + key().getDataId() + "; see roster config list --deleted"));
            WriteReport report = new WriteReport(this, server, key());
            report.restored(
                    server.configs()
                            .rollback(RollbackConfigRequest.newBuilder()
                                    .setKey(key())
                                    .setToRevision(last.getRevision())
                                    .setExpectedRevision(0)
                                    .setStrict(!isForced)
                                    .setMessage(message)
                                    .build()),
                    last.getRevision(),
                    out);
        }
    }

    @Command(description = "Deletes a configuration with its gray versions. Its history is kept.")
    public static final class Delete extends SingleConfigCommand {
        @Option(
                names = {"-m", "--message"},
                paramLabel = "TEXT",
                description = WHY)
        private String message = "";

        @Mixin
        private final WaitOptions waiting = new WaitOptions();

        @Override
        protected void run(Connection server, PrintWriter out) throws IOException {
            checkHasOwnVersion(ConfigVersions.read(server, key()));
            DeliveryWait wait = waiting.prepare(this, server, () -> List.of(key()));
            WriteReport report = new WriteReport(this, server, key());
            DeleteConfigResponse deleted = server.configs()
                    .delete(DeleteConfigRequest.newBuilder()
                            .setKey(key())
                            .setMessage(message)
                            .build());
            report.deleted(deleted, out);
            wait.await(List.of(key()), deleted.getRevision(), out);
        }

        private void checkHasOwnVersion(ConfigVersions versions) {
            if (versions.own().getRevision() != 0 || !versions.grayNames().isEmpty()) {
                return;
            }
            if (versions.isInherited()) {
                throw new CommandException("nothing was deleted, because " + key().getDataId()
                        + " is inherited from namespace " + versions.ancestor() + ". To delete it there, use -n "
                        + versions.ancestor());
            }
            throw notFound();
        }
    }
}
