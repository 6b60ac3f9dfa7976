// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.naming;

import static io.roster.server.protocol.nacos.http.call.NacosCalls.object;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.roster.server.admin.drain.Deregistrations;
import io.roster.server.admin.drain.Removal;
import io.roster.server.admin.services.OverrideOperations;
import io.roster.server.admin.services.OverrideRequest;
import io.roster.server.client.Client;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.ClientManager;
import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.DurableCommand.DeregisterPersistentInstances;
import io.roster.server.core.command.DurableCommand.RegisterPersistentInstances;
import io.roster.server.core.command.DurableCommand.SetOverride;
import io.roster.server.core.command.EphemeralCommand.DeregisterAll;
import io.roster.server.core.command.EphemeralCommand.DeregisterInstances;
import io.roster.server.core.command.EphemeralCommand.ReplaceInstances;
import io.roster.server.core.command.InstanceMatch;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Lease;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.AddressClients;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.RegisteredSpellings;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.http.call.ErrorCode;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.protocol.nacos.http.call.NacosApi;
import io.roster.server.protocol.nacos.http.call.NacosCalls;
import io.roster.server.protocol.nacos.http.call.NacosError;
import io.roster.server.protocol.nacos.model.GroupedName;
import io.roster.server.protocol.nacos.model.InstanceKinds;
import io.roster.server.protocol.nacos.model.NacosHost;
import io.roster.server.security.AuthorizedRegistry;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.Parameters;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Requests for one instance: registration by its application, and its overrides. Thread: any. */
final class InstanceCalls {

    private final Registry registry;
    private final AuthorizedRegistry commands;
    private final ClientManager clients;
    private final RegisteredSpellings spellings;
    private final Deregistrations deregistrations;
    private final FormReader reader;
    private final InstanceKinds kinds;
    private final InstanceSearch search;
    private final WrittenBackValues writtenBack;
    private final WriterUpdates writers;
    private final OverrideOperations overrides;

    InstanceCalls(
            Registry registry,
            AuthorizedRegistry commands,
            ClientManager clients,
            RegisteredSpellings spellings,
            Deregistrations deregistrations,
            FormReader reader,
            InstanceKinds kinds,
            InstanceSearch search,
            WrittenBackValues writtenBack) {
        this.registry = registry;
        this.commands = commands;
        this.clients = clients;
        this.spellings = spellings;
        this.deregistrations = deregistrations;
        this.reader = reader;
        this.kinds = kinds;
        this.search = search;
        this.writtenBack = writtenBack;
        this.writers = new WriterUpdates(registry, commands, writtenBack.drains());
        this.overrides = new OverrideOperations(registry, commands, writtenBack.drains());
    }

    void register(Exchange exchange, ServiceName service) {
        Instance instance = reader.instance(exchange.parameters());
        if (instance.isPersistent()) {
            kinds.check(service, true);
            writtenBack.withMeant(
                    exchange,
                    service,
                    instance,
                    meant -> NacosCalls.execute(
                            commands,
                            exchange,
                            new RegisterPersistentInstances(service, List.of(meant), InstanceMatch.ADDRESS)));
        } else {
            register(exchange, service, instance, () -> exchange.data("ok"));
        }
    }

    /**
     * Registers an instance on behalf of its own address, with a new lease. It replaces the instance that the address has
     * in this service, so that another cluster moves the instance.
     */
    void register(Exchange exchange, ServiceName service, Instance given, Runnable done) {
        Instance instance = registry.instanceNames().listed(service, given, exchange.from());
        kinds.check(service, false);
        Client client = client(exchange, service, instance.key());
        commands.executeIfAuthorized(
                exchange.caller(),
                new ReplaceInstances(service, client, List.of(instance), new Lease(registry.nowMs())),
                exchange.whenApplied(outcome -> done.run()));
    }

    /** The client of an instance's address, created if it does not exist. */
    Client client(Exchange exchange, ServiceName service, InstanceKey key) {
        return AddressClients.of(
                clients,
                registry.instanceNames().leased(service, key, exchange.from()),
                clientInfo(exchange, exchange.from()),
                registry.nowMs());
    }

