// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.PublishConfigResponse;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code config copy}. It is a read and a conditional publish, so the server needs no call for it. */
@Command(description = "Copies a configuration to another namespace, group or name, with its type and description.")
public final class ConfigCopyCommand extends SingleConfigCommand {

    @Option(names = "--to", paramLabel = "NAMESPACE", description = "The target namespace. Default: that of -n.")
    private String toNamespace = "";

    @Option(names = "--to-group", paramLabel = "NAME", description = "The target group. Default: that of -g.")
    private String toGroup = "";

    @Option(
            names = "--to-name",
            paramLabel = "NAME",
            description = "The name of the copy. Default: that of the source.")
    private String toName = "";

    @Option(
            names = "--dry-run",
            description =
                    "Show what would change, and publish nothing. Exits with 3 if the target would change. With -o,"
                            + " prints the present version of the target.")
    private boolean isDryRun;

    @Mixin
    private final DiffOptions diff = new DiffOptions();

    @Option(names = "--overwrite", description = "Replace a target that differs, and end its running rollout.")
    private boolean overwrites;

    @Option(
            names = "--if-revision",
            paramLabel = "NUMBER",
            description = "Like --overwrite, but only if the target still has this revision, as shown by --dry-run.")
    private @Nullable Long ifRevision;

    @Option(
            names = {"-m", "--message"},
            paramLabel = "TEXT",
            description = "A change message for the history. Default: the source and its revision.")
    private String message = "";

    @Option(names = "--force", description = ConfigChanges.FORCE)
    private boolean isForced;

    @Mixin
    private final WaitOptions waiting = new WaitOptions();

    @Override
    protected void run(Connection server, PrintWriter out) throws IOException {
        ConfigKey targetKey = targetKey();
        boolean showsContents = diff.showsContents(invocation);
        if (isJson() && !isDryRun) {
            invocation.warnOfIgnored("with --json or --output, except in a dry run", "--diff");
        }
        ConfigVersions source = ConfigVersions.read(server, key());
        if (source.stable().getRevision() == 0) {
            throw source.history().getGraysCount() == 0
                    ? notFound()
                    : new CommandException(
                            "nothing was copied, because " + key().getDataId() + " has no stable version yet");
        }
        ConfigCopy copy = ConfigCopy.read(server, source, ConfigVersions.read(server, targetKey));
        copy.warnings().forEach(invocation::warn);
        if (copy.isUnchanged()) {
            print(
                    PublishConfigResponse.getDefaultInstance(),
                    WriteEffect.UNCHANGED.of(targetKey) + " Nothing was copied: it is already the same as "
                            + copy.sourceName() + '.',
                    out);
            return;
        }
        copy.checkSealedValues();
        warn(send(server, copy.check(isForced)).getCheck());
        new WriteWarnings(server, invocation).print(copy.writes(), 0);
        if (!isJson() && (isDryRun || copy.replaces() || diff.isRequested())) {
            printDifferences(copy, showsContents, out);
        }
        if (isDryRun) {
            reportDryRun(copy, showsContents, out);
        } else {
            publish(server, copy, out);
        }
    }

    private ConfigKey targetKey() {
        if (ifRevision != null && ifRevision < 0) {
            throw invocation.wrong("--if-revision: " + ifRevision + " (expected: 0 or a revision)");
        }
        ConfigKey target = key().toBuilder()
                .setNamespace(toNamespace.isEmpty() ? key().getNamespace() : toNamespace)
                .setGroup(toGroup.isEmpty() ? key().getGroup() : toGroup)
                .setDataId(toName.isEmpty() ? key().getDataId() : toName)
                .build();
        if (ConfigCopy.path(target).equals(ConfigCopy.path(key()))) {
            throw invocation.wrong("the source and the target are the same. Name another namespace with --to,"
                    + " another group with --to-group, or another name with --to-name");
        }
        return target;
    }

    @Override
    boolean mayQuoteContent() {
        return diff.showsContents(invocation);
    }

    private static void printDifferences(ConfigCopy copy, boolean showsContents, PrintWriter out) {
        if (showsContents) {
            copy.printDiff(out);
        } else if (!copy.copied().getContent().equals(copy.replaced().getContent())) {
            out.println("The content differs; --diff shows how.");
        }
        copy.printAttributeChanges(out);
    }

    private void reportDryRun(ConfigCopy copy, boolean showsContents, PrintWriter out) {
        invocation.warnOfIgnored("with --dry-run", "--message", "--overwrite", "--if-revision", "--wait", "--timeout");
        print(
                showsContents ? copy.replaced() : copy.replaced().toBuilder().clearContent(),
                "Would copy " + copy.sourceName() + " to " + copy.targetName() + '.',
                out);
        throw CommandException.found(
                "nothing was copied, because this is a dry run" + (copy.replaces() ? ". " + howToReplace(copy) : ""));
    }

    private void publish(Connection server, ConfigCopy copy, PrintWriter out) throws IOException {
        if (copy.replaces() && !overwrites && ifRevision == null) {
            throw new CommandException("nothing was copied, because " + copy.conflict() + ". " + howToReplace(copy));
        }
        if (ifRevision != null) {
            invocation.warnOfIgnored("with --if-revision", "--overwrite");
        } else if (!copy.replaces()) {
            invocation.warnOfIgnored("here: there is nothing to replace", "--overwrite");
        }
        List<ConfigKey> keys = List.of(copy.target().key());
        DeliveryWait wait = waiting.prepare(this, server, () -> keys);
        PublishConfigRequest request = copy.publication(
                        ifRevision == null ? copy.replaced().getRevision() : ifRevision)
                .setForce(isForced)
                .setMessage(message.isEmpty() ? "copied from " + copy.sourceName() : message)
                .build();
        PublishConfigResponse published = send(server, request);
        // The server has checked this condition.
        WriteEffect effect = request.getExpectedRevision() == 0 ? WriteEffect.CREATED : WriteEffect.UPDATED;
        print(
                published,
                effect.of(request.getKey()) + " Copied from " + copy.sourceName() + ". Published as revision "
                        + published.getRevision() + '.',
                out);
        wait.await(keys, published.getRevision(), out);
    }

    private static String howToReplace(ConfigCopy copy) {
        return "To replace the target, use --overwrite, or --if-revision "
                + copy.replaced().getRevision() + " to replace only this version";
    }
}
