// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.nacos;

import static io.roster.server.migration.nacos.NacosHttp.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Streams;
import com.google.common.net.HostAndPort;
import io.roster.server.admin.api.Sentences;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.ServiceName;
import io.roster.server.migration.source.ServerReader;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The servers of a Nacos cluster. Each has its own copy of the instances. Thread: any that may wait. */
final class NacosServers implements ServerReader {
    private static final int MAX_SERVERS = 100;

    private final NacosHttp http;
    private final PersistenceCheck kinds;
    private final List<HostAndPort> given;

    /** Null until they are first needed. */
    private volatile @Nullable Known known;

    /** Both collections are concurrent. A server that fails is left out until the next refresh. */
    private record Known(Set<String> reachable, Queue<Sentence> warnings) {
        void leaveOut(String server, Exception failure) {
            if (reachable.remove(server)) {
                warnings.add(MigrationText.SERVER_NOT_COMPARED.of(server, Sentences.of(failure)));
            }
        }
    }

    /** @param given the addresses that the operator has named */
    NacosServers(NacosHttp http, PersistenceCheck kinds, List<HostAndPort> given) {
        this.http = http;
        this.kinds = kinds;
        this.given = given;
    }

    /** The addresses that the servers advertise, for those with a wanted state. */
    static List<String> advertised(NacosHttp http, Predicate<String> isWanted) throws IOException {
        String path = http.of("/v1/core/cluster/nodes", "/v3/admin/core/cluster/node/list");
        JsonNode nodes = NacosHttp.list(http.get(path), path);
        List<String> wanted = Streams.stream(nodes)
                .filter(node -> isWanted.test(text(node, "state")))
                .map(node -> Text.address(text(node, "ip"), node.path("port").asInt() & 0xffff))
                .filter(Text::isName)
                .limit(MAX_SERVERS)
                .toList();
        // A standalone server may not know the address at which others reach it.
        return nodes.size() > 1 && !wanted.isEmpty()
                ? wanted
                : List.of(http.server().toString());
    }

    @Override
    public void refresh() {
        Known next = new Known(ConcurrentHashMap.newKeySet(), new ConcurrentLinkedQueue<>());
        Set<String> tried = new HashSet<>();
        try {
            // A server that the others take for down may still have consumers.
            advertised(http, state -> true).stream().filter(tried::add).forEach(server -> probe(server, next));
        } catch (IOException | RegistryException failure) {
            next.warnings().add(MigrationText.SERVERS_NOT_LISTED.of(Sentences.of(failure)));
        }
        if (!next.warnings().isEmpty()) {
            given.stream().map(HostAndPort::toString).filter(tried::add).forEach(server -> probe(server, next));
        }
        known = next;
    }

    @Override
    public Map<String, List<Instance>> lists(ServiceName service) {
        if (known == null) {
            refresh();
        }
        Known servers = Objects.requireNonNull(known);
        Map<String, List<Instance>> lists = new TreeMap<>();
        for (String server : servers.reachable().size() > 1 ? servers.reachable() : Set.<String>of()) {
            try {
                lists.put(server, list(server, service));
            } catch (IOException failure) {
                servers.leaveOut(server, failure);
            }
        }
        return lists;
    }

    @Override
    public List<Sentence> warnings() {
        Known servers = known;
        return servers == null ? List.of() : List.copyOf(servers.warnings());
    }

    private void probe(String server, Known servers) {
        servers.reachable().add(server);
        try {
            http.at(server).probe();
        } catch (IOException | RegistryException | IllegalArgumentException failure) {
            servers.leaveOut(server, failure);
        }
    }

    private List<Instance> list(String server, ServiceName service) throws IOException {
        String path = http.of("/v1/ns/instance/list", "/v3/client/ns/instance/list");
        JsonNode response = http.at(server).change("GET", path, NacosRequests.parameters(http, service));
        JsonNode hosts = NacosHttp.list(response.isArray() ? response : response.path("hosts"), path);
        return kinds.corrected(
                service, Streams.stream(hosts).map(NacosRequests::instance).toList());
    }
}
