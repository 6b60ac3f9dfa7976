// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.nacos;

import static io.roster.server.migration.nacos.NacosHttp.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Splitter;
import io.roster.server.config.ConfigKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.migration.source.ClientReader.Remote;
import io.roster.server.migration.source.ClientReader.Usage;
import io.roster.server.migration.source.SourceLoad;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.model.GroupedName;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Asks a Nacos what its clients listen and subscribe to. Used once; one thread adds the requests and reads the result. */
final class NacosUsage {
    /** Nacos samples the listeners of each address for 200 ms. Each thread takes requests until none is left. */
    private static final Purpose READING = new Purpose("migration-usage", "readers of what clients use", 16, 0);

    private static final long TIMEOUT_S = 20;
    private static final int MAX_NAMES = 200_000;

    private final NacosHttp http;
    private final NacosConfigs tenants;
    private final List<Runnable> requests = new ArrayList<>();
    private final Set<ConfigKey> configs = ConcurrentHashMap.newKeySet();
    private final Set<ServiceName> services = ConcurrentHashMap.newKeySet();
    private final AtomicReference<@Nullable String> unknown = new AtomicReference<>();

    @FunctionalInterface
    interface Request {
        void send() throws IOException;
    }

    NacosUsage(NacosHttp http, NacosConfigs tenants) {
        this.http = http;
        this.tenants = tenants;
    }

    /** Keeps the first reason. */
    void addUnknown(String reason) {
        unknown.compareAndSet(null, reason);
    }

    /** Asks now. Returns false if that fails, and the result is then incomplete. */
    boolean attempt(String subject, Request request) {
        try {
            request.send();
            return true;
        } catch (IOException | RuntimeException failure) {
            addUnknown(subject + " cannot be read: " + failure.getMessage());
            return false;
        }
    }

    void addListenersAt(String ip) {
        requests.add(() -> attempt("listeners", () -> readListenersAt(ip)));
    }

    /** Asks now. */
    Set<String> namespacesListenedAt(String ip) throws IOException {
        readListenersAt(ip);
        return configs.stream().map(ConfigKey::namespace).collect(Collectors.toSet());
    }

    private void readListenersAt(String ip) throws IOException {
        JsonNode answer = http.get(http.of("/v1/cs/listener", "/v3/admin/cs/listener"), "ip", ip, "all", true);
        // Nacos spells it so.
        JsonNode keys = answer.path(http.of("lisentersGroupkeyStatus", "listenersStatus"));
        if (!keys.isObject()) {
            throw RegistryException.precondition("the response has no list");
        }
        keys.fieldNames().forEachRemaining(this::addGroupKey);
    }

    private void addGroupKey(String text) {
        List<String> parts = Splitter.on('+')
                .splitToStream(text)
                .map(part -> part.replace("%2B", "+").replace("%25", "%"))
                .toList();
        if (parts.size() > 1) {
            String tenant = parts.size() > 2 ? parts.get(2) : "";
            ConfigKey key = new ConfigKey(NacosHttp.namespace(tenant), parts.get(1), parts.get(0));
            add(configs, key);
            tenants.onListener(key, tenant);
        }
    }

    /** From version 2.2. */
    void addSubscriptionsOf(Remote client) {
        requests.add(() -> attempt(
                "subscriptions",
                () -> NacosClients.rows(http, client, "subscribe")
                        .forEach(row -> add(services, NacosClients.service(row)))));
    }

    /** Before version 2.2. Nacos also lists the subscribers of services whose names contain this one. */
    void addSubscribersOf(ServiceName service) {
        requests.add(() -> attempt("subscribers", () -> {
            for (JsonNode row : http.pages(
                    "/v1/ns/service/subscribers",
                    "subscribers",
                    NacosRequests.parameters(http, service).toArray())) {
                if (!text(row, "agent").equals(SourceLoad.APP)) {
                    GroupedName name = GroupedName.parse(text(row, "serviceName"), service.group());
                    add(services, new ServiceName(service.namespace(), name.group(), name.name()));
                }
            }
        }));
    }

    private <T> void add(Set<T> names, T name) {
        if (names.size() >= MAX_NAMES) {
            throw RegistryException.exhausted("there are more than " + MAX_NAMES + " names");
        }
        names.add(name);
    }

    Usage read(Workers workers) throws IOException {
        // If the time does not suffice, the next call reaches others.
        Collections.shuffle(requests);
        Queue<Runnable> open = new ConcurrentLinkedQueue<>(requests);
        try (Lane lane = workers.open(READING)) {
            List<CompletableFuture<Integer>> readers = Stream.generate(() -> lane.submit(() -> sendAll(open)))
                    .limit(Math.min(READING.threads(), requests.size()))
                    .toList();
            Futures.all(readers).get(TIMEOUT_S, TimeUnit.SECONDS);
        } catch (TimeoutException late) {
            addUnknown("Nacos did not respond for all clients within " + TIMEOUT_S + " s");
        } catch (ExecutionException failure) {
            throw new IOException("stopped while reading what clients use", failure);
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while reading what clients use", interruption);
        } finally {
            open.clear();
        }
        return new Usage(Set.copyOf(configs), Set.copyOf(services), Objects.requireNonNullElse(unknown.get(), ""));
    }

    /** Returns how many it has sent. */
    private static int sendAll(Queue<Runnable> open) {
        int sent = 0;
        for (Runnable next = open.poll(); next != null; next = open.poll()) {
            next.run();
            sent++;
        }
        return sent;
    }
}