    /**
     * The description of the client that has sent a request, for operators.
     *
     * @param address the address to show, {@code ip:port}
     */
    static ClientInfo clientInfo(Exchange exchange, String address) {
        return new ClientInfo(
                "http",
                address,
                exchange.caller().authenticatedName(),
                exchange.parameters().text("app", ""),
                exchange.agent(),
                Map.of(),
                System.currentTimeMillis());
    }

    /** Removes the instance that an address has registered for itself, whatever its cluster. */
    void deregister(Exchange exchange, ServiceName service) {
        boolean isEphemeral = exchange.parameters().flag("ephemeral", true);
        InstanceKey sent = reader.key(exchange.parameters());
        InstanceKey key = search.meant(exchange, service, sent);
        if (!isEphemeral) {
            List<InstanceKey> keys = spellings.persistent(service, List.of(key), InstanceMatch.ADDRESS);
            Ack<@Nullable Void> answer = exchange.whenDone(outcome -> answer(exchange, service, key, outcome));
            commands.executeIfAuthorized(
                    exchange.caller(),
                    new DeregisterPersistentInstances(service, keys, InstanceMatch.ADDRESS),
                    deregistrations.confirming(exchange.caller(), service, answer));
            return;
        }
        exchange.answerWhen(
                deregistrations.complete(
                        exchange.caller(),
                        remove(exchange, service, leases(exchange, service, sent)),
                        () -> removeReplica(exchange, service, leases(exchange, service, sent))),
                result -> {
                    List<ClaimKey> claims = leases(exchange, service, sent);
                    if (result.outcome().isRefusedWith(RegistryException.Code.NOT_FOUND)
                            && spellings.find(service, claims.get(0), InstanceMatch.ADDRESS) != null) {
                        answerAfterArrival(exchange, service, claims);
                    } else {
                        answer(exchange, service, key, result.outcome());
                    }
                });
    }

    /** A lease has arrived during the wait. A slow member's replica is removed, and a later registration here stays. */
    private void answerAfterArrival(Exchange exchange, ServiceName service, List<ClaimKey> claims) {
        exchange.answerWhen(removeReplica(exchange, service, claims), removal -> {
            Futures.rethrow(removal.isNotFound() ? null : removal.outcome().refusal());
            exchange.data("ok");
        });
    }

    private List<ClaimKey> leases(Exchange exchange, ServiceName service, InstanceKey sent) {
        return spellings.leased(
                service, sent, InstanceMatch.ADDRESS, exchange.from(), each -> search.meant(exchange, service, each));
    }

    private CompletableFuture<Removal> remove(Exchange exchange, ServiceName service, List<ClaimKey> claims) {
        ClaimKey first = claims.get(0);
        Client client = clients.find(first.clientId());
        RegistryCommand<@Nullable Void> command = claims.size() > 1 || client == null
                ? new DeregisterInstances(service, claims)
                : new DeregisterAll(service, client, first.key());
        // Only a repeated request, whose address is still known, waits for the subscribers although it removes nothing.
        return Removal.of(service, ack -> commands.executeIfAuthorized(exchange.caller(), command, ack))
                .thenApply(removal ->
                        client != null || removal.outcome().isApplied() ? removal : removal.withoutSubscribers());
    }

    private CompletableFuture<Removal> removeReplica(Exchange exchange, ServiceName service, List<ClaimKey> claims) {
        return Removal.ofReplica(
                spellings.hasReplica(service, claims.get(0), InstanceMatch.ADDRESS),
                () -> remove(exchange, service, claims));
    }

    private void answer(Exchange exchange, ServiceName service, InstanceKey key, Outcome<@Nullable Void> outcome) {
        if (outcome.isRefusedWith(RegistryException.Code.NOT_FOUND)) {
            answerWithoutRemoval(exchange, service, key);
        } else {
            Futures.rethrow(outcome.refusal());
            exchange.data("ok");
        }
    }

    /**
     * Answers when nothing was removed. An instance that does not exist is no error, as with Nacos: a program may
     * deregister twice. An instance that stays is one: clients on other protocols own theirs.
     */
    private void answerWithoutRemoval(Exchange exchange, ServiceName service, InstanceKey key) {
        exchange.answerWhen(registry.claimsAt(service, key.ip(), key.port()), claims -> {
            ClaimView found = InstanceSearch.find(claims, key, false);
            if (found == null) {
                // Consumers may still keep it from before a restart.
                registry.lists().states().removed().add(registry.snapshot(service), key);
                exchange.data("ok");
                return;
            }
            throw NacosError.notFound(InstanceSearch.text(service, key)
                    + (found.registration().instance().isPersistent()
                            ? " is persistent; deregister it with ephemeral=false"
                            : " was registered over gRPC; only its client can deregister it"));
        });
    }

