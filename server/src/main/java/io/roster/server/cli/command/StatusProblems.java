// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.DurableLog;
import io.roster.proto.v1.ListMembersResponse;
import io.roster.proto.v1.MemberProblem;
import io.roster.proto.v1.ProblemReport;
import io.roster.proto.v1.RejectedConfig;
import io.roster.proto.v1.ServerSummary;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.cli.command.common.Table;
import io.roster.server.cli.command.config.DeliveryText;
import java.util.List;

/** The problems that {@code status} shows, each with its remedy. Stateless. */
final class StatusProblems {

    private static final String DISK = "free or repair its disk; it tries again by itself";
    private static final String LOG = "find the error in its log";

    private record Advice(String what, String remedy) {}

    private StatusProblems() {}

    static void addTo(Table table, ServerSummary all, ListMembersResponse members) {
        addCluster(table, all.getSilentMembersList(), members);
        ProblemReport report = all.getProblemReport();
        for (MemberProblem problem : report.getProblemsList()) {
            Advice advice = advice(problem.getKind());
            String server = problem.getMember().isEmpty() ? "the server" : problem.getMember();
            table.row("Problem", server + ' ' + advice.what() + ": " + problem.getReason());
            table.row("Remedy", advice.remedy());
        }
        for (ServiceRef service : report.getUnavailableServicesList()) {
            table.row("Problem", ServiceArgument.label(service) + " has subscribers, but no healthy instance");
        }
        if (report.getMoreServices()) {
            table.row("Problem", "more services have subscribers, but no healthy instance");
        }
        if (report.getUnavailableServicesCount() > 0) {
            table.row(
                    "Remedy",
                    "start an instance, or find the cause with roster instances SERVICE and roster explain SERVICE IP:PORT");
        }
        addRejections(table, report);
    }

    private static void addRejections(Table table, ProblemReport report) {
        for (RejectedConfig each : report.getRejectedConfigsList()) {
            // A configuration is named like a service.
            String name = ServiceArgument.text(ServiceRef.newBuilder()
                    .setNamespace(each.getNamespace())
                    .setGroup(each.getGroup())
                    .setName(each.getDataId())
                    .build());
            table.row("Problem", DeliveryText.listeners(each.getListeners()) + " rejected " + name);
        }
        if (report.getMoreConfigs()) {
            table.row("Problem", "listeners rejected more configurations");
        }
        if (report.getRejectedConfigsCount() > 0) {
            table.row("Remedy", "see why with roster config listeners CONFIG, then publish a fix or roll it back");
        }
    }

    /** The lines about the cluster and the durable log have shown these problems. */
    private static void addCluster(Table table, List<String> silent, ListMembersResponse members) {
        DurableLog log = members.getDurableLog();
        boolean lacksLeader = log.getLeader().isEmpty() && log.getTerm() > 0;
        List<String> silentVoters =
                silent.stream().filter(log.getVotersList()::contains).toList();
        if (!silentVoters.isEmpty() && 2 * silentVoters.size() >= log.getVotersCount()) {
            table.row(
                    "Remedy",
                    "there is no quorum: start or reconnect " + String.join(", ", silentVoters)
                            + ". If their data is lost, stop all servers and run roster recover on this one");
        } else if (!silent.isEmpty()) {
            table.row(
                    "Remedy",
                    "start or reconnect " + String.join(", ", silent)
                            + ". Remove a server that will not return "
                            + (members.getChangeable()
                                    ? "with roster members remove"
                                    : "from --cluster-members, and restart the others one at a time"));
        } else if (members.getMembersCount() > 0
                && (lacksLeader || !log.getProblem().isEmpty())) {
            table.row(
                    "Remedy",
                    "an election takes a few seconds. If this lasts, check the disks and logs of the members, and"
                            + " compare roster members on each");
        } else if (!log.getProblem().isEmpty()) {
            table.row("Remedy", "free or repair the disk; the next durable write tries again");
        }
    }

    private static Advice advice(MemberProblem.Kind kind) {
        return switch (kind) {
            case KIND_RAFT_SNAPSHOT -> new Advice("cannot write Raft snapshots", DISK);
            case KIND_REGISTRY_SNAPSHOT ->
                new Advice(
                        "cannot write registry snapshots",
                        "free or repair its disk; restart it only if the directory was unusable at its start");
            case KIND_AUDIT_LOG ->
                new Advice(
                        "cannot write all audit events",
                        "free or repair its disk, or find a flood of events with roster audit --kind denied");
            case KIND_SECRETS ->
                new Advice("cannot decrypt secrets", "add the missing key to the file that its --secret-keys names");
            case KIND_FILE_RELOAD -> new Advice("has rejected a changed file", "fix the file before the next restart");
            case KIND_IDENTITY_PROVIDER ->
                new Advice("cannot use an identity provider", "check that it reaches the provider, and " + LOG);
            case KIND_LOG_NOT_APPLIED ->
                new Advice(
                        "has stopped applying the Raft log",
                        "check its disk and its connection to the other members, and " + LOG);
            case KIND_CLOCK -> new Advice("has an unsteady clock", "check the time synchronization of its machine");
            case KIND_MEMBER_LIST ->
                new Advice(
                        "has a different member list",
                        "give all servers the same --cluster-members; a list takes effect when most voters have it");
            case KIND_UNSPECIFIED, UNRECOGNIZED -> new Advice("reports", LOG);
        };
    }
}
