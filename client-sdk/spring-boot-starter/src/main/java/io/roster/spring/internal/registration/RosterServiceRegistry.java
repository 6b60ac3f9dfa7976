// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.registration;

import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.ServiceName;
import io.roster.spring.internal.discovery.Instances;
import io.roster.spring.internal.setup.Responses;
import io.roster.spring.internal.setup.RosterProperties;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

/** Registers this application, or any other instance, on request. Thread: any that may wait. */
public final class RosterServiceRegistry implements ServiceRegistry<Registration> {

    private record Key(String service, String host, int port) {

        Key(Registration registration) {
            this(registration.getServiceId(), registration.getHost(), registration.getPort());
        }
    }

    private final RosterClient client;
    private final RosterProperties properties;
    private final OwnInstance own;

    /** The requests that have registered other instances than this application. */
    private final Map<Key, CompletableFuture<Void>> others = new ConcurrentHashMap<>();

    public RosterServiceRegistry(RosterClient client, RosterProperties properties, OwnInstance own) {
        this.client = client;
        this.properties = properties;
        this.own = own;
    }

    @Override
    public void register(Registration registration) {
        Responses.awaitOrContinue(add(registration), client);
    }

    @Override
    public void deregister(Registration registration) {
        Responses.awaitOrContinue(remove(registration), client);
    }

    /** Fails without the server's confirmation: a stop hook must not assume that the calls have ended. */
    @Override
    public void setStatus(Registration registration, String status) {
        Responses.awaitConfirmation(
                switch (status.toUpperCase(Locale.ROOT)) {
                    case "UP" -> add(registration);
                    case "DOWN", "OUT_OF_SERVICE" -> remove(registration);
                    default ->
                        throw new IllegalArgumentException(
                                "status: " + status + " (expected: UP, DOWN or OUT_OF_SERVICE)");
                });
    }

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Spring Cloud's signature.
    public <T> T getStatus(Registration registration) {
        return (T) (isRegistered(registration) ? "UP" : "DOWN");
    }

    /** The client is a bean of its own; closing it removes all instances. */
    @Override
    public void close() {}

    private CompletableFuture<Void> add(Registration registration) {
        if (registration instanceof RosterRegistration) {
            return own.setWanted(true);
        }
        CompletableFuture<Void> request = client.registerInstanceAsync(service(registration), instance(registration));
        others.put(new Key(registration), request);
        return request;
    }

    private CompletableFuture<Void> remove(Registration registration) {
        if (registration instanceof RosterRegistration) {
            return own.setWanted(false);
        }
        others.remove(new Key(registration));
        return client.deregisterInstanceAsync(service(registration), instance(registration));
    }

    private boolean isRegistered(Registration registration) {
        if (registration instanceof RosterRegistration) {
            return own.isRegistered();
        }
        CompletableFuture<Void> request = others.get(new Key(registration));
        return request != null && Responses.isPendingOrAccepted(request);
    }

    private ServiceName service(Registration registration) {
        return ServiceName.of(properties.group(), registration.getServiceId());
    }

    private Instance instance(Registration registration) {
        return Instance.builder(registration.getHost().replaceAll("[\\[\\]]", ""), registration.getPort())
                .cluster(properties.instance().cluster())
                .metadata(Objects.requireNonNullElse(registration.getMetadata(), Map.of()))
                .metadata(registration.isSecure() ? Map.of(Instances.SECURE, "true") : Map.of())
                .build();
    }
}
