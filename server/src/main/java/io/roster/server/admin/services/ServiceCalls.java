// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.services;

import com.google.common.collect.Lists;
import io.roster.proto.v1.ListClaimsResponse;
import io.roster.proto.v1.ListHealthChecksResponse;
import io.roster.proto.v1.ListOverridesResponse;
import io.roster.proto.v1.ListSubscribersResponse;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.ServiceDeclaration;
import io.roster.proto.v1.SetHealthResponse;
import io.roster.proto.v1.SetOverrideRequest;
import io.roster.proto.v1.SetServiceRequest;
import io.roster.server.admin.OperatorService;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.ServiceSummaries;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.admin.server.OperatorEncoder;
import io.roster.server.core.command.DurableCommand.ConfigureService;
import io.roster.server.core.command.DurableCommand.RemoveOverride;
import io.roster.server.core.command.DurableCommand.RemoveService;
import io.roster.server.core.command.DurableCommand.SetHealth;
import io.roster.server.core.command.DurableCommand.SetOverride;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.OverrideView;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.RegistryException;
import java.util.Map;

/** The calls of the Operator service about one service and its instances. Thread: any. */
public record ServiceCalls(OperatorService operator, Registry registry, NativeDecoder decoder) {

    public void addTo(UnaryMethods methods) {
        addLists(methods);
        methods.later(OperatorGrpc.getSetOverrideMethod(), (request, caller) -> {
            ServiceName service = decoder.service(request.getService());
            InstanceKey key = decoder.instanceKey(request.getInstance());
            return operator.execute(
                            caller, new SetOverride(service, key, patch(request), SetOverride.Condition.LASTING))
                    .thenApply(outcome -> OperatorEncoder.override(new OverrideView(service, key, outcome.result())));
        });
        methods.empty(
                OperatorGrpc.getRemoveOverrideMethod(),
                (request, caller) -> operator.execute(
                        caller,
                        new RemoveOverride(
                                decoder.service(request.getService()), decoder.instanceKey(request.getInstance()))));
        methods.later(OperatorGrpc.getSetServiceMethod(), (request, caller) -> {
            ConfigureService command = configuration(request);
            return operator.execute(caller, command)
                    .thenApply(done -> ServiceSummaries.of(registry, command.service()));
        });
        methods.empty(OperatorGrpc.getDeleteServiceMethod(), (request, caller) -> {
            Long expected = request.hasExpectedRevision() ? (Long) request.getExpectedRevision() : null;
            return operator.execute(caller, new RemoveService(decoder.service(request.getService()), expected));
        });
        methods.later(OperatorGrpc.getSetHealthMethod(), (request, caller) -> {
            InstanceKey key = decoder.instanceKey(request.getInstance());
            return operator.health()
                    .setHealth(caller, new SetHealth(decoder.service(request.getService()), key, request.getHealthy()))
                    .thenApply(revision ->
                            SetHealthResponse.newBuilder().setRevision(revision).build());
        });
        methods.later(OperatorGrpc.getExplainMethod(), (request, caller) -> {
            ServiceName service = decoder.service(request.getService());
            InstanceKey key = decoder.instanceKey(request.getInstance());
            return operator.health()
                    .explain(
                            caller,
                            service,
                            key,
                            decoder.view(request.getView()),
                            request.getUser(),
                            NativeDecoder.label("caller", request.getCaller(), Limits.IP_LENGTH))
                    .thenApply(OperatorEncoder::explanation);
        });
    }

    private void addLists(UnaryMethods methods) {
        methods.later(OperatorGrpc.getListSubscribersMethod(), (request, caller) -> {
            ServiceName service = decoder.service(request.getService());
            return operator.subscriptionsTo(caller, service)
                    .thenApply(all -> ListSubscribersResponse.newBuilder()
                            .setRevision(registry.snapshot(service).revision())
                            .addAllSubscribers(Lists.transform(all, OperatorEncoder::subscriber))
                            .build());
        });
        methods.later(
                OperatorGrpc.getListClaimsMethod(),
                (request, caller) -> operator.claims(caller, decoder.service(request.getService()))
                        .thenApply(all -> ListClaimsResponse.newBuilder()
                                .addAllClaims(Lists.transform(
                                        all,
                                        claim -> OperatorEncoder.claim(
                                                claim,
                                                registry.snapshot(
                                                        claim.registration().service()))))
                                .build()));
        methods.later(
                OperatorGrpc.getListOverridesMethod(),
                (request, caller) -> operator.overrides(
                                caller, request.hasService() ? decoder.service(request.getService()) : null)
                        .thenApply(all -> ListOverridesResponse.newBuilder()
                                .addAllOverrides(Lists.transform(all, OperatorEncoder::override))
                                .build()));
        methods.later(
                OperatorGrpc.getListHealthChecksMethod(),
                (request, caller) -> operator.health()
                        .checks(caller, decoder.service(request.getService()))
                        .thenApply(all -> ListHealthChecksResponse.newBuilder()
                                .addAllChecks(Lists.transform(all, OperatorEncoder::check))
                                .build()));
    }

    private InstanceOverride patch(SetOverrideRequest request) {
        if (!request.hasEnabled() && !request.hasWeight() && request.getMetadataCount() == 0) {
            throw RegistryException.invalid("enabled", "none", "enabled, weight or metadata");
        }
        return new InstanceOverride(
                request.hasEnabled() ? request.getEnabled() : null,
                request.hasWeight() ? decoder.limits().weight(request.getWeight()) : null,
                request.getMetadataCount() > 0 ? decoder.metadata(request.getMetadataMap()) : null);
    }

    private ConfigureService configuration(SetServiceRequest request) {
        ServiceDeclaration declaration = request.getDeclaration();
        return new ConfigureService(
                decoder.service(request.getService()),
                request.hasProtectionThreshold()
                        ? (Double) decoder.limits().threshold(request.getProtectionThreshold())
                        : null,
                request.hasHealthCheck() ? (Boolean) request.getHealthCheck() : null,
                request.hasDeclaration() ? metadata("metadata", declaration.getMetadataMap()) : null,
                metadata("selector", declaration.getSelectorMap()),
                request.hasExpectedRevision() ? (Long) request.getExpectedRevision() : null);
    }

    private Map<String, String> metadata(String field, Map<String, String> entries) {
        return NativeDecoder.within("declaration." + field, () -> decoder.metadata(entries));
    }
}
