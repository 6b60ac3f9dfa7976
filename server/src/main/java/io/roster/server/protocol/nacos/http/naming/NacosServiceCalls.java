// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.naming;

import io.roster.server.core.command.DurableCommand.ConfigureCluster;
import io.roster.server.core.command.DurableCommand.DeclareService;
import io.roster.server.core.command.DurableCommand.RemoveService;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.model.ClusterSettings;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.model.MetadataView;
import io.roster.server.core.model.NacosSelectors;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.http.call.ErrorCode;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.protocol.nacos.http.call.NacosApi;
import io.roster.server.protocol.nacos.http.call.NacosCalls;
import io.roster.server.protocol.nacos.http.call.NacosError;
import io.roster.server.protocol.nacos.model.GroupedName;
import io.roster.server.security.AccessControl;
import io.roster.server.security.AuthorizedRegistry;
import io.roster.server.security.principal.Role;
import io.roster.server.transport.http.Exchange;
import java.util.Map;

/** Creates, changes, reads and removes services. Thread: any. */
final class NacosServiceCalls {

    private final Registry registry;
    private final AuthorizedRegistry commands;
    private final FormReader reader;

    NacosServiceCalls(Registry registry, AuthorizedRegistry commands, FormReader reader) {
        this.registry = registry;
        this.commands = commands;
        this.reader = reader;
    }

    /**
     * Creates a service, which accepts the same instances as any other, unlike in Nacos. A writer can set no traffic
     * rule or health check, and cannot hide the settings of an inherited service.
     */
    void create(Exchange exchange, ServiceName service) {
        DeclareService command = declaration(exchange, service, DeclareService.Condition.NEW);
        AccessControl access = commands.access();
        if (!command.rules().isEmpty() || command.metadata().containsKey(HealthCheck.KEY)) {
            access.authorize(exchange.caller(), Role.OPERATE, service, exchange.action());
        }
        if (registry.inheritance().exists(service)
                && !access.authenticator().current(exchange.caller()).may(Role.OPERATE, service)) {
            throw alreadyExists(service);
        }
        commands.executeAsWriter(exchange.caller(), command, exchange.whenDone(outcome -> {
            if (outcome.isRefusedWith(RegistryException.Code.FAILED_PRECONDITION)) {
                throw alreadyExists(service);
            }
            Futures.rethrow(outcome.refusal());
            exchange.data("ok");
        }));
    }

    void update(Exchange exchange, ServiceName service) {
        if (exchange.api() == NacosApi.VERSION_1) {
            exchange.parameters().required("protectThreshold");
        }
        change(exchange, declaration(exchange, service, DeclareService.Condition.EXISTING), alreadyExists(service));
    }

    private DeclareService declaration(Exchange exchange, ServiceName service, DeclareService.Condition condition) {
        String text = exchange.parameters().find("metadata");
        Map<String, String> metadata =
                text == null ? Map.of() : reader.decoder().serviceMetadata(text);
        double threshold = reader.threshold(exchange.parameters());
        Map<String, String> selector = reader.selector(exchange.parameters());
        NacosSelectors.check(selector, registry.settings(service).selector());
        Long expected = reader.expectedRevision(exchange.parameters());
        return new DeclareService(
                service,
                MetadataView.withoutRules(metadata),
                selector,
                MetadataView.rulesIn(metadata),
                threshold,
                condition,
                expected);
    }

    private static NacosError alreadyExists(ServiceName service) {
        return NacosError.badRequest(
                ErrorCode.SERVICE_EXISTS, "specified service " + GroupedName.of(service) + " already exists!");
    }

    /** @param conflict the answer if the service does not allow the change */
    private void change(Exchange exchange, RegistryCommand<?> command, NacosError conflict) {
        NacosCalls.execute(
                commands,
                exchange,
                command,
                Map.of(
                        RegistryException.Code.FAILED_PRECONDITION,
                        () -> exchange.fail(conflict),
                        RegistryException.Code.NOT_FOUND,
                        () -> exchange.fail(notFound(command.service()))));
    }

    /** Sets how the instances of one cluster are checked, and its metadata. */
    void configureCluster(Exchange exchange, ServiceName service) {
        String cluster = reader.decoder().cluster(exchange.parameters().required("clusterName"));
        ClusterSettings settings = reader.clusterSettings(exchange.parameters());
        if (!registry.exists(service)) {
            throw notFound(service);
        }
        NacosCalls.execute(
                commands,
                exchange,
                new ConfigureCluster(service, cluster, settings, reader.expectedRevision(exchange.parameters())));
    }

    private static NacosError notFound(ServiceName service) {
        return NacosError.badRequest(ErrorCode.SERVICE_NOT_FOUND, "service " + GroupedName.of(service) + " not found!");
    }

    void remove(Exchange exchange, ServiceName service) {
        RemoveService command = new RemoveService(service, reader.expectedRevision(exchange.parameters()));
        String problem = "Service " + GroupedName.of(service)
                + " is not empty, can't be delete. Please unregister instance first";
        change(exchange, command, NacosError.badRequest(ErrorCode.SERVICE_NOT_DELETED, problem));
    }

    void get(Exchange exchange, ServiceName service) {
        if (!registry.inheritance().exists(service)) {
            throw NacosError.badRequest(
                    ErrorCode.SERVICE_NOT_FOUND,
                    "service not found, namespace: " + service.namespace() + ", serviceName: "
                            + GroupedName.of(service));
        }
        exchange.answerWhen(
                ServiceDetail.of(exchange, registry, service),
                detail -> exchange.data(exchange.api() == NacosApi.VERSION_1 ? detail.forVersion1() : detail));
    }
}
