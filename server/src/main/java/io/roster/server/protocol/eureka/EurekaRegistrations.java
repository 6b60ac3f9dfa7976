// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import io.roster.server.client.Client;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.ClientManager;
import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.EphemeralCommand.ReplaceInstances;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Lease;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.AddressClients;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Outcome;
import io.roster.server.security.AuthorizedRegistry;
import io.roster.server.security.principal.Role;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpError;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds and stores the registrations of Eureka's clients. Each belongs to its own address, like other instances with
 * heartbeats, but requests name only its application and its ID. The catalog has the address of each ID on every member.
 * Thread: any.
 */
final class EurekaRegistrations {

    private final Registry registry;
    private final AuthorizedRegistry commands;
    private final ClientManager clients;
    private final Catalogs catalogs;

    EurekaRegistrations(AuthorizedRegistry commands, ClientManager clients, Catalogs catalogs) {
        this.registry = commands.registry();
        this.commands = commands;
        this.clients = clients;
        this.catalogs = catalogs;
    }

    static HttpError notRegistered(String id) {
        return HttpError.of(404, "Instance " + id + " is not registered.");
    }

    static ClaimKey claim(Registration registration) {
        return new ClaimKey(registration.client().id(), registration.instance().key());
    }

    /** Whether a Eureka client has registered it under this application and ID. */
    static boolean isNamed(Registration registration, String app, String id) {
        Map<String, String> metadata = registration.instance().metadata();
        return id.equals(metadata.get(EurekaMetadata.ID))
                && app.equalsIgnoreCase(metadata.getOrDefault(
                        EurekaMetadata.APP, registration.service().name()))
                && registration.isLeased()
                && !MigrationMarks.isCopy(registration.instance());
    }

    /**
     * The present registrations of an instance, one for each of its services. Only an instance that the latest catalog
     * lacks must wait for a new one, so heartbeats do not.
     */
    CompletableFuture<List<Registration>> find(
            Exchange exchange, String app, String id, Predicate<Registration> isMeant) {
        Function<List<EurekaInstance>, List<Registration>> present = listed -> listed.stream()
                .flatMap(each -> at(exchange, each.service(), each.values().key(), app, id).stream())
                .filter(isMeant)
                .distinct()
                .toList();
        List<Registration> known = present.apply(catalogs.lastKnown(app, id));
        return known.isEmpty()
                ? catalogs.current().thenApply(catalog -> present.apply(catalog.withId(app, id)))
                : CompletableFuture.completedFuture(known);
    }

    /**
     * The registration of an instance at a listed address in one of its services, and those in its further services that
     * the user may write. The client of the address has them all, also before a catalog shows them.
     */
    List<Registration> at(Exchange exchange, ServiceName service, InstanceKey listed, String app, String id) {
        Client client = clients.find(registry.instanceNames()
                .leased(service, listed, exchange.from())
                .clientId());
        if (client == null || !commands.access().readable(exchange.caller()).test(service)) {
            return List.of();
        }
        Predicate<ServiceName> writable = commands.access().permitted(exchange.caller(), Role.WRITE);
        List<Registration> found = client.registrations().stream()
                .map(Registration.class::cast)
                .filter(each ->
                        isNamed(each, app, id) && (each.service().equals(service) || writable.test(each.service())))
                .toList();
        return found.stream().anyMatch(each -> each.service().equals(service)) ? found : List.of();
    }

    /** Registers an instance at its listed address, with a new lease. */
    CompletableFuture<Outcome<@Nullable Void>> store(Exchange exchange, ServiceName service, Instance listed) {
        Client client = client(exchange, service, listed);
        return execute(exchange, new ReplaceInstances(service, client, List.of(listed), new Lease(registry.nowMs())));
    }

    /** The client of an instance's address on this server, created if it does not exist. */
    Client client(Exchange exchange, ServiceName service, Instance listed) {
        String app = listed.metadata().getOrDefault(EurekaMetadata.APP, service.name());
        ClientInfo info = new ClientInfo(
                EurekaProtocol.NAME,
                exchange.from(),
                exchange.caller().authenticatedName(),
                app.equalsIgnoreCase(service.name()) ? service.name() : app.toLowerCase(Locale.ROOT),
                exchange.agent(),
                Map.of(),
                System.currentTimeMillis());
        ClaimKey claim = registry.instanceNames().leased(service, listed.key(), exchange.from());
        return AddressClients.of(clients, claim, info, registry.nowMs());
    }

    <T extends @Nullable Object> CompletableFuture<Outcome<T>> execute(Exchange exchange, RegistryCommand<T> command) {
        return commands.execute(exchange.caller(), command);
    }
}
