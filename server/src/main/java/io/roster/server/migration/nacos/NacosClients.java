// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.nacos;

import static io.roster.server.migration.nacos.NacosHttp.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Multimap;
import com.google.common.collect.Streams;
import com.google.common.collect.TreeMultimap;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.migration.mirror.ClientSource;
import io.roster.server.migration.mirror.ClientSource.Remote;
import io.roster.server.migration.mirror.SourceLoad;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.model.PermissionText;
import io.roster.server.security.Account;
import io.roster.server.security.Grant;
import io.roster.server.security.PrincipalView;
import io.roster.server.security.UserRole;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The clients and the accounts of a Nacos. Each of its servers knows only its own connections. */
record NacosClients(NacosHttp http, NacosConfigs configs) implements ClientSource {
    private static final String HEARTBEATS = "#true";
    private static final int MAX_SERVERS = 100;

    @Override
    public List<String> servers() throws IOException {
        String path = http.of("/v1/core/cluster/nodes", "/v3/admin/core/cluster/node/list");
        JsonNode nodes = NacosHttp.list(http.get(path), path);
        List<String> running = Streams.stream(nodes)
                .filter(node -> !text(node, "state").equals("DOWN"))
                .map(node -> Text.address(text(node, "ip"), node.path("port").asInt() & 0xffff))
                .filter(Text::isName)
                .limit(MAX_SERVERS)
                .toList();
        // A server alone may not know the address at which others reach it.
        return nodes.size() > 1 && !running.isEmpty()
                ? running
                : List.of(http.server().toString());
    }

    private String path(String rest) {
        return http.of("/v2/", "/v3/admin/") + rest;
    }

    @Override
    public @Nullable List<Remote> all() throws IOException {
        if (http.api() == 1) {
            return null;
        }
        List<Remote> all = new ArrayList<>();
        for (String server : servers()) {
            for (JsonNode connection : http.at(server).get(path("core/loader/current"))) {
                JsonNode meta = connection.path("metaInfo");
                if (!text(meta.path("labels"), "source").equals("cluster")
                        && !text(meta, "version").equals(SourceLoad.APP)) {
                    all.add(new Remote(
                            text(meta, "connectionId"),
                            server,
                            null,
                            text(meta, "version"),
                            ClientSource.followsReset(text(meta, "version"))));
                }
            }
        }
        for (JsonNode id : NacosHttp.list(http.get(path("ns/client/list")), "the list of clients")) {
            int end = id.asText().indexOf(HEARTBEATS);
            if (end >= 0) {
                String address = id.asText().substring(0, end);
                all.add(new Remote(id.asText(), http.server().toString(), address, "HTTP (1.x)", false));
            }
        }
        return all;
    }

    @Override
    public List<Place> registrations(Remote client) throws IOException {
        JsonNode answer;
        try {
            answer = http.at(client.server()).get(path("ns/client/publish/list"), "clientId", client.id());
        } catch (RegistryException refusal) {
            // It has ended, or uses only configurations.
            if (refusal.text().contains("not exist")) {
                return List.of();
            }
            throw refusal;
        }
        return Streams.stream(NacosHttp.list(answer, "the registrations of a client"))
                .map(each -> {
                    JsonNode instance = each.path(http.of("registeredInstance", "publisherInfo"));
                    String cluster = text(instance, "clusterName", "cluster");
                    return new Place(
                            new ServiceName(
                                    text(each, "namespaceId", "namespace"),
                                    text(each, "groupName", "group"),
                                    text(each, "serviceName")),
                            new InstanceKey(
                                    text(instance, "ip"),
                                    instance.path("port").asInt(),
                                    cluster.isEmpty() ? InstanceKey.DEFAULT_CLUSTER : cluster));
                })
                .toList();
    }

    @Override
    public void send(Remote client, String address) throws IOException {
        http.at(client.server())
                .change(
                        http.of("GET", "POST"),
                        path("core/loader/reloadClient"),
                        List.of("connectionId", client.id(), "redirectAddress", address));
    }

    @Override
    public void override(ServiceName service, Instance instance) throws IOException {
        http.change(
                "PUT",
                http.of("/v1/ns/instance", "/v3/admin/ns/instance"),
                NacosRequests.parameters(http, service, instance));
    }

    private List<JsonNode> accounts(String kind) throws IOException {
        return http.pages(
                http.of("/v1/auth/" + kind + 's', "/v3/auth/" + kind + "/list"), "pageItems", "search", "accurate");
    }

    @Override
    public Users users() throws IOException {
        Map<String, List<Grant>> grants = new TreeMap<>();
        Multimap<String, String> roles = TreeMultimap.create();
        Multimap<String, String> leftOut = TreeMultimap.create();
        for (JsonNode each : accounts("role")) {
            roles.put(text(each, "username"), text(each, "role"));
            grants.putIfAbsent(text(each, "role"), new ArrayList<>());
        }
        for (JsonNode each : accounts("permission")) {
            try {
                grants.computeIfAbsent(text(each, "role"), role -> new ArrayList<>())
                        .add(new PermissionText(text(each, "resource"), text(each, "action")).grant());
            } catch (RegistryException unknown) {
                leftOut.put(text(each, "role"), unknown.text());
            }
        }
        grants.remove(UserRole.ADMIN.name());
        return new Users(
                accounts("user").stream()
                        .map(each -> new Account(
                                text(each, "username"),
                                PrincipalView.Kind.USER,
                                text(each, "password"),
                                List.of(),
                                List.copyOf(roles.get(text(each, "username"))),
                                0))
                        .toList(),
                grants.entrySet().stream()
                        .map(role -> new UserRole(role.getKey(), role.getValue(), 0))
                        .toList(),
                leftOut);
    }

    @Override
    public boolean needsLogin() {
        return !http.token().isEmpty();
    }

    @Override
    public String token() {
        return http.token();
    }

    @Override
    public List<String> notes() {
        List<String> notes = new ArrayList<>(List.of(
                configs.hasGray()
                        ? "it cannot list gray versions for tags, so only those for addresses are copied"
                        : "it fails to read its gray versions, so none is copied"));
        if (http.api() == 1) {
            notes.add("it cannot list or send its clients; they follow a DNS name or an address server");
            notes.add("it cannot refuse an outdated publication; change each configuration on one side only");
        } else {
            notes.add("copies last 2 to 3 minutes without the mirror; nacos.naming.client.expired.time raises that");
        }
        if (http.api() == 3) {
            notes.add(
                    "it lists only the namespaces that were created; create others that programs use, on either side");
        }
        return notes;
    }
}
