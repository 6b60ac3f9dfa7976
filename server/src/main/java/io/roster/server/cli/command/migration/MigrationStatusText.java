// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.migration;

import io.roster.proto.v1.ClientSending;
import io.roster.proto.v1.EnableWritesResponse;
import io.roster.proto.v1.MoveFinding;
import io.roster.proto.v1.MoveLoad;
import io.roster.proto.v1.MoveStatus;
import io.roster.proto.v1.MovedNamespace;
import io.roster.proto.v1.RemainingService;
import io.roster.proto.v1.SourceCheck;
import io.roster.server.cli.command.common.Table;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/** The state of a migration for people. Stateless. */
public final class MigrationStatusText {
    private MigrationStatusText() {}

    static void print(MoveStatus status, PrintWriter out) {
        if (status.getState() == MoveStatus.State.STATE_UNSPECIFIED
                && status.getProblem().isEmpty()
                && status.getNotesCount() > 0) {
            // Another site has started a pairing with this one.
            printFindings(status.getNotesList(), out);
            return;
        }
        switch (status.getState()) {
            case STATE_CHECKING -> line(out, "The check of " + status.getSource() + " is running.");
            case STATE_CHECKED -> printCheck(status, out);
            case STATE_RUNNING -> printMirror(status, out);
            case STATE_FINISHED -> {
                line(out, "The migration is finished: syncing has stopped.");
                printFindings(status.getNotesList(), out);
            }
            case STATE_UNSPECIFIED, UNRECOGNIZED ->
                line(
                        out,
                        status.getProblem().isEmpty()
                                ? "There is no migration. Begin with: roster migrate check nacos://HOST:8848 --read-only"
                                        + " (or, if downtime is acceptable, import a database dump with roster config import)"
                                : "problem: " + status.getProblem());
        }
        printNextStep(status, out);
    }

    static void printNextStep(MoveStatus status, PrintWriter out) {
        if (!status.getNextStep().isEmpty()) {
            line(out, "Next: " + status.getNextStep());
        }
    }

    /** A running migration in one line. */
    public static String summary(MoveStatus status) {
        return (status.getReadOnly() ? "read-only from " : "two-way with ") + status.getSource() + ": "
                + comparison(status) + " (see roster migrate status)";
    }

    /** Whether the registries of a running migration are equal, or why that is not known. */
    static String comparison(MoveStatus status) {
        if (status.hasEqualMs()) {
            return "the registries are equal";
        } else if (status.getSourceStopped()) {
            return "the source registry cannot be reached";
        } else if (!status.getProblem().isEmpty()) {
            return "the registries cannot be compared: " + status.getProblem();
        }
        return status.getDifferencesCount() > 0 ? "the registries differ" : "the registries are still being compared";
    }

    private static void line(PrintWriter out, String text) {
        out.println(Table.printable(text));
    }

    private static String count(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }

    static boolean has(SourceCheck check, MoveFinding.Kind kind) {
        return check.getFindingsList().stream().anyMatch(finding -> finding.getKind() == kind);
    }

    private static String users(SourceCheck check) {
        if (check.getUsersUnknown()) {
            return "unknown number of users";
        }
        return check.getLogin() || check.getUsers() > 0 ? count(check.getUsers(), "user") + " to copy" : "no login";
    }

    private static void printCheck(MoveStatus status, PrintWriter out) {
        SourceCheck check = status.getCheck();
        if (!check.getProduct().isEmpty()) {
            line(
                    out,
                    check.getProduct() + " at " + status.getSource() + ": "
                            + (check.getServersUnknown()
                                    ? "unknown number of servers"
                                    : count(check.getServers(), "server"))
                            + ", " + users(check));
            Table namespaces =
                    new Table("NAMESPACE", "SERVICES", "EPHEMERAL", "PERSISTENT", "CONFIGS", "VERSIONS", "GRAY");
            check.getNamespacesList()
                    .forEach(each -> namespaces.row(
                            each.getId(),
                            each.getServices(),
                            each.getEphemeralInstances(),
                            each.getPersistentInstances(),
                            each.getConfigs(),
                            each.getVersions(),
                            each.getGrayVersions()));
            namespaces.print(out);
        }
        if (check.getClientsCount() > 0) {
            Table clients = new Table("CLIENTS", "VERSION");
            new TreeMap<>(check.getClientsMap()).forEach((version, number) -> clients.row(number, version));
            clients.print(out);
        }
        printFindings(check.getFindingsList(), out);
        if (!has(check, MoveFinding.Kind.KIND_PROBLEM)) {
            line(out, "Nothing was changed.");
        }
    }

