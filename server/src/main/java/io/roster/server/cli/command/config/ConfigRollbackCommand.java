// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.PublishConfigResponse;
import io.roster.proto.v1.RollbackConfigRequest;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.config.secret.SealedValues;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code config rollback}. */
@Command(description = "Rolls a configuration back to its previous content, or to a given revision.")
public final class ConfigRollbackCommand extends SingleConfigCommand {

    static final String FORCE = "Restore sealed values even if listeners lack the secrets grant.";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "REVISION",
            description = "A revision from roster config history. Default: the latest stable version with different"
                    + " content, so a second rollback undoes the first. A reseal does not count as a difference.")
    private @Nullable Long revision;

    @Option(
            names = {"-m", "--message"},
            paramLabel = "TEXT",
            description = ConfigChanges.WHY)
    private String message = "";

    @Option(names = "--force", description = FORCE)
    private boolean isForced;

    @Mixin
    private final WaitOptions waiting = new WaitOptions();

    @Override
    protected void run(Connection server, PrintWriter out) throws IOException {
        RollbackConfigRequest request = revision == null
                ? toPrevious(server, ConfigVersions.readWithPrevious(server, key()))
                : RollbackConfigRequest.newBuilder()
                        .setKey(key())
                        .setToRevision(revision)
                        .setMessage(message)
                        .build();
        DeliveryWait wait = waiting.prepare(this, server, () -> List.of(key()));
        WriteReport report = new WriteReport(this, server, key());
        PublishConfigResponse published = server.configs()
                .rollback(request.toBuilder().setStrict(!isForced).build());
        report.restored(published, request.getToRevision(), out);
        wait.await(List.of(key()), published.getRevision(), out);
    }

    /** The server rejects the request if somebody publishes after these versions were read. */
    private RollbackConfigRequest toPrevious(Connection server, ConfigVersions versions) {
        String name = DeliveryText.name(key());
        if (versions.isRollingOut()) {
            throw new CommandException("nothing was rolled back, because a rollout is running. To return its listeners"
                    + " to the stable version, run: roster rollout abort " + name);
        }
        long previous = versions.history().hasPreviousRevision()
                ? versions.history().getPreviousRevision()
                : previousOnOldServer(server, versions);
        if (previous == 0) {
            throw noPrevious(versions);
        }
        if (versions.isInherited()) {
            invocation.warn(
                    "the last change deleted it, so this restores it. It then no longer inherits changes from namespace "
                            + versions.ancestor());
        } else if (versions.stable().getRevision() == 0) {
            invocation.warn("the last change deleted it, so this restores it");
        }
        return RollbackConfigRequest.newBuilder()
                .setKey(key())
                .setToRevision(previous)
                .setExpectedRevision(versions.own().getRevision())
                .setMessage(message.isEmpty() ? "rolled back to revision " + previous : message)
                .build();
    }

    /** A server of 0.9 does not name the revision, and its sealed values do not show a reseal. */
    private static long previousOnOldServer(Connection server, ConfigVersions versions) {
        Configuration current = versions.own();
        Configuration previous = versions.stableHistory().stream()
                .filter(each -> !each.getRemoved() && !each.getMd5().equals(current.getMd5()))
                .findFirst()
                .orElse(Configuration.getDefaultInstance());
        if (previous.getRevision() == 0) {
            return 0;
        }
        String before = versions.withContent(server, previous).getContent();
        boolean mayBeReseal = SealedValues.occurIn(before)
                && SealedValues.abbreviate(before)
                        .equals(SealedValues.abbreviate(
                                versions.withContent(server, current).getContent()));
        if (mayBeReseal) {
            throw new CommandException("nothing was rolled back, because revision " + previous.getRevision()
                    + " differs only in sealed values, and a server of 0.9 does not record whether that was a reseal."
                    + " Name a revision from roster config history");
        }
        return previous.getRevision();
    }

    private CommandException noPrevious(ConfigVersions versions) {
        String name = key().getDataId();
        if (versions.isInherited()) {
            return new CommandException("nothing was rolled back, because " + name + " is inherited from namespace "
                    + versions.ancestor() + ". To roll it back there, use -n " + versions.ancestor());
        }
        if (versions.history().getVersionsCount() == 0) {
            return notFound();
        }
        String parent = versions.history().getOverriddenNamespace();
        return new CommandException("nothing was rolled back, because the history of " + name
                + " has no earlier stable version with different content"
                + (parent.isEmpty()
                        ? ""
                        : ". To inherit it from namespace " + parent + " again, run: roster config delete "
                                + DeliveryText.name(key())));
    }
}
