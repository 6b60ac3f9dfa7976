// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.ConfigQuota;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.ListConfigQuotasRequest;
import io.roster.proto.v1.PromotedGray;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a write does to the parts of a configuration that it does not name. */
class UnnamedPartsTest extends Sites {

    private static final String QUERY = "?dataId=app&group=DEFAULT_GROUP&groupName=DEFAULT_GROUP";

    private Site site;

    @BeforeEach
    void start() throws IOException {
        site = site("data");
    }

    @Test
    void aDeletionThroughAnyNacosApiDeletesTheGrayVersions() throws InterruptedException {
        NacosPeer client =
                new NacosPeer(opened(Peer.at("127.0.0.1").grpc(site.port())).channel(), "127.0.0.1");
        List<Runnable> deletions = List.of(
                () -> nacos("DELETE /nacos/v1/cs/configs" + QUERY),
                () -> nacos("DELETE /nacos/v2/cs/config" + QUERY),
                () -> nacos("DELETE /nacos/v3/admin/cs/config" + QUERY),
                // The id is the first revision.
                () -> nacos("DELETE /nacos/v3/admin/cs/config/batch?ids=1"),
                () -> client.ask("ConfigRemoveRequest", "{'dataId':'app','group':'DEFAULT_GROUP'}"));

        for (Runnable deletion : deletions) {
            site.publish("app", "stable");
            publishGray("app", "gray");
            deletion.run();

            assertThat(site.content("app")).isEmpty();
            assertThat(site.history("app").getGraysList()).isEmpty();
        }
    }

    @Test
    void theCommandDeletesAConfigurationThatHasOnlyAGrayVersion() {
        publishGray("app", "gray");

        site.roster("config", "delete", "app");

        assertThat(site.content("app")).isEmpty();
    }

    @Test
    void anOverrideKeepsTheInheritedAttributesThatItDoesNotName() throws IOException {
        site.inherit("test", "public");
        for (String name : List.of("app", "other")) {
            publish(Site.publication(name, "a: 1").setType("yaml").setTags("x").setDescription("Orders"));
        }

        nacos("POST /nacos/v1/cs/configs" + QUERY + "&tenant=test&content=b&config_tags=y");
        site.roster("config", "put", "other", file("b: 2"), "-n", "test");

        assertThat(attributes("test/app")).containsExactly("yaml", "y", "Orders");
        assertThat(attributes("test/other")).containsExactly("yaml", "x", "Orders");
    }

    @Test
    void anApplyKeepsTheInheritedAttributesAndChecksForTheirType() throws IOException {
        site.inherit("test", "public");
        publish(Site.publication("app", "a: 1").setType("yaml").setTags("x").setDescription("Orders"));
        Path file =
                Files.createDirectories(folder.resolve("files/DEFAULT_GROUP")).resolve("app");
        String files = folder.resolve("files").toString();

        Files.writeString(file, "a: [1");
        assertThatThrownBy(() -> site.roster("config", "apply", files, "-n", "test"))
                .hasMessageContaining("line 1, column 6");
        Files.writeString(file, "a: 2");
        site.roster("config", "apply", files, "-n", "test");

        assertThat(site.content("test/app")).isEqualTo("a: 2");
        assertThat(attributes("test/app")).containsExactly("yaml", "x", "Orders");
    }

    @Test
    void theExpectedRevisionMayBeTheInheritedOne() throws IOException {
        site.inherit("test", "public");
        long outdated = publish(Site.publication("app", "first"));
        long read = publish(Site.publication("app", "second"));
        PublishConfigRequest.Builder override = Site.publication("test/app", "mine");

        assertThatThrownBy(() -> publish(override.setExpectedRevision(outdated)))
                .hasMessageContainingAll("ABORTED", "has revision " + read);
        assertThat(site.roster("config", "put", "app", file("mine"), "-n", "test", "--if-revision=" + read))
                .contains("no longer inherits changes from namespace public")
                .doesNotContain("Did you mean");
        assertThat(site.content("test/app")).isEqualTo("mine");
        assertThatThrownBy(() -> publish(override.setExpectedRevision(read))).hasMessageStartingWith("ABORTED");
    }

