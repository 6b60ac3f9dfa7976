// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.config;

import static io.roster.server.fixture.Archives.zip;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.ContentCheck;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.server.admin.configs.SyntaxLog;
import io.roster.server.fixture.server.Site;
import io.roster.server.scenario.traffic.DrainTest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Types, checks and imports, through the commands and the API of one server. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConfigInputTest {
    private static final String BROKEN = "a: [1";

    private Path folder;
    private Site site;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        site = new Site(folder.resolve("data"), Map.of());
    }

    @AfterAll
    void stop() {
        site.close();
    }

    @Test
    void aSyntaxErrorOfANacosClientIsLogged() throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger(SyntaxLog.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
        try {
            URI uri = URI.create("http://127.0.0.1:" + site.port()
                    + "/nacos/v1/cs/configs?dataId=nacos.json&group=DEFAULT_GROUP&content=secret");
            HttpClient.newHttpClient()
                    .send(
                            HttpRequest.newBuilder(uri)
                                    .POST(HttpRequest.BodyPublishers.noBody())
                                    .build(),
                            HttpResponse.BodyHandlers.discarding());
            assertThat(get("nacos.json").getType()).isEqualTo("text");
            Site.eventually(() -> assertThat(log.list.toString())
                    .contains("nacos.json from 127.0.0.1 is not valid json")
                    .doesNotContain("secret"));
        } finally {
            logger.setLevel(null);
            logger.detachAppender(log);
        }
        put(1, "nacos.json", "{");
    }

    @Test
    void theApiWarnsOfWhatTheCommandRejects() throws IOException {
        assertThat(publish(Site.publication("untyped.yaml", BROKEN)).getWarningsList())
                .singleElement()
                .asString()
                .contains("not valid yaml: line 1");
        assertThat(get("untyped.yaml").getType()).isEqualTo("text");

        assertThat(put(1, "untyped.yaml", "b: [2"))
                .contains("line 1", "untyped.yaml is not valid YAML", "publish it anyway with --force");
        assertThat(site.content("untyped.yaml")).isEqualTo(BROKEN);
        put(0, "untyped.yaml --force", "b: [2");
        assertThat(put(0, "untyped.yaml", "b: 2")).doesNotContain("warning");
        assertThat(get("untyped.yaml").getType()).isEqualTo("text");
    }

    @Test
    void theServerDerivesTheTypeOnlyForStrictRequests() throws IOException {
        assertThat(publish(Site.publication("new.YML", "a: 1").setStrict(true)).getCheckedAs())
                .isEqualTo("yaml");
        assertThat(get("new.YML").getType()).isEqualTo("yaml");
        put(0, "spelled --type YML", "a: 1");
        assertThat(get("spelled").getType()).isEqualTo("yaml");
        publish(Site.publication("spelled", "a: 2").setType("YML"));
        assertThat(get("spelled").getType()).isEqualTo("YML");
        assertThatThrownBy(() -> site.publish("spelled", BROKEN)).hasMessageContaining("line 1");
    }

    @Test
    void saysWhenNothingWasChecked() throws IOException {
        assertThat(put(0, "notes", BROKEN)).contains("the syntax was not checked");
        assertThat(put(0, "template.yaml --type text", BROKEN)).contains("the syntax was not checked");
    }

    @Test
    void anUnknownTypeIsWarnedOfAndDoesNotTurnTheCheckOff() throws IOException {
        assertThat(put(0, "typo.yaml --type ymal", "a: 1")).contains("unknown type ymal (did you mean: yaml?)");
        put(1, "typo.yaml --type ymal", BROKEN);
    }

    @Test
    void anUnknownNamespaceIsWarnedOf() throws IOException {
        run(0, "namespace create prod");
        assertThat(put(0, "a.yaml -n prod", "a: 1")).doesNotContain("warning");
        String warning = "unknown namespace prdo (did you mean: prod?)";
        assertThat(run(0, "config import --dry-run -n prdo " + archive("G/a.yaml", "a: 1")))
                .contains(warning);
        assertThat(put(0, "a.yaml -n prdo", "a: 1")).contains(warning);
    }

    @Test
    void yamlWithATagIsPublishedAndImported() throws IOException {
        String tagged = "rules:\n- !SPLIT\n  table: orders\n";
        assertThat(put(0, "split.yaml", tagged)).contains("custom tag !SPLIT");
        assertThat(run(0, "config import " + archive("G/split.yaml", tagged))).contains("custom tag !SPLIT", "added");
    }

    @ParameterizedTest
    @CsvSource({"mark.json, {}", "mark.toml, a = 1", "mark.xml, <a/>", "mark.properties, a=1"})
    void aByteOrderMarkIsKeptAndNamed(String name, String content) throws IOException {
        assertThat(put(0, name, '\uFEFF' + content)).contains("byte order mark");
        assertThat(site.content(name)).isEqualTo('\uFEFF' + content);
    }

    @Test
    void aRejectionNamesItsWholeCause() throws IOException {
        String cause = "was expecting double-quote to start field name";
        assertThat(put(1, "comma.json", "{\"a\": 1,}")).contains(cause);
        assertThat(run(1, "config import " + archive("G/comma.json", "{\"a\": 1,}")))
                .contains("G/comma.json", cause);
        assertThat(put(1, "订单.yaml", "a: 1")).contains("ASCII letters");
    }

    @Test
    void plainTextReplacesAnEncryptedConfigurationOnlyByForce() throws IOException {
        PublishConfigRequest.Builder encrypted =
                Site.publication("cipher-db.json", "c2VjcmV0").setEncryptedDataKey("KEY");
        assertThat(publish(encrypted)).isEqualTo(ContentCheck.getDefaultInstance());

        assertThat(put(1, "cipher-db.json", "{}")).contains("is encrypted", "--force");
        assertThat(run(1, "config edit cipher-db.json")).contains("is encrypted");
        assertThat(run(1, "config import --existing replace " + archive("DEFAULT_GROUP/cipher-db.json", "{}")))
                .contains("encrypted");
        assertThatThrownBy(() -> publish(encrypted.setContent("{}").setStrict(true)))
                .hasMessageContaining("old data key");
        assertThat(site.content("cipher-db.json")).isEqualTo("c2VjcmV0");

        assertThat(put(0, "cipher-db.json --force", "{}")).contains("data key is dropped");
        assertThat(get("cipher-db.json").getEncryptedDataKey()).isEmpty();
    }

    @Test
    void aDryRunExitsLikeTheImport() throws IOException {
        Path export =
                archive("G/dry.yaml", BROKEN, ".metadata.yml", "metadata: [{group: G, dataId: dry.yaml, type: yaml}]");
        assertThat(run(1, "config import --dry-run " + export)).containsPattern("dry.yaml +rejected +line 1");
        run(1, "config import " + export);
        run(0, "config import --dry-run --force " + export);
        assertThat(run(0, "config import --force " + export)).contains("added");
    }

    @Test
    void importsADirectory() throws IOException {
        Path directory = write("shop/top.yaml", "a: 1").getParent();
        write("shop/admin/inner.yaml", "a: 2");
        write("shop/README.md", "About");

        assertThat(run(0, "config import " + directory))
                .containsPattern("DEFAULT_GROUP +top.yaml +added")
                .containsPattern("admin +inner.yaml +added")
                .containsPattern("left out .*README");
        run(0, "config import -g ONE " + directory);
        assertThat(run(0, "config get inner.yaml -g ONE")).contains("a: 2");
    }

    @Test
    void anUnpackedExportKeepsItsAttributesInAnotherGroup() throws IOException {
        write("export/G/unpacked", "{}");
        Path metadata = write("export/.metadata.yml", "metadata: [{group: G, dataId: unpacked, type: json}]");
        run(0, "config import -g DEFAULT_GROUP " + metadata.getParent());
        assertThat(get("unpacked").getType()).isEqualTo("json");
    }

    @Test
    void aGroupTakesTheFilesOfAZipAtAnyDepth() throws IOException {
        Path loose = archive("loose.yaml", "a: 1", "x/y/deep.yaml", "a: 2", ".env", "a=1");
        assertThat(run(1, "config import " + loose)).contains("a group for all files");
        assertThat(run(0, "config import -g DEFAULT_GROUP " + loose)).containsPattern("left out +.env");
        assertThat(site.content("loose.yaml") + site.content("deep.yaml")).isEqualTo("a: 1a: 2");
        assertThat(run(1, "config import -g G " + archive("x/same", "1", "y/same", "2")))
                .contains("twice");
    }

    @Test
    void importsADump() throws IOException {
        Path dump = write("nacos.sql", """
            INSERT INTO `config_info` (data_id, group_id, tenant_id, content) VALUES
            ('dumped.yaml', 'DEFAULT_GROUP', 'dev', 'a: 1\\n'), ('dumped.yaml', 'DEFAULT_GROUP', 'live', 'a: 2');
            """);
        assertThat(run(1, "config import " + dump)).contains("dev, live");
        run(0, "config import --source-namespace dev " + dump);
        assertThat(site.content("dumped.yaml")).isEqualTo("a: 1\n");
    }

    private ContentCheck publish(PublishConfigRequest.Builder request) {
        return site.configs().publish(request.build()).getCheck();
    }

    private Configuration get(String name) {
        return site.configs()
                .get(GetConfigRequest.newBuilder().setKey(Site.config(name)).build());
    }

    private String put(int exitCode, String arguments, String content) throws IOException {
        return run(exitCode, "config put " + arguments + ' ' + write("content", content));
    }

    private String run(int exitCode, String line) {
        return DrainTest.run(site, exitCode, line);
    }

    private Path write(String name, String content) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        return Files.writeString(folder.resolve(name), content);
    }

    private Path archive(String... namesAndContents) throws IOException {
        return Files.write(folder.resolve("configs.zip"), zip(namesAndContents));
    }
}
