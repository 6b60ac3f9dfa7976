// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.operator;

import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.DeleteServiceRequest;
import io.roster.proto.v1.DeleteServiceResponse;
import io.roster.proto.v1.ExplainRequest;
import io.roster.proto.v1.ExplainResponse;
import io.roster.proto.v1.ListClaimsRequest;
import io.roster.proto.v1.ListClaimsResponse;
import io.roster.proto.v1.ListHealthChecksRequest;
import io.roster.proto.v1.ListHealthChecksResponse;
import io.roster.proto.v1.ListOverridesRequest;
import io.roster.proto.v1.ListOverridesResponse;
import io.roster.proto.v1.ListSubscribersRequest;
import io.roster.proto.v1.ListSubscribersResponse;
import io.roster.proto.v1.RemoveOverrideRequest;
import io.roster.proto.v1.RemoveOverrideResponse;
import io.roster.proto.v1.ServiceDeclaration;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.ServiceSummary;
import io.roster.proto.v1.SetHealthRequest;
import io.roster.proto.v1.SetHealthResponse;
import io.roster.proto.v1.SetOverrideRequest;
import io.roster.proto.v1.SetServiceRequest;
import io.roster.server.core.command.DurableCommand.ConfigureService;
import io.roster.server.core.command.DurableCommand.RemoveOverride;
import io.roster.server.core.command.DurableCommand.RemoveService;
import io.roster.server.core.command.DurableCommand.SetHealth;
import io.roster.server.core.command.DurableCommand.SetOverride;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.OverrideView;
import io.roster.server.core.state.Registry;
import io.roster.server.operator.OperatorService;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.roster.call.NativeDecoder;
import io.roster.server.protocol.roster.call.ServiceSummaries;
import io.roster.server.protocol.roster.call.UnaryReplies;
import io.roster.server.security.Caller;
import java.util.Map;

/** The calls of the Operator service about one service and its instances. Thread: any. */
final class ServiceCalls {

    private final OperatorService operator;
    private final Registry registry;
    private final NativeDecoder decoder;

    ServiceCalls(OperatorService operator, Registry registry, NativeDecoder decoder) {
        this.operator = operator;
        this.registry = registry;
        this.decoder = decoder;
    }

    void listSubscribers(ListSubscribersRequest request, StreamObserver<ListSubscribersResponse> call, Caller caller) {
        ServiceName service = service(request.getService());
        UnaryReplies.answerWhen(call, operator.subscriptionsTo(caller, service), subscriptions -> {
            ListSubscribersResponse.Builder answer = ListSubscribersResponse.newBuilder()
                    .setRevision(registry.snapshot(service).revision());
            subscriptions.forEach(each -> answer.addSubscribers(OperatorEncoder.subscriber(each)));
            return answer.build();
        });
    }

    void listClaims(ListClaimsRequest request, StreamObserver<ListClaimsResponse> call, Caller caller) {
        ServiceName service = service(request.getService());
        UnaryReplies.answerWhen(call, operator.claims(caller, service), claims -> {
            ListClaimsResponse.Builder answer = ListClaimsResponse.newBuilder();
            claims.forEach(claim -> answer.addClaims(OperatorEncoder.claim(service, claim)));
            return answer.build();
        });
    }

    void setOverride(
            SetOverrideRequest request, StreamObserver<io.roster.proto.v1.InstanceOverride> call, Caller caller) {
        ServiceName service = service(request.getService());
        InstanceKey key = key(request.getInstance());
        if (!request.hasEnabled() && !request.hasWeight() && request.getMetadataCount() == 0) {
            throw RegistryException.invalid("enabled", "none", "enabled, weight or metadata");
        }
        InstanceOverride patch = new InstanceOverride(
                request.hasEnabled() ? request.getEnabled() : null,
                request.hasWeight() ? decoder.limits().weight(request.getWeight()) : null,
                request.getMetadataCount() > 0 ? decoder.metadata(request.getMetadataMap()) : null);
        operator.execute(
                caller,
                new SetOverride(service, key, patch, SetOverride.Condition.LASTING),
                UnaryReplies.answering(
                        call, outcome -> OperatorEncoder.override(new OverrideView(service, key, outcome.result()))));
    }