    @Test
    void aGrayVersionIsPromotedOnlyAsItWasRead() {
        site.publish("app", "stable");
        long outdated = publishGray("app", "first");
        long read = publishGray("app", "second");
        PromotedGray.Builder gray = PromotedGray.newBuilder().setName("trial");

        assertThatThrownBy(() -> publish(Site.publication("app", "first").setPromotedGray(gray.setRevision(outdated))))
                .hasMessageStartingWith("ABORTED");
        assertThatThrownBy(() -> publish(Site.publication("app", "first").setPromotedGray(gray.clearRevision())))
                .hasMessageStartingWith("INVALID_ARGUMENT");
        assertThat(site.contents("app")).containsExactly("stable");

        long revision = publish(Site.publication("app", "second").setPromotedGray(gray.setRevision(read)));
        assertThat(site.contents("app")).containsExactly("stable", "second");
        assertThat(site.history("app").getGraysList()).isEmpty();
        assertThat(site.history("app").getVersions(0))
                .returns(revision, Configuration::getRevision)
                .returns("", Configuration::getGray);
    }

    @Test
    void eachCommandThatReplacesAStableVersionNamesTheGrayVersions() throws IOException {
        long first = publish(Site.publication("app", "first"));
        String export = folder.resolve("export.zip").toString();
        site.roster("config", "export", export);
        publishGray("app", "gray");

        assertThat(List.of(
                        site.roster("config", "put", "app", file("second")),
                        site.roster("config", "rollback", "app", Long.toString(first)),
                        site.roster("rollout", "start", "app", file("third"), "--detach"),
                        site.roster("rollout", "promote", "app"),
                        site.roster("config", "import", export, "--existing=replace")))
                .allSatisfy(output -> assertThat(output).containsOnlyOnce("the gray version trial stays"));
    }

    @Test
    void anImportThatSkipsLeavesADeletionAndOtherImportsDoNot() throws IOException {
        Path group = Files.createDirectories(folder.resolve("files/DEFAULT_GROUP"));
        Files.writeString(group.resolve("app"), "imported");
        Files.writeString(group.resolve("new"), "imported");
        String files = folder.resolve("files").toString();
        site.publish("app", "first");
        site.delete("app");

        assertThat(site.roster("config", "import", files, "--existing=skip"))
                .containsPattern("app +skipped, was deleted");
        assertThat(List.of(site.content("app"), site.content("new"))).containsExactly("", "imported");

        site.roster("config", "import", files);
        assertThat(site.content("app")).isEqualTo("imported");
    }

    @Test
    void whatCanBePublishedSurvivesAnExportAndAnImport() {
        List<String> names = List.of("plain", "Thumbs.db", ".DS_Store", "._a");
        names.forEach(name -> publish(Site.publication(name, "a\0b").setDescription("c\0d")));
        String export = folder.resolve("export.zip").toString();

        site.roster("config", "export", export);
        site.roster("config", "import", export, "-n", "copy");

        for (String name : names) {
            assertThat(site.content("copy/" + name)).as(name).isEqualTo("a\0b");
            assertThat(attributes("copy/" + name)).contains("c\0d");
        }
    }

    @Test
    void aQuotaKeepsTheLimitThatIsNotNamed() {
        site.configs().setQuota(quota().setConfigs(5).setContentBytes(100).build());

        site.configs().setQuota(quota().setConfigs(6).build());
        assertThat(quotas())
                .containsExactly(quota().setConfigs(6).setContentBytes(100).build());
        assertThatThrownBy(() -> site.configs().setQuota(quota().build()))
                .hasMessageContainingAll("INVALID_ARGUMENT", "keep the quota or remove it");
        site.configs().setQuota(quota().setContentBytes(0).build());
        assertThat(quotas()).containsExactly(quota().setConfigs(6).build());
        site.configs().setQuota(quota().setConfigs(0).build());
        assertThat(quotas()).isEmpty();
    }

    private static ConfigQuota.Builder quota() {
        return ConfigQuota.newBuilder().setNamespace("public");
    }

    private List<ConfigQuota> quotas() {
        return site.configs()
                .listQuotas(ListConfigQuotasRequest.getDefaultInstance())
                .getQuotasList();
    }

    private List<String> attributes(String name) {
        Configuration latest = site.history(name).getVersions(0);
        return List.of(latest.getType(), latest.getTags(), latest.getDescription());
    }

    private void nacos(String request) {
        assertThat(Peer.at("127.0.0.1").http(site.port(), request)).startsWith("HTTP/1.1 200");
    }

    private long publishGray(String name, String content) {
        return publish(Site.publication(name, content)
                .setGray("trial")
                .setRule(GrayRule.newBuilder().setPercent(100)));
    }

    private long publish(PublishConfigRequest.Builder request) {
        return site.configs().publish(request.build()).getRevision();
    }

    private String file(String content) throws IOException {
        return Files.writeString(folder.resolve("content"), content).toString();
    }
}