    /**
     * Overrides all values of an instance: absent ones become the default, unless the instance is drained. As with
     * Nacos, the instance need not be registered yet.
     */
    void replace(Exchange exchange, ServiceName service) {
        Instance instance = reader.instance(exchange.parameters());
        if (!registry.inheritance().exists(service)) {
            throw NacosError.badRequest(
                    ErrorCode.INSTANCE,
                    "service not found, namespace: " + service.namespace() + ", service: " + GroupedName.of(service)
                            + "; " + InstanceSearch.text(service, instance.key()) + " is not registered");
        }
        InstanceOverride all = new InstanceOverride(instance.isEnabled(), instance.weight(), instance.metadata());
        boolean hasCluster = reader.hasCluster(exchange.parameters());
        InstanceKey key = search.meantByOperator(exchange, service, instance.key());
        exchange.answerWhen(
                registry.inheritance().claims(service, each -> registry.claimsAt(each, key.ip(), key.port())),
                claims -> {
                    ClaimView found = InstanceSearch.find(claims, key, hasCluster);
                    InstanceKey listed = found == null ? key : found.effective().key();
                    boolean isDrained =
                            !writtenBack.drainsOf(service, listed, found).isEmpty();
                    InstanceOverride given = isDrained ? namedValues(exchange.parameters()) : all;
                    override(exchange, new SetOverride(service, listed, given, SetOverride.Condition.ALWAYS), found);
                });
    }

    /** Overrides the given values of an instance. */
    void patch(Exchange exchange, ServiceName service) {
        InstanceOverride patch = namedValues(exchange.parameters());
        search.find(exchange, service, found -> {
            InstanceKey key = found.effective().key();
            override(exchange, new SetOverride(service, key, patch, SetOverride.Condition.INSTANCE_REGISTERED), found);
        });
    }

    private InstanceOverride namedValues(Parameters parameters) {
        boolean hasEnabled = parameters.has("enabled") || parameters.has("enable");
        return new InstanceOverride(
                hasEnabled ? (Boolean) parameters.flag("enabled", "enable", true) : null,
                reader.weight(parameters),
                reader.metadata(parameters));
    }

    private void override(Exchange exchange, SetOverride given, @Nullable ClaimView found) {
        if (writers.isWriter(exchange, given.service())) {
            writers.update(exchange, given, found);
            return;
        }
        InstanceOverride meant = writtenBack.meant(exchange, given.service(), given.key(), found, given.patch());
        SetOverride command = new SetOverride(given.service(), given.key(), meant, given.condition());
        exchange.answerWhenDone(overrides.set(exchange.caller(), OverrideRequest.of(command)), failure -> {
            if (failure instanceof RegistryException refusal && refusal.code() == RegistryException.Code.NOT_FOUND) {
                throw InstanceSearch.notRegistered(command.service(), command.key(), true);
            }
            Futures.rethrow(failure);
            exchange.data("ok");
        });
    }

    /** One instance, disabled or not. */
    void get(Exchange exchange, ServiceName service) {
        search.find(
                exchange,
                service,
                found -> exchange.data(detail(exchange.api() == NacosApi.VERSION_1, service, found.effective())));
    }

    private static ObjectNode detail(boolean isVersion1, ServiceName service, Instance instance) {
        InstanceKey key = instance.key();
        ObjectNode detail = object().put(isVersion1 ? "service" : "serviceName", GroupedName.of(service))
                .put("ip", key.ip())
                .put("port", key.port())
                .put("clusterName", key.cluster())
                .put("weight", instance.weight())
                .put("healthy", instance.isHealthy())
                .put("enabled", instance.isEnabled());
        if (!isVersion1) {
            detail.put("ephemeral", !instance.isPersistent());
        }
        return detail.put("instanceId", NacosHost.id(service, key)).putPOJO("metadata", instance.metadata());
    }
}
