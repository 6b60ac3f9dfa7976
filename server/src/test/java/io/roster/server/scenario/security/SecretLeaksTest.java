// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.roster.proto.v1.AcknowledgeConfigRequest;
import io.roster.proto.v1.ApplyConfigsRequest;
import io.roster.proto.v1.ConfigFile;
import io.roster.proto.v1.ConfigListener;
import io.roster.proto.v1.CreateTokenRequest;
import io.roster.proto.v1.ExportConfigsRequest;
import io.roster.proto.v1.Grant;
import io.roster.proto.v1.ImportConfigsRequest;
import io.roster.proto.v1.SetUserRequest;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.server.SecretSites;
import io.roster.server.fixture.server.Site;
import io.roster.server.security.authentication.ApiToken;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Neither plain text nor its MD5 reaches a disk, an administrative response or a user without the grant. */
@Tag("security")
@Tag("gate")
class SecretLeaksTest extends SecretSites {

    @Test
    void onlyTheReadsOfApplicationsHavePlainText() throws Exception {
        NacosPeer client = nacos(application);
        listen(client, PLAIN);
        var unused = poll(application, PLAIN, 60_000);
        long revision = watch(application, 0).next().getRevision();
        var report = AcknowledgeConfigRequest.newBuilder()
                .setWatchId(1)
                .setKey(Site.config(NAME))
                .setRevision(revision);
        configs(application)
                .acknowledge(report.putOverriddenProperties("keys." + PASSWORD, PASSWORD)
                        .build());
        assertThat(listeners().toString())
                .contains("STATE_APPLIED", "(withheld)")
                .doesNotContain(PASSWORD);
        configs(application)
                .acknowledge(report.addRestartProperties("keys." + PASSWORD).build());
        assertThat(listeners().toString())
                .contains("STATE_NEEDS_RESTART", "(withheld)")
                .doesNotContain(PASSWORD);
        configs(application)
                .acknowledge(report.setError("cannot parse " + PLAIN).build());
        awaitCurrentListeners(3);
        assertThat(listeners()).anyMatch(each -> each.getState() == ConfigListener.State.STATE_REJECTED);
        assertThat(listeners().toString()).contains("the reason is withheld");

        get(operator, "/nacos/v1/cs/metrics/current" + QUERY + "&ip=127.0.0.7");
        assertThat(client.awaitPush("ClientConfigMetricRequest")).doesNotContain(NAME);

        Map<String, String> ofOperator = readEverything(operator, revision);
        assertThat(ofOperator).hasSizeGreaterThan(100);
        assertThat(having(ofOperator, stored, md5(stored))).hasSizeGreaterThan(15);
        assertThat(having(ofOperator, PASSWORD, md5(PLAIN), firstKey)).isEmpty();
        assertThat(having(readEverything(application, revision), PASSWORD, md5(PLAIN)))
                .containsExactly(
                        "GET /nacos/v1/cs/configs", "GET /nacos/v2/cs/config", "GET /nacos/v3/client/cs/config");
        for (String mode : List.of("&show=all", "&search=accurate&pageNo=1&pageSize=9")) {
            assertThat(get(application, "/nacos/v1/cs/configs" + QUERY + mode).body())
                    .contains(stored);
        }
        try (var zip = new ZipInputStream(export(application).newInput())) {
            assertThat(zip.getNextEntry().getName()).endsWith(NAME);
            assertThat(zip.readAllBytes()).asString(UTF_8).isEqualTo(stored);
        }
        assertDiskHasOnlyCiphertext();
        assertThat(Files.readAllLines(folder.resolve("data/audit/access-000001.jsonl")))
                .filteredOn(line -> line.contains("Secrets.Decrypt"))
                .singleElement()
                .asString()
                .contains("application", NAME);
    }

    /** The responses of all reading routes, which include the unary calls of {@code roster.v1}. */
    private Map<String, String> readEverything(ApiToken token, long revision) {
        String query = QUERY + "&ip=127.0.0.1&tenant=public&namespaceId=public&pageNo=1&pageSize=9&nid=" + revision
                + "&id=" + revision;
        Map<String, String> responses = new TreeMap<>();
        for (String route : site.routes()) {
            String path = route.substring(route.indexOf(' ') + 1);
            // Events never end, and a reload disconnects the listeners.
            if (route.startsWith("GET ") && !path.matches("(?i).*(/events|reload.*)")) {
                HttpResponse<String> response = get(token, path + query);
                responses.put(route, response.headers() + response.body());
            } else if (route.matches("POST .*/(Get|List|History|Export|Search|Explain)\\w*")) {
                for (String body : List.of("{}", "{\"key\":{\"dataId\":\"" + NAME + "\"}}")) {
                    var request = request(token, path)
                            .header("Content-Type", "application/json")
                            .POST(HttpRequest.BodyPublishers.ofString(body));
                    responses.merge(route, send(request).join().body(), String::concat);
                }
            }
        }
        return responses;
    }

    private static Set<String> having(Map<String, String> responses, String... any) {
        return Maps.filterValues(responses, response -> Stream.of(any).anyMatch(response::contains))
                .keySet();
    }

