// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests of administration scripts that were written for Nacos. */
@Tag("security")
class AdminScriptsTest {

    private static final String NODES = "GET /nacos/v1/core/cluster/nodes";

    @AutoClose
    private final SecuredHttp http;

    AdminScriptsTest(@TempDir Path folder) {
        http = new SecuredHttp(folder);
    }

    @Test
    void theStateNeedsNoLogin() {
        for (String path : List.of("/nacos/v1/console/server", "/nacos/v3/admin/core", "/v3/console/server")) {
            assertThat(http.ask("GET " + path + "/state", "").body())
                    .contains("\"version\":", "\"auth_enabled\":\"true\"");
        }
    }

    @Test
    void headersCanContainTheUserAndThePassword() {
        assertThat(http.ask(NODES, "", "username", "deployer", "password", "secret")
                        .status())
                .isEqualTo(200);
        assertThat(http.ask(NODES, "", "username", "deployer", "password", "wrong")
                        .status())
                .isEqualTo(403);
        assertThat(http.ask(NODES, "", "username", "deployer").status()).isEqualTo(403);
        assertThat(http.ask(NODES, "username=deployer&password=secret", "username", "a", "password", "b")
                        .status())
                .isEqualTo(200);
    }

    @Test
    void version1WrapsTheMembers() {
        HttpServer.Answer answer = http.ask(NODES, "keyword=127.", "accessToken", http.reader.secret());

        assertThat(answer.code()).isEqualTo(200);
        assertThat(answer.data().findValuesAsText("address")).containsExactly("127.0.0.1:" + http.port());
    }
}
