// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.client.RosterClient;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.RosterProcess;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Properties;

/** Fills a {@link RecordedCluster} with what {@code ReleasedClusterIT} looks for. Used by one thread. */
final class ClusterRecorder {
    private static final String PASSWORD = "only-for-tests";

    private final ReleasedState state;
    private final Path folder;
    private final Properties facts = new Properties();

    ClusterRecorder(ReleasedState state, Path folder) {
        this.state = state;
        this.folder = folder;
    }

    /** One member stops gracefully and leaves a snapshot. The others are killed, and have only the commands. */
    void record() throws Exception {
        Files.copy(
                ReleasedState.of(ReleasedState.NEXT).folder().resolve(ReleasedState.USERS),
                folder.resolve(ReleasedState.USERS));
        Files.writeString(folder.resolve("token.key"), "A".repeat(43) + '=');
        try (RecordedCluster cluster = new RecordedCluster(folder)) {
            cluster.start(state, Map.of());
            TextClient operator = cluster.clients().get(0);
            await("the Raft log is open")
                    .atMost(Timeouts.PROCESS)
                    .untilAsserted(() ->
                            operator.require("roster.v1.Config/Publish {key:{dataId:'pool.yaml'},content:'pool: 1'}"));
            runAJob(operator, cluster.servers().get(0));
            for (String request : ReleasedState.requests("cluster.txt")) {
                operator.require(request);
            }
            revokeALogin(operator);
            revokeATokenOfTheFile(operator);
            logOut(operator);
            overrideAsAWriter(operator);
            await().atMost(Timeouts.PROCESS)
                    .until(
                            () -> operator.require("roster.v1.Registry/ListInstances {service:{name:'failing'}}"),
                            list -> !list.at("/instances/0/healthy").asBoolean());
            try (RosterClient canary = cluster.servers()
                    .get(0)
                    .client()
                    .app("shop")
                    .token(ReleasedState.TOKEN)
                    .build()) {
                canary.registerInstance("shop", "127.0.0.87", 8080);
                failARollout(operator, canary);
                startARollout(operator, canary);
                operator.require("roster.v1.Operator/AddMember {member:'" + RecordedCluster.ADDED_MEMBER + "'}");
                fillTheJournalOfReplicas(operator, cluster.data(1));
                for (int member = 0; member < cluster.servers().size(); member++) {
                    RosterProcess.awaitSavedState(cluster.data(member));
                }
                downloadBackup(cluster.servers().get(0));
                cluster.servers().get(2).kill();
                cluster.servers().get(1).kill();
                cluster.servers().get(0).stop();
            }
        }
        facts.setProperty("time", Instant.now().toString());
        try (Writer file = Files.newBufferedWriter(state.folder().resolve(RecordedCluster.FACTS))) {
            facts.store(file, null);
        }
    }

    private void revokeALogin(TextClient operator) throws Exception {
        facts.setProperty("revoked-login", logIn(operator, "ann"));
        operator.require("roster.v1.Operator/RevokeLogins {user:'ann'}");
        facts.setProperty("valid-login", logIn(operator, "ann"));
    }

    private void revokeATokenOfTheFile(TextClient operator) throws Exception {
        operator.require("roster.v1.Operator/DeleteToken {name:'leaked'}");
        facts.setProperty("revoked-token", "roster_leaked");
    }

    private void logOut(TextClient operator) throws Exception {
        String login = logIn(operator, "deployer");
        assertThat(operator.logOut(login).body()).as("warnings").isEmpty();
        facts.setProperty("ended-login", login);
    }

    private void overrideAsAWriter(TextClient client) throws Exception {
        facts.setProperty("writer-login", logIn(client, "deployer"));
        client.useToken(facts.getProperty("writer-login"));
        client.require("PUT /nacos/v1/ns/instance?serviceName=written&ip=127.0.0.84&port=8080&enabled=false");
        client.useToken(ReleasedState.TOKEN);
    }

    /** A rollout remembers the user of a client without a name, and how long that client ran. */
    private static void runAJob(TextClient operator, RosterProcess server) throws Exception {
        String status = "roster.v1.Config/GetRollout {key:{dataId:'job.yaml'}}";
        try (RosterClient job =
                server.client().app("").token(ReleasedState.TOKEN).build()) {
            job.configs().subscribe("job.yaml", config -> {});
            operator.require(
                    "roster.v1.Config/StartRollout {publish:{key:{dataId:'job.yaml'},content:'a: 1'},steps:'100%:1h'}");
            await().atMost(Timeouts.PROCESS)
                    .until(() -> operator.require(status).path("applied").asInt() == 1);
        }
        await().atMost(Timeouts.PROCESS)
                .until(() -> operator.require(status).path("applied").asInt() == 0);
    }

    private static void failARollout(TextClient operator, RosterClient canary) throws Exception {
        canary.configs().subscribe("rejected.yaml", config -> {
            if (config.isPresent()) {
                throw new IllegalArgumentException("the pool is empty");
            }
        });
        operator.require("roster.v1.Config/StartRollout {publish:{key:{dataId:'rejected.yaml'},content:'pool: 0'}}");
        await().atMost(Timeouts.PROCESS)
                .until(
                        () -> operator.require("roster.v1.Config/GetRollout {key:{dataId:'rejected.yaml'}}"),
                        status -> !status.path("failures").isEmpty());
    }

    private static String logIn(TextClient client, String user) throws Exception {
        return client.require("roster.v1.Auth/Login {user:'" + user + "',password:'" + PASSWORD + "'}")
                .required("accessToken")
                .asText();
    }

    private void startARollout(TextClient operator, RosterClient canary) throws Exception {
        operator.require("roster.v1.Config/StartRollout {publish:{key:{dataId:'pool.yaml'},content:'pool: 2'},"
                + "steps:'50%:1h,100%:1h',deadlineMs:7200000,requireStart:true,exclusions:[{app:'report'}]}");
        canary.configs().subscribe("pool.yaml", config -> {});
        JsonNode rollout = await().atMost(Timeouts.PROCESS)
                .until(
                        () -> operator.require("roster.v1.Config/GetRollout {key:{dataId:'pool.yaml'}}"),
                        status -> status.path("healthyMs").asLong() > 0);
        facts.setProperty("chosen", rollout.required("chosen").toString());
    }

    /** One instance is saved and then removed, and another one is added. */
    private static void fillTheJournalOfReplicas(TextClient operator, Path otherMember) throws Exception {
        operator.require(CrashRecorder.registration("127.0.0.88", 1));
        await().atMost(Timeouts.PROCESS)
                .until(() -> RosterProcess.savedRegistrations(otherMember).contains("127.0.0.88"));
        operator.require(CrashRecorder.deregistration("127.0.0.88"));
        operator.require(CrashRecorder.registration("127.0.0.89", 2));
        await().atMost(Timeouts.PROCESS)
                .until(() -> CrashRecorder.isIn("127.0.0.89", otherMember.resolve("registry.others.journal")));
    }

    private void downloadBackup(RosterProcess server) throws InterruptedException {
        try (RosterProcess command = RosterProcess.run(
                Map.of("ROSTER_TOKEN", ReleasedState.TOKEN),
                "download-backup",
                "--server=127.0.0.1:" + server.port(),
                state.folder().resolve(RecordedCluster.BACKUP).toString())) {
            assertThat(command.exitCode()).as("%s", command.output()).isZero();
        }
    }
}