    private static void printMirror(MoveStatus status, PrintWriter out) {
        List<MovedNamespace> all = status.getNamespacesList();
        int waiting = all.stream().mapToInt(MovedNamespace::getWaiting).sum();
        line(
                out,
                count(all.stream().mapToInt(MovedNamespace::getEqualServices).sum(), "service") + " and "
                        + count(
                                all.stream()
                                        .mapToInt(MovedNamespace::getEqualConfigs)
                                        .sum(),
                                "configuration") + " equal, "
                        + all.stream()
                                .mapToInt(each -> each.getDifferentServices() + each.getDifferentConfigs())
                                .sum() + " differ"
                        + progress(status, waiting)
                        + "; " + clients(status));
        Table table = new Table("NAMESPACE", "SERVICES", "CONFIGS", "DIFFER", "INSTANCES IN SOURCE", "IN ROSTER");
        all.forEach(each -> table.row(
                each.getId(),
                each.getEqualServices() + each.getDifferentServices(),
                each.getEqualConfigs() + each.getDifferentConfigs(),
                each.getDifferentServices() + each.getDifferentConfigs(),
                each.getInstancesThere(),
                each.getInstancesHere()));
        table.print(out);
        MoveLoad load = status.getLoad();
        line(
                out,
                "Load on " + status.getSource() + ": " + count(load.getSubscriptions(), "subscription") + ", "
                        + count(load.getRequestsPerSecond(), "request") + " per second, from "
                        + count(status.getServers(), "server"));
        if (status.getReadOnly()) {
            line(out, "Read-only: nothing is written to the source.");
        }
        printUnknown("clients in the source", status.getClientsThereUnknown(), out);
        printUnknown("clients in Roster", status.getClientsHereUnknown(), out);
        printUnknown("what the clients of the source use", status.getUsageUnknown(), out);
        if (!status.getReadOnly()) {
            boolean isRollback =
                    status.getSending().getBack() && !status.getSending().getPartial();
            printRemainingClients(status, isRollback, out);
            if (!isRollback) {
                printRemainingServices(status, out);
            }
        }
        ClientSending sending = status.getSending();
        if (sending.getRunning()) {
            line(out, of(sending));
        } else if (!sending.getProblem().isEmpty()) {
            line(out, "The last cut-over stopped early: " + sending.getProblem());
        }
        printFindings(status.getNotesList(), out);
        if (status.getExpectedMs() > 0) {
            line(out, "Clients can cut over by themselves for another " + Table.duration(status.getExpectedMs()) + '.');
        }
        if (!status.getProblem().isEmpty()) {
            line(out, "problem: " + status.getProblem());
        }
        status.getDifferencesList().forEach(each -> line(out, each.getSubject() + ": " + each.getText()));
    }

    private static void printRemainingServices(MoveStatus status, PrintWriter out) {
        List<RemainingService> services = status.getRemainingServicesList();
        if (services.isEmpty()) {
            return;
        }
        Table table = new Table("SERVICE IN SOURCE", "GROUP", "NAMESPACE", "INSTANCES IN SOURCE", "IN ROSTER");
        services.forEach(each -> table.row(
                each.getService().getName(),
                each.getService().getGroup(),
                each.getService().getNamespace(),
                each.getInstancesThere(),
                each.getInstancesHere()));
        table.print(out);
        int more = status.getNamespacesList().stream()
                        .mapToInt(MovedNamespace::getInstancesThere)
                        .sum()
                - services.stream()
                        .mapToInt(RemainingService::getInstancesThere)
                        .sum();
        if (more > 0) {
            line(out, "and " + count(more, "instance") + " of other services");
        }
    }

    private static void printRemainingClients(MoveStatus status, boolean isBack, PrintWriter out) {
        if (status.getRemainingClientsCount() == 0) {
            return;
        }
        Table table = new Table(isBack ? "CLIENT IN ROSTER" : "CLIENT IN SOURCE", "ADDRESS", "VERSION", "REDIRECT");
        status.getRemainingClientsList()
                .forEach(each -> table.row(
                        each.getId(),
                        each.getAddress(),
                        each.getVersion(),
                        each.getReason().isEmpty() ? "yes" : "no: " + each.getReason()));
        table.print(out);
        int more = (isBack ? status.getClientsHere() : status.getClientsThere()) - status.getRemainingClientsCount();
        if (more > 0) {
            line(out, "and " + more + " more");
        }
    }

    private static String progress(MoveStatus status, long waiting) {
        if (status.hasEqualMs()) {
            return " for " + Table.duration(status.getEqualMs());
        }
        return waiting > 0 ? ", " + waiting + " not compared yet" : "";
    }

    private static String clients(MoveStatus status) {
        String there = status.getClientsThereUnknown().isEmpty()
                ? count(status.getClientsThere(), "client")
                : "unknown number of clients";
        String here = status.getClientsHereUnknown().isEmpty()
                ? String.format(Locale.ROOT, "%,d", status.getClientsHere())
                : "unknown number";
        return there + " in the source, " + here + " in Roster";
    }

    private static void printUnknown(String what, String reason, PrintWriter out) {
        if (!reason.isEmpty()) {
            line(out, "unknown: " + what + ": " + reason);
        }
    }

    static void printPending(EnableWritesResponse response, PrintWriter out) {
        line(
                out,
                "To send to the source: " + count(response.getInstances(), "instance replica") + " and "
                        + count(response.getPendingTotal(), "pending change")
                        + ". Deletions are held; see roster migrate held.");
        response.getPendingList().forEach(each -> line(out, "  " + each));
        if (response.getPendingTotal() > response.getPendingCount()) {
            line(out, "  and " + (response.getPendingTotal() - response.getPendingCount()) + " more");
        }
        printFindings(response.getFindingsList(), out);
    }

    private static void printFindings(List<MoveFinding> findings, PrintWriter out) {
        findings.forEach(
                each -> line(out, Table.words(each.getKind()) + ": " + each.getSubject() + ": " + each.getText()));
    }

    static String of(ClientSending sending) {
        if (!sending.getRunning()
                && sending.getClients() + sending.getUnable() == 0
                && sending.getProblem().isEmpty()) {
            return "No client was redirected: " + (sending.getBack() ? "Roster" : "the source")
                    + " has none that matches.";
        }
        return Table.printable("Asked " + sending.getAsked() + " of " + count(sending.getClients(), "client")
                + (sending.getBack() ? " to switch back to the source" : " to switch to Roster")
                + (sending.getStayed() > 0
                        ? "; " + sending.getStayed() + " did not switch (check that their server lists include"
                                + " the target address)"
                        : "")
                + (sending.getUnable() > 0 ? "; " + sending.getUnable() + " more cannot be redirected" : "")
                + (sending.getProblem().isEmpty() ? "." : "; stopped: " + sending.getProblem()));
    }
}
