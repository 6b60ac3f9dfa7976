// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.CheckAddressesRequest;
import io.roster.proto.v1.CheckAddressesResponse;
import io.roster.proto.v1.ClientVersion;
import io.roster.proto.v1.ListCallersRequest;
import io.roster.proto.v1.ListCallersResponse;
import io.roster.proto.v1.ListClientVersionsRequest;
import io.roster.proto.v1.ListClientVersionsResponse;
import io.roster.proto.v1.ListUnusedRequest;
import io.roster.proto.v1.ListUnusedResponse;
import io.roster.proto.v1.ServiceCaller;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.WhyRequest;
import io.roster.proto.v1.WhyResponse;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.GroupOptions;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import io.roster.server.cli.command.common.TimeArgument;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code why}, {@code callers}, {@code unused}, {@code addresses} and {@code versions}. */
final class DiagnosisCommands {

    private static final int MAX_NAMED = 10;

    private DiagnosisCommands() {}

    /** Who subscribes to a service, in one line; empty if no application does. */
    static String callersOf(Connection server, ServiceRef service) {
        return text(server.diagnosis()
                .listCallers(ListCallersRequest.newBuilder().setService(service).build())
                .getCallersList());
    }

    private static String text(List<ServiceCaller> callers) {
        return callers.stream()
                        .limit(MAX_NAMED)
                        .map(each -> each.getApp().isEmpty() ? each.getHost() : each.getApp() + " on " + each.getHost())
                        .collect(Collectors.joining(", "))
                + (callers.size() > MAX_NAMED ? " and " + (callers.size() - MAX_NAMED) + " more" : "");
    }

    @Command(
            description = "Explains why a call may have failed: when the instance left the list, and when the "
                    + "consumer received that list. Exits with 3 if the cause is not known.")
    static final class Why extends ServerCommand {

        @Parameters(
                index = "0",
                paramLabel = "CONSUMER",
                description = "The consumer's IP address or application name.")
        private String caller = "";

        @Parameters(
                index = "1",
                paramLabel = "INSTANCE",
                description = "The address that the consumer called, as IP:PORT.")
        private String address = "";

        @Option(
                names = "--at",
                paramLabel = "TIME",
                description = "The time of the call, such as 14:03:12.250 or 2026-03-01T14:03:12, in the time zone of "
                        + "this machine, or its age, such as 5m. Default: now.")
        private TimeArgument time = TimeArgument.NONE;

        @Option(
                names = "--service",
                paramLabel = "SERVICE",
                description = "The service, if several share this address. -n and -g only qualify this name.")
        private String service = "";

        @Mixin
        private final GroupOptions group = new GroupOptions();

