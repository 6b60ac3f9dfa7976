// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.primitives.Longs;
import io.roster.server.admin.drain.Deregistrations;
import io.roster.server.client.Reconnects;
import io.roster.server.core.command.EphemeralCommand.DeregisterInstances;
import io.roster.server.core.command.EphemeralCommand.RecordHeartbeat;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Role;
import io.roster.server.transport.http.Exchange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The requests with which an application registers its instance, renews its lease and cancels it. Thread: any. */
final class LeaseCalls {

    private final Registry registry;
    private final AccessControl access;
    private final RegistrationDecoder decoder;
    private final EurekaRegistrations registrations;
    private final Deregistrations deregistrations;
    private final Reconnects reconnects;

    LeaseCalls(
            Registry registry,
            AccessControl access,
            RegistrationDecoder decoder,
            EurekaRegistrations registrations,
            Deregistrations deregistrations,
            Reconnects reconnects) {
        this.reconnects = reconnects;
        this.registry = registry;
        this.access = access;
        this.decoder = decoder;
        this.registrations = registrations;
        this.deregistrations = deregistrations;
    }

    void register(Exchange exchange, String app) {
        JsonNode fields = RegistrationParser.parse(exchange);
        List<ServiceName> services = decoder.services(app, fields);
        services.forEach(service -> access.authorize(exchange.caller(), Role.WRITE, service, exchange.action()));
        Instance sent = decoder.instance(app, services, fields);
        String id = Objects.requireNonNull(sent.metadata().get(EurekaMetadata.ID));
        List<CompletableFuture<Void>> stored = services.stream()
                .map(service -> registry.claims(service)
                        .thenCompose(claims -> replace(
                                exchange,
                                service,
                                sent,
                                claims.stream()
                                        .map(ClaimView::registration)
                                        .filter(each -> EurekaRegistrations.isNamed(each, app, id))
                                        .toList())))
                .toList();
        exchange.answerWhen(
                Futures.all(stored).thenCompose(applied -> leaveFormerNames(exchange, services, sent.key(), app, id)),
                done -> exchange.empty(204));
    }

    /** Heartbeats would otherwise keep the instance under a VIP address that it no longer has. */
    private CompletableFuture<Void> leaveFormerNames(
            Exchange exchange, List<ServiceName> services, InstanceKey sent, String app, String id) {
        InstanceKey listed = registry.instanceNames().listed(services.get(0), sent, exchange.from());
        return remove(
                exchange,
                registrations.at(exchange, services.get(0), listed, app, id).stream()
                        .filter(each -> !services.contains(each.service()))
                        .toList());
    }

    /**
     * An ID names one instance. So a status override outlasts a new registration, and an instance that returns at another
     * address leaves its former one.
     */
    private CompletableFuture<Void> replace(
            Exchange exchange, ServiceName service, Instance sent, List<Registration> former) {
        Map<String, String> metadata = new HashMap<>(sent.metadata());
        former.stream()
                .map(each -> each.instance().metadata().get(EurekaMetadata.OVERRIDDEN_STATUS))
                .filter(Objects::nonNull)
                .forEach(override -> metadata.put(EurekaMetadata.OVERRIDDEN_STATUS, override));
        Instance listed = registry.instanceNames()
                .listed(service, EurekaMetadata.instance(registry.limits(), sent.key(), metadata), exchange.from());
        return registrations
                .store(exchange, service, listed)
                .thenCompose(stored -> remove(
                        exchange,
                        former.stream()
                                .filter(each -> !each.instance().key().equals(listed.key()))
                                .toList()));
    }

    /**
     * Status 404 makes the client register again. It also gets that if this server has missed its latest change, as after a
     * crash. A registration that is older than the heartbeat is never renewed, so one at a former address expires.
     */
    void renew(Exchange exchange, String app, String id) {
        long changedAt =
                Objects.requireNonNullElse(Longs.tryParse(exchange.parameters().text("lastDirtyTimestamp", "")), 0L);
        Predicate<Registration> isLatest =
                each -> EurekaMetadata.number(each.instance().metadata(), EurekaMetadata.CHANGED_AT) >= changedAt;
        exchange.answerWhen(
                registrations
                        .find(exchange, app, id, isLatest)
                        .thenCompose(found -> Futures.all(found.stream()
                                .map(each -> heartbeat(exchange, each))
                                .toList())),
                outcomes -> {
                    if (outcomes.isEmpty()) {
                        throw EurekaRegistrations.notRegistered(id);
                    }
                    reconnects.redirectHeartbeat();
                    // Spring's client takes any body for a failure.
                    exchange.empty(200);
                });
    }

    private CompletableFuture<Outcome<HeartbeatLimits>> heartbeat(Exchange exchange, Registration registration) {
        ServiceName service = registration.service();
        return registrations.execute(
                exchange,
                new RecordHeartbeat(
                        service,
                        EurekaRegistrations.claim(registration),
                        () -> registrations.client(exchange, service, registration.instance())));
    }

    /** Responds when the subscribers of other protocols have the new list, as every deregistration does. */
    void cancel(Exchange exchange, String app, String id) {
        exchange.answerWhen(registrations.find(exchange, app, id, any -> true), found -> {
            if (found.isEmpty()) {
                throw EurekaRegistrations.notRegistered(id);
            }
            exchange.answerWhen(
                    remove(exchange, found)
                            .thenCompose(removed -> Futures.all(found.stream()
                                    .map(each -> deregistrations.await(each.service()))
                                    .toList())),
                    confirmed -> exchange.empty(200));
        });
    }

    private CompletableFuture<Void> remove(Exchange exchange, List<Registration> all) {
        return CompletableFuture.allOf(
                all.stream().map(each -> remove(exchange, each)).toArray(CompletableFuture<?>[]::new));
    }

    /** A registration that has just expired needs no removal. */
    private CompletableFuture<?> remove(Exchange exchange, Registration registration) {
        var command = new DeregisterInstances(registration.service(), List.of(EurekaRegistrations.claim(registration)));
        return registrations.execute(exchange, command).handle((removed, failure) -> {
            boolean isGone = failure != null
                    && Futures.cause(failure) instanceof RegistryException rejection
                    && rejection.code() == RegistryException.Code.NOT_FOUND;
            Futures.rethrow(isGone ? null : failure);
            return registration;
        });
    }
}
