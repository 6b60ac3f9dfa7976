// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.collect.Maps;
import io.roster.server.core.model.AddressRules;
import io.roster.server.core.model.EurekaFields;
import io.roster.server.core.model.EurekaMetadata;
import io.roster.server.core.model.EurekaState;
import io.roster.server.core.model.EurekaStatus;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpError;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The requests that override an instance's status or update its metadata. As in Eureka, they change the registration
 * itself and end with it. An override of Roster would outlast a restart, and keep the next version of the application out
 * of traffic. Thread: any.
 */
record EditCalls(Registry registry, AccessControl access, EurekaRegistrations registrations) {

    void overrideStatus(Exchange exchange, String app, String id) {
        EurekaStatus status = status(exchange.parameters().required("value"));
        long atMs = LeaseCalls.changedAtMs(exchange);
        edit(
                exchange,
                app,
                id,
                "Eureka.OverrideStatus",
                List.of(status.name()),
                each -> withState(each, state -> state.withOverride(status, atMs)));
    }

    void removeOverride(Exchange exchange, String app, String id) {
        String value = exchange.parameters().find("value");
        EurekaStatus status = value == null ? null : status(value);
        long atMs = LeaseCalls.changedAtMs(exchange);
        edit(
                exchange,
                app,
                id,
                "Eureka.RemoveStatusOverride",
                List.of(),
                each -> withState(each, state -> state.withoutOverride(status, atMs)));
    }

    void updateMetadata(Exchange exchange, String app, String id) {
        Map<String, String> entries = new TreeMap<>(exchange.parameters().values());
        entries.keySet().removeAll(EurekaProtocol.PATH_PARAMETERS);
        for (String key : entries.keySet()) {
            if (key.equals("accessToken")) {
                throw HttpError.invalid(
                        "The parameter accessToken would be stored as metadata. Send the token as the password instead.");
            } else if (EurekaMetadata.isField(key)) {
                throw HttpError.invalid("The metadata key " + key + " is reserved. Choose another one.");
            }
        }
        registry.limits().metadata(entries);
        edit(
                exchange,
                app,
                id,
                "Eureka.UpdateMetadata",
                List.copyOf(entries.keySet()),
                each -> CompletableFuture.completedFuture(withMetadata(each, entries)));
    }

    private static EurekaStatus status(String word) {
        EurekaStatus status = EurekaStatus.of(word);
        if (!status.name().equalsIgnoreCase(word)) {
            throw RegistryException.invalid("value", word, "UP, DOWN, STARTING, OUT_OF_SERVICE or UNKNOWN");
        }
        return status;
    }

    /** Stores a change when it is known to be valid in all services of the instance. */
    private void edit(
            Exchange exchange,
            String app,
            String id,
            String action,
            List<String> details,
            Function<Registration, CompletableFuture<Edit>> change) {
        Supplier<CompletableFuture<List<InstanceKey>>> storeAll = () -> {
            List<Registration> found = EurekaRegistrations.latest(registrations.find(exchange, app, id));
            return Futures.all(found.stream().map(change).toList())
                    .thenCompose(edits -> Futures.all(edits.stream()
                            .map(each -> store(exchange, each, action, details))
                            .toList()));
        };
        exchange.answerWhen(
                registrations.inTurn(exchange, app, id, List.of(), storeAll), stored -> exchange.empty(200));
    }

    private CompletableFuture<InstanceKey> store(Exchange exchange, Edit edit, String action, List<String> details) {
        List<String> named = Stream.concat(Stream.of(edit.instance().key().toString()), details.stream())
                .toList();
        return registrations
                .store(exchange, edit.service(), edit.instance(), edit.fields())
                .whenComplete((stored, failure) -> access.audit()
                        .operated(
                                exchange.caller(),
                                action,
                                edit.service().toString(),
                                named,
                                AuditLog.outcome(failure)));
    }

    /** Fails if an operator's override or drain would keep the status from taking effect. */
    private CompletableFuture<Edit> withState(Registration registration, UnaryOperator<EurekaState> change) {
        EurekaFields present = EurekaRegistrations.fields(registration);
        EurekaFields fields = present.with(change.apply(present.state()));
        Instance edited = EurekaMetadata.write(registration.instance(), fields);
        return registry.claimsAt(
                        registration.service(), edited.key().ip(), edited.key().port())
                .thenApply(claims -> {
                    boolean isOverruled = claims.stream()
                            .anyMatch(each -> InstanceFacts.effective(edited, false, each.override(), each.drains())
                                            .takesCalls()
                                    != edited.takesCalls());
                    if (isOverruled) {
                        throw RegistryException.aborted(
                                "The status was not changed, because a drain or an override decides whether "
                                        + edited.key() + " gets calls. See roster explain.");
                    }
                    return new Edit(registration.service(), edited, fields);
                });
    }

    private Edit withMetadata(Registration registration, Map<String, String> entries) {
        EurekaFields fields = EurekaRegistrations.fields(registration).withOwnKeys(entries.keySet());
        Map<String, String> metadata = EurekaMetadata.withoutFields(registration.instance());
        metadata.putAll(entries);
        registry.limits()
                .metadata(Maps.filterKeys(metadata, key -> !fields.addedKeys().contains(key)));
        Instance edited = registration.instance().withMetadata(metadata);
        registry.limits().checkRules(AddressRules.registered(edited));
        return new Edit(registration.service(), edited, fields);
    }

    private record Edit(ServiceName service, Instance instance, EurekaFields fields) {}
}
