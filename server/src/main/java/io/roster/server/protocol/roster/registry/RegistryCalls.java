// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import com.google.common.collect.Lists;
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
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.ServiceSummary;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.api.PageSize;
import io.roster.server.admin.api.ServiceSummaries;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.admin.drain.Deregistrations;
import io.roster.server.admin.drain.Removal;
import io.roster.server.admin.metrics.QueryCounts;
import io.roster.server.client.Client;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.ClientManager;
import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.DurableCommand.DeregisterPersistentInstances;
import io.roster.server.core.command.DurableCommand.RegisterPersistentInstances;
import io.roster.server.core.command.EphemeralCommand.DeregisterInstances;
import io.roster.server.core.command.EphemeralCommand.RecordHeartbeat;
import io.roster.server.core.command.EphemeralCommand.RegisterInstances;
import io.roster.server.core.command.InstanceMatch;
import io.roster.server.core.command.RegistrationRequest;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Lease;
import io.roster.server.core.model.ListState;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import io.roster.server.core.state.AddressClients;
import io.roster.server.core.state.CallerLists;
import io.roster.server.core.state.RegisteredSpellings;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.push.Fanouts;
import io.roster.server.security.AccessControl;
import io.roster.server.security.AuthorizedRegistry;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.text.Text;
import io.roster.server.transport.grpc.OutboundMarshaller;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The unary calls of the Registry service. Instances registered by these are kept alive by heartbeats. Thread: any. */
public final class RegistryCalls {

    private final Registry registry;
    private final AuthorizedRegistry commands;
    private final AccessControl access;
    private final ClientManager clients;
    private final RegisteredSpellings spellings;
    private final Fanouts fanouts;
    private final Deregistrations deregistrations;
    private final QueryCounts queries;
    private final NativeDecoder decoder;
    private final Predicate<Instance> isOfSilentSite;

    public RegistryCalls(
            Registry registry,
            AuthorizedRegistry commands,
            AccessControl access,
            ClientManager clients,
            RegisteredSpellings spellings,
            Fanouts fanouts,
            Deregistrations deregistrations,
            QueryCounts queries,
            NativeDecoder decoder,
            Predicate<Instance> isOfSilentSite) {
        this.registry = registry;
        this.commands = commands;
        this.access = access;
        this.clients = clients;
        this.spellings = spellings;
        this.fanouts = fanouts;
        this.deregistrations = deregistrations;
        this.queries = queries;
        this.decoder = decoder;
        this.isOfSilentSite = isOfSilentSite;
    }

    /** Adds the calls. */
    public void addTo(UnaryMethods methods) {
        methods.later(
                RegistryGrpc.getRegisterInstanceMethod(),
                (request, caller) ->
                        reported(caller, request.getService(), service -> registerInstance(request, caller, service)));
        methods.later(RegistryGrpc.getDeregisterInstanceMethod(), this::deregisterInstance);
        methods.later(
                RegistryGrpc.getHeartbeatMethod(),
                (request, caller) ->
                        reported(caller, request.getService(), service -> heartbeat(request, caller, service)));
        methods.now(RegistryGrpc.getGetServiceMethod(), this::getService);
        methods.later(RegistryGrpc.getListServicesMethod(), this::listServices);
        methods.later(RegistryGrpc.getSearchMethod(), new SearchCall(registry, access, decoder)::search);
        methods.now(OutboundMarshaller.of(RegistryGrpc.getListInstancesMethod()), this::listInstances);
    }

    private <R> CompletableFuture<R> reported(
            Caller caller, ServiceRef named, Function<ServiceName, CompletableFuture<R>> call) {
        ServiceName known = null;
        try {
            ServiceName service = decoder.service(named);
            known = service;
            return call.apply(service)
                    .whenComplete((response, failure) -> access.rejected().onResult(caller, service, failure));
        } catch (RegistryException refusal) {
            access.rejected().onResult(caller, known, refusal);
            throw refusal;
        }
    }

