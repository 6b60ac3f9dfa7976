// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.ServiceName;
import io.roster.it.fixture.Timeouts;
import io.roster.it.model.Oracle.Registration;
import io.roster.it.model.Provider.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** What providers do, on the servers and in the oracle. Used by one thread. */
final class ProviderSteps implements AutoCloseable {
    private final Site site;
    private final Oracle oracle;
    private final Requests requests;
    private final Function<String, NacosSubscriber> nacosIn;
    private final Map<Provider, RosterClient> clients = new HashMap<>();

    ProviderSteps(Site site, Oracle oracle, Requests requests, Function<String, NacosSubscriber> nacosIn) {
        this.site = site;
        this.oracle = oracle;
        this.requests = requests;
        this.nacosIn = nacosIn;
    }

    /** Prefers an instance that is not registered. */
    void register() {
        Provider first = requests.any(oracle.providers);
        register(oracle.registered.containsKey(first) ? requests.any(oracle.providers) : first);
    }

    void register(Provider provider) {
        send(provider, new Registration(!requests.oneIn(5), !requests.oneIn(10), requests.any(List.of(1, 1, 2, 5))));
    }

    void changeHealth(Provider provider) {
        Registration before = oracle.registration(provider);
        Registration after = new Registration(!before.healthy(), before.enabled(), before.weight());
        if (provider.kind() != Kind.PERSISTENT) {
            send(provider, after);
        } else if (requests.oneIn(2)) {
            requests.call("Operator/SetHealth", requests.instance(provider) + ", healthy: " + after.healthy());
        } else {
            requests.nacos(
                    "PUT",
                    "health/instance",
                    Requests.parameters(provider, provider.ip()) + "&healthy=" + after.healthy());
        }
        oracle.registered.put(provider, after);
    }

    void deregister(Provider provider) {
        if (provider.kind() == Kind.SDK) {
            requests.log.add("SDK: deregister " + provider);
            client(provider)
                    .deregisterInstance(
                            ServiceName.of("orders"), instance(provider).build());
        } else {
            requests.nacos("DELETE", "instance", Requests.parameters(provider, requests.eitherIp(provider)));
        }
        oracle.registered.remove(provider);
        if (provider.kind() == Kind.PERSISTENT) {
            oracle.overrides.remove(provider);
            oracle.drained.removeIf(each -> each.provider().equals(provider));
        }
    }

    /** Waits until each SDK has registered again after a restart. */
    void awaitReturn() {
        for (Provider provider : oracle.where(each -> each.kind() == Kind.SDK)) {
            Site.eventually(() -> assertThat(
                            site.servers.stream().flatMap(server -> claims(server, provider.namespace())))
                    .anyMatch(claim -> claim.at("/instance/port").asInt() == provider.port()
                            && claim.path("member").asText().isEmpty()
                            && !claim.path("restored").asBoolean()));
        }
    }

    @Override
    public void close() {
        clients.values().forEach(RosterClient::close);
    }

    private static Stream<JsonNode> claims(Server server, String namespace) {
        return server.call("Operator/ListClaims", '{' + Requests.service(namespace) + '}')
                .json()
                .path("claims")
                .valueStream();
    }

    private void send(Provider provider, Registration values) {
        String metadata = Requests.metadata(provider.metadata());
        switch (provider.kind()) {
            case SDK -> {
                requests.log.add("SDK: register " + provider + ' ' + values);
                client(provider)
                        .registerInstance(
                                ServiceName.of("orders"),
                                instance(provider)
                                        .healthy(values.healthy())
                                        .enabled(values.enabled())
                                        .weight(values.weight())
                                        .build());
            }
            case NACOS_HTTP -> {
                String state = "&healthy=%b&enabled=%b&weight=%d&metadata=%s"
                        .formatted(values.healthy(), values.enabled(), values.weight(), metadata);
                requests.nacos(
                        site.server(provider.port()),
                        provider.host(),
                        "POST",
                        "instance",
                        Requests.parameters(provider, provider.ip()) + state);
            }
            case PERSISTENT -> {
                requests.log.add("Nacos gRPC: register the persistent " + provider + ' ' + values);
                String key = "ip: '%s', port: %d, clusterName: '%s'"
                        .formatted(provider.ip(), provider.port(), provider.cluster());
                String state = "healthy: %b, enabled: %b, weight: %d, metadata: %s"
                        .formatted(values.healthy(), values.enabled(), values.weight(), metadata);
                nacosIn.apply(provider.namespace())
                        .ask(
                                "PersistentInstanceRequest",
                                "type: 'registerInstance', instance: {ephemeral: false, %s, %s}".formatted(key, state));
            }
        }
        oracle.registered.put(provider, values);
    }

    private RosterClient client(Provider provider) {
        return clients.computeIfAbsent(
                provider,
                any -> RosterClient.builder()
                        .servers(site.server(clients.size()).address())
                        .namespace(provider.namespace())
                        .app(provider.app())
                        .timeout(Timeouts.EVENT)
                        .gracePeriod(Timeouts.EVENT)
                        .build());
    }

    private static Instance.Builder instance(Provider provider) {
        return Instance.builder(provider.ip(), provider.port())
                .cluster(provider.cluster())
                .metadata(provider.metadata());
    }
}
