// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.it.model.Provider.Kind;
import io.roster.it.model.Server.Response;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The random choices of a sequence, and its requests, which go to any server and are recorded. Used by one thread. */
final class Requests {
    final List<String> log = new ArrayList<>();
    private final Site site;
    private final Oracle oracle;
    private final Random random;

    Requests(Site site, Oracle oracle, Random random) {
        this.site = site;
        this.oracle = oracle;
        this.random = random;
    }

    static String service(String namespace) {
        return "service: {namespace: '" + namespace + "', name: 'orders'}";
    }

    static String metadata(Map<String, String> entries) {
        return entries.entrySet().stream()
                .map(each -> '"' + each.getKey() + "\":\"" + each.getValue() + '"')
                .collect(Collectors.joining(",", "{", "}"));
    }

    static String parameters(Provider provider, String ip) {
        return "namespaceId=%s&ip=%s&port=%d&clusterName=%s&ephemeral=%b"
                .formatted(
                        provider.namespace(),
                        ip,
                        provider.port(),
                        provider.cluster(),
                        provider.kind() != Kind.PERSISTENT);
    }

    <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    /** A registered instance with a property, if there is one. */
    Optional<Provider> anyRegistered(Predicate<Provider> property) {
        List<Provider> all = oracle.where(property);
        return all.isEmpty() ? Optional.empty() : Optional.of(any(all));
    }

    String anyNamespace() {
        return oneIn(4) ? oracle.child : oracle.parent;
    }

    /** Requests may name the registered or the corrected address. */
    String eitherIp(Provider provider) {
        return oneIn(2) ? provider.ip() : oracle.ip(provider);
    }

    String key(Provider provider) {
        return "{ip: '%s', port: %d, cluster: '%s'}".formatted(eitherIp(provider), provider.port(), provider.cluster());
    }

    String instance(Provider provider) {
        return service(provider.namespace()) + ", instance: " + key(provider);
    }

    JsonNode call(String method, String fields) {
        return tryCall(method, fields).json();
    }

    Response tryCall(String method, String fields) {
        Server server = any(site.servers);
        log.add("server %d: %s {%s}".formatted(site.servers.indexOf(server), method, fields));
        return server.call(method, '{' + fields + '}');
    }

    void nacos(String method, String path, String parameters) {
        nacos(any(site.servers), "127.0.0.1", method, path, parameters);
    }

    void nacos(Server server, String from, String method, String path, String parameters) {
        String request = method + " /nacos/v1/ns/" + path + "?serviceName=orders&";
        log.add("server %d: %s%s".formatted(site.servers.indexOf(server), request, parameters));
        String encoded = URLEncoder.encode(parameters, StandardCharsets.UTF_8)
                .replace("%26", "&")
                .replace("%3D", "=");
        Response response = server.http(from, request + encoded, "");
        assertThat(response.status()).as(response.body()).isEqualTo(200);
    }
}
