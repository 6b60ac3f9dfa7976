// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.FoundService;
import io.roster.proto.v1.SearchRequest;
import io.roster.proto.v1.SearchResponse;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.ServiceSummary;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.GroupFilter;
import io.roster.server.cli.command.common.Hints;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code search}. */
@Command(description = "Finds services and instances by a part of a name, IP address, port, application or metadata.")
final class SearchCommand extends ServerCommand {

    @Parameters(
            paramLabel = "WORD",
            description = "Such as orders, 10.0.0.7, 10.0.0.7:8080 or zone=a. All words must match.")
    private final List<String> words = new ArrayList<>();

    @Option(
            names = "--problems",
            description = "Only instances that are unhealthy or disabled, or whose clients have lost their connection.")
    private boolean hasProblems;

    @Mixin
    private final GroupFilter filter = new GroupFilter();

    @Override
    protected void run(Connection server, PrintWriter out) {
        Table table = new Table("NAMESPACE", "GROUP", "SERVICE", "HEALTHY", "INSTANCE", "APP", "PROBLEM");
        for (SearchResponse page : pages(
                server,
                SearchRequest.newBuilder()
                        .setText(String.join(" ", words))
                        .setProblems(hasProblems)
                        .setNamespace(filter.namespace)
                        .setGroup(filter.group))) {
            if (isJson()) {
                out.println(json(page, true));
            }
            page.getServicesList().forEach(found -> add(found, table));
        }
        if (!isJson()) {
            table.print(out);
        }
        if (table.isEmpty()) {
            Hints.warnOfUnknownNamespace(server, invocation, filter.namespace);
        }
    }

    static List<SearchResponse> pages(Connection server, SearchRequest.Builder request) {
        List<SearchResponse> pages = new ArrayList<>();
        while (true) {
            SearchResponse page =
                    server.registry().search(request.setPageSize(PAGE).build());
            pages.add(page);
            if (!page.getMore() || page.getServicesCount() == 0) {
                return pages;
            }
            request.setAfter(
                    page.getServices(page.getServicesCount() - 1).getSummary().getService());
        }
    }

    private static void add(FoundService found, Table table) {
        ServiceSummary summary = found.getSummary();
        ServiceRef service = summary.getService();
        String healthy = summary.getHealthyInstances() + " of " + summary.getInstances();
        found.getInstancesList()
                .forEach(each -> table.serviceRow(
                        service, healthy, Table.address(each.getKey()), each.getApp(), each.getProblem()));
        if (found.getInstancesCount() == 0) {
            table.serviceRow(service, healthy, "", "", "");
        } else if (found.getMatching() > found.getInstancesCount()) {
            table.serviceRow(
                    service, healthy, "and " + (found.getMatching() - found.getInstancesCount()) + " more", "", "");
        }
    }
}