    private <T extends @Nullable Object> CompletableFuture<Outcome<T>> execute(
            Caller caller, RegistryCommand<T> command, Ack.Level level) {
        return Futures.applied(ack -> commands.executeIfAuthorized(caller, command, Ack.at(level, ack)));
    }

    private CompletableFuture<RegisterInstanceResponse> registerInstance(
            RegisterInstanceRequest request, Caller caller, ServiceName service) {
        Ack.Level level = NativeDecoder.level(request.getAckLevel());
        commands.authorize(caller, RegisterInstances.class, service);
        if (!request.hasInstance()) {
            throw RegistryException.invalid("instance", "none", "an instance");
        }
        Instance instance = registry.instanceNames()
                .listed(
                        service,
                        NativeDecoder.within("instance", () -> decoder.instance(request.getInstance())),
                        caller.from());
        RegisterInstanceResponse.Builder response = RegisterInstanceResponse.newBuilder();
        RegistryCommand<@Nullable Void> command;
        if (instance.isPersistent()) {
            command = new RegisterPersistentInstances(service, List.of(instance), InstanceMatch.KEY);
            response.setClientId(AddressClients.persistentId(service, instance.key()));
        } else {
            Client client = client(service, instance.key(), caller);
            command = new RegisterInstances(
                    service, List.of(new RegistrationRequest(client, instance, new Lease(registry.nowMs()))));
            response.setClientId(client.id())
                    .setHeartbeatIntervalMs(
                            registry.limits().heartbeatsOf(instance).intervalMs());
        }
        return execute(caller, command, level)
                .thenApply(outcome -> response.setRevision(outcome.revision()).build());
    }

    private Client client(ServiceName service, InstanceKey key, Caller caller) {
        ClientInfo info = new ClientInfo(
                "unary", caller.from(), caller.authenticatedName(), "", "", Map.of(), System.currentTimeMillis());
        return AddressClients.of(clients, claim(service, key, caller), info, registry.nowMs());
    }

    private ClaimKey claim(ServiceName service, InstanceKey listed, Caller caller) {
        return registry.instanceNames().leased(service, listed, caller.from());
    }

    private List<ClaimKey> claims(
            ServiceName service, InstanceKey sent, Caller caller, UnaryOperator<InstanceKey> listing) {
        return spellings.leased(service, sent, InstanceMatch.KEY, caller.from(), listing);
    }

    private CompletableFuture<DeregisterInstanceResponse> deregisterInstance(
            DeregisterInstanceRequest request, Caller caller) {
        Ack.Level level = NativeDecoder.level(request.getAckLevel());
        ServiceName service = decoder.service(request.getService());
        commands.authorize(caller, DeregisterInstances.class, service);
        InstanceKey key = decoder.instanceKey(request.getInstance());
        CompletableFuture<Deregistrations.Result> done =
                NativeDecoder.isPersistent(request.hasEphemeral(), request.getEphemeral())
                        ? deregisterPersistent(caller, service, key, level)
                        : deregisterLease(caller, service, key, level);
        return done.thenApply(result -> {
            Futures.rethrow(result.outcome().refusal());
            return DeregisterInstanceResponse.newBuilder()
                    .setRevision(result.outcome().revision())
                    .setUnconfirmed(!result.isConfirmed())
                    .build();
        });
    }

    private CompletableFuture<Deregistrations.Result> deregisterPersistent(
            Caller caller, ServiceName service, InstanceKey key, Ack.Level level) {
        List<InstanceKey> keys = spellings.persistent(service, List.of(key), InstanceMatch.KEY);
        return execute(caller, new DeregisterPersistentInstances(service, keys, InstanceMatch.KEY), level)
                .thenCompose(outcome -> (level == Ack.Level.LOCAL
                                ? CompletableFuture.completedFuture(true)
                                : deregistrations.await(caller, service))
                        .thenApply(isConfirmed -> new Deregistrations.Result(outcome, isConfirmed)));
    }

