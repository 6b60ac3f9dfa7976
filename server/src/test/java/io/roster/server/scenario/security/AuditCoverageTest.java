// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.roster.proto.v1.AuditEvent;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.ListAuditEventsRequest;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.config.secret.SecretScope;
import io.roster.server.fixture.Archives;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.client.Program;
import io.roster.server.fixture.server.DataFiles;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.InputStream;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Walks all calls and routes of a server. A new one fails this test until {@code audit/routes.txt} says what it records. */
@Tag("security")
@Tag("gate")
class AuditCoverageTest extends Sites {
    private static final ApiToken TOKEN = ApiToken.random();
    private static final String OLD_KEY = SecretKeys.newKey();

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .cookieHandler(new CookieManager())
            .build();
    private final SoftAssertions softly = new SoftAssertions();
    private final Set<Long> seen = new HashSet<>();

    @SuppressWarnings("NullAway.Init") // Each test starts it with its own settings.
    private Site site;

    @Test
    void eachRouteRecordsItsChangeWithItsResultAndWithoutSecrets() throws Exception {
        Path users = new UsersText().token(TOKEN, "operator", "operate *").in(folder.resolve("users.json"));
        Path keys = Files.write(folder.resolve("keys"), List.of(SecretKeys.newKey(), OLD_KEY));
        site = site("data", Map.of(Setting.USERS, users, Setting.SECRET_KEYS, keys, Setting.EUREKA_NAMESPACE, "public"))
                .as(TOKEN);
        Set<String> routes = site.routes();
        Set<String> others = new TreeSet<>(routes);

        for (String line : Files.readAllLines(Path.of("src/test/resources/audit/routes.txt"))) {
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            String[] columns = line.split(" ; ", 3);
            List<String> matching = routes.stream()
                    .filter(route -> route.matches(columns[0].replace(" ", " .*")))
                    .toList();
            softly.assertThat(matching).as(line).isNotEmpty();
            for (String route : matching) {
                check(route, expand(columns[1], matching.indexOf(route) + 1), columns[2]);
                others.remove(route);
            }
        }
        for (String route : others) {
            boolean isGet = route.startsWith("GET ");
            if (!isGet
                    && methods()
                            .noneMatch(method -> method.isSafe() && route.endsWith('/' + method.getFullMethodName()))) {
                softly.fail("%s is no read and has no line in audit/routes.txt", route);
            } else if (!route.endsWith("Config/Export")) {
                check(route, isGet ? "serviceName=web&dataId=imported&group=G" : "{}", "-");
            }
        }

        softly.assertAll();
        site.close();
        assertThat(DataFiles.in(folder.resolve("data/audit")))
                .hasSize(4)
                .allSatisfy(file -> assertThat(folder.resolve("data/audit").resolve(file))
                        .content()
                        .doesNotContain("hidden", "roster_", "eyJ"));
    }

    /** Unary calls are routes, too. NetworkBackupTest covers the download. */
    @Test
    void streamsRecordPersistentRegistrationsOnly() throws IOException {
        site = site("data");
        assertThat(methods()
                        .filter(method -> method.getType() != MethodDescriptor.MethodType.UNARY)
                        .map(MethodDescriptor::getFullMethodName)
                        .filter(name -> name.startsWith("roster.")))
                .containsOnly(
                        "roster.v1.Backups/Download",
                        "roster.v1.Config/Watch",
                        "roster.v1.Registry/Watch",
                        "roster.v1.Registry/WatchServices",
                        "roster.v1.Registry/Connect");

        opened(new Program(site, "127.0.0.2", "shop"))
                .registers("web", Site.instance(1))
                .subscribes("web")
                .registers("db", Site.persistent(2));

        assertThat(newEvents()).map(AuditEvent::getAction).containsExactly("RegisterPersistentInstances");
    }

    @Test
    void nacosClientsRecordTheirDurableChanges() throws Exception {
        site = site("data");
        NacosPeer client =
                new NacosPeer(opened(Peer.at("127.0.0.2").grpc(site.port())).channel(), "127.0.0.3");
        String instance =
                "{'serviceName':'db','groupName':'G','type':'%s','instance':{'ip':'127.0.0.1','port':1,'ephemeral':%s}}";

        client.ask("ConfigPublishRequest", "{'dataId':'app','group':'G','content':'a'}");
        client.ask("ConfigRemoveRequest", "{'dataId':'app','group':'G'}");
        client.ask("PersistentInstanceRequest", instance.formatted("registerInstance", false));
        client.ask("PersistentInstanceRequest", instance.formatted("deregisterInstance", false));
        client.ask("InstanceRequest", instance.formatted("registerInstance", true));

        assertThat(Lists.reverse(newEvents()))
                .allMatch(event -> event.getAddress().startsWith("127.0.0.2:")
                        && event.getOutcome().equals("OK"))
                .map(AuditEvent::getAction)
                .containsExactly(
                        "ConfigPublishRequest",
                        "ConfigRemoveRequest",
                        "RegisterPersistentInstances",
                        "DeregisterPersistentInstances");
    }

