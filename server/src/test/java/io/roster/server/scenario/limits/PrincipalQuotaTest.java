// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.GetServerRequest;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.MemberProblem;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.WatchRequest;
import io.roster.server.fixture.server.SecuredServer;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One principal can use only its share of the server, so others can always register. */
class PrincipalQuotaTest {

    @AutoClose
    private final SecuredServer server;

    PrincipalQuotaTest(@TempDir Path folder) throws IOException {
        server = new SecuredServer(
                folder,
                Map.of(
                        Setting.MAX_INSTANCES, 10,
                        Setting.MAX_REGISTRY_BYTES, 200_000,
                        Setting.PRINCIPAL_SHARE, "0.5"));
    }

    private void register(ApiToken token, int host) {
        RegistryGrpc.newBlockingStub(server.as(token))
                .registerInstance(RegisterInstanceRequest.newBuilder()
                        .setService(SecuredServer.ORDERS)
                        .setInstance(
                                Instance.newBuilder().setIp("10.0.0." + host).setPort(80))
                        .build());
    }

    private void watch(ApiToken token, String service) {
        RegistryGrpc.newBlockingStub(server.as(token))
                .watch(WatchRequest.newBuilder()
                        .setService(SecuredServer.service(service))
                        .build())
                .next();
    }

    @Test
    void onePrincipalCannotSubscribeToAllServicesThatDoNotExist() {
        assertThatThrownBy(() -> IntStream.range(0, 100).forEach(i -> watch(server.reader, "unknown-" + i)))
                .hasMessageContaining("subscribed services that do not exist of reader: limit of 43750 reached");
        watch(server.operator, "another");
    }

    @Test
    void onePrincipalCannotRegisterAllInstancesOfTheServer() {
        for (int i = 0; i < 5; i++) {
            register(server.writer, i);
        }
        StatusRuntimeException refusal =
                catchThrowableOfType(StatusRuntimeException.class, () -> register(server.writer, 5));
        assertThat(refusal).hasMessageContaining("instances of writer: limit of 5 reached");
        register(server.operator, 6);
        assertThat(OperatorGrpc.newBlockingStub(server.as(server.operator))
                        .getServer(GetServerRequest.getDefaultInstance())
                        .getPrincipalsList())
                .anySatisfy(usage -> {
                    assertThat(usage.getName()).isEqualTo("writer");
                    assertThat(usage.getInstances()).isEqualTo(5);
                    assertThat(usage.getRegistryBytes()).isPositive();
                });
    }

    @Test
    void twoAccountsLeaveRoomForOthers() {
        for (int i = 0; i < 5; i++) {
            register(server.writer, i);
        }
        for (int i = 0; i < 4; i++) {
            register(server.operator, 10 + i);
        }

        assertThatThrownBy(() -> register(server.operator, 14))
                .hasMessageContaining("max-instances of operator: limit of 4");
    }

    @Test
    void theProblemAndTheMetricNameTheLargestUserBeforeItIsRejected() throws Exception {
        var operator = OperatorGrpc.newBlockingStub(server.as(server.operator));
        Supplier<List<MemberProblem>> problems = () -> operator.getServer(
                        GetServerRequest.newBuilder().setProblemReport(true).build())
                .getProblemReport()
                .getProblemsList();
        for (int i = 0; i < 3; i++) {
            register(server.writer, i);
        }
        assertThat(problems.get()).isEmpty();

        register(server.writer, 3);

        assertThat(problems.get())
                .extracting(MemberProblem::getReason)
                .containsExactly(
                        "the budget instances is 40 % full; its largest user (writer) has used 80 % of its share");
        HttpRequest scrape = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/metrics"))
                .header("Authorization", "Bearer " + server.operator.secret())
                .build();
        assertThat(HttpClient.newHttpClient()
                        .send(scrape, HttpResponse.BodyHandlers.ofString())
                        .body())
                .contains(
                        "roster_budget_used_ratio{budget=\"instances\",user=\"\"} 0.4",
                        "roster_budget_used_ratio{budget=\"instances\",user=\"writer\"} 0.8",
                        "roster_problem{kind=\"budget\"} 1");
    }

    @Test
    void httpRequestsCountForTheRequestRateOfAPrincipal(@TempDir Path folder) throws Exception {
        try (SecuredServer slow = new SecuredServer(folder, Map.of(Setting.REQUESTS_PER_SECOND, 1))) {
            HttpClient http = HttpClient.newHttpClient();
            HttpRequest request = HttpRequest.newBuilder(URI.create(
                            "http://127.0.0.1:" + slow.port() + "/nacos/v1/ns/service/list?pageNo=1&pageSize=1"))
                    .header("Authorization", "Bearer " + slow.reader.secret())
                    .build();
            HttpResponse<String> answer;
            int answered = 0;
            do {
                answer = http.send(request, HttpResponse.BodyHandlers.ofString());
                answered++;
            } while (answer.statusCode() == 200 && answered < 5_000);
            assertThat(answered).isGreaterThan(10);
            assertThat(answer.statusCode()).isEqualTo(503);
            assertThat(answer.headers().firstValue("Retry-After")).hasValue("1");
            assertThat(answer.body()).contains("requests per second of reader: limit of 10 reached");
        }
    }

    @Test
    void callsAboutConfigurationsCountToo(@TempDir Path folder) throws Exception {
        try (SecuredServer slow = new SecuredServer(folder, Map.of(Setting.REQUESTS_PER_SECOND, 1))) {
            HttpClient http = HttpClient.newHttpClient();
            HttpRequest request = HttpRequest.newBuilder(
                            URI.create("http://127.0.0.1:" + slow.port() + "/roster.v1.Config/List"))
                    .header("Authorization", "Bearer " + slow.reader.secret())
                    .header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString("{}"))
                    .build();
            HttpResponse<String> answer;
            int answered = 0;
            do {
                answer = http.send(request, HttpResponse.BodyHandlers.ofString());
            } while (answer.statusCode() == 200 && ++answered < 5_000);
            assertThat(answer.body()).contains("requests per second of reader: limit of 10 reached");
        }
    }
}
