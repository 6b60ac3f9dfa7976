// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.settings.Setting;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an account with Nacos's {@code rw} can do through Nacos's APIs for administration. */
@Tag("security")
@Tag("gate")
class WriterCallsTest {

    @AutoClose
    private final SecuredHttp http;

    WriterCallsTest(@TempDir Path folder) {
        http = new SecuredHttp(folder, Map.of(Setting.DURABLE, true));
    }

    @Test
    void aWriterCreatesRegistersAndListsOnlyWithinItsGrant() {
        String deployer = http.login("deployer", "secret");
        for (String request : List.of(
                "POST v1/ns/service?serviceName=NAME1",
                "POST v2/ns/service?serviceName=NAME2",
                "POST v3/console/ns/service?serviceName=NAME3",
                "POST v3/admin/ns/service?serviceName=NAME&protectThreshold=0.5&metadata=team%3Dshop",
                "POST v3/admin/ns/instance?serviceName=NAME&ip=127.0.0.1&port=1",
                "DELETE v3/admin/ns/instance?serviceName=NAME&ip=127.0.0.1&port=1",
                "GET v1/ns/service/subscribers?serviceName=NAME",
                "GET v3/admin/ns/service/subscribers?serviceName=NAME")) {
            assertThat(send(deployer, request.replace("NAME", "orders")).status())
                    .as(request)
                    .isEqualTo(200);
            assertThat(send(deployer, request.replace("NAME", "stock")).status())
                    .as(request)
                    .isEqualTo(403);
        }
        assertThat(asWriter("GET v2/ns/service?serviceName=orders").body())
                .contains("\"team\":\"shop\"", "\"protectThreshold\":0.5");

        for (String path : List.of("v1/cs/configs", "v3/admin/cs/config")) {
            String request = "GET " + path + "/listener?dataId=orders&group=G";
            assertThat(asWriter(request).status()).as(request).isEqualTo(200);
            assertThat(send(deployer, request).status()).as(request).isEqualTo(403);
        }
        for (String call : List.of("ListSubscribers", "SetService")) {
            assertThat(http.json("/roster.v1.Operator/" + call, http.writer, "{\"service\":{\"name\":\"orders\"}}")
                            .status())
                    .as(call)
                    .isEqualTo(403);
        }
    }

    @Test
    void onlyAnOperatorCreatesAServiceWithARuleOrACheck() {
        for (String metadata : List.of("roster.check%3Dtcp", "roster.slow-start%3D30s", "roster.same-zone%3Doff")) {
            String request = "POST v2/ns/service?serviceName=orders&metadata=" + metadata;

            assertThat(asWriter(request).status()).as(request).isEqualTo(403);
            asOperator(request);
            assertThat(asWriter("DELETE v2/ns/service?serviceName=orders").status())
                    .isEqualTo(403);
            asOperator("DELETE v2/ns/service?serviceName=orders");
        }
    }

    @Test
    void aWriterChangesNoSettingsOfAnExistingOrInheritedService() {
        asOperator("POST v2/ns/service?serviceName=orders&protectThreshold=0.5");
        assertThat(http.operate("Operator/SetNamespace", "{\"namespace\":{\"id\":\"preview\",\"parent\":\"public\"}}")
                        .status())
                .isEqualTo(200);

        for (String namespace : List.of("public", "preview")) {
            String service = " v2/ns/service?serviceName=orders&protectThreshold=1&namespaceId=" + namespace;
            assertThat(asWriter("POST" + service).body()).contains("already exists");
            assertThat(asWriter("PUT" + service).status()).isEqualTo(403);
            assertThat(asWriter("GET" + service).body()).contains("\"protectThreshold\":0.5");
        }
        asOperator("POST v2/ns/service?serviceName=orders&namespaceId=preview");
    }

    private void asOperator(String request) {
        HttpServer.Answer answer = send(http.operator.secret(), request);
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
    }

    private HttpServer.Answer asWriter(String request) {
        return send(http.writer.secret(), request);
    }

    private HttpServer.Answer send(String token, String request) {
        String[] parts = request.split(" ", 2);
        return http.bare(parts[0], "/nacos/" + parts[1], "", "accessToken", token);
    }
}
