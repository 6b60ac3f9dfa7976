// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.ConfigHistoryRequest;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.GetServiceRequest;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.ListConfigsRequest;
import io.roster.proto.v1.ListServicesRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.SearchRequest;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.ServiceSummary;
import io.roster.server.cli.command.common.Places.Place;
import io.roster.server.core.model.ServiceName;
import io.roster.server.text.Endpoint;
import io.roster.server.text.Host;
import io.roster.server.text.Suggestion;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Explains a "not found": names the namespace, and where the service, configuration or instance does exist. The arguments
 * labelled SERVICE, IP:PORT and CONFIG tell what a command has looked for. The server lists only what the user may read. Used by
 * one thread.
 */
final class NotFound {

    /** The command has already failed, so a hint is not worth a long wait. */
    private static final long TIMEOUT_S = 3;

    private final Connection server;
    private final Invocation invocation;
    private final Place here;

    NotFound(Connection server, Invocation invocation) {
        this.server = server;
        this.invocation = invocation;
        this.here = new Place(
                orElse(invocation.option("--namespace"), ServiceName.DEFAULT_NAMESPACE),
                orElse(invocation.option("--group"), ServiceName.DEFAULT_GROUP));
    }

    /** Empty if something else is missing, such as a revision, or if the server cannot tell. */
    Optional<String> explanation() {
        String config = invocation.argument("CONFIG");
        String service = orElse(invocation.argument("SERVICE"), invocation.option("--service"));
        Endpoint address = Endpoint.parseLogged(invocation.argument("IP:PORT"));
        try {
            if (!config.isEmpty()) {
                return ofConfig(config);
            }
            if (service.isEmpty()) {
                return Optional.empty();
            }
            return address == null ? ofService(service) : ofInstance(service, address);
        } catch (StatusRuntimeException | CommandException unavailable) {
            return Optional.empty();
        }
    }

    private Optional<String> ofConfig(String name) {
        List<Configuration> versions = server.configs()
                .withDeadlineAfter(TIMEOUT_S, TimeUnit.SECONDS)
                .history(ConfigHistoryRequest.newBuilder()
                        .setKey(ConfigKey.newBuilder()
                                .setNamespace(here.namespace())
                                .setGroup(here.group())
                                .setDataId(name))
                        .build())
                .getVersionsList();
        boolean isDeleted = versions.stream()
                .filter(each -> each.getGray().isEmpty())
                .limit(1)
                .anyMatch(Configuration::getRemoved);
        if (!versions.isEmpty() && !isDeleted) {
            return Optional.empty();
        }
        return Optional.of(missing("Configuration " + name)
                + (isDeleted ? " It was deleted there; roster config undelete restores it." : "")
                + hint(() -> configHint(name)));
    }

    private String configHint(String name) {
        List<Place> places = configs(ListConfigsRequest.newBuilder().setDataIdPrefix(name)).stream()
                .filter(each -> each.getDataId().equals(name))
                .map(each -> new Place(each.getNamespace(), each.getGroup()))
                .toList();
        if (!places.isEmpty()) {
            return Places.hint(here, places);
        }
        List<ConfigKey> neighbors = configs(
                ListConfigsRequest.newBuilder().setNamespace(here.namespace()).setGroup(here.group()));
        return similar(name, neighbors.stream().map(ConfigKey::getDataId).toList());
    }

    private List<ConfigKey> configs(ListConfigsRequest.Builder request) {
        return server
                .configs()
                .withDeadlineAfter(TIMEOUT_S, TimeUnit.SECONDS)
                .list(request.build())
                .getConfigsList()
                .stream()
                .map(Configuration::getKey)
                .toList();
    }

    private Optional<String> ofService(String name) {
        return hintIfMissing(name).map(hint -> missing("Service " + name) + hint);
    }