    void removeOverride(RemoveOverrideRequest request, StreamObserver<RemoveOverrideResponse> call, Caller caller) {
        operator.execute(
                caller,
                new RemoveOverride(service(request.getService()), key(request.getInstance())),
                UnaryReplies.answering(call, outcome -> RemoveOverrideResponse.getDefaultInstance()));
    }

    void listOverrides(ListOverridesRequest request, StreamObserver<ListOverridesResponse> call, Caller caller) {
        ServiceName only = request.hasService() ? service(request.getService()) : null;
        UnaryReplies.answerWhen(call, operator.overrides(caller, only), overrides -> {
            ListOverridesResponse.Builder answer = ListOverridesResponse.newBuilder();
            overrides.forEach(each -> answer.addOverrides(OperatorEncoder.override(each)));
            return answer.build();
        });
    }

    void setService(SetServiceRequest request, StreamObserver<ServiceSummary> call, Caller caller) {
        ServiceName service = service(request.getService());
        Double threshold = request.hasProtectionThreshold()
                ? (Double) decoder.limits().threshold(request.getProtectionThreshold())
                : null;
        ServiceDeclaration declaration = request.getDeclaration();
        Boolean healthChecked = request.hasHealthCheck() ? (Boolean) request.getHealthCheck() : null;
        operator.execute(
                caller,
                new ConfigureService(
                        service,
                        threshold,
                        healthChecked,
                        request.hasDeclaration() ? metadata("metadata", declaration.getMetadataMap()) : null,
                        metadata("selector", declaration.getSelectorMap()),
                        request.hasExpectedRevision() ? (Long) request.getExpectedRevision() : null),
                UnaryReplies.answering(call, outcome -> ServiceSummaries.of(registry, service)));
    }

    void deleteService(DeleteServiceRequest request, StreamObserver<DeleteServiceResponse> call, Caller caller) {
        operator.execute(
                caller,
                new RemoveService(
                        service(request.getService()),
                        request.hasExpectedRevision() ? (Long) request.getExpectedRevision() : null),
                UnaryReplies.answering(call, outcome -> DeleteServiceResponse.getDefaultInstance()));
    }

    void setHealth(SetHealthRequest request, StreamObserver<SetHealthResponse> call, Caller caller) {
        operator.health()
                .setHealth(
                        caller,
                        new SetHealth(service(request.getService()), key(request.getInstance()), request.getHealthy()),
                        UnaryReplies.answering(
                                call,
                                outcome -> SetHealthResponse.newBuilder()
                                        .setRevision(outcome.revision())
                                        .build()));
    }

    void listHealthChecks(
            ListHealthChecksRequest request, StreamObserver<ListHealthChecksResponse> call, Caller caller) {
        UnaryReplies.answerWhen(
                call,
                operator.health().checks(caller, service(request.getService())),
                checks -> ListHealthChecksResponse.newBuilder()
                        .addAllChecks(
                                checks.stream().map(OperatorEncoder::check).toList())
                        .build());
    }

    void explain(ExplainRequest request, StreamObserver<ExplainResponse> call, Caller caller) {
        UnaryReplies.answerWhen(
                call,
                operator.health()
                        .explain(
                                caller,
                                service(request.getService()),
                                key(request.getInstance()),
                                decoder.view(request.getView()),
                                request.getUser()),
                OperatorEncoder::explanation);
    }

    private ServiceName service(ServiceRef ref) {
        return decoder.service(ref, ServiceName.DEFAULT_NAMESPACE);
    }

    private InstanceKey key(io.roster.proto.v1.InstanceKey key) {
        return UnaryReplies.within("instance", () -> decoder.key(key));
    }

    private Map<String, String> metadata(String field, Map<String, String> entries) {
        return UnaryReplies.within("declaration." + field, () -> decoder.metadata(entries));
    }
}
