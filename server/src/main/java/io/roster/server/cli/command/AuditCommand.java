// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.AuditEvent;
import io.roster.proto.v1.ListAuditEventsRequest;
import io.roster.proto.v1.ListAuditEventsResponse;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import io.roster.server.cli.command.common.TimeArgument;
import io.roster.server.security.principal.Principal;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code audit}. */
@Command(
        description = "Searches the audit logs of all servers, newest event first. Fails if a server does not respond.")
final class AuditCommand extends ServerCommand {

    @Parameters(paramLabel = "WORD", description = "Only events that contain all these words, ignoring case.")
    private List<String> words = new ArrayList<>();

    @Option(
            names = "--caller",
            paramLabel = "NAME",
            description = "Only events of this user, token or certificate; anonymous for requests without one.")
    private String caller = "";

    @Option(names = "--kind", paramLabel = "KIND", description = "Only one kind of event: change, access or denied.")
    private @Nullable Kind kind;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Only events from this time on: an age such as 2h, "
                    + "or a local time such as 14:03, 2026-03-01 or 2026-03-01T14:03.")
    private TimeArgument since = TimeArgument.NONE;

    @Option(names = "--until", paramLabel = "TIME", description = "Only events before this time.")
    private TimeArgument until = TimeArgument.NONE;

    @Option(names = "--limit", paramLabel = "COUNT", description = "Maximum number of events; 0 for all. Default: 100.")
    private int limit = 100;

    private enum Kind {
        change,
        access,
        denied
    }

    @Override
    protected void run(Connection server, PrintWriter out) {
        if (limit < 0) {
            throw new CommandException("--limit: " + limit + " (expected: >= 0)");
        }
        ListAuditEventsRequest.Builder request = request();
        Set<String> problems = new LinkedHashSet<>();
        int left = limit == 0 ? Integer.MAX_VALUE : limit;
        do {
            ListAuditEventsResponse page = server.operator()
                    .listAuditEvents(request.setPageSize(Math.min(PAGE, left)).build());
            print(page, table(page), out);
            problems.add(page.getProblem());
            left -= page.getEventsCount();
            request.setPageToken(page.getNextPageToken());
        } while (left > 0 && !request.getPageToken().isEmpty() && !out.checkError());
        if (left == 0 && !request.getPageToken().isEmpty()) {
            invocation.warn("older events are not shown; use --limit 0 to print all of them");
        }
        problems.remove("");
        requireComplete(String.join("; ", problems));
    }

    private ListAuditEventsRequest.Builder request() {
        ListAuditEventsRequest.Builder request = ListAuditEventsRequest.newBuilder()
                .setAllServers(true)
                .setCaller(caller)
                .setText(String.join(" ", words))
                .setSinceMs(since.isEmpty() ? 0 : since.pastMs("--since", invocation))
                .setUntilMs(until.isEmpty() ? 0 : until.epochMs("--until"));
        if (!until.isEmpty() && request.getUntilMs() < request.getSinceMs()) {
            throw new CommandException("--until: " + until.typed() + " (expected: not before --since)");
        }
        return kind == null
                ? request
                : request.setKind(AuditEvent.Kind.valueOf("KIND_" + kind.name().toUpperCase(Locale.ROOT)));
    }

    private static Table table(ListAuditEventsResponse page) {
        Table table = new Table("TIME", "SERVER", "USER", "ADDRESS", "ACTION", "TARGET", "OUTCOME");
        for (AuditEvent event : page.getEventsList()) {
            table.row(
                    Table.time(event.getAtMs()),
                    event.getServer().isEmpty() ? "-" : event.getServer(),
                    Principal.displayName(event.getCaller()),
                    event.getAddress().isEmpty() ? "-" : event.getAddress(),
                    event.getAction(),
                    event.getTarget(),
                    (event.getRefused() ? "denied: " : "")
                            + event.getOutcome()
                            + (event.getDetail().isEmpty() ? "" : " (" + event.getDetail() + ')'));
        }
        return table;
    }
}
