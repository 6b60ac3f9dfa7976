// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.grpc.ServerMethodDefinition;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.config.secret.SecretScope;
import io.roster.server.fixture.Archives;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.zip.ZipInputStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A request that names a namespace changes and exports nothing outside it. A new route that is no read fails this test
 * until {@code scope/routes.txt} has a line for it.
 */
@Tag("security")
class NamespaceScopeTest extends Sites {
    private static final ApiToken TOKEN = ApiToken.random();
    private static final String BEARER = "Bearer " + TOKEN.secret();
    private static final String OLD_KEY = SecretKeys.newKey();
    private static final List<String> OUTSIDE = List.of("public", "prod");
    private static final String DUMP =
            "INSERT INTO config_info (data_id, group_id, content, tenant_id)" + " VALUES ('dumped', 'G', 'a', 'prod');";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final SoftAssertions softly = new SoftAssertions();
    private int namespaces;

    /** The namespace that the next request names. */
    private String own = "";

    /** Its state when it was new; empty if a request has changed it. */
    private List<Object> fresh = List.of();

    private List<List<Object>> outside = List.of();
    private Site site;

    @BeforeEach
    void start() throws Exception {
        Path keys = Files.write(folder.resolve("keys"), List.of(SecretKeys.newKey(), OLD_KEY));
        Path users = new UsersText().token(TOKEN, "operator", "operate *").in(folder.resolve("users.json"));
        site = site("data", Map.of(Setting.USERS, users, Setting.SECRET_KEYS, keys))
                .as(TOKEN);
        for (String namespace : OUTSIDE) {
            furnish(namespace);
            furnishService("inherited");
            furnishRollout("$INHERITED_KEY");
            call(
                    "Drains/Drain",
                    "{'selector':{'instance':{$INHERITED,'key':{'ip':'127.0.0.8','port':1}}},'force':true}");
        }
        outside = List.of(state("public"), state("prod"));
    }

    @Test
    void noRouteLeavesItsNamespace() throws Exception {
        Set<String> routes = site.routes();
        Set<String> unclassified = new TreeSet<>(routes);
        for (String line : Files.readAllLines(Path.of("src/test/resources/scope/routes.txt"))) {
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            String[] columns = line.split(" ; ", 3);
            List<String> matching = routes.stream()
                    .filter(route -> route.matches(columns[0].replace(" ", " .*")))
                    .toList();
            softly.assertThat(matching).as(line).isNotEmpty();
            for (String route : matching) {
                unclassified.remove(route);
                for (String input : columns[2].equals("-") ? Set.<String>of() : spellings(columns[1])) {
                    check(route + ' ' + input, columns[2], () -> effect(send(route, input)));
                }
            }
        }

        unclassified.removeIf(this::isRead);
        softly.assertThat(unclassified)
                .as("routes without a line in scope/routes.txt")
                .isEmpty();
        softly.assertAll();
    }

    @Test
    void noRequestOfANacosClientLeavesItsNamespace() throws Exception {
        NacosPeer client = new NacosPeer(
                opened(Peer.at("127.0.0.2").sending("authorization", BEARER).grpc(site.port()))
                        .channel(),
                "127.0.0.3");
        String service = "'namespace':'$OWN','groupName':'DEFAULT_GROUP','serviceName':";
        String config = "'tenant':'$OWN','dataId':'app','group':'DEFAULT_GROUP'";
        String instance = "{'ip':'127.0.0.9','port':%d,'ephemeral':%s}";
        for (String request : List.of(
                "ConfigPublishRequest {" + config + ",'content':'new'}",
                "ConfigRemoveRequest {" + config + '}',
                "InstanceRequest {" + service + "'web','type':'registerInstance','instance':"
                        + instance.formatted(2, true) + '}',
                "BatchInstanceRequest {" + service + "'web','type':'batchRegisterInstance','instances':["
                        + instance.formatted(2, true) + "]}",
                "PersistentInstanceRequest {" + service + "'db','type':'deregisterInstance','instance':"
                        + instance.formatted(1, false) + '}')) {
            String[] parts = request.split(" ", 2);
            check(request, "changes", () -> client.ask(parts[0], expand(parts[1])));
        }
        softly.assertAll();
    }

