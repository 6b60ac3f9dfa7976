// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import com.google.protobuf.Message;
import io.roster.proto.v1.AddressInTraffic;
import io.roster.proto.v1.DrainEffect;
import io.roster.proto.v1.DrainScope;
import io.roster.proto.v1.InstanceSelector;
import io.roster.proto.v1.RehearseRequest;
import io.roster.proto.v1.ScopedSelector;
import io.roster.proto.v1.ServiceEffect;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.SingleInstance;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.text.Endpoint;
import io.roster.server.text.Host;
import io.roster.server.text.Shell;
import io.roster.server.text.Text;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/**
 * A command about the instances of a machine, a zone or an application. No variable narrows its scope: a script that takes
 * a machine out must get all its instances. If ROSTER_NAMESPACE is set, it must not reach {@link OtherNamespaces} either.
 */
abstract class SelectingCommand extends ServerCommand {

    static final String IGNORING = "these consumers may ignore the empty list and keep calling: ";
    static final String MIGRATING =
            "a migration is running, and consumers that use the source registry are not counted or waited for; "
                    + "before you stop an instance, make sure that it is disabled there too";

    private static final String ALL = "*";

    @Option(
            names = "--ip",
            paramLabel = "IP[:PORT]",
            description =
                    "Select all instances with this IP address, or only those at one port, such as 10.0.0.7:8080 or [2001:db8::7]:8080.")
    private String ip = "";

    @Option(names = "--zone", paramLabel = "ZONE", description = "Select all instances in this zone.")
    private String zone = "";

