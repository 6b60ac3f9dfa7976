// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.AuditEvent;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.GetTimelineRequest;
import io.roster.proto.v1.GetTimelineResponse;
import io.roster.proto.v1.ListServiceConfigsRequest;
import io.roster.proto.v1.ListServiceConfigsResponse;
import io.roster.proto.v1.OverviewGrpc;
import io.roster.proto.v1.ServiceConfig;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.TimelineEvent;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.Invocation;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import io.roster.server.cli.command.config.DeliveryText;
import io.roster.server.cli.command.config.ListenerText;
import io.roster.server.cli.command.config.VersionText;
import java.io.PrintWriter;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What {@code changes --service} shows. Immutable. */
record ServiceTimeline(ListServiceConfigsResponse used, GetTimelineResponse timeline) {

    static ServiceTimeline read(Connection server, ServiceRef service) {
        GetTimelineResponse timeline = overview(server)
                .getTimeline(GetTimelineRequest.newBuilder().setService(service).build());
        if (timeline.getEventsList().stream().noneMatch(TimelineEvent::hasDeployment)) {
            var unused = ServiceArgument.summaryIn(server, service);
        }
        return new ServiceTimeline(
                overview(server)
                        .listServiceConfigs(ListServiceConfigsRequest.newBuilder()
                                .setService(service)
                                .build()),
                timeline);
    }

    void warn(Invocation invocation) {
        Set<String> silent = new TreeSet<>(used.getSilentMembersList());
        silent.addAll(timeline.getSilentMembersList());
        if (!silent.isEmpty()) {
            invocation.warnIfIncomplete("no response from " + String.join(", ", silent));
        }
        if (used.getTruncated()) {
            invocation.warnIfIncomplete("the service has too many instances or configurations to examine all");
        }
        if (timeline.getAuditUnreadable()) {
            invocation.warnIfIncomplete("an audit log cannot be read");
        }
        if (timeline.getAllConfigs()) {
            invocation.warn(
                    "the service's configurations are not all known, so the timeline includes all those of its namespace");
        }
    }

    void print(boolean isJson, PrintWriter out) {
        if (isJson) {
            out.println(ServerCommand.json(used, true));
            out.println(ServerCommand.json(timeline, true));
            return;
        }
        if (used.getConfigsCount() == 0) {
            out.println("No instance is known to listen to a configuration that you may read.");
        } else {
            configs().print(out);
        }
        out.println();
        Table events = new Table("TIME", "KIND", "CHANGE");
        timeline.getEventsList().forEach(each -> addRow(events, each));
        events.print(out);
    }

    private static OverviewGrpc.OverviewBlockingStub overview(Connection server) {
        return OverviewGrpc.newBlockingStub(server.channel()).withDeadlineAfter(Connection.TIMEOUT_S, TimeUnit.SECONDS);
    }

    private Table configs() {
        Table table = new Table("CONFIG", "INSTANCE", "APP", "REVISION", "VERSION", "STATE");
        for (ServiceConfig config : used.getConfigsList()) {
            String name = DeliveryText.name(config.getKey())
                    + (config.getInheritedFrom().isEmpty() ? "" : " (from " + config.getInheritedFrom() + ')');
            config.getListenersList()
                    .forEach(each -> table.row(
                            name,
                            each.getName().getAddress(),
                            ListenerText.application(each.getName()),
                            each.getRevision(),
                            VersionText.assigned(each.getGray()),
                            ListenerText.state(each)));
            int unlisted = config.getInstances() - config.getListenersCount();
            if (config.getListenersCount() == 0) {
                table.row(name, Table.count(unlisted, "instance"), "", "", "", "shown only to operators");
            } else if (unlisted > 0) {
                table.row(name, unlisted + " more", "", "", "", "");
            }
        }
        return table;
    }

    private static void addRow(Table table, TimelineEvent event) {
        String time = Table.time(event.getAtMs());
        if (event.getRolledBack()) {
            table.row(
                    time,
                    "ROLLED BACK",
                    DeliveryText.name(event.getConfig().getKey()) + ": "
                            + event.getConfig().getMessage());
        } else if (event.hasConfig()) {
            table.row(time, "configuration", version(event.getConfig()));
        } else if (event.hasDeployment()) {
            table.row(time, "instances", deployment(event.getDeployment(), time));
        } else if (event.hasInstance()) {
            table.row(
                    time,
                    "instances",
                    Table.address(event.getInstance().getKey()) + ": "
                            + Table.words(event.getInstance().getKind()));
        } else if (event.hasAction()) {
            table.row(time, "action", event.getActionTitle() + ": " + action(event.getAction()));
        }
    }

    private static String version(Configuration version) {
        return DeliveryText.name(version.getKey()) + ": "
                + joined(
                        VersionText.change(version),
                        "revision " + version.getRevision(),
                        by(version.getAuthor()),
                        version.getMessage());
    }

    /** @param time that of the last change. Other events may have happened since the first one */
    private static String deployment(TimelineEvent.Deployment counts, String time) {
        String since = Table.time(counts.getSinceMs());
        return (counts.getPartial() ? "at least " : "")
                + joined(
                        counted(counts.getAdded(), "added"),
                        counted(counts.getRemoved(), "removed"),
                        counted(counts.getLost(), "of them crashed or timed out"),
                        since.equals(time) ? "" : "since " + since);
    }

    private static String action(AuditEvent action) {
        return joined(
                action.getTarget(),
                action.getDetail(),
                by(action.getCaller()),
                action.getOutcome().equals("OK") ? "" : "outcome: " + action.getOutcome());
    }

    private static String by(String user) {
        // Fixed text: the stored names of a request without a user.
        return List.of("", "anybody", "nobody").contains(user) ? "" : "by " + user;
    }

    private static String counted(int count, String what) {
        return count == 0 ? "" : count + " " + what;
    }

    private static String joined(String... parts) {
        return Stream.of(parts).filter(each -> !each.isEmpty()).collect(Collectors.joining(", "));
    }
}