    private boolean isRead(String route) {
        return route.startsWith("GET ")
                || site.parts().grpcServices().stream()
                        .flatMap(service -> service.getMethods().stream())
                        .map(ServerMethodDefinition::getMethodDescriptor)
                        .anyMatch(method -> method.isSafe() && route.endsWith('/' + method.getFullMethodName()));
    }

    private static Set<String> spellings(String input) {
        Set<String> all = new TreeSet<>();
        List.of("namespaceId", "tenant", "namespace").forEach(name -> all.add(input.replace("$NS", name + "=$OWN")));
        return all;
    }

    /** @param request returns its effect if it does not change its namespace */
    private void check(String name, String expected, Callable<String> request) throws Exception {
        if (fresh.isEmpty()) {
            furnish("own" + ++namespaces);
            site.inherit(own, "prod");
            fresh = state(own);
        }

        String effect = request.call();

        if (!state(own).equals(fresh)) {
            fresh = List.of();
            effect = "changes";
        }
        List<List<Object>> before = outside;
        outside = List.of(state("public"), state("prod"));
        softly.assertThat(outside.equals(before))
                .as("%s leaves the other namespaces alone", name)
                .isTrue();
        softly.assertThat(effect).as(name).matches('(' + expected.replace(" or ", "|") + ")(: .*)?");
    }