    @Option(names = "--app", paramLabel = "APP", description = "Select all instances of this application.")
    private String app = "";

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAME",
            description =
                    "Only in this namespace. Default: all (*). If ROSTER_NAMESPACE is set, a command that would reach "
                            + "another namespace needs -n or -A.")
    String namespace = "";

    @Option(
            names = {"-g", "--group"},
            paramLabel = "NAME",
            description = "Only in this group. Default: all (*), even if ROSTER_GROUP is set.")
    String group = "";

    @Option(names = "--cluster", paramLabel = "NAME", description = "Only in this cluster. Default: all (*).")
    String cluster = "";

    final boolean isSelecting() {
        return !(ip + zone + app).isEmpty();
    }

    /** Shows the effect of a drain. */
    final void dryRun(Connection server, InstanceSelector selector, PrintWriter out) {
        DrainEffect effect = server.drains()
                .rehearse(RehearseRequest.newBuilder().setSelector(selector).build());
        print(effect, out);
        if (effect.getServicesList().stream().anyMatch(each -> each.getLoss() != ServiceEffect.Loss.LOSS_UNSPECIFIED)) {
            throw CommandException.found("some services would lose more than half of their healthy instances");
        } else if (effect.getServicesList().stream()
                .anyMatch(each -> !each.getNeedsForce().isEmpty())) {
            throw CommandException.found("some consumers would get unhealthy instances, or none");
        }
    }

    /** The selector of one instance. Without a cluster, it has the one in which the address is registered. */
    final InstanceSelector.Builder single(Connection server, String service, String address) {
        ServiceRef ref = ServiceRef.newBuilder()
                .setNamespace(namespace)
                .setGroup(group)
                .setName(service)
                .build();
        return InstanceSelector.newBuilder()
                .setInstance(SingleInstance.newBuilder()
                        .setService(ref)
                        .setKey(InstanceArgument.find(
                                server, ref, InstanceArgument.keyOrUsage(invocation, address, cluster))));
    }

    final RuntimeException whichInstances() {
        return invocation.wrong(
                "select the instances with SERVICE IP:PORT, or with exactly one of --ip, --zone and --app");
    }

    /** The selector of a drain or its dry run. */
    final InstanceSelector toDrain(Connection server, boolean isHeld) {
        return checked(server, others -> others.checkDrain(isHeld));
    }

    final InstanceSelector toUndrain(Connection server) {
        return checked(server, OtherNamespaces::checkUndrain);
    }

    private InstanceSelector checked(Connection server, Consumer<OtherNamespaces> check) {
        InstanceSelector selector = selector();
        warnOfGroupVariable();
        if (isFromVariable("--namespace", namespace)) {
            check.accept(new OtherNamespaces(server, selector.getScoped()));
        }
        return selector;
    }

    private InstanceSelector selector() {
        if (Stream.of(ip, zone, app).filter(each -> !each.isEmpty()).count() != 1) {
            throw invocation.wrong("select the instances with exactly one of --ip, --zone and --app");
        }
        InstanceSelector.Builder selector = InstanceSelector.newBuilder();
        Message.Builder target = isNarrowed() ? selector.getScopedBuilder().setScope(scope()) : selector;
        if (!zone.isEmpty()) {
            set(target, "zone", zone);
        } else if (!app.isEmpty()) {
            set(target, "app", app);
        } else {
            setHost(target);
        }
        return selector.build();
    }

    /** Selects the host or the port that --ip names. What may be a mistyped port never selects the whole host. */
    private void setHost(Message.Builder target) {
        // Without brackets, the last part of a valid IPv6 address is no port.
        Endpoint parsed = Host.address(ip) == null ? Endpoint.parseLogged(ip) : null;
        if (parsed != null && parsed.port() != Endpoint.NO_PORT) {
            set(target, "address", Text.address(parsed.host(), parsed.port()));
        } else if (parsed == null
                ? needsBrackets(ip)
                : parsed.scheme().isEmpty() && !parsed.path().isEmpty()) {
            throw invocation.wrong("--ip: " + Text.shown(ip)
                    + " (expected: IP or IP:PORT, such as 10.0.0.7, 10.0.0.7:8080 or [2001:db8::7]:8080)");
        } else {
            set(target, "ip", InstanceArgument.host(ip));
        }
    }

    /** Whether a colon in a host would be read as the start of a port. */
    private static boolean needsBrackets(String host) {
        return host.contains(":") && Host.address(host) == null;
    }

    /** A selector with a scope and one without have fields of the same names. */
    private static void set(Message.Builder selector, String field, String value) {
        selector.setField(selector.getDescriptorForType().findFieldByName(field), value);
    }

    private boolean isNarrowed() {
        return !options(scope()).isEmpty();
    }

    /** A selection stays in the namespace of the variable, also if an instance registers elsewhere after the check. */
    final DrainScope scope() {
        String only = isSelecting() && isFromVariable("--namespace", namespace)
                ? namespace
                : typed("--namespace", namespace, ServiceName.DEFAULT_NAMESPACE);
        return DrainScope.newBuilder()
                .setNamespace(only.isEmpty() ? ALL : only)
                .setGroup(typed("--group", group, ServiceName.DEFAULT_GROUP))
                .setCluster(typed("--cluster", cluster, InstanceKey.DEFAULT_CLUSTER))
                .build();
    }

    /** The name to which an option narrows; empty for all. An empty value is the default name, as for one instance. */
    private String typed(String option, String value, String defaultName) {
        if (!invocation.has(option) || value.equals(ALL)) {
            return "";
        }
        return value.isEmpty() ? defaultName : value;
    }

    private boolean isFromVariable(String option, String value) {
        return !invocation.has(option) && !value.isEmpty() && !value.equals(ALL);
    }

    /** For the list of drains, which always spans all namespaces. */
    final void warnOfVariables() {
        warnOfVariable("--namespace", namespace, "namespaces");
        warnOfGroupVariable();
    }

    private void warnOfGroupVariable() {
        warnOfVariable("--group", group, "groups");
    }

    private void warnOfVariable(String option, String value, String plural) {
        if (isFromVariable(option, value)) {
            invocation.warn(ClientCommands.variable(option) + " has no effect here: the command spans all " + plural
                    + "; to narrow it, add " + option + ' ' + value);
        }
    }

    /** A selector as the commands take it. */
    static String options(InstanceSelector selector) {
        if (selector.hasInstance()) {
            var key = selector.getInstance().getKey();
            return InstanceArgument.text(
                    selector.getInstance().getService(),
                    Table.address(key),
                    key.getCluster().equals(InstanceKey.DEFAULT_CLUSTER) ? "" : key.getCluster());
        }
        ScopedSelector scoped = selector.getScoped();
        return selector.hasScoped()
                ? option(scoped.getByCase(), scoped.getIp() + scoped.getAddress() + scoped.getZone() + scoped.getApp())
                        + options(scoped.getScope())
                : option(
                        selector.getByCase(),
                        selector.getIp() + selector.getAddress() + selector.getZone() + selector.getApp());
    }

    private static String options(DrainScope scope) {
        return (scope.getNamespace().equals(ALL) ? "" : Shell.option("-n", scope.getNamespace()))
                + (scope.getGroup().isEmpty() ? "" : Shell.option("-g", scope.getGroup()))
                + (scope.getCluster().isEmpty() ? "" : Shell.option("--cluster", scope.getCluster()));
    }

    private static String option(Enum<?> by, String value) {
        String option = switch (by.name()) {
            case "ADDRESS" -> Shell.option("--ip", value);
            case "IP" -> Shell.option("--ip", needsBrackets(value) ? '[' + value + ']' : value);
            default -> Shell.option("--" + by.name().toLowerCase(Locale.ROOT), value);
        };
        return option.stripLeading();
    }

    final void print(DrainEffect effect, PrintWriter out) {
        Table table = new Table("SERVICE", "INSTANCES", "HEALTHY", "AFTERWARDS", "CONSUMERS", "NOTE");
        effect.getServicesList()
                .forEach(each -> table.row(
                        ServiceArgument.text(each.getService()),
                        each.getInstances(),
                        each.getHealthyBefore(),
                        each.getHealthyAfter(),
                        callers(each),
                        note(each)));
        print(effect, table, out);
        if (effect.getMigrating()) {
            invocation.warn(MIGRATING);
        }
        effect.getStillInTrafficList().forEach(this::warnOfTraffic);
        effect.getSimilarList()
                .forEach(name -> invocation.warn(
                        Table.printable("not selected: \"" + name + "\", which differs only in case or spaces")));
        if (isJson() || !isSelecting()) {
            return;
        }
        if (effect.getTotal() > effect.getServicesCount()) {
            int more = effect.getTotal() - effect.getServicesCount();
            out.println("and " + more + (more == 1 ? " more service" : " more services"));
        }
        DrainScope scope = scope();
        out.println("Scope: "
                + (scope.getNamespace().equals(ALL) ? "all namespaces" : "namespace " + scope.getNamespace())
                + (scope.getGroup().isEmpty() ? ", all groups" : ", group " + scope.getGroup())
                + (scope.getCluster().isEmpty() ? "" : ", cluster " + scope.getCluster())
                + '.');
    }

    final void warnOfTraffic(AddressInTraffic rest) {
        int more = rest.getTotal() - rest.getServicesCount();
        invocation.warn(Table.printable(rest.getAddress() + " stays in traffic in "
                + rest.getServicesList().stream().map(ServiceArgument::text).collect(Collectors.joining(", "))
                + (more > 0 ? " and " + more + " more" : "")
                + ". Before you stop the application, run: " + rest.getCommand()));
    }

    private static String callers(ServiceEffect effect) {
        List<String> callers = new ArrayList<>(effect.getCallersList());
        if (effect.getPolled()) {
            callers.add("(polled)");
        }
        if (!effect.getCallersProblem().isEmpty()) {
            callers.add(callers.isEmpty() ? "(not known)" : "(others not known)");
        }
        return callers.isEmpty() ? "-" : String.join(",", callers);
    }

    private static String note(ServiceEffect effect) {
        return Stream.of(
                        effect.getProblem().isEmpty() && effect.getBehind() > 0
                                ? "subscribers without the new list: " + effect.getBehind()
                                : effect.getProblem(),
                        switch (effect.getLoss()) {
                            case LOSS_ALL -> "no healthy instance left";
                            case LOSS_MORE_THAN_HALF -> "loses more than half";
                            case LOSS_UNSPECIFIED, UNRECOGNIZED -> "";
                        },
                        named("no healthy instance left in cluster ", effect.getEmptiedClustersList()),
                        // The other reasons have notes of their own.
                        effect.getLoss() != ServiceEffect.Loss.LOSS_ALL && effect.getUnhealthyListed() == 0
                                ? effect.getNeedsForce()
                                : "",
                        effect.getUnhealthyListed() == 0
                                ? ""
                                : "protection threshold reached, so consumers get "
                                        + unhealthy(effect.getUnhealthyListed()),
                        effect.getFallsBackTo().isEmpty()
                                ? ""
                                : "consumers get the instances of namespace " + effect.getFallsBackTo(),
                        named("inherited by ", effect.getInheritedByList()),
                        named(IGNORING, effect.getIgnoringEmptyListList()))
                .filter(each -> !each.isEmpty())
                .collect(Collectors.joining("; "));
    }

    private static String unhealthy(int count) {
        return count + (count == 1 ? " unhealthy instance" : " unhealthy instances");
    }

    private static String named(String text, List<String> names) {
        return names.isEmpty() ? "" : text + String.join(",", names);
    }
}
