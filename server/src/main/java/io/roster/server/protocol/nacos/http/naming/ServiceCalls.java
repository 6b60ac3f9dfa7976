// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.naming;

import io.roster.server.core.command.DurableCommand.ConfigureCluster;
import io.roster.server.core.command.DurableCommand.DeclareService;
import io.roster.server.core.command.DurableCommand.RemoveService;
import io.roster.server.core.model.ClusterSettings;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.ProtocolContext;
import io.roster.server.protocol.nacos.http.call.ErrorCode;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.protocol.nacos.http.call.HttpContext;
import io.roster.server.protocol.nacos.http.call.NacosApi;
import io.roster.server.protocol.nacos.http.call.NacosError;
import io.roster.server.protocol.nacos.model.GroupedName;
import io.roster.server.transport.http.Exchange;
import java.util.Map;

/** Creates, changes, reads and removes services on behalf of operators. Thread: any. */
final class ServiceCalls {

    private final ProtocolContext shared;
    private final FormReader reader;

    ServiceCalls(HttpContext context) {
        this.shared = context.shared();
        this.reader = context.reader();
    }

    /** Unlike in Nacos, a service that an operator has created accepts the same instances as any other. */
    void create(Exchange exchange, ServiceName service) {
        declare(exchange, service, DeclareService.Condition.NEW);
    }

    void update(Exchange exchange, ServiceName service) {
        if (exchange.api() == NacosApi.VERSION_1) {
            exchange.parameters().required("protectThreshold");
        }
        declare(exchange, service, DeclareService.Condition.EXISTING);
    }

    private void declare(Exchange exchange, ServiceName service, DeclareService.Condition condition) {
        Map<String, String> given = reader.metadata(exchange.parameters());
        Map<String, String> metadata = given == null ? Map.of() : given;
        double threshold = reader.threshold(exchange.parameters());
        shared.execute(
                exchange.caller(),
                new DeclareService(
                        service,
                        metadata,
                        reader.selector(exchange.parameters()),
                        threshold,
                        condition,
                        reader.expectedRevision(exchange.parameters())),
                exchange.whenDone(outcome -> {
                    if (outcome.isRefusedWith(RegistryException.Code.FAILED_PRECONDITION)) {
                        throw NacosError.badRequest(
                                ErrorCode.SERVICE_EXISTS,
                                "specified service " + GroupedName.of(service) + " already exists!");
                    }
                    if (outcome.isRefusedWith(RegistryException.Code.NOT_FOUND)) {
                        throw notFound(service);
                    }
                    outcome.result();
                    exchange.data("ok");
                }));
    }

    /** Sets how the instances of one cluster are checked, and its metadata. */
    void configureCluster(Exchange exchange, ServiceName service) {
        String cluster = reader.cluster(exchange.parameters().required("clusterName"));
        ClusterSettings settings = reader.clusterSettings(exchange.parameters());
        if (!shared.registry().exists(service)) {
            throw notFound(service);
        }
        shared.execute(
                exchange.caller(),
                new ConfigureCluster(service, cluster, settings, reader.expectedRevision(exchange.parameters())),
                exchange.whenApplied(outcome -> exchange.data("ok")));
    }

    private static NacosError notFound(ServiceName service) {
        return NacosError.badRequest(ErrorCode.SERVICE_NOT_FOUND, "service " + GroupedName.of(service) + " not found!");
    }

    void remove(Exchange exchange, ServiceName service) {
        RemoveService command = new RemoveService(service, reader.expectedRevision(exchange.parameters()));
        shared.execute(exchange.caller(), command, exchange.whenDone(outcome -> {
            if (outcome.isRefusedWith(RegistryException.Code.NOT_FOUND)) {
                throw notFound(service);
            }
            if (outcome.isRefusedWith(RegistryException.Code.FAILED_PRECONDITION)) {
                throw NacosError.badRequest(
                        ErrorCode.SERVICE_NOT_DELETED,
                        "Service " + GroupedName.of(service)
                                + " is not empty, can't be delete. Please unregister instance first");
            }
            outcome.result();
            exchange.data("ok");
        }));
    }

    void get(Exchange exchange, ServiceName service) {
        if (!shared.registry().exists(service)) {
            throw NacosError.badRequest(
                    ErrorCode.SERVICE_NOT_FOUND,
                    "service not found, namespace: " + service.namespace() + ", serviceName: "
                            + GroupedName.of(service));
        }
        ServiceDetail detail = ServiceDetail.of(shared.registry(), service);
        exchange.data(exchange.api() == NacosApi.VERSION_1 ? detail.forVersion1() : detail);
    }
}
