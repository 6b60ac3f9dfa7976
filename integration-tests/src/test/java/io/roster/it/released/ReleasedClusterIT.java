// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.WrongClock;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Today's servers start on the data directories of a released cluster, with the clock set to the day of the recording. */
@ParameterizedClass
@MethodSource("states")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // JUnit calls start first.
@Tag("upgrade")
class ReleasedClusterIT {
    private static final String READ = "roster.v1.Config/Get {key:{dataId:'packed.yaml'}}";

    @Parameter
    ReleasedState state;

    private final Properties facts = new Properties();

    /** Read right after the start: the recorded canary never reconnects, so a rollback follows after 30 s. */
    private final List<JsonNode> rollouts = new ArrayList<>();

    private Path folder;
    private Map<String, String> clock;
    private RecordedCluster cluster;

    static List<ReleasedState> states() throws IOException {
        return ReleasedState.with(RecordedCluster.ARCHIVE);
    }

    @BeforeParameterizedClassInvocation(injectArguments = false)
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary.resolve("cluster");
        cluster = new RecordedCluster(folder);
        try (Reader file = Files.newBufferedReader(state.folder().resolve(RecordedCluster.FACTS))) {
            facts.load(file);
        }
        // The recorded logins would have expired.
        Duration age = Duration.between(Instant.parse(facts.getProperty("time")), Instant.now());
        clock = WrongClock.by(1 - (int) age.toHours());
        state.unzip(RecordedCluster.ARCHIVE, folder);
        assertThat(cluster.data(0).resolve("configs/packs")).isDirectoryContaining("glob:**.pack");
        cluster.start(state, clock);
        rollouts.clear();
        for (TextClient member : cluster.clients()) {
            rollouts.add(member.require("roster.v1.Config/GetRollout {key:{dataId:'pool.yaml'}}"));
        }
    }

    @AfterParameterizedClassInvocation(injectArguments = false)
    void stop() {
        cluster.close();
    }

    @Test
    void theMembersComeFromTheLogAndNotFromTheSettings() throws Exception {
        for (TextClient member : cluster.clients()) {
            assertThat(member.require("roster.v1.Operator/ListMembers {}").required("members"))
                    .map(each -> each.required("name").asText())
                    .containsAll(RecordedCluster.MEMBERS)
                    .contains(RecordedCluster.ADDED_MEMBER);
        }
    }

    @Test
    void eachMemberHasThePackedContentAndAcceptsWrites() throws Exception {
        for (TextClient member : cluster.clients()) {
            assertThat(member.require(READ).required("content").asText()).isEqualTo("a: 2");
            member.require("roster.v1.Config/Publish {key:{dataId:'new'},content:'" + UUID.randomUUID() + "'}");
        }
    }

    @Test
    void onlyTheRevokedLoginIsRejected() throws Exception {
        for (RosterProcess server : cluster.servers()) {
            assertThatOnlyTheRevokedLoginIsRejected(server);
        }
    }

    @Test
    void theRolloutKeepsItsStepItsDeadlineAndItsCanary() {
        assertThat(rollouts).hasSameSizeAs(cluster.clients());
        for (JsonNode rollout : rollouts) {
            assertThat(rollout.path("state").asText()).as("%s", rollout).isEqualTo("STATE_RUNNING");
            assertThat(rollout.path("percent").asInt()).isEqualTo(50);
            assertThat(rollout.path("deadlineMs").asLong()).isEqualTo(7_200_000);
            assertThat(rollout.path("chosen").toString()).isEqualTo(facts.getProperty("chosen"));
        }
    }

    @Test
    void eurekaInstancesKeepTheirFieldsAndOverrides() throws Exception {
        for (TextClient member : cluster.clients()) {
            JsonNode application = await("the startup grace period is over")
                    .atMost(Timeouts.PROCESS)
                    .until(() -> member.call("GET /eureka/apps/ORDERS"), Answer::isSuccess)
                    .body();
            assertThat(application.findParents("instanceId"))
                    .map(instance -> Stream.of("/instanceId", "/status", "/hostName", "/port/$", "/metadata/zone")
                            .map(field -> instance.at(field).asText())
                            .collect(Collectors.joining(" ")))
                    .containsExactlyInAnyOrder("orders-1 UP host-1 8081 a", "orders-2 OUT_OF_SERVICE host-2 8082 b");
            assertThat(member.require("GET /eureka/vips/payments").findValuesAsText("instanceId"))
                    .containsExactly("billing-1");
        }
        cluster.clients().get(0).require("PUT /eureka/apps/ORDERS/orders-1?status=UP&lastDirtyTimestamp=1000");
    }

    @Test
    void theBackupHasTheRevocationToo(@TempDir Path data) throws Exception {
        new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock)
                .restore(state.folder().resolve(RecordedCluster.BACKUP), data);
        try (RosterProcess server = RosterProcess.startOn(
                RosterProcess.freePorts(),
                clock,
                "--data-dir=" + data,
                "--users=" + folder.resolve(ReleasedState.USERS),
                "--token-key=" + folder.resolve("token.key"),
                "--token-lifetime=24h")) {
            assertThatOnlyTheRevokedLoginIsRejected(server);
        }
    }

    @Test
    void anOverrideCanBeChangedByTheWriterWhoSetIt() throws Exception {
        if (!facts.containsKey("writer-login")) {
            // In release 0.5, only operators could set one.
            return;
        }
        RosterProcess server = cluster.servers().get(0);
        String list = "roster.v1.Registry/ListInstances {service:{name:'written'}}";
        try (TextClient writer = new TextClient(server.port(), server.grpcPort(), state.messages())) {
            writer.useToken(facts.getProperty("writer-login"));
            assertThat(writer.require(list).path("instances")).isEmpty();

            writer.require("PUT /nacos/v1/ns/instance?serviceName=written&ip=127.0.0.84&port=8080&enabled=true");

            assertThat(writer.require(list).path("instances")).hasSize(1);
        }
    }

    private void assertThatOnlyTheRevokedLoginIsRejected(RosterProcess server) throws Exception {
        try (TextClient user = new TextClient(server.port(), server.grpcPort(), state.messages())) {
            user.useToken(facts.getProperty("valid-login"));
            user.require(READ);
            for (String login : List.of("revoked-login", "ended-login", "revoked-token")) {
                // Release 0.5 has stored no logouts, and 0.9 no revoked tokens.
                if (facts.containsKey(login)) {
                    user.useToken(facts.getProperty(login));
                    assertThat(user.call(READ).status()).as(login).isEqualTo("UNAUTHENTICATED");
                }
            }
        }
    }
}
