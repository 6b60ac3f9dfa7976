// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.client.RosterClient;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.server.RosterProcess;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a fleet of applications notices when its login becomes outdated or is revoked. */
@Tag("security")
class PasswordChangeIT {

    private static final int FLEET = 100;

    @TempDir
    private Path folder;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @AfterEach
    void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @Test
    void aNewPasswordOfAHundredReleasedClientsChangesNoList() throws Exception {
        LoggedInFleet fleet = startFleet(1_800_000);
        Method released = fleet.program(ReleasedState.newest());
        for (int i = 0; i < FLEET; i++) {
            fleet.start(released);
        }
        fleet.awaitFleet();

        fleet.call("Auth/ChangePassword {'user':'orders','oldPassword':'first','newPassword':'second'}");
        fleet.publish("secret", fleet.seal("new secret"));
        fleet.publish("plain", "new");

        await().atMost(Timeouts.PROCESS).untilAsserted(() -> {
            assertThat(fleet.seen).allSatisfy(each -> assertThat(each).containsEntry("plain", "new"));
            assertThat(fleet.listeners("secret").path("listeners")).hasSize(FLEET);
            assertThat(fleet.behind("secret")).isEqualTo(FLEET);
        });
        assertThat(fleet.seen).allSatisfy(each -> assertThat(each).containsEntry("secret", "old secret"));
        assertThat(fleet.call("Operator/GetServer {}").path("supersededStreams").asInt())
                .isGreaterThanOrEqualTo(2 * FLEET);
        fleet.assertNoListHasChanged();
    }

    @Test
    void aClientWithAFormerPasswordStillReportsAndIsListedWithoutTheSecret() throws Exception {
        LoggedInFleet fleet = startFleet(1_800_000);
        fleet.start(LoggedInFleet.today());
        fleet.awaitFleet();

        fleet.call("Auth/ChangePassword {'user':'orders','oldPassword':'first','newPassword':'second'}");
        fleet.publish("secret", fleet.seal("new secret"));
        fleet.publish("plain", "new");

        String revision = fleet.call("Config/Get {'key':{'dataId':'plain'}}")
                .path("revision")
                .asText();
        await().atMost(Timeouts.PROCESS).untilAsserted(() -> {
            JsonNode ofPlain = fleet.call("Config/ListListeners {'key':{'dataId':'plain'}}")
                    .at("/listeners/0");
            assertThat(ofPlain.path("revision").asText()).isEqualTo(revision);
            assertThat(ofPlain.toString()).contains("APPLIED");
            assertThat(fleet.call("Config/ListListeners {'key':{'dataId':'secret'}}")
                            .path("listeners"))
                    .singleElement()
                    .matches(listener -> !listener.path("current").asBoolean());
        });

        // The password that the client has is valid again.
        fleet.call("Auth/ChangePassword {'user':'orders','oldPassword':'second','newPassword':'first'}");

        fleet.awaitSecret("new secret");
        fleet.assertNoListHasChanged();
    }

    @Test
    void anSdkThatCannotLogInAgainIsListedWithoutTheSecretUntilItStops() throws Exception {
        LoggedInFleet fleet = startFleet(1_800_000);
        RosterClient client = RosterClient.builder()
                .servers(fleet.address)
                .token(fleet.call("Auth/Login {'user':'orders','password':'first'}")
                        .required("accessToken")
                        .asText())
                .timeout(Timeouts.EVENT)
                .build();
        opened.push(client);
        CompletableFuture<String> first = new CompletableFuture<>();
        client.configs()
                .subscribe(
                        "secret", config -> first.complete(config.orElseThrow().content()));
        assertThat(first).succeedsWithin(Timeouts.EVENT).isEqualTo("old secret");

        fleet.call("Auth/ChangePassword {'user':'orders','oldPassword':'first','newPassword':'second'}");
        fleet.publish("secret", fleet.seal("new secret"));

        // Its watch has ended, and the next one was rejected.
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() -> assertThat(
                                fleet.call("Operator/ListAuditEvents {}").toString())
                        .contains("roster.v1.Config/Watch"));
        assertThat(fleet.behind("secret")).isEqualTo(1);

