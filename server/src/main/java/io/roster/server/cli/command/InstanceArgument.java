// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.GetServiceRequest;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.SearchRequest;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.Invocation;
import io.roster.server.cli.command.common.Table;
import io.roster.server.text.Endpoint;
import io.roster.server.text.Host;
import io.roster.server.text.Shell;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that name an instance and its service. */
final class InstanceArgument {
    private static final Map<String, Integer> DEFAULT_PORTS = Map.of("http", 80, "https", 443);
    private static final String DEFAULT_CLUSTER = "DEFAULT";

    @Mixin
    private final ServiceArgument service = new ServiceArgument();

    @Parameters(index = "1", paramLabel = "IP:PORT", description = "The address of the instance, or a URL with it.")
    private String address = "";

    @Option(
            names = "--cluster",
            paramLabel = "NAME",
            description =
                    "The cluster of the instance within its service. Default: the cluster in which this address is "
                            + "registered; for a new instance, DEFAULT.")
    private String cluster = "";

    ServiceRef service() {
        return service.ref();
    }

    InstanceKey key() {
        return key(address, cluster);
    }

    /** Reads an address as logs print it. Fails with a {@link CommandException} if it is malformed. */
    static InstanceKey key(String address, String cluster) {
        Endpoint parsed = Endpoint.parseLogged(address);
        if (parsed == null || port(parsed) == Endpoint.NO_PORT) {
            throw new CommandException("instance: " + address + " (expected: IP:PORT, such as 10.0.0.7:8080)");
        }
        return InstanceKey.newBuilder()
                .setIp(parsed.host())
                .setPort(port(parsed))
                .setCluster(cluster)
                .build();
    }

    /** The same for a command with several forms, where a malformed address is a usage error. */
    static InstanceKey keyOrUsage(Invocation invocation, String address, String cluster) {
        try {
            return key(address, cluster);
        } catch (CommandException malformed) {
            throw invocation.wrong(String.valueOf(malformed.getMessage()));
        }
    }

    /** The IP address in a URL or before a port. Any other text, such as a name, is returned as it is. */
    static String host(String text) {
        Endpoint parsed = Endpoint.parseLogged(text);
        boolean isWhole = Host.address(text) != null && !text.startsWith("[");
        return isWhole || parsed == null || Host.address(parsed.host()) == null ? text : parsed.host();
    }

    private static int port(Endpoint address) {
        return address.portOr(DEFAULT_PORTS.getOrDefault(address.scheme(), Endpoint.NO_PORT));
    }

    /** Gives a key without a cluster the one in which its address is registered. */
    static InstanceKey find(Connection server, ServiceRef service, InstanceKey key) {
        return key.getCluster().isEmpty() ? among(key, clustersWithInherited(server, service, key)) : key;
    }

    /** Gives a key without a cluster the only one of these. */
    static InstanceKey among(InstanceKey key, List<String> clusters) {
        if (!key.getCluster().isEmpty() || clusters.isEmpty()) {
            return key;
        }
        if (clusters.size() > 1) {
            throw new CommandException(Table.address(key) + " is in the clusters " + String.join(", ", clusters)
                    + ". Choose one with --cluster.");
        }
        return clusters.contains(DEFAULT_CLUSTER)
                ? key
                : key.toBuilder().setCluster(clusters.get(0)).build();
    }

    static boolean isAmong(InstanceKey key, List<String> clusters) {
        return clusters.contains(key.getCluster().isEmpty() ? DEFAULT_CLUSTER : key.getCluster());
    }

    /** The clusters in which an address is registered. */
    static List<String> clusters(Connection server, ServiceRef service, InstanceKey key) {
        return registered(server, service, key).stream()
                .map(InstanceKey::getCluster)
                .distinct()
                .toList();
    }

    /** The listed keys of the instances at an address. Other calls leave disabled instances out, or need an operator. */
    static List<InstanceKey> registered(Connection server, ServiceRef service, InstanceKey key) {
        String host = key.getIp().contains(":") ? '[' + key.getIp() + ']' : key.getIp();
        SearchRequest.Builder request = SearchRequest.newBuilder()
                .setText(host + ':' + key.getPort())
                .setNamespace(service.getNamespace().isEmpty() ? "public" : service.getNamespace())
                .setGroup(service.getGroup().isEmpty() ? "DEFAULT_GROUP" : service.getGroup());
        return SearchCommand.pages(server, request).stream()
                .flatMap(page -> page.getServicesList().stream())
                .filter(found -> found.getSummary().getService().getName().equals(service.getName()))
                .flatMap(found -> found.getInstancesList().stream())
                .filter(found -> found.getKey().getPort() == key.getPort())
                .map(found -> found.getKey())
                .toList();
    }

    /** The same, also in the namespace from which the service inherits. Empty if the server rejects this. */
    static List<String> clustersWithInherited(Connection server, ServiceRef service, InstanceKey key) {
        try {
            List<String> own = clusters(server, service, key);
            if (!own.isEmpty()) {
                return own;
            }
            String parent = server.registry()
                    .getService(
                            GetServiceRequest.newBuilder().setService(service).build())
                    .getInheritedFrom();
            return parent.isEmpty()
                    ? own
                    : clusters(server, service.toBuilder().setNamespace(parent).build(), key);
        } catch (StatusRuntimeException rejected) {
            // The command's own request may still succeed, or gets the better error.
            return switch (rejected.getStatus().getCode()) {
                case NOT_FOUND, PERMISSION_DENIED, INVALID_ARGUMENT -> List.of();
                default -> throw rejected;
            };
        }
    }

    /** An instance of the service as commands name it. */
    String text(InstanceKey key) {
        return text(key, "");
    }

    /** The same with further options, each after a space. */
    String text(InstanceKey key, String options) {
        return text(service(), Table.address(key), key.getCluster(), options);
    }

    static String text(ServiceRef service, String address, String cluster) {
        return text(service, address, cluster, "");
    }

    /** @param more further options, each after a space */
    private static String text(ServiceRef service, String address, String cluster, String more) {
        String scope = Shell.scope(service.getGroup(), service.getNamespace());
        String options = (cluster.isEmpty() ? "" : Shell.option("--cluster", cluster)) + more;
        return service.getName().startsWith("-") || address.startsWith("-")
                ? Shell.arguments(List.of(service.getName(), address), scope + options)
                : ServiceArgument.arguments(service) + ' ' + Shell.quoted(address) + options;
    }
}