    /** Empty if the service exists, or if that is unknown. */
    Optional<String> hintIfMissing(String name) {
        try {
            var unused = registry()
                    .getService(GetServiceRequest.newBuilder()
                            .setService(ServiceRef.newBuilder()
                                    .setNamespace(here.namespace())
                                    .setGroup(here.group())
                                    .setName(name))
                            .build());
            return Optional.empty();
        } catch (StatusRuntimeException failure) {
            return failure.getStatus().getCode() == Status.Code.NOT_FOUND
                    ? Optional.of(hint(() -> serviceHint(name)))
                    : Optional.empty();
        }
    }

    private String serviceHint(String name) {
        List<Place> places = services(
                        ListServicesRequest.newBuilder().setNamespace("*").setNamePrefix(name))
                .stream()
                .filter(each -> each.getName().equals(name))
                .map(NotFound::place)
                .toList();
        if (!places.isEmpty()) {
            return Places.hint(here, places);
        }
        List<ServiceRef> neighbors = services(
                ListServicesRequest.newBuilder().setNamespace(here.namespace()).setGroup(here.group()));
        return similar(name, neighbors.stream().map(ServiceRef::getName).toList());
    }

    private List<ServiceRef> services(ListServicesRequest.Builder request) {
        return registry().listServices(request.setPageSize(ServerCommand.PAGE).build()).getServicesList().stream()
                .map(ServiceSummary::getService)
                .toList();
    }

    private Optional<String> ofInstance(String service, Endpoint address) {
        InstanceKey key = InstanceKey.newBuilder()
                .setIp(address.host())
                .setPort(address.portOr(address.scheme().equals("https") ? 443 : 80))
                .build();
        List<Registration> found = registrations(service, key);
        List<String> clusters = found.stream()
                .filter(each -> each.place().equals(here))
                .map(Registration::cluster)
                .distinct()
                .toList();
        String instance = "Instance " + Table.address(key) + " of service " + service;
        String cluster = invocation.option("--cluster");
        if (!clusters.isEmpty()) {
            return cluster.isEmpty() || clusters.contains(cluster)
                    ? Optional.empty()
                    : Optional.of(instance + " was not found in cluster " + cluster + " of " + here.text() + '.'
                            + Places.clusterHint(clusters));
        }
        if (!found.isEmpty()) {
            return Optional.of(missing(instance)
                    + Places.hint(here, found.stream().map(Registration::place).toList()));
        }
        // A drain or an override outlasts its instance. So these commands have missed that, and not the instance.
        if (invocation.isCommand("undrain") || invocation.isCommand("override")) {
            return ofService(service);
        }
        return ofService(service)
                .or(() -> Optional.of(missing(instance) + " List the service's instances with roster instances."));
    }

    private record Registration(Place place, String cluster) {}

    private List<Registration> registrations(String service, InstanceKey key) {
        SearchRequest request = SearchRequest.newBuilder()
                .setText(Table.address(key))
                .setPageSize(ServerCommand.PAGE)
                .build();
        return registry().search(request).getServicesList().stream()
                .filter(found -> found.getSummary().getService().getName().equals(service))
                .flatMap(found -> found.getInstancesList().stream()
                        .map(each -> each.getKey())
                        .filter(each -> each.getPort() == key.getPort() && Host.same(each.getIp(), key.getIp()))
                        .map(each -> new Registration(place(found.getSummary().getService()), each.getCluster())))
                .toList();
    }

    private RegistryGrpc.RegistryBlockingStub registry() {
        return server.registry().withDeadlineAfter(TIMEOUT_S, TimeUnit.SECONDS);
    }

    private String missing(String thing) {
        return thing + " was not found in " + here.text() + '.';
    }

    private static String hint(Supplier<String> lookup) {
        try {
            return lookup.get();
        } catch (StatusRuntimeException unavailable) {
            return "";
        }
    }

    private static String similar(String name, List<String> names) {
        return Suggestion.nearest(name, names)
                .map(each -> " Did you mean " + each + '?')
                .orElse("");
    }

    private static Place place(ServiceRef service) {
        return new Place(service.getNamespace(), service.getGroup());
    }

    private static String orElse(String value, String other) {
        return value.isEmpty() ? other : value;
    }
}