        @Override
        protected void run(Connection server, PrintWriter out) {
            if (service.isEmpty()) {
                invocation.warnOfIgnored(
                        "without --service: all namespaces and groups are searched", "--namespace", "--group");
            }
            WhyRequest.Builder request = WhyRequest.newBuilder()
                    .setCaller(InstanceArgument.host(caller))
                    .setInstance(InstanceArgument.key(address, ""))
                    .setAtMs(time.isEmpty() ? 0 : time.pastMs("--at", invocation));
            WhyResponse answer = server.diagnosis()
                    .why((service.isEmpty() ? request : request.setService(group.service(service))).build());
            List<WhyResponse.Step> steps = new ArrayList<>(answer.getChangesList());
            steps.addAll(answer.getDeliveriesList());
            steps.add(WhyResponse.Step.newBuilder()
                    .setAtMs(answer.getAtMs())
                    .setText("the call")
                    .build());
            steps.sort(Comparator.comparingLong(WhyResponse.Step::getAtMs));
            Table table = new Table(
                    "TIME",
                    Table.address(request.getInstance())
                            + (answer.hasService() ? " OF " + ServiceArgument.text(answer.getService()) : ""));
            DateTimeFormatter format =
                    DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneId.systemDefault());
            steps.forEach(each -> table.row(format.format(Instant.ofEpochMilli(each.getAtMs())), each.getText()));
            print(answer, table, out);
            if (!isJson()) {
                out.println(Table.printable(answer.getText()));
            }
            requireComplete(answer.getProblem());
            if (answer.getVerdict() == WhyResponse.Verdict.VERDICT_UNSPECIFIED) {
                throw CommandException.found("the cause is not known");
            }
        }
    }

    @Command(
            description =
                    "Lists the consumers of a service: the applications that subscribe to it, by host. To check whether "
                            + "they have its current instance list, use roster subscribers.")
    static final class Callers extends ServerCommand {

        @Mixin
        private final ServiceArgument service = new ServiceArgument();

        @Override
        protected void run(Connection server, PrintWriter out) {
            ListCallersResponse answer = server.diagnosis()
                    .listCallers(ListCallersRequest.newBuilder()
                            .setService(service.ref())
                            .build());
            if (answer.getCallersCount() == 0) {
                service.requireIn(server);
            }
            Table table = new Table("APP", "HOST", "CLIENTS", "NAMESPACE", "SERVER");
            answer.getCallersList()
                    .forEach(each -> table.row(
                            orDash(each.getApp()),
                            each.getHost(),
                            each.getClients(),
                            each.getNamespace(),
                            orDash(each.getServer())));
            print(answer, table, out);
            if (answer.hasPolledAgoMs() && !isJson()) {
                out.println("The service was last polled " + Table.duration(answer.getPolledAgoMs())
                        + " ago. Consumers that only poll or use DNS are not listed.");
            }
            requireComplete(answer.getProblem());
        }
    }

    private static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }

    @Command(
            description = "Lists subscriptions to services that have never existed, and services that no application "
                    + "uses. Exits with 3 if a service is missing or unused.")
    static final class Unused extends ServerCommand {

        @Option(
                names = "--for",
                paramLabel = "TIME",
                description = "Minimum time without subscribers or queries, such as 12h. Default: 30d.")
        private TimeArgument time = new TimeArgument("30d");

        @Override
        protected void run(Connection server, PrintWriter out) {
            long ms = time.durationMs("--for");
            ListUnusedResponse answer = ask(server, ms);
            Table table = new Table("NAMESPACE", "GROUP", "SERVICE", "FINDING");
            answer.getMissingList()
                    .forEach(each -> table.serviceRow(
                            each.getService(),
                            "has never existed; subscribed by " + text(each.getCallersList())
                                    + (each.hasSimilar()
                                            ? "; did you mean " + ServiceArgument.label(each.getSimilar()) + '?'
                                            : "")));
            answer.getUnusedList().forEach(each -> table.serviceRow(each, "no subscriber and no query for " + time));
            print(answer, table, out);
            requireComplete(answer.getProblem());
            String known = "The use of services is known for the last " + Table.duration(answer.getKnownMs())
                    + ", since a server started.";
            if (answer.getUnusedMs() < ms) {
                invocation.warn("it is not known yet which services were unused for " + time + ". " + known
                        + " Give a shorter time with --for.");
            } else if (!isJson()) {
                out.println(known);
            }
            if (answer.getMissingCount() + answer.getUnusedCount() > 0) {
                throw CommandException.found("Found " + Table.count(answer.getMissingCount(), "missing service")
                        + " and " + Table.count(answer.getUnusedCount(), "unused service") + '.');
            }
        }

        /** A server of 0.9 sets no known_ms, and lists services even if it has run for less than the time. */
        private static ListUnusedResponse ask(Connection server, long ms) {
            ListUnusedResponse.Builder answer =
                    server
                            .diagnosis()
                            .listUnused(ListUnusedRequest.newBuilder()
                                    .setUnusedMs(ms)
                                    .build())
                            .toBuilder();
            answer.setKnownMs(Math.max(answer.getKnownMs(), answer.getUnusedMs()));
            return (answer.getUnusedMs() < ms ? answer.clearUnused() : answer).build();
        }
    }

    @Command(
            description = "Lists registered addresses that accept no connections, or that differ from the address "
                    + "that their client connects from. Exits with 3 if an address looks wrong.")
    static final class Addresses extends ServerCommand {

        @Override
        protected void run(Connection server, PrintWriter out) {
            CheckAddressesResponse answer =
                    server.diagnosis().checkAddresses(CheckAddressesRequest.getDefaultInstance());
            Table table = new Table("NAMESPACE", "GROUP", "SERVICE", "INSTANCE", "PROBLEM");
            answer.getAddressesList().forEach(each -> {
                if (each.getSharedBy() > 0) {
                    table.row("-", "-", "-", "-", each.getText());
                } else {
                    table.serviceRow(each.getService(), Table.address(each.getInstance()), each.getText());
                }
            });
            print(answer, table, out);
            requireComplete(answer.getProblem());
            if (answer.getAddressesList().stream().anyMatch(each -> each.getSharedBy() == 0)) {
                throw CommandException.found(
                        "Some addresses look wrong. To replace one with the address that its client connects from, run "
                                + "roster service set SERVICE --addresses IP=connection");
            }
        }
    }

    @Command(description = "Lists the client libraries in use. Exits with 3 if a library has a known bug.")
    static final class Versions extends ServerCommand {

        @Override
        protected void run(Connection server, PrintWriter out) {
            ListClientVersionsResponse answer =
                    server.diagnosis().listClientVersions(ListClientVersionsRequest.getDefaultInstance());
            Table table = new Table("LIBRARY", "LANGUAGE", "CLIENTS", "APPS");
            answer.getVersionsList()
                    .forEach(each -> table.row(
                            orDash(each.getLibrary()),
                            orDash(each.getLanguage()),
                            each.getClients(),
                            orDash(String.join(",", each.getAppsList()))));
            print(answer, table, out);
            for (ClientVersion version : isJson() ? List.<ClientVersion>of() : answer.getVersionsList()) {
                version.getFaultsList().forEach(fault -> {
                    out.println(Table.printable(version.getLibrary() + ": " + fault.getText()));
                    out.println(Table.printable("  fixed in " + fault.getFixedIn() + "; " + fault.getSource()));
                });
            }
            requireComplete(answer.getProblem());
            if (answer.getVersionsList().stream().anyMatch(each -> each.getFaultsCount() > 0)) {
                throw CommandException.found(
                        "Some clients use a library with a known bug. Upgrade them to the fixed version.");
            }
        }
    }
}
