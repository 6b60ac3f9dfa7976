// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.migration;

import io.roster.proto.v1.HeldChange;
import io.roster.proto.v1.ListHeldChangesRequest;
import io.roster.proto.v1.ListHeldChangesResponse;
import io.roster.proto.v1.ResolveHeldChangesRequest;
import io.roster.proto.v1.ResolveHeldChangesRequest.Decision;
import io.roster.proto.v1.ResolveHeldChangesResponse;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code migrate held}. */
@Command(
        description = "Lists or resolves the deletions, older values and conflicts that are held back as possible data "
                + "loss. Exits with 1 if the list may be incomplete or a change cannot be resolved.")
public final class HeldChangesCommand extends ServerCommand {
    @Option(
            names = "--keep",
            paramLabel = "ID",
            description = "Copy the value back to the registry that lost it; in a conflict, this side's value wins. A "
                    + "user stays in Roster, and is not copied. Takes a listed ID, or all.")
    private @Nullable String keep;

    @Option(
            names = "--accept",
            paramLabel = "ID",
            description = "Delete the value in both registries, or take the other side's. Takes a listed ID, or all.")
    private @Nullable String accept;

    @Option(
            names = "--own",
            paramLabel = "ID",
            description =
                    "Let each of two Rosters keep its own value, and compare it no more. Takes a listed ID, or all.")
    private @Nullable String own;

    @Override
    protected void run(Connection server, PrintWriter out) {
        if (keep != null && accept != null) {
            throw new CommandException("--keep and --accept cannot be used together");
        } else if (own != null && (keep != null || accept != null)) {
            throw new CommandException("--own cannot be used together with --keep or --accept");
        } else if (own != null) {
            resolve(server, Decision.DECISION_OWN, own, out);
        } else if (keep != null) {
            resolve(server, Decision.DECISION_KEEP, keep, out);
        } else if (accept != null) {
            resolve(server, Decision.DECISION_ACCEPT, accept, out);
        } else {
            ListHeldChangesResponse held =
                    server.migration().listHeldChanges(ListHeldChangesRequest.getDefaultInstance());
            print(held.toBuilder(), table("ID", held.getChangesList()), out);
            if (!isJson() && held.getTotal() > held.getChangesCount()) {
                out.println("and " + (held.getTotal() - held.getChangesCount()) + " more");
            }
            requireComplete(held.getProblem());
            if (!isJson() && held.getTotal() == 0) {
                invocation.progress("No change is held.");
            }
        }
    }

    private void resolve(Connection server, Decision decision, String id, PrintWriter out) {
        ResolveHeldChangesRequest.Builder request =
                ResolveHeldChangesRequest.newBuilder().setDecision(decision);
        if (id.equals("all")) {
            request.setAll(true);
        } else {
            request.addIds(id);
        }
        ResolveHeldChangesResponse last = server.migration().resolveHeldChanges(request.build());
        List<HeldChange> resolved = new ArrayList<>(last.getResolvedList());
        try {
            while (last.getRemaining() > 0 && last.getResolvedCount() > 0) {
                last = server.migration().resolveHeldChanges(request.build());
                resolved.addAll(last.getResolvedList());
            }
        } finally {
            // The earlier calls have had their effect, even if a later one fails.
            print(last.toBuilder().clearResolved().addAllResolved(resolved), table(heading(decision), resolved), out);
        }
        int left = last.getFailuresCount() + last.getRemaining();
        if (left > 0) {
            throw new CommandException(left + " not resolved"
                    + last.getFailuresMap().entrySet().stream()
                            .limit(3)
                            .map(each -> "; " + each.getKey() + ": " + Table.printable(each.getValue()))
                            .collect(Collectors.joining()));
        }
        requireComplete(last.getProblem());
        if (!isJson() && resolved.isEmpty()) {
            invocation.progress("Nothing was resolved, because no change is held.");
        }
    }

    private static String heading(Decision decision) {
        return switch (decision) {
            case DECISION_KEEP -> "KEPT";
            case DECISION_OWN -> "OWN";
            default -> "ACCEPTED";
        };
    }

    private static Table table(String first, List<HeldChange> changes) {
        Table table = new Table(first, "DIRECTION", "REASON", "SUBJECT", "PART");
        changes.forEach(each -> table.row(
                each.getId(),
                Table.words(each.getDirection()),
                Table.words(each.getReason()),
                each.getSubject(),
                each.getPart()));
        return table;
    }
}