    private CompletableFuture<Deregistrations.Result> deregisterLease(
            Caller caller, ServiceName service, InstanceKey key, Ack.Level level) {
        UnaryOperator<InstanceKey> listing = each -> registry.instanceNames().meant(service, each, caller.from());
        return deregistrations.complete(
                caller, remove(caller, service, claims(service, key, caller, listing), level), () -> {
                    List<ClaimKey> claims = claims(service, key, caller, listing);
                    return Removal.ofReplica(
                            spellings.hasReplica(service, claims.get(0), InstanceMatch.KEY),
                            () -> remove(caller, service, claims, level));
                });
    }

    private CompletableFuture<Removal> remove(
            Caller caller, ServiceName service, List<ClaimKey> claims, Ack.Level level) {
        var command = new DeregisterInstances(service, claims);
        return Removal.of(service, ack -> commands.executeIfAuthorized(caller, command, Ack.at(level, ack)))
                .thenApply(
                        removal -> level != Ack.Level.LOCAL && removal.outcome().isApplied()
                                ? removal
                                : removal.withoutSubscribers());
    }

    private CompletableFuture<HeartbeatResponse> heartbeat(
            HeartbeatRequest request, Caller caller, ServiceName service) {
        commands.authorize(caller, RecordHeartbeat.class, service);
        InstanceKey sent = decoder.instanceKey(request.getInstance());
        ClaimKey claim = claims(
                        service, sent, caller, each -> registry.instanceNames().listed(service, each, caller.from()))
                .get(0);
        InstanceKey key = claim.key();
        if (!AddressClients.mayRenew(clients, claim, caller.authenticatedName())) {
            throw RegistryException.notFound(
                    key + " of " + service + " was registered by another user, register again");
        }
        var command = new RecordHeartbeat(service, claim, () -> client(service, key, caller));
        return execute(caller, command, Ack.Level.DEFAULT)
                .whenComplete((outcome, failure) -> {
                    if (failure instanceof RegistryException refusal
                            && refusal.code() == RegistryException.Code.NOT_FOUND) {
                        registry.lists().states().onUnknownLease(service, key);
                    }
                })
                .thenApply(outcome -> HeartbeatResponse.newBuilder()
                        .setHeartbeatIntervalMs(outcome.result().intervalMs())
                        .build());
    }

    private ServiceSummary getService(GetServiceRequest request, Caller caller) {
        ServiceName service = decoder.service(request.getService());
        access.authorize(caller, Role.READ, service, "GetService");
        if (!registry.inheritance().exists(service)) {
            throw RegistryException.notFound("service " + service + " does not exist");
        }
        long ofSilentSites = registry.snapshot(service).all().instances().stream()
                .filter(each -> each.isHealthy() && each.weight() > 0 && isOfSilentSite.test(each))
                .count();
        return ServiceSummaries.of(registry, service).toBuilder()
                .setSilentSiteInstances((int) ofSilentSites)
                .build();
    }

    private CompletableFuture<ListServicesResponse> listServices(ListServicesRequest request, Caller caller) {
        int size = PageSize.of(request.getPageSize());
        ServiceQuery query = ServiceQuery.of(request, decoder);
        Predicate<ServiceName> readable = access.readable(caller);
        return query.page(registry, fanouts.here().loop(), size, readable)
                .thenApply(page -> ListServicesResponse.newBuilder()
                        .setNextPageToken(page.nextToken())
                        .addAllServices(Lists.transform(page.names(), name -> ServiceSummaries.of(registry, name)))
                        .build());
    }

    private Object listInstances(ListInstancesRequest request, Caller caller) {
        ServiceName service = decoder.service(request.getService());
        access.authorize(caller, Role.READ, service, "ListInstances");
        View view = decoder.view(request.getView());
        queries.overRoster().increment();
        CallerLists lists = registry.lists();
        ListState state = lists.states().current();
        ServiceSnapshot list = lists.query(service, view, () -> Text.host(caller.from()));
        return NativeEncoder.list(list, view, state, lists.removedFrom(list, view));
    }
}
