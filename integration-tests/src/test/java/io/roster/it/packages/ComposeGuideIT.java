// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.nacos.NacosProgram;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.server.RosterProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the page "Replace Nacos in Docker Compose" with the files that it prints. */
@Tag("packages")
class ComposeGuideIT {

    private static final Document PAGE = Document.read(Document.MANUAL.resolve("docker-compose.md"));
    private static final String CONFIG = "/nacos/v1/cs/configs?dataId=gateway.yml&group=DEFAULT_GROUP";
    private static final String INSTANCE = "/nacos/v1/ns/instance?serviceName=gateway&ip=127.0.0.1&port=1";
    private static final String LOGIN = "&username=nacos&password=secret";

    private final int port = RosterProcess.freePorts();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    private Path folder;

    @BeforeEach
    void saveFiles() throws IOException {
        Files.writeString(folder.resolve("compose.yaml"), block("yaml", 0).replace("services:\n", block("yaml", 1)));
        Files.writeString(folder.resolve(".env"), block("properties", 0));
        Files.writeString(
                folder.resolve("nacos.sql"),
                "INSERT INTO `config_info` (data_id, group_id, content, tenant_id) VALUES ('gateway.yml', 'DEFAULT_GROUP', 'limit: 1', '');");
    }

    @Test
    void applicationsLogInAsNacosAndASecondStartKeepsEdits() throws Exception {
        ComposeProject project = new ComposeProject(folder, port);
        assertThat(project.service("nacos").path("ports"))
                .map(each -> each.path("published").asText() + ':' + each.path("target"))
                .containsExactly("8848:8848", "9848:9848", "8080:8848");

        try (ExternalProgram server = project.start("nacos")) {
            project.run("nacos-import").succeeded();

            assertThat(send("GET", CONFIG + LOGIN)).isEqualTo("200 limit: 1");
            assertThat(send("GET", CONFIG)).startsWith("403");
            assertThat(send("POST", INSTANCE + "&ephemeral=false" + LOGIN)).isEqualTo("200 ok");
            assertThat(project.run("nacos", "services", "--server=127.0.0.1:" + port)
                            .succeeded())
                    .contains("gateway");
            assertThat(send("GET", "/v3/console/server/state")).contains('"' + Packages.VERSION + '"');
            assertThat(send("GET", "/v3/console/server/state?" + LOGIN)).contains('"' + Packages.VERSION + '+');
            assertThat(send("POST", CONFIG + "&content=limit:+2" + LOGIN)).isEqualTo("200 true");
            assertThat(server.output()).noneMatch(line -> line.contains("environment variable"));
            server.stop();
            assertThat(server.awaitEnd(Timeouts.PROCESS)).isTrue();
        }
        try (ExternalProgram server = project.start("nacos")) {
            project.run("nacos-import").succeeded();

            assertThat(send("GET", CONFIG + LOGIN)).as("%s", server).isEqualTo("200 limit: 2");
        }
    }

    @Test
    void applicationsNeedNoPasswordWithTheUsersFile() throws Exception {
        Files.writeString(folder.resolve("compose.override.yaml"), block("yaml", 2));
        ComposeProject project = new ComposeProject(folder, port);
        String hash = Packages.run(folder, "echo secret | bin/roster hash-password")
                .succeeded()
                .strip();
        Files.writeString(
                Files.createDirectory(folder.resolve("users")).resolve("users.json"),
                block("json", 0).replace("$2a$10$...", hash));

        try (ExternalProgram server = project.start("nacos");
                NacosProgram client = NacosProgram.start(NacosVersion.V2_5_1, port, "publishing")) {
            project.run("nacos-import").succeeded();

            assertThat(client.passes()).as("%s", client.output()).isTrue();
            assertThat(send("GET", CONFIG)).isEqualTo("200 limit: 1");
            assertThat(send("POST", INSTANCE)).isEqualTo("200 ok");
            assertThat(send("POST", CONFIG + "&content=a")).startsWith("403");
            assertThat(send("GET", "/v3/console/cs/config/list")).startsWith("403");
            assertThat(send("GET", "/nacos/v3/admin/cs/config/list?" + LOGIN))
                    .as("%s", server)
                    .contains("gateway.yml");
        }
    }

    @Test
    void anInvalidUserNameLeavesTheVolumeEmpty() throws Exception {
        Files.writeString(folder.resolve("compose.yaml"), block("yaml", 0).replace("USER: nacos", "USER: '\"nacos\"'"));

        Packages.Result result = new ComposeProject(folder, port).run("nacos");

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.output()).startsWith("roster: ROSTER_USER: \"nacos\" (expected:");
        assertThat(folder.resolve("roster-data")).isEmptyDirectory();
    }

    private static String block(String language, int index) {
        return PAGE.blocks().stream()
                .filter(block -> block.language().equals(language))
                .toList()
                .get(index)
                .text();
    }

    /** The status and the body of the response. */
    private String send(String method, String path) throws Exception {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .timeout(Timeouts.EVENT)
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }
}
