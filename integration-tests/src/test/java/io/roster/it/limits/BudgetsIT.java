// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import io.roster.it.fixture.Timeouts;
import io.roster.server.security.authentication.ApiToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A server with a heap of 128 MiB, on which one team takes all that it can get while another one works. */
@Tag("memory")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class BudgetsIT {

    /** A configuration of the greedy team with 4 MiB. */
    static final String LARGE = "large";

    private static final ApiToken GREEDY = ApiToken.random();
    private static final ApiToken OTHER = ApiToken.random();

    /** More than the server has room for, in each way. */
    private static final int MAX_PUSHES = 50_000;

    /** A UDP subscription to an empty list stays for 75 s after its last poll. */
    private static final Duration RELEASE = Timeouts.EVENT.plusSeconds(75);

    private static SmallServer server;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        Path users = Files.writeString(folder.resolve("users.json"), """
                {"tokens": [
                  {"name": "greedy", "sha256": "%s", "grants": [{"role": "operate", "namespace": "greedy"}]},
                  {"name": "other", "sha256": "%s", "grants": [{"role": "operate", "namespace": "other"}]},
                  {"name": "operator", "sha256": "%s", "grants": [{"role": "operate", "namespace": "*"}]}
                ]}
                """.formatted(
                        GREEDY.sha256(), OTHER.sha256(), SmallServer.OPERATOR.sha256()));
        server = new SmallServer(
                users,
                "-Xms128m -Xmx128m -XX:TieredStopAtLevel=1",
                // All clients have one address.
                "--streams-per-address=1000000",
                "--connections-per-address=1000000",
                "--max-connects-per-second=1000000",
                // Each override is a write to the disk.
                "--max-overrides=500");
        publish(new Team(server, "greedy", GREEDY), LARGE, "x".repeat(4 << 20));
        publish(new Team(server, "other", OTHER), "orders", "x".repeat(100_000));
    }

    @AfterAll
    static void stop() throws IOException {
        server.close();
    }

    @Order(1)
    @ParameterizedTest
    @EnumSource
    void oneTeamIsRejectedAndTheOtherOneWorks(Pressure pressure) throws Exception {
        try (Team greedy = new Team(server, "greedy", GREEDY)) {
            pushUntilRejected(pressure.start(greedy), pressure.limit());
            work();
        }
        assertThat(server.errors()).isEmpty();
        awaitIdle();
    }

    /** It runs last, because configurations stay in the history when they are deleted. */
    @Order(2)
    @Test
    void allBudgetsAndTablesFitIntoTheHeapTogether() throws Exception {
        fillTablesOfThePast();
        try (Team greedy = new Team(server, "greedy", GREEDY)) {
            for (int i = 0; i < 20; i++) {
                publish(greedy, "cached" + i, i + "x".repeat(1 << 20));
                greedy.call("Config/Get", "{'key':{'namespace':'$','dataId':'cached" + i + "'}}");
            }
            pushUntilRejected(
                    i -> {
                        String key = "'key':{'namespace':'$','dataId':'rolled" + i + "'}";
                        greedy.call("Config/Publish", "{" + key + ",'content':'a'}");
                        greedy.call("Config/StartRollout", "{'publish':{" + key + ",'content':'b'},'steps':'1%:1h'}");
                    },
                    "rollouts");
            String rule = "'rule':{'addresses':'" + "1.1.1.1,".repeat(4_000) + "'}";
            pushUntilRejected(
                    i -> greedy.call(
                            "Config/Publish",
                            "{'key':{'namespace':'$','dataId':'gray" + i + "'},'content':'a','gray':'g'," + rule + "}"),
                    "max-held-bytes|configurations");
            for (Pressure each : List.of(
                    Pressure.INSTANCES,
                    Pressure.SUBSCRIPTIONS,
                    Pressure.LARGE_STALLED_REQUESTS,
                    Pressure.UNREAD_RESPONSES)) {
                pushUntilRejected(each.start(greedy), each.limit());
            }

            assertThatThrownBy(() -> greedy.client(greedy.connect())
                            .register("orders", Pressure.instances(0, 20, "m".repeat(10_000))))
                    .isInstanceOf(Team.RejectedException.class)
                    .hasMessageContaining("RESOURCE_EXHAUSTED");
            work();
            // The collector needs room, too.
            assertThat(server.liveHeapBytes()).isLessThan(105L << 20);
        }
        assertThat(server.errors()).isEmpty();
    }

    /** Clients come and go, with more long names than the server remembers. */
    private static void fillTablesOfThePast() throws Exception {
        List<String> services = Pressure.names("s".repeat(500), 100);
        for (int i = 0; i < 60; i++) {
            try (Team greedy = new Team(server, "greedy", GREEDY)) {
                Team.Client client = greedy.client(greedy.connect());
                client.subscribe(services);
                for (String service : services) {
                    client.register(service, Pressure.instances(i, 5, "m".repeat(1_000)));
                }
                for (String missing : Pressure.names(i + "s".repeat(500), 80)) {
                    greedy.nacos("GET /v1/ns/instance/list?serviceName=" + missing);
                }
            }
        }
    }

    private static void pushUntilRejected(Pressure.Push push, String limit) throws Exception {
        push.push(0);
        assertThatThrownBy(() -> {
                    for (int i = 1; i < MAX_PUSHES; i++) {
                        push.push(i);
                    }
                })
                .isInstanceOf(Team.RejectedException.class)
                .message()
                .containsPattern(limit);
    }

    private static void work() throws Exception {
        try (Team other = new Team(server, "other", OTHER)) {
            Team.Client client = other.client(other.connect());
            client.register("orders", Pressure.instances(0, 40, ""));
            client.subscribe(List.of("orders", "missing"));
            other.call("Config/Get", "{'key':{'namespace':'$','dataId':'orders'}}");
            publish(other, "orders", "x".repeat(100_000));
            Pressure.drain(other, Pressure.address(0), ",'hold':true");
            String instance = "'service':{'namespace':'$','name':'orders'},'instance':{'ip':'127.1.0.1','port':1}";
            other.call("Operator/SetOverride", "{" + instance + ",'enabled':false}");
            other.call("Operator/RemoveOverride", "{" + instance + "}");
            other.call("Operator/Drain", "{" + instance + ",'timeoutMs':1}");
            other.call("Drains/Undrain", "{'selector':{'instance':{" + instance.replace("'instance'", "'key'") + "}}}");
        }
    }

    private static void publish(Team team, String dataId, String content) throws IOException {
        team.call("Config/Publish", "{'key':{'namespace':'$','dataId':'" + dataId + "'},'content':'" + content + "'}");
    }

    /** Only the two stored configurations stay, and the connection that reads the metrics: together less than 40 KB. */
    private static void awaitIdle() {
        await().atMost(RELEASE).untilAsserted(() -> {
            Map<String, Double> used = Maps.filterKeys(
                    server.metrics(),
                    name -> name.startsWith("roster_budget_used_ratio") && name.contains("user=\"\""));
            assertThat(used)
                    .isNotEmpty()
                    .allSatisfy((name, ratio) -> assertThat(ratio)
                            .isLessThanOrEqualTo(name.matches(".*\"(memory|configurations)\".*") ? 0.0005 : 0));
        });
    }
}
