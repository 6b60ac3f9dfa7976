// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.config;

import static io.roster.server.fixture.Archives.zip;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.roster.proto.v1.ApplyConfigsRequest;
import io.roster.proto.v1.ConfigFile;
import io.roster.proto.v1.DeleteConfigRequest;
import io.roster.proto.v1.ExportConfigsRequest;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.ImportConfigsRequest;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigKey;
import io.roster.server.fixture.server.Site;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipInputStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A group or name of one or two dots is a path to programs that keep configurations in files. */
@Tag("server")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DotNamesTest {
    private Site site;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        site = new Site(folder, Map.of());
    }

    @AfterAll
    void stop() {
        site.close();
    }

    @ParameterizedTest
    @CsvSource({"..,x", ".,x", "g,..", "g,."})
    void noRouteCreatesOne(String group, String dataId) throws Exception {
        PublishConfigRequest publish = publication("public", group, dataId);
        ByteString archive = ByteString.copyFrom(zip((group + '/' + dataId).replace(".", "%2E"), "1"));
        for (boolean isDryRun : List.of(true, false)) {
            rejects(() -> site.configs()
                    .publish(publish.toBuilder().setCheckOnly(isDryRun).build()));
            rejects(() -> site.configs()
                    .import_(ImportConfigsRequest.newBuilder()
                            .setArchive(archive)
                            .setForce(true)
                            .setCheckOnly(isDryRun)
                            .build()));
            rejects(() -> site.configs()
                    .apply(ApplyConfigsRequest.newBuilder()
                            .setOwner("shop")
                            .setCheckOnly(isDryRun)
                            .addFiles(ConfigFile.newBuilder()
                                    .setGroup(group)
                                    .setDataId(dataId)
                                    .setContent("1"))
                            .build()));
        }
        rejects(() -> site.configs()
                .publish(publish.toBuilder()
                        .setGray("beta")
                        .setRule(GrayRule.newBuilder().setTag("a"))
                        .build()));
        rejects(() -> site.configs()
                .startRollout(
                        StartRolloutRequest.newBuilder().setPublish(publish).build()));
        for (String route : List.of("v1/cs/configs?group=", "v2/cs/config?group=", "v3/admin/cs/config?groupName=")) {
            assertThat(post(route + group + "&dataId=" + dataId + "&content=1"))
                    .as(route)
                    .isEqualTo(400);
        }
    }

    @Test
    void aStoredOneStaysReadableChangeableAndDeletable() throws Exception {
        store(site, "old");
        PublishConfigRequest change = publication("old", "..", "x");

        site.configs().publish(change);
        assertThat(post("v1/cs/configs?tenant=old&group=..&dataId=x&content=2")).isEqualTo(200);
        assertThat(site.configs()
                        .get(GetConfigRequest.newBuilder()
                                .setKey(change.getKey())
                                .build())
                        .getContent())
                .isEqualTo("2");
        ByteString export = site.configs()
                .export(ExportConfigsRequest.newBuilder().setNamespace("old").build())
                .getArchive();
        try (ZipInputStream zip = new ZipInputStream(export.newInput())) {
            assertThat(zip.getNextEntry().getName()).isEqualTo("%2E%2E/x");
        }

        site.configs()
                .delete(DeleteConfigRequest.newBuilder().setKey(change.getKey()).build());
        rejects(() -> site.configs().publish(change));
    }

    @Test
    void aMigrationReportsOneAndDoesNotCopyIt(@TempDir Path folder) throws IOException {
        try (Site source = new Site(folder, Map.of())) {
            store(source, "public");

            assertThat(site.check(Site.Api.NACOS_3.at(source.port())).getFindingsList())
                    .anyMatch(finding -> finding.getText().matches("it is not copied.*other than . and ...*"));
        }
    }

    /** As the log of an earlier release does. */
    private static void store(Site site, String namespace) {
        site.parts()
                .configs()
                .store
                .execute(new ConfigCommand.Publish(
                        new ConfigKey(namespace, "..", "x"),
                        "",
                        null,
                        "0".getBytes(UTF_8),
                        ConfigAttributes.Patch.NONE,
                        ConfigCommand.Condition.NONE,
                        new ConfigChange("", "", "", System.currentTimeMillis())))
                .join();
    }

    private static PublishConfigRequest publication(String namespace, String group, String dataId) {
        PublishConfigRequest.Builder request = PublishConfigRequest.newBuilder().setContent("1");
        request.getKeyBuilder().setNamespace(namespace).setGroup(group).setDataId(dataId);
        return request.build();
    }

    private int post(String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + site.port() + "/nacos/" + path))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private static void rejects(ThrowingCallable call) {
        assertThatThrownBy(call).hasMessageContaining("INVALID_ARGUMENT").hasMessageContaining("other than . and ..");
    }
}
