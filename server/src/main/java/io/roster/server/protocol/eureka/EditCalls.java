// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.security.principal.Role;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The requests that override an instance's status or update its metadata. As in Eureka, they change the registration
 * itself and end with it. An override of Roster would outlast a restart, and keep the next version of the application out
 * of traffic. Thread: any.
 */
final class EditCalls {

    private static final String UPDATE_METADATA = "Eureka.UpdateMetadata";

    private final Registry registry;
    private final AccessControl access;
    private final EurekaRegistrations registrations;

    EditCalls(Registry registry, AccessControl access, EurekaRegistrations registrations) {
        this.registry = registry;
        this.access = access;
        this.registrations = registrations;
    }

    void overrideStatus(Exchange exchange, String app, String id) {
        EurekaStatus status = status(exchange.parameters().required("value"));
        edit(exchange, app, id, "Eureka.OverrideStatus", List.of(status.name()), metadata -> {
            metadata.put(EurekaMetadata.OVERRIDDEN_STATUS, status.name());
            if (status == EurekaStatus.UP) {
                metadata.remove(EurekaMetadata.STATUS);
            }
        });
    }

    /**
     * Without a value, the instance has the status that it has reported. An override with UP has replaced that
     * one, so the client is made to register again at its next heartbeat, as in Eureka.
     */
    void removeOverride(Exchange exchange, String app, String id) {
        String value = exchange.parameters().find("value");
        EurekaStatus status = value == null ? null : status(value);
        edit(exchange, app, id, "Eureka.RemoveStatusOverride", List.of(), metadata -> {
            metadata.remove(EurekaMetadata.OVERRIDDEN_STATUS);
            if (status == null) {
                metadata.remove(EurekaMetadata.CHANGED_AT);
            } else {
                metadata.put(EurekaMetadata.STATUS, status.name());
                metadata.remove(EurekaMetadata.STATUS, EurekaStatus.UP.name());
            }
        });
    }

    void updateMetadata(Exchange exchange, String app, String id) {
        Map<String, String> entries = new TreeMap<>(exchange.parameters().values());
        entries.keySet().removeAll(EurekaProtocol.PATH_PARAMETERS);
        for (String key : entries.keySet()) {
            if (EurekaMetadata.isField(key)) {
                throw HttpError.invalid("The metadata key " + key + " is reserved. Choose another one.");
            }
        }
        registry.limits().metadata(entries);
        edit(exchange, app, id, UPDATE_METADATA, List.copyOf(entries.keySet()), metadata -> metadata.putAll(entries));
    }

    private static EurekaStatus status(String word) {
        EurekaStatus status = EurekaStatus.of(word);
        if (!status.name().equalsIgnoreCase(word)) {
            throw RegistryException.invalid("value", word, "UP, DOWN, STARTING, OUT_OF_SERVICE or UNKNOWN");
        }
        return status;
    }

    private void edit(
            Exchange exchange,
            String app,
            String id,
            String action,
            List<String> details,
            Consumer<Map<String, String>> change) {
        exchange.answerWhen(registrations.find(exchange, app, id, any -> true), found -> {
            if (found.isEmpty()) {
                throw HttpError.of(
                        404,
                        "No Eureka client has registered instance " + id
                                + ". For an instance of another protocol, use roster drain or roster override.");
            }
            found.forEach(each -> access.authorize(exchange.caller(), Role.WRITE, each.service(), action));
            exchange.answerWhen(
                    Futures.all(found.stream()
                                    .map(each -> edited(each, !action.equals(UPDATE_METADATA), change))
                                    .toList())
                            .thenCompose(edits -> Futures.all(edits.stream()
                                    .map(each -> store(exchange, each, action, details))
                                    .toList())),
                    stored -> exchange.empty(200));
        });
    }

    private CompletableFuture<Outcome<@Nullable Void>> store(
            Exchange exchange, Edit edit, String action, List<String> details) {
        List<String> named = Stream.concat(Stream.of(edit.instance().key().toString()), details.stream())
                .toList();
        return registrations
                .store(exchange, edit.service(), edit.instance())
                .whenComplete((stored, failure) -> access.audit()
                        .operated(
                                exchange.caller(),
                                action,
                                edit.service().toString(),
                                named,
                                AuditLog.outcome(failure)));
    }

    private record Edit(ServiceName service, Instance instance) {}

    /** Fails if an operator's override or drain would keep a new status from taking effect. */
    private CompletableFuture<Edit> edited(
            Registration registration, boolean isAboutStatus, Consumer<Map<String, String>> change) {
        Instance present = registration.instance();
        Map<String, String> metadata = new HashMap<>(present.metadata());
        change.accept(metadata);
        Instance wanted = EurekaMetadata.instance(registry.limits(), present.key(), metadata);
        // The copy keeps the address that the client has sent, if a rule has replaced it.
        Instance edited =
                present.withMetadata(metadata).withEnabled(wanted.isEnabled()).withHealthy(wanted.isHealthy());
        return registry.claimsAt(
                        registration.service(),
                        present.key().ip(),
                        present.key().port())
                .thenApply(claims -> {
                    boolean isOverruled = claims.stream()
                            .anyMatch(each -> InstanceFacts.effective(edited, false, each.override(), each.drains())
                                            .takesCalls()
                                    != edited.takesCalls());
                    if (isOverruled && isAboutStatus) {
                        throw RegistryException.aborted(
                                "The status was not changed, because a drain or an override decides whether "
                                        + present.key() + " gets calls. See roster explain.");
                    }
                    return new Edit(registration.service(), edited);
                });
    }
}
