// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.settings.Setting;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls that name configurations by their ids. */
class ConfigIdAccessTest {

    private final SecuredHttp http;

    ConfigIdAccessTest(@TempDir Path folder) {
        http = new SecuredHttp(folder, Map.of(Setting.DURABLE, true));
    }

    @AfterEach
    void stop() {
        http.close();
    }

    /** Ids are numbers that anybody can try, one after the other. */
    @Test
    void anIdOfAnUnreadableConfigurationIsLikeAMissingOne() {
        String secret = "dataId=secret&group=G&groupName=G&content=x";
        http.bare("POST", "/nacos/v3/admin/cs/config", secret, "accessToken", http.writer.secret());
        String id = http.bare("GET", "/nacos/v3/admin/cs/config?" + secret, "", "accessToken", http.reader.secret())
                .data()
                .get("id")
                .asText();
        for (String each : List.of(id, "999")) {
            for (String path : List.of("/nacos/v1/cs/configs?export=true&", "/nacos/v3/admin/cs/config/export?")) {
                HttpServer.Answer archive = outsider("GET", path + "tenant=elsewhere&ids=" + each);
                assertThat(archive.status()).as(path).isEqualTo(200);
                assertThat(archive.body()).doesNotContain("secret");
                assertThat(outsider("GET", path + "ids=" + each).status())
                        .as(path)
                        .isEqualTo(403);
            }
            for (String path : List.of("/nacos/v1/cs/configs?clone=true&", "/nacos/v3/admin/cs/config/clone?")) {
                assertThat(http.json(
                                        path + "tenant=elsewhere&targetNamespaceId=elsewhere",
                                        http.outsider,
                                        "[{\"cfgId\":" + each + "}]")
                                .body())
                        .as(path)
                        .contains("no configuration has one of these ids");
            }
            for (String path : List.of("/nacos/v1/cs/configs?delType=ids&", "/nacos/v3/admin/cs/config/batch?")) {
                assertThat(outsider("DELETE", path + "tenant=elsewhere&namespaceId=elsewhere&ids=" + each)
                                .status())
                        .as(path)
                        .isEqualTo(200);
            }
        }
        assertThat(http.bare(
                                "DELETE",
                                "/nacos/v3/admin/cs/config/batch?ids=" + id,
                                "",
                                "accessToken",
                                http.reader.secret())
                        .status())
                .isEqualTo(403);
        assertThat(http.bare("GET", "/nacos/v3/admin/cs/config?" + secret, "", "accessToken", http.reader.secret())
                        .status())
                .isEqualTo(200);
    }

    private HttpServer.Answer outsider(String method, String path) {
        return http.bare(method, path, "", "accessToken", http.outsider.secret());
    }
}
