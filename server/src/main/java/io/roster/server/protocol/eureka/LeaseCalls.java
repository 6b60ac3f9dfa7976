// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.primitives.Longs;
import io.roster.server.admin.drain.Deregistrations;
import io.roster.server.admin.drain.Removal;
import io.roster.server.cluster.member.HttpRedirects;
import io.roster.server.core.model.EurekaFields;
import io.roster.server.core.model.EurekaState;
import io.roster.server.core.model.EurekaStatus;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.Outcome;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Role;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpError;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The requests with which an application registers its instance, renews its lease and cancels it. Thread: any. */
record LeaseCalls(
        Registry registry,
        AccessControl access,
        RegistrationDecoder decoder,
        EurekaRegistrations registrations,
        AddressConflicts conflicts,
        Deregistrations deregistrations,
        HttpRedirects redirects,
        long startedAtMs) {

    /** The time of the client's latest change in a request, or 0. */
    static long changedAtMs(Exchange exchange) {
        return Objects.requireNonNullElse(Longs.tryParse(exchange.parameters().text("lastDirtyTimestamp", "")), 0L);
    }

    void register(Exchange exchange, String app) {
        JsonNode body = RegistrationParser.parse(exchange);
        EurekaFields.Services services = decoder.services(app, body);
        exchange.about(decoder.service(services.names().get(0)));
        services.names()
                .forEach(name ->
                        access.authorize(exchange.caller(), Role.WRITE, decoder.service(name), exchange.action()));
        Instance sent =
                decoder.instance(app, services, body, registry.histories().wallClockMs());
        EurekaFields fields = Objects.requireNonNull(sent.eureka());
        exchange.answerWhen(
                registrations.inTurn(
                        exchange, app, fields.id(), List.of(sent.key()), () -> replace(exchange, sent, fields)),
                done -> exchange.empty(204));
    }

    /**
     * Status 404 makes the client register again. It also gets that if this server has missed its latest change, as after a
     * crash. A registration that is older than the heartbeat is never renewed, so one at a former address expires.
     */
    void renew(Exchange exchange, String app, String id) {
        long changedAtMs = changedAtMs(exchange);
        // A new client may also send a heartbeat before it registers, but it is not older than the server.
        if (registry.lists().states().isFirstStart()
                && changedAtMs < startedAtMs
                && registrations.permitted(exchange, Role.READ, app, id).isEmpty()
                && registrations.permitted(exchange, Role.WRITE, app, id).isEmpty()) {
            registry.lists().states().onReturningClient();
        }
        List<Registration> found = EurekaRegistrations.latest(registrations.find(exchange, app, id));
        if (found.stream()
                .anyMatch(each -> EurekaRegistrations.fields(each).state().changedAtMs() < changedAtMs)) {
            throw registerAgain(id);
        }
        exchange.answerWhen(
                Futures.all(found.stream()
                        .map(each -> registrations.renew(exchange, each))
                        .toList()),
                renewed -> {
                    if (needsRegistration(found) || hasOtherStatus(found.get(0), exchange)) {
                        throw registerAgain(id);
                    }
                    int periodSeconds =
                            EurekaRegistrations.fields(found.get(0)).lease().renewalS();
                    redirects.onRequest(List.of(app, id), TimeUnit.SECONDS.toMillis(periodSeconds));
                    // Spring's client takes any body for a failure.
                    exchange.empty(200);
                });
    }

    /** Responds when the subscribers of other protocols have the new list, as every deregistration does. */
    void cancel(Exchange exchange, String app, String id) {
        exchange.answerWhen(
                deregistrations.complete(
                        exchange.caller(), remove(exchange, app, id), () -> removeReplicas(exchange, app, id)),
                result -> {
                    Futures.rethrow(result.outcome().refusal());
                    exchange.empty(200);
                });
    }

    private CompletableFuture<Removal> removeReplicas(Exchange exchange, String app, String id) {
        List<Registration> found = registrations.permitted(exchange, Role.WRITE, app, id);
        boolean hasOnlyReplicas = !found.isEmpty() && found.stream().allMatch(Registration::isRemote);
        return Removal.ofReplica(CompletableFuture.completedFuture(hasOnlyReplicas), () -> remove(exchange, app, id));
    }

    private CompletableFuture<Removal> remove(Exchange exchange, String app, String id) {
        return registrations.inTurn(exchange, app, id, List.of(), () -> {
            List<Registration> found = registrations.findIfAny(exchange, app, id);
            if (found.isEmpty()) {
                return Removal.notFound(EurekaRegistrations.notRegistered(id));
            }
            List<ServiceName> services =
                    found.stream().map(Registration::service).toList();
            return registrations
                    .remove(exchange, found)
                    .thenApply(removed -> new Removal(Outcome.<@Nullable Void>applied(0, null), services));
        });
    }

    /**
     * An ID names one instance. So a status override outlasts a new registration, and the instance leaves its former address
     * and names. If one service rejects it, it leaves those that it has just joined.
     */
    private CompletableFuture<List<Registration>> replace(Exchange exchange, Instance sent, EurekaFields given) {
        List<Registration> former = registrations.permitted(exchange, Role.WRITE, given.app(), given.id());
        EurekaFields fields = former.isEmpty()
                ? given
                : given.with(given.state()
                        .replacing(EurekaRegistrations.fields(former.get(0)).state()));

        return Futures.all(fields.services().names().stream()
                        .map(decoder::service)
                        .map(service -> conflicts
                                .store(exchange, service, sent, fields, former)
                                .thenApply(key -> new Place(service, key)))
                        .toList())
                .exceptionallyCompose(failure -> keepOnly(
                                exchange, fields, former.stream().map(Place::of).toList())
                        .thenCompose(undone -> CompletableFuture.failedFuture(failure)))
                .thenCompose(places -> keepOnly(exchange, fields, places));
    }

    private CompletableFuture<List<Registration>> keepOnly(Exchange exchange, EurekaFields fields, List<Place> places) {
        return registrations.remove(
                exchange,
                registrations.permitted(exchange, Role.WRITE, fields.app(), fields.id()).stream()
                        .filter(each -> !places.contains(Place.of(each)))
                        .toList());
    }

    /**
     * As in Eureka, an unknown status needs a new registration. So does an instance that is missing in one of its services,
     * and one with several names that was restored from a saved state of version 4, which lacks the VIP address.
     */
    private static boolean needsRegistration(List<Registration> found) {
        EurekaFields fields = EurekaRegistrations.fields(found.get(0));
        return fields.state().needsRegistration()
                || fields.state().status() == EurekaStatus.UNKNOWN
                || found.size() != Math.max(1, fields.services().names().size());
    }

    /**
     * Two changes within a millisecond have the same timestamp, and their registrations may arrive in either order. The
     * removal of an override may also leave a status that the client has not reported, as Spinnaker's does.
     */
    private static boolean hasOtherStatus(Registration registration, Exchange heartbeat) {
        EurekaState state = EurekaRegistrations.fields(registration).state();
        String status = heartbeat.parameters().text("status", "");
        return !status.isEmpty()
                && state.override() == null
                && state.changedAtMs() == changedAtMs(heartbeat)
                && state.status() != EurekaStatus.of(status);
    }

    /** Whether the user of a request may renew this instance, and it is registered. */
    boolean exists(Exchange exchange, String app, String id) {
        return !registrations.permitted(exchange, Role.WRITE, app, id).isEmpty();
    }

    private static HttpError registerAgain(String id) {
        return HttpError.of(404, "Instance " + id + " must register again.");
    }

    private record Place(ServiceName service, InstanceKey key) {
        static Place of(Registration registration) {
            return new Place(registration.service(), registration.instance().key());
        }
    }
}