    @Test
    void aClientCannotPublishThePlainTextThatItHasRead() throws Exception {
        NacosPeer client = nacos(application);

        assertThat(publish(client, PLAIN + "\\npool=2", ""))
                .contains("plain text")
                .doesNotContain(PASSWORD);
        assertThat(publish(client, "#" + stored + "\\n" + PLAIN, "")).contains("plain text");
        assertThat(publish(nacos(operator), stored, md5(PLAIN))).contains("Cas publish fail");
        assertThat(publish(client, stored + "\\npool=2", md5(PLAIN))).contains("\"success\":true");
        assertThat(publish(client, stored + "\\npool=3", md5(PLAIN))).contains("Cas publish fail");
        assertThat(read(application, NAME)).isEqualTo(PLAIN + "\npool=2");
        assertDiskHasOnlyCiphertext();
    }

    @Test
    void aDeletionDoesNotMakeRoomForThePlainText() throws Exception {
        site.delete(NAME);
        NacosPeer client = nacos(application);

        assertThat(publish(client, PLAIN, "")).contains("plain text");
        assertThat(publish(client, "pool=2", "")).contains("\"success\":true");
        assertDiskHasOnlyCiphertext();
    }

    @Test
    void neitherAStaleReadNorACopyIsPublished() throws Exception {
        site.publish(NAME, sealed("short"));
        String newest = sealed("battery-staple");
        site.publish(NAME, newest);
        NacosPeer client = nacos(application);

        for (String leak : List.of(PLAIN, "password=short", newest + "\\ncopy=battery-staple")) {
            assertThat(publish(client, leak, "")).contains("plain text");
        }
        assertThat(publish(client, newest + "\\nformat=short", "")).contains("\"success\":true");

        // What an operator has unsealed stays editable.
        site.publish(NAME, PLAIN);
        assertThat(publish(client, PLAIN + "\\npool=2", "")).contains("\"success\":true");
    }

    @Test
    void aPasswordThatEqualsTheUserNameCanBeReplaced() {
        site.publish(NAME, "user=postgres\n" + sealed("postgres"));

        configs(application)
                .publish(Site.publication(NAME, "user=postgres\n" + stored).build());

        assertThat(read(application, NAME)).endsWith(PLAIN);
    }

    @Test
    void aValueCannotBeCopiedOutOfItsScope() {
        for (boolean isDryRun : List.of(true, false)) {
            List<Runnable> copies = List.of(
                    () -> site.configs()
                            .publish(Site.publication("other", stored)
                                    .setForce(true)
                                    .setCheckOnly(isDryRun)
                                    .build()),
                    () -> site.configs()
                            .startRollout(StartRolloutRequest.newBuilder()
                                    .setPublish(Site.publication("other", stored))
                                    .build()),
                    () -> configs(developer)
                            .import_(ImportConfigsRequest.newBuilder()
                                    .setNamespace("feature")
                                    .setArchive(export(developer))
                                    .setCheckOnly(isDryRun)
                                    .build()),
                    () -> configs(developer)
                            .apply(ApplyConfigsRequest.newBuilder()
                                    .setNamespace("feature")
                                    .setOwner("git")
                                    .addFiles(ConfigFile.newBuilder()
                                            .setDataId(NAME)
                                            .setContent(stored))
                                    .setCheckOnly(isDryRun)
                                    .build()));
            copies.forEach(copy -> assertThatThrownBy(copy::run)
                    .hasMessageContainingAll("INVALID_ARGUMENT", "sealed for public/DEFAULT_GROUP/" + NAME));
        }
        assertThat(site.parts().configs().store.configs().all()).hasSize(1);
    }

    @Test
    void noCallGivesTheGrant() {
        Grant.Builder grant = Grant.newBuilder()
                .setRole(Grant.Role.ROLE_READ)
                .setNamespace("*")
                .setSecrets(true);

        assertThatThrownBy(() -> site.operator()
                        .createToken(CreateTokenRequest.newBuilder()
                                .setName("mine")
                                .addGrants(grant)
                                .build()))
                .hasMessageContaining("only the users file");
        assertThatThrownBy(() -> site.operator()
                        .setUser(SetUserRequest.newBuilder()
                                .setName("application")
                                .setPassword("mine")
                                .build()))
                .hasMessageContaining("in the users file");
    }

    private ByteString export(ApiToken token) {
        return configs(token).export(ExportConfigsRequest.getDefaultInstance()).getArchive();
    }

    private static String publish(NacosPeer client, String content, String casMd5) {
        return client.ask(
                "ConfigPublishRequest", "{" + JSON_NAME + ",'content':'" + content + "','casMd5':'" + casMd5 + "'}");
    }

    private void assertDiskHasOnlyCiphertext() throws IOException {
        site.close();
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(folder.resolve("data"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file.toString(), Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        assertThat(having(contents, stored)).isNotEmpty();
        assertThat(having(contents, PASSWORD, md5(PLAIN), firstKey)).isEmpty();
    }
}
