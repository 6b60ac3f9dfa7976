// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.DeregisterInstanceRequest;
import io.roster.proto.v1.DeregisterInstanceResponse;
import io.roster.proto.v1.GetServiceRequest;
import io.roster.proto.v1.HeartbeatRequest;
import io.roster.proto.v1.HeartbeatResponse;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.ListServicesRequest;
import io.roster.proto.v1.ListServicesResponse;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.RegisterInstanceResponse;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.client.Client;
import io.roster.server.client.ClientInfo;
import io.roster.server.core.command.DurableCommand.DeregisterPersistentInstances;
import io.roster.server.core.command.DurableCommand.RegisterPersistentInstances;
import io.roster.server.core.command.EphemeralCommand.DeregisterInstances;
import io.roster.server.core.command.EphemeralCommand.RecordHeartbeat;
import io.roster.server.core.command.EphemeralCommand.RegisterInstances;
import io.roster.server.core.command.InstanceMatch;
import io.roster.server.core.command.RegistrationRequest;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Lease;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.core.state.AddressClients;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.ProtocolContext;
import io.roster.server.protocol.roster.call.NativeDecoder;
import io.roster.server.protocol.roster.call.NativeEncoder;
import io.roster.server.protocol.roster.call.PageSize;
import io.roster.server.protocol.roster.call.RosterContext;
import io.roster.server.protocol.roster.call.ServiceSummaries;
import io.roster.server.protocol.roster.call.UnaryReplies;
import io.roster.server.security.Caller;
import io.roster.server.security.Role;
import java.util.List;
import java.util.Map;

/** The unary calls of the Registry service. Instances registered here are kept alive by heartbeats. Thread: any. */
public final class RegistryCalls {

    private final ProtocolContext shared;
    private final Registry registry;
    private final NativeDecoder decoder;

    public RegistryCalls(RosterContext context) {
        this.shared = context.shared();
        this.registry = shared.registry();
        this.decoder = context.decoder();
    }

    public void registerInstance(RegisterInstanceRequest request, StreamObserver<Object> call, Caller caller) {
        Ack.Level level = NativeDecoder.level(request.getAckLevel());
        ServiceName service = service(request.getService());
        shared.commands().authorize(caller, RegisterInstances.class, service);
        if (!request.hasInstance()) {
            throw RegistryException.invalid("instance", "none", "an instance");
        }
        Instance instance = UnaryReplies.within("instance", () -> decoder.instance(request.getInstance()));
        if (instance.isPersistent()) {
            registerPersistent(service, instance, call, caller);
            return;
        }
        Client client = client(service, instance.key(), caller);
        long intervalMs = registry.limits().heartbeatsOf(instance).intervalMs();
        shared.execute(
                caller,
                new RegisterInstances(
                        service, List.of(new RegistrationRequest(client, instance, new Lease(shared.nowMs())))),
                Ack.at(
                        level,
                        UnaryReplies.answering(
                                call,
                                outcome -> RegisterInstanceResponse.newBuilder()
                                        .setClientId(client.id())
                                        .setRevision(outcome.revision())
                                        .setHeartbeatIntervalMs(intervalMs)
                                        .build())));
    }

    private void registerPersistent(
            ServiceName service, Instance instance, StreamObserver<Object> call, Caller caller) {
        String clientId = AddressClients.persistentId(service, instance.key());
        shared.execute(
                caller,
                new RegisterPersistentInstances(service, List.of(instance), InstanceMatch.KEY),
                UnaryReplies.answering(
                        call,
                        outcome -> RegisterInstanceResponse.newBuilder()
                                .setClientId(clientId)
                                .setRevision(outcome.revision())
                                .build()));
    }

    private Client client(ServiceName service, InstanceKey key, Caller caller) {
        ClientInfo info = new ClientInfo(
                "unary", caller.from(), caller.authenticatedName(), "", "", Map.of(), System.currentTimeMillis());
        return AddressClients.of(shared.clients(), service, key, info, shared.nowMs());
    }

    public void deregisterInstance(DeregisterInstanceRequest request, StreamObserver<Object> call, Caller caller) {
        Ack.Level level = NativeDecoder.level(request.getAckLevel());
        ServiceName service = service(request.getService());
        shared.commands().authorize(caller, DeregisterInstances.class, service);
        InstanceKey key = key(request.getInstance());
        boolean isPersistent = NativeDecoder.isPersistent(request.hasEphemeral(), request.getEphemeral());
        shared.execute(
                caller,
                isPersistent
                        ? new DeregisterPersistentInstances(service, List.of(key), InstanceMatch.KEY)
                        : new DeregisterInstances(service, List.of(AddressClients.claim(service, key))),
                Ack.at(
                        level,
                        UnaryReplies.answering(
                                call,
                                outcome -> DeregisterInstanceResponse.newBuilder()
                                        .setRevision(outcome.revision())
                                        .build())));
    }

    public void heartbeat(HeartbeatRequest request, StreamObserver<Object> call, Caller caller) {
        ServiceName service = service(request.getService());
        shared.commands().authorize(caller, RecordHeartbeat.class, service);
        InstanceKey key = key(request.getInstance());
        if (!AddressClients.mayRenew(shared.clients(), service, key, caller.authenticatedName())) {
            throw RegistryException.of(
                    RegistryException.Code.NOT_FOUND,
                    key + " of " + service + " was registered by another user, register again");
        }
        shared.execute(
                caller,
                new RecordHeartbeat(service, AddressClients.claim(service, key), () -> client(service, key, caller)),
                UnaryReplies.answering(
                        call,
                        outcome -> HeartbeatResponse.newBuilder()
                                .setHeartbeatIntervalMs(outcome.result().intervalMs())
                                .build()));
    }

    public void getService(GetServiceRequest request, StreamObserver<Object> call, Caller caller) {
        ServiceName service = service(request.getService());
        shared.access().authorize(caller, Role.READ, service, "GetService");
        if (!registry.exists(service)) {
            throw RegistryException.of(RegistryException.Code.NOT_FOUND, "service " + service + " does not exist");
        }
        UnaryReplies.answer(call, ServiceSummaries.of(registry, service));
    }

    public void listServices(ListServicesRequest request, StreamObserver<Object> call, Caller caller) {
        int size = PageSize.of(request.getPageSize());
        ServiceQuery query = ServiceQuery.of(request, decoder);
        UnaryReplies.answerWhen(
                call,
                query.page(
                        registry,
                        shared.fanouts().here().loop(),
                        size,
                        shared.access().readable(caller)),
                page -> {
                    ListServicesResponse.Builder response =
                            ListServicesResponse.newBuilder().setNextPageToken(page.nextToken());
                    page.names().forEach(name -> response.addServices(ServiceSummaries.of(registry, name)));
                    return response.build();
                });
    }

    public void listInstances(ListInstancesRequest request, StreamObserver<Object> call, Caller caller) {
        ServiceName service = service(request.getService());
        shared.access().authorize(caller, Role.READ, service, "ListInstances");
        View view = decoder.view(request.getView());
        UnaryReplies.answer(call, NativeEncoder.list(registry.snapshot(service), view));
        shared.queries().overRoster().increment();
    }

    private ServiceName service(ServiceRef ref) {
        return decoder.service(ref, ServiceName.DEFAULT_NAMESPACE);
    }

    private InstanceKey key(io.roster.proto.v1.InstanceKey key) {
        return UnaryReplies.within("instance", () -> decoder.key(key));
    }
}
