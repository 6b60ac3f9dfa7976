// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import io.roster.server.client.Client;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.ClientManager;
import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.EphemeralCommand.DeregisterInstances;
import io.roster.server.core.command.EphemeralCommand.RecordHeartbeat;
import io.roster.server.core.command.EphemeralCommand.ReplaceInstances;
import io.roster.server.core.model.EurekaFields;
import io.roster.server.core.model.EurekaMetadata;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Lease;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.AddressClients;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AuthorizedRegistry;
import io.roster.server.security.principal.Role;
import io.roster.server.transport.http.Exchange;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Finds, stores and removes the registrations of Eureka's clients. An instance has one in each of its services. Each belongs
 * to its own address, like other instances with heartbeats. Thread: any.
 */
final class EurekaRegistrations {

    private final Registry registry;
    private final AuthorizedRegistry commands;
    private final ClientManager clients;
    private final String namespace;
    private final Turns turns = new Turns();

    EurekaRegistrations(AuthorizedRegistry commands, ClientManager clients, String namespace) {
        this.registry = commands.registry();
        this.commands = commands;
        this.clients = clients;
        this.namespace = namespace;
    }

    static RegistryException notRegistered(String id) {
        return RegistryException.notFound("No Eureka client has registered instance " + id + '.');
    }

    static EurekaFields fields(Registration registration) {
        return Objects.requireNonNull(registration.instance().eureka());
    }

    /** Of the registrations of an instance, the newest first, those of its latest version: one for each service. */
    static List<Registration> latest(List<Registration> all) {
        if (all.size() == 1) {
            return all;
        }
        EurekaFields newest = fields(all.get(0));
        Set<ServiceName> seen = new HashSet<>();
        return all.stream()
                .filter(each -> newest.isPartial()
                        || newest.services().names().contains(each.service().name()))
                .filter(each -> seen.add(each.service()))
                .toList();
    }

    /** Runs a change of an instance after the earlier ones of the same instance, or of one of these addresses. */
    <T> CompletableFuture<T> inTurn(
            Exchange exchange,
            String app,
            String id,
            List<InstanceKey> addresses,
            Supplier<CompletableFuture<T>> change) {
        Set<String> subjects = new HashSet<>(Set.of(EurekaNames.folded(app) + '/' + id));
        addresses.forEach(each -> subjects.add(each.toString()));
        return turns.run(subjects, exchange::continueLater, change);
    }

    /** The registrations of an instance in the services on which the user has a role, the newest first. */
    List<Registration> permitted(Exchange exchange, Role role, String app, String id) {
        Predicate<ServiceName> isPermitted = commands.access().permitted(exchange.caller(), role);
        return registry.eurekaIds().find(app, id).stream()
                .filter(each -> each.service().namespace().equals(namespace)
                        && each.service().group().equals(ServiceName.DEFAULT_GROUP)
                        && isPermitted.test(each.service()))
                .toList();
    }

    /** The registrations of an instance that the user wants to change, which needs {@code write} on all its services. */
    List<Registration> find(Exchange exchange, String app, String id) {
        List<Registration> found = findIfAny(exchange, app, id);
        if (found.isEmpty()) {
            throw notRegistered(id);
        }
        return found;
    }

    /** The same, but empty if the instance is not registered. */
    List<Registration> findIfAny(Exchange exchange, String app, String id) {
        List<Registration> writable = permitted(exchange, Role.WRITE, app, id);
        List<Registration> found = writable.isEmpty() ? permitted(exchange, Role.READ, app, id) : writable;
        if (found.isEmpty()) {
            return found;
        }
        EurekaFields newest = fields(found.get(0));
        for (String name : newest.isPartial()
                ? List.of(found.get(0).service().name())
                : newest.services().names()) {
            commands.access()
                    .authorize(
                            exchange.caller(),
                            Role.WRITE,
                            new ServiceName(namespace, ServiceName.DEFAULT_GROUP, name),
                            exchange.action());
        }
        return found;
    }

    /** Registers an instance at its listed address, with a new lease. */
    CompletableFuture<InstanceKey> store(Exchange exchange, ServiceName service, Instance listed, EurekaFields fields) {
        Client client = client(exchange, service, listed.key(), fields);
        List<Instance> written = List.of(EurekaMetadata.write(listed, fields));
        return commands.execute(
                        exchange.caller(), new ReplaceInstances(service, client, written, new Lease(registry.nowMs())))
                .thenApply(stored -> listed.key());
    }

    CompletableFuture<Outcome<HeartbeatLimits>> renew(Exchange exchange, Registration registration) {
        ServiceName service = registration.service();
        return commands.execute(
                exchange.caller(),
                new RecordHeartbeat(
                        service,
                        claim(registration),
                        () -> client(exchange, service, registration.instance().key(), fields(registration))));
    }

    CompletableFuture<List<Registration>> remove(Exchange exchange, List<Registration> all) {
        return Futures.all(all.stream().map(each -> remove(exchange, each)).toList());
    }

    /** A registration that has just expired needs no removal. */
    private CompletableFuture<Registration> remove(Exchange exchange, Registration registration) {
        var command = new DeregisterInstances(registration.service(), List.of(claim(registration)));
        return commands.execute(exchange.caller(), command).handle((removed, failure) -> {
            boolean isGone = failure != null
                    && Futures.cause(failure) instanceof RegistryException rejection
                    && rejection.code() == RegistryException.Code.NOT_FOUND;
            Futures.rethrow(isGone ? null : failure);
            return registration;
        });
    }

    private static ClaimKey claim(Registration registration) {
        return new ClaimKey(registration.client().id(), registration.instance().key());
    }

    /** The client of an instance's address on this server, created if it does not exist. */
    private Client client(Exchange exchange, ServiceName service, InstanceKey listed, EurekaFields fields) {
        boolean isOfService = fields.app().isEmpty() || fields.app().equalsIgnoreCase(service.name());
        ClientInfo info = new ClientInfo(
                EurekaProtocol.NAME,
                exchange.from(),
                exchange.caller().authenticatedName(),
                isOfService ? service.name() : fields.app().toLowerCase(Locale.ROOT),
                exchange.agent(),
                Map.of(),
                System.currentTimeMillis());
        ClaimKey claim = registry.instanceNames().leased(service, listed, exchange.from());
        return AddressClients.of(clients, claim, info, registry.nowMs());
    }
}
