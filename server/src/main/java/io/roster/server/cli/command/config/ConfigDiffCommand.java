// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.Configuration;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.InputFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The command {@code config diff}. */
@Command(
        description = "Compares two versions of a configuration, or one with a file. Exits with 3 if the file differs.")
public final class ConfigDiffCommand extends SingleConfigCommand {

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "FROM",
            description = "The old revision. Default: the one before the latest. Or a file (- for standard input) to"
                    + " compare with the current version.")
    private String from = "0";

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "TO",
            description = "The new revision, or a file. Default: the latest revision.")
    private String to = "0";

    @Override
    protected void run(Connection server, PrintWriter out) throws IOException {
        invocation.warnOfIgnored("here: the output is a unified diff", "--json", "--output");
        if (isNumber(from) && isNumber(to)) {
            compareVersions(server, number(from), number(to), out);
        } else if (isNumber(from)) {
            compareFile(server, number(from), new InputFile(to), out);
        } else if (to.equals("0")) {
            compareFile(server, 0, new InputFile(from), out);
        } else {
            throw invocation.wrong("FROM: " + from + " (expected: a revision; a file must be the last argument)");
        }
    }

    private static boolean isNumber(String argument) {
        return argument.matches("[+-]?[0-9]+");
    }

    private long number(String argument) {
        try {
            return Long.parseLong(argument);
        } catch (NumberFormatException tooLarge) {
            throw invocation.wrong(argument + " is too large for a revision");
        }
    }

    private void compareVersions(Connection server, long first, long second, PrintWriter out) {
        List<Long> revisions = versions(server).stream()
                .filter(each -> !each.getRemoved())
                .map(Configuration::getRevision)
                .toList();
        if (revisions.isEmpty()) {
            throw notFound();
        }
        if (first == 0 && revisions.size() == 1) {
            invocation.warn("the history has no earlier version to compare with");
        }
        Configuration older = get(server, first == 0 ? revisions.get(Math.min(1, revisions.size() - 1)) : first);
        Configuration newer = get(server, second == 0 ? revisions.get(0) : second);
        new ContentDiff(label(older), older.getContent(), label(newer), newer.getContent()).print(out);
    }

    private void compareFile(Connection server, long revision, InputFile file, PrintWriter out) throws IOException {
        String content = file.readText();
        Configuration stored = revision == 0 ? ownOrInherited(server) : get(server, revision);
        if (!stored.getEncryptedDataKey().isEmpty()) {
            invocation.warn("the configuration is encrypted, so the file is compared with its ciphertext");
        }
        new ContentDiff(label(stored), stored.getContent(), file.isStandard() ? "-" : file.toString(), content)
                .print(out);
        if (stored.getRevision() == 0) {
            throw CommandException.found("configuration " + key().getDataId() + " does not exist");
        }
        if (!stored.getContent().equals(content)) {
            throw CommandException.found(file + " differs from " + label(stored));
        }
    }

    /** The namespace's own version for all clients, else what it inherits, else an empty message. */
    private Configuration ownOrInherited(Connection server) {
        long own = revision(server);
        try {
            return get(server, own);
        } catch (StatusRuntimeException failure) {
            if (own == 0 && failure.getStatus().getCode() == Status.Code.NOT_FOUND) {
                return Configuration.getDefaultInstance();
            }
            throw failure;
        }
    }

    private static String label(Configuration version) {
        return version.getRevision() == 0 ? "/dev/null" : "revision " + version.getRevision();
    }
}
