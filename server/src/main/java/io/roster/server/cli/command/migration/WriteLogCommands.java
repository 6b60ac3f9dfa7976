// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.migration;

import io.roster.proto.v1.ListSourceWritesRequest;
import io.roster.proto.v1.ListSourceWritesResponse;
import io.roster.proto.v1.SourceWrite;
import io.roster.proto.v1.UndoResult;
import io.roster.proto.v1.UndoResult.Outcome;
import io.roster.proto.v1.UndoSourceWritesRequest;
import io.roster.proto.v1.UndoSourceWritesResponse;
import io.roster.proto.v1.WriteTarget;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import io.roster.server.cli.command.common.TimeArgument;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code migrate writes} and {@code migrate undo}. */
public final class WriteLogCommands {
    private WriteLogCommands() {}

    private static String name(WriteTarget target) {
        String path = target.getName().isEmpty()
                ? target.getNamespace()
                : String.join("/", target.getNamespace(), target.getGroup(), target.getName());
        String part = target.hasInstance()
                ? Table.address(target.getInstance())
                        + ' '
                        + target.getInstance().getCluster()
                : target.getPart();
        return (Table.words(target.getKind()) + ' ' + path + ' ' + part).strip();
    }

    /** A command for one write, or for all since a time. */
    private abstract static class Selecting extends ServerCommand {
        @Parameters(arity = "0..1", paramLabel = "ID", description = "One write, as listed by migrate writes.")
        String id = "";

        @Option(
                names = "--since",
                paramLabel = "TIME",
                description = "All writes since a time such as 14:03 or 2026-03-01T14:03:12, or in the last 30m or 2h.")
        private @Nullable TimeArgument since;

        /** 0 without the option. */
        final long sinceMs() {
            if (since == null) {
                return 0;
            } else if (!id.isEmpty()) {
                throw new CommandException("--since and an ID cannot be used together");
            }
            return since.pastMs("--since", invocation);
        }
    }

    @Command(
            description = "Lists what migrations wrote to their source registries, newest first. With an ID, shows the "
                    + "value that the write replaced. Exits with 1 if the list may be incomplete.")
    public static final class Writes extends Selecting {
        @Override
        protected void run(Connection server, PrintWriter out) {
            ListSourceWritesRequest.Builder request =
                    ListSourceWritesRequest.newBuilder().setId(id).setSinceMs(sinceMs());
            ListSourceWritesResponse.Builder all = ListSourceWritesResponse.newBuilder();
            Set<String> gaps = new TreeSet<>();
            do {
                ListSourceWritesResponse page = server.migration().listSourceWrites(request.build());
                all.addAllWrites(page.getWritesList());
                gaps.addAll(page.getGapsList());
                request.setPageToken(page.getNextPageToken());
            } while (!request.getPageToken().isEmpty());
            Table table = new Table("ID", "TIME", "SOURCE", "ACTION", "VALUE");
            for (SourceWrite write : all.getWritesList()) {
                table.row(
                        write.getId(),
                        Table.time(write.getAtMs()),
                        write.getSource(),
                        Table.words(write.getAction()) + (write.getConfirmed() ? "" : " (unconfirmed)"),
                        name(write.getTarget()));
            }
            print(all.addAllGaps(gaps), table, out);
            if (!isJson() && all.getWritesCount() == 0) {
                invocation.progress(
                        request.getSinceMs() == 0 ? "No write was found." : "No write was found in that period.");
            }
            if (!isJson() && !id.isEmpty() && all.getWrites(0).hasReplaced()) {
                out.println("Replaced: " + json(all.getWrites(0).getReplaced(), false));
            }
            requireComplete(String.join("; ", gaps));
        }
    }

    @Command(
            description = "Restores in the source registry what a migration's writes replaced, and deletes what they "
                    + "created. Exits with 1 if a value was changed later or cannot be restored.")
    public static final class Undo extends Selecting {
        private static final Set<Outcome> DONE = Set.of(
                Outcome.OUTCOME_RESTORED, Outcome.OUTCOME_DELETED, Outcome.OUTCOME_UNCHANGED, Outcome.OUTCOME_KEPT);

        @Option(
                names = "--source",
                paramLabel = "SOURCE",
                description = "Only writes to this address. Required if they went to several.")
        private String source = "";

        @Option(
                names = "--source-user",
                paramLabel = "NAME",
                description =
                        "Log in to the source registry as in migrate check. Default: the running migration's account.")
        private String user = "";

        @Option(names = "--force", description = "Also replace values that were changed after the write.")
        private boolean force;

        @Option(names = "--dry-run", description = "Show the expected results and change nothing.")
        private boolean dryRun;

        @Override
        protected void run(Connection server, PrintWriter out) throws IOException {
            long sinceMs = sinceMs();
            if (id.isEmpty() && sinceMs == 0) {
                throw new CommandException("specify the writes to undo, with an ID or --since");
            }
            UndoSourceWritesRequest.Builder request = UndoSourceWritesRequest.newBuilder()
                    .setId(id)
                    .setSinceMs(sinceMs)
                    .setSource(source)
                    .setUser(user)
                    .setPassword(SourcePassword.read(user, "the source registry"))
                    .setForce(force)
                    .setDryRun(dryRun);
            UndoSourceWritesResponse page = server.migration().undoSourceWrites(request.build());
            List<UndoResult> results = new ArrayList<>(page.getResultsList());
            Set<String> gaps = new TreeSet<>(page.getGapsList());
            try {
                while (!page.getNextPageToken().isEmpty()) {
                    page = server.migration()
                            .undoSourceWrites(request.setPageToken(page.getNextPageToken())
                                    .build());
                    results.addAll(page.getResultsList());
                    gaps.addAll(page.getGapsList());
                }
            } finally {
                // The earlier pages have had their effect, even if a later one fails.
                print(
                        UndoSourceWritesResponse.newBuilder()
                                .addAllResults(results)
                                .addAllGaps(gaps),
                        table(results),
                        out);
            }
            requireComplete(String.join("; ", gaps));
            if (!isJson() && results.isEmpty()) {
                invocation.progress(
                        "Nothing was undone, because no write matches. List them with roster migrate writes.");
            }
            long left = results.stream()
                    .filter(each -> !DONE.contains(each.getOutcome()))
                    .count();
            if (left > 0) {
                throw new CommandException(left + " of " + results.size() + " values cannot be restored"
                        + (force ? "" : "; --force overrides conflicts"));
            }
        }

        private Table table(List<UndoResult> results) {
            Table table = new Table("ID", "VALUE", dryRun ? "EXPECTED" : "RESULT", "REASON");
            results.forEach(each -> table.row(
                    each.getWrite().getId(),
                    name(each.getWrite().getTarget()),
                    Table.words(each.getOutcome()),
                    each.getReason()));
            return table;
        }
    }
}