    @Test
    void theServerRecordsWhatRolloutsAndMigrationsChange() throws IOException {
        site = site("data");
        Site source = site("source");
        source.publish("app", "a");
        source.register("db", Site.persistent(1));

        site.mirror(Site.Api.ROSTER.at(source.port()));
        site.roster("migrate", "finish", "--force");
        opened(new Program(site, "127.0.0.2", "shop")).watches("app", "deadly").awaitContent("a");
        site.roster("call", "StartRollout", expand("{'publish':{$KEY,'content':'b'},'steps':'100%:1s'}", 1));

        Site.eventually(() -> assertThat(site.roster("audit", "--caller=the server"))
                .contains(
                        "publish public/DEFAULT_GROUP/app", "Migration.RegisterPersistentInstances", "PromoteRollout"));
        long promoted = site.configs()
                .get(GetConfigRequest.newBuilder().setKey(Site.config("app")).build())
                .getRevision();
        assertThat(site.roster("audit", "--caller=the server"))
                .containsPattern("PromoteRollout.*revision " + promoted + "\\b");
    }

    private Stream<MethodDescriptor<?, ?>> methods() {
        return site.parts().grpcServices().stream()
                .flatMap(service -> service.getMethods().stream())
                .map(ServerMethodDefinition::getMethodDescriptor);
    }

    private void check(String route, String input, String expected) throws Exception {
        long before = committed();
        HttpResponse<InputStream> response =
                http.send(request(route, input), HttpResponse.BodyHandlers.ofInputStream());
        try (InputStream body = response.body()) {
            if (expected.equals("-")) {
                softly.assertThat(newEvents()).as(route).isEmpty();
                softly.assertThat(committed()).as(route).isEqualTo(before);
                return;
            }
            String call = route + ": " + new String(body.readAllBytes(), StandardCharsets.UTF_8);
            // A backup records its outcome after its last byte.
            Site.eventually(() -> assertThat(lastEvents().stream().limit(1))
                    .noneMatch(last -> last.getOutcome().equals("requested")));
            AuditEvent event = newEvents().stream().findFirst().orElse(AuditEvent.getDefaultInstance());
            softly.assertThat(String.join(
                            " ", event.getKind().name(), event.getAction(), event.getTarget(), event.getDetail()))
                    .as("%s", call)
                    .contains(expected.replace("!", ""));
            softly.assertThat(List.of(
                            response.statusCode() == 200, event.getOutcome().equals("OK")))
                    .as("%s", call)
                    .containsOnly(!expected.startsWith("!"));
            softly.assertThat(event.getCaller() + ' ' + event.getAddress())
                    .as(route)
                    .matches((event.getRefused() ? "\\w+" : "(operator|developer)") + " 127\\.0\\.0\\.1.*");
        }
    }

    private long committed() {
        return site.parts().durableLog().committed();
    }

    /** The events since the last call, newest first. */
    private List<AuditEvent> newEvents() {
        return lastEvents().stream().filter(event -> seen.add(event.getId())).toList();
    }

    private List<AuditEvent> lastEvents() {
        return site.operator()
                .listAuditEvents(
                        ListAuditEventsRequest.newBuilder().setPageSize(10).build())
                .getEventsList();
    }

    private HttpRequest request(String route, String input) throws IOException {
        String[] parts = route.replace("{app}", "SHOP").replace("{id}", "one").split(" ", 2);
        boolean isJson = input.startsWith("{");
        String type = "application/json";
        String body = isJson ? input : "";
        if (input.startsWith("clone=")) {
            body = expand("[{'cfgId':'$ID'}]", 1);
        } else if (input.startsWith("import=")) {
            type = "multipart/form-data; boundary=part";
            body = "--part\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.zip\"\r\n\r\n"
                    + new String(archive(), StandardCharsets.ISO_8859_1) + "\r\n--part--\r\n";
        } else if (!isJson) {
            type = "application/x-www-form-urlencoded";
        }
        return HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + site.port() + parts[1] + (isJson ? "" : '?' + input)))
                .header("Authorization", "Bearer " + TOKEN.secret())
                .header("Content-Type", type)
                .method(parts[0], HttpRequest.BodyPublishers.ofString(body, StandardCharsets.ISO_8859_1))
                .build();
    }

    private String expand(String input, int number) throws IOException {
        var app = site.parts().configs().store.configs().find(new ConfigKey("public", "DEFAULT_GROUP", "app"));
        return input.replace("$SERVICE", "'service':{'name':'db'}")
                .replace("$INSTANCE", "'instance':{'ip':'127.0.0.1','port':1}")
                .replace("$PERSISTENT", "serviceName=s$N&ip=127.0.0.1&port=1&ephemeral=false")
                .replace("$KEY", "'key':{'dataId':'app'}")
                .replace("$GRANTS", "'grants':[{'role':'ROLE_READ','namespace':'shop'}]")
                .replace("$ARCHIVE", Base64.getEncoder().encodeToString(archive()))
                .replace(
                        "$SEALED",
                        SecretKeys.parse(OLD_KEY)
                                .seal("hidden", new SecretScope("public", "", true))
                                .text())
                .replace("$ID", app == null ? "" : Long.toString(app.created()))
                .replace("$N", Integer.toString(number))
                .replace('\'', '"');
    }

    private static byte[] archive() throws IOException {
        return Archives.zip("G/imported", "hidden");
    }
}