    private String effect(HttpResponse<byte[]> response) throws IOException {
        String body = new String(response.body(), ISO_8859_1);
        if (response.statusCode() != 200) {
            return (response.statusCode() < 500 ? "rejected: " : "fails: ") + body.replace('\n', ' ');
        }
        byte[] archive = body.contains("\"archive\"")
                ? new JsonMapper().readTree(body).required("archive").binaryValue()
                : response.body();
        StringBuilder shown = new StringBuilder(body);
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(archive))) {
            while (zip.getNextEntry() != null) {
                shown.append(new String(zip.readAllBytes(), ISO_8859_1));
            }
        }
        if (OUTSIDE.stream().anyMatch(namespace -> shown.indexOf("of " + namespace) >= 0)) {
            return "leaks";
        }
        return shown.indexOf("of " + own) >= 0 ? "exports" : "keeps";
    }

    /** Everything that a request can change in a namespace. */
    private List<Object> state(String namespace) throws Exception {
        List<Object> state =
                new ArrayList<>(site.parts().configs().store.configs().ofNamespace(namespace));
        state.add(String.valueOf(site.parts().configs().store.configs().quota(namespace, "")));
        state.add(call("Drains/ListDrains", "{'scope':{'namespace':'" + namespace + "'}}"));
        state.add(call("Registry/ListServices", "{'namespace':'" + namespace + "'}"));
        String db = "{'service':{'namespace':'" + namespace + "','name':'db'}}";
        state.add(call("Registry/GetService", db));
        state.add(call("Operator/ListOverrides", db));
        new JsonMapper()
                .readTree(call("Operator/ListNamespaces", "{}"))
                .required("namespaces")
                .valueStream()
                .filter(each -> each.path("id").asText().equals(namespace))
                .forEach(state::add);
        return state;
    }

    private void furnish(String namespace) throws Exception {
        own = namespace;
        String sealed = SecretKeys.parse(OLD_KEY)
                .seal("a", new SecretScope(namespace, "", true))
                .text();
        call("Config/Publish", "{$APP,'content':'first of $OWN'}");
        call("Config/Publish", "{$APP,'content':'second of $OWN'}");
        call("Config/Publish", "{$APP,'content':'beta','gray':'beta','rule':{'addresses':['127.0.0.2']}}");
        site.publish(namespace + "/sealed", sealed);
        call(
                "Config/Apply",
                "{'namespace':'$OWN','owner':'shop','files':[{'dataId':'kept','content':'a'},{'dataId':'pruned','content':'a'}]}");
        furnishRollout("$ROLLING");
        furnishService("db");
        call("Operator/SetService", "{'service':{'namespace':'$OWN','name':'empty'},'declaration':{}}");
        call("Operator/SetOverride", "{$DB,$INSTANCE,'weight':2,'metadata':{'color':'red'}}");
        call("Drains/Drain", "{'selector':{'scoped':{'ip':'127.0.0.8','scope':{'namespace':'$OWN'}}},'force':true}");
    }

    private void furnishService(String name) {
        site.register(own + '/' + name, Site.persistent(1));
        site.register(own + '/' + name, Site.persistent(1).setIp("127.0.0.8"));
    }

    /** It is paused, so that it does not change by itself. */
    private void furnishRollout(String key) throws Exception {
        call("Config/Publish", '{' + key + ",'content':'stable of $OWN'}");
        call("Config/StartRollout", "{'publish':{" + key + ",'content':'next'},'steps':'50%:1h'}");
        call("Config/PauseRollout", '{' + key + '}');
    }

    private String call(String method, String json) throws Exception {
        HttpResponse<byte[]> response = send("POST /roster.v1." + method, json);
        String body = new String(response.body(), ISO_8859_1);
        assertThat(response.statusCode()).as("%s: %s", method, body).isEqualTo(200);
        return body;
    }

    private HttpResponse<byte[]> send(String route, String template) throws Exception {
        String[] parts = route.split(" ", 2);
        String input = expand(template);
        boolean isJson = input.startsWith("{");
        String type = "application/json";
        String body = isJson ? input : "";
        if (input.startsWith("copy=")) {
            body = "[{\"cfgId\":" + input.substring("copy=".length(), input.indexOf('&')) + ",\"dataId\":\"copy\"}]";
        } else if (input.startsWith("import=")) {
            type = "multipart/form-data; boundary=part";
            body = "--part\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.zip\"\r\n\r\n"
                    + new String(Archives.zip("G/imported", "a"), ISO_8859_1) + "\r\n--part--\r\n";
        } else if (!isJson) {
            type = "application/x-www-form-urlencoded";
        }
        URI uri = URI.create("http://127.0.0.1:" + site.port() + parts[1] + (isJson ? "" : '?' + input));
        return http.send(
                HttpRequest.newBuilder(uri)
                        .header("Authorization", BEARER)
                        .header("Content-Type", type)
                        .method(parts[0], HttpRequest.BodyPublishers.ofString(body, ISO_8859_1))
                        .build(),
                HttpResponse.BodyHandlers.ofByteArray());
    }

    private String expand(String input) {
        return input.replace("$DB", "'service':{'namespace':'$OWN','name':'db'}")
                .replace("$INHERITED_KEY", "'key':{'namespace':'$OWN','dataId':'inherited'}")
                .replace("$INHERITED", "'service':{'namespace':'$OWN','name':'inherited'}")
                .replace("$INSTANCE", "'instance':{'ip':'127.0.0.9','port':1}")
                .replace("$PERSISTENT", "serviceName=db&ip=127.0.0.9&port=1&ephemeral=false")
                .replace("$APP", "'key':{'namespace':'$OWN','dataId':'app'}")
                .replace("$ROLLING", "'key':{'namespace':'$OWN','dataId':'rolling'}")
                .replace("$NAME", "dataId=app&group=DEFAULT_GROUP&groupName=DEFAULT_GROUP")
                .replace("$DUMP", Base64.getEncoder().encodeToString(DUMP.getBytes(ISO_8859_1)))
                .replace("$ID", id(own))
                .replace("$FOREIGN", id("prod"))
                .replace("$OWN", own)
                .replace('\'', '"');
    }

    private String id(String namespace) {
        var app = site.parts().configs().store.configs().find(new ConfigKey(namespace, "DEFAULT_GROUP", "app"));
        return app == null ? "" : Long.toString(app.created());
    }
}