        client.close();
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() ->
                        assertThat(fleet.listeners("secret").path("listeners")).isEmpty());
    }

    @Test
    void aRolloutWaitsForTheClientsWhoseSecretIsWithheld() throws Exception {
        LoggedInFleet fleet = startFleet(1_800_000);
        fleet.start(fleet.program(ReleasedState.newest()));
        fleet.start(LoggedInFleet.today());
        fleet.awaitFleet();
        fleet.call("Auth/ChangePassword {'user':'orders','oldPassword':'first','newPassword':'second'}");

        fleet.call("Config/StartRollout {'publish':{'key':{'dataId':'secret'},'content':'" + fleet.seal("new secret")
                + "'},'steps':'100%:1s'}");

        await().atMost(Timeouts.PROCESS).during(Duration.ofSeconds(3)).untilAsserted(() -> {
            JsonNode rollout = fleet.call("Config/GetRollout {'key':{'dataId':'secret'}}");
            assertThat(rollout.path("reason").asText())
                    .contains("has not received the content")
                    .doesNotContain("has not returned");
            assertThat(rollout.path("programs").asInt()).isEqualTo(2);
            assertThat(rollout.path("reached").asInt()).isZero();
        });
    }

    @Test
    void aNacosClientOnHttpKeepsItsInstanceSubscriptionAndPlainConfiguration() throws Exception {
        LoggedInFleet fleet = startFleet(1_800_000);
        ExternalProgram client = fleet.startNacos(NacosVersion.V1_4_8);
        fleet.awaitFleet();

        fleet.call("Auth/ChangePassword {'user':'orders','oldPassword':'first','newPassword':'second'}");
        long timeoutNs = System.nanoTime()
                + Duration.ofMillis(LoggedInNacosProgram.TIMEOUT_MS * 8 / 5).toNanos();
        fleet.publish("secret", fleet.seal("new secret"));
        fleet.publish("plain", "new");
        fleet.register("payments");

        await().atMost(Timeouts.PROCESS).until(() -> System.nanoTime() - timeoutNs > 0);
        fleet.assertNoListHasChanged();
        await().atMost(Timeouts.PROCESS).untilAsserted(() -> {
            assertThat(client.output()).contains("plain: new", "payments: 1");
            assertThat(fleet.behind("secret")).isEqualTo(1);
        });
        assertThat(client.output())
                .filteredOn(line -> line.startsWith("secret: "))
                .containsOnly("secret: old secret");
    }

    @Test
    void clientsWithAnExpiredLoginGetTheNextSecret() throws Exception {
        LoggedInFleet fleet = startFleet(10_000);
        fleet.start(fleet.program(ReleasedState.newest()));
        fleet.start(LoggedInFleet.today());
        fleet.awaitFleet();
        await().atMost(Timeouts.PROCESS)
                .until(() -> fleet.call("Operator/GetServer {}")
                                .path("expiredStreams")
                                .asInt()
                        == 6);

        fleet.publish("secret", fleet.seal("new secret"));

        fleet.awaitSecret("new secret");
        assertThat(fleet.listeners("secret").path("listeners")).hasSize(2);
        fleet.assertNoListHasChanged();
    }

    @Test
    void theSdkAndAFollowerLogInAgainUnnoticed() throws Exception {
        LoggedInFleet fleet = startFleet(1_800_000);
        fleet.start(LoggedInFleet.today());
        RosterProcess follower = RosterProcess.run(
                Map.of("ROSTER_USER", "orders", "ROSTER_PASSWORD", "first"),
                "config",
                "get",
                "secret",
                "--decrypt",
                "--follow",
                "--server=" + fleet.address);
        opened.push(follower);
        awaitPrinted(follower, "old secret");
        fleet.awaitFleet();

        // The same password with a new salt, as from a tool that generates the users file.
        fleet.call("Auth/ChangePassword {'user':'orders','oldPassword':'first','newPassword':'first'}");
        fleet.publish("secret", fleet.seal("new secret"));

        fleet.awaitSecret("new secret");
        awaitPrinted(follower, "new secret");
        assertThat(follower.output()).noneMatch(line -> line.contains("warning"));

        fleet.call("Operator/RevokeLogins {'user':'orders'}");
        fleet.publish("secret", fleet.seal("third secret"));

        fleet.awaitSecret("third secret");
        awaitPrinted(follower, "third secret");
        fleet.assertNoListHasChanged();
    }

    private LoggedInFleet startFleet(long tokenLifetimeMs) throws Exception {
        LoggedInFleet fleet = new LoggedInFleet(folder, tokenLifetimeMs);
        opened.push(fleet::stop);
        return fleet;
    }

    private static void awaitPrinted(RosterProcess command, String text) {
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() -> assertThat(command.output()).anyMatch(line -> line.contains(text)));
    }
}
