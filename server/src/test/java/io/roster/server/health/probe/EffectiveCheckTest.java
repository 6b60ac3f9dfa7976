// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import static io.roster.server.fixture.InstanceText.at;
import static io.roster.server.fixture.InstanceText.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.command.DurableCommand.ConfigureCluster;
import io.roster.server.core.command.DurableCommand.DeclareService;
import io.roster.server.core.command.DurableCommand.EditMetadata;
import io.roster.server.core.model.ClusterSettings;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.TestNode;
import io.roster.server.health.probe.ProbeResult.Outcome;
import io.roster.server.settings.ServerConfig;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Which health check an instance has, wherever it is configured. */
class EffectiveCheckTest {

    private static final String A = "10.0.0.1:80";
    private static final Map<String, String> EVERY_SECOND = check("tcp;interval=1s;timeout=500ms");

    private final TestNode node = TestNode.withLoops(2);
    private final FakeProber prober = new FakeProber(node);
    private final PersistentInstances persistent = new PersistentInstances(node);
    private final StreamClient provider = node.provider("p");

    private static Map<String, String> check(String text) {
        return Map.of(HealthCheck.KEY, text);
    }

    @Test
    void aPersistentInstanceIsCheckedByDefaultAndNeverRemoved() {
        prober.start(persistent, CheckPeers.NONE);
        persistent.register("db", A);
        prober.answers(A, Outcome.NO_ANSWER);
        node.advance(600_000);
        assertThat(node.list("db")).containsExactly(A + " unhealthy");
        prober.answers(A, Outcome.PASSED);
        node.advance(20_000);
        assertThat(node.list("db")).containsExactly(A);
    }

    @Test
    void otherInstancesAreNotChecked() {
        prober.start(persistent, CheckPeers.NONE);
        provider.registers("orders", A);
        prober.allAnswer(Outcome.REFUSED);
        node.advance(100_000);
        assertThat(node.list("orders")).containsExactly(A);
        assertThat(node.checks("orders")).isEmpty();
    }

    @Test
    void theSettingsOfAClusterDecideAboutPersistentInstances() {
        prober.start(persistent, CheckPeers.NONE);
        persistent.register("db", A);
        configure("db", new ClusterSettings(9_000, false, Map.of("type", "TCP"), Map.of()));
        node.advance(20_000);
        prober.probes();
        node.advance(5_500);
        assertThat(prober.probes()).containsExactly("10.0.0.1:9000");
        configure("db", new ClusterSettings(80, true, Map.of("type", "NONE"), Map.of()));
        node.advance(10_000);
        prober.probes();
        node.advance(60_000);
        assertThat(prober.probes()).isEmpty();
        configure("db", new ClusterSettings(80, true, Map.of("type", "TCP"), Map.of()));
        node.advance(5_500);
        assertThat(prober.probes()).containsExactly(A);
    }

    private void configure(String service, ClusterSettings settings) {
        node.commands()
                .write(
                        new ConfigureCluster(service(service), InstanceKey.DEFAULT_CLUSTER, settings),
                        outcome -> assertThat(outcome.refusal()).isNull());
    }

    @Test
    void theMetadataOfAServiceGivesAllItsInstancesACheck() {
        prober.start(persistent, CheckPeers.NONE);
        provider.registers("orders", A, "10.0.0.2:80");
        node.settle();
        declare(EVERY_SECOND);
        prober.answers(A, Outcome.REFUSED);
        node.advance(2_000);
        assertThat(node.list("orders")).containsExactly(A + " unhealthy", "10.0.0.2:80");
        provider.registers("orders", "10.0.0.3:80");
        prober.answers("10.0.0.3:80", Outcome.REFUSED);
        node.advance(2_000);
        assertThat(node.list("orders")).contains("10.0.0.3:80 unhealthy");
    }

    @Test
    void anotherCheckAppliesAtOnce() {
        prober.start(persistent, CheckPeers.NONE);
        provider.registers("orders", at(A, check("tcp;interval=1h")));
        node.advance(1_000);
        provider.registers("orders", at(A, EVERY_SECOND));
        prober.probes();
        node.advance(10_000);
        assertThat(prober.probes()).hasSizeGreaterThan(8);
        provider.registers("orders", A);
        node.advance(2_000);
        prober.probes();
        node.advance(10_000);
        assertThat(prober.probes()).isEmpty();
    }

    @Test
    void theServerDoesNotConnectToForbiddenAddresses() {
        prober.start(persistent, CheckPeers.NONE);
        persistent.register("db", "169.254.169.254:80");
        node.advance(60_000);
        assertThat(prober.probes()).isEmpty();
        assertThat(node.checks("db").get(0).skipped()).contains("checked-networks");
        assertThat(node.list("db")).containsExactly("169.254.169.254:80");
    }

    /** Only this machine reaches the server, so somebody may just try it out, with addresses that belong to others. */
    @Test
    void aServerWithDefaultSettingsConnectsOnlyToItsOwnMachine() {
        TestNode local = new TestNode(1, ServerConfig.defaults().limits());
        FakeProber localProber = new FakeProber(local);
        PersistentInstances databases = new PersistentInstances(local);
        localProber.start(databases, CheckPeers.NONE);
        databases.register("db", A);
        databases.register("db", "database.example.com:80");
        databases.register("db", "127.0.0.2:80");
        local.provider("p").registers("orders", A);
        local.advance(60_000);
        assertThat(localProber.probes()).isNotEmpty().containsOnly("127.0.0.2:80");
        assertThat(local.list("db")).contains(A, "database.example.com:80");
        assertThat(local.checks("db"))
                .filteredOn(check -> !check.instance().ip().equals("127.0.0.2"))
                .hasSize(2)
                .allSatisfy(check -> assertThat(check.skipped()).startsWith("not checked, because --checked-networks"));
    }

    @Test
    void checksCanBeSwitchedOff() {
        prober.start(persistent, CheckPeers.NONE);
        provider.registers("orders", at(A, EVERY_SECOND));
        node.advance(2_000);
        node.switchHealthChecks(false);
        prober.probes();
        prober.allAnswer(Outcome.REFUSED);
        node.advance(10_000);
        assertThat(prober.probes()).isEmpty();
        node.switchHealthChecks(true);
        node.advance(2_000);
        assertThat(node.list("orders")).containsExactly(A + " unhealthy");
    }

    @Test
    void anInstanceIsHealthyAgainWhenItsCheckIsRemoved() {
        prober.start(persistent, CheckPeers.NONE);
        provider.registers("orders", A);
        declare(check("tcp;port=1;interval=1s"));
        prober.answers("10.0.0.1:1", Outcome.REFUSED);
        node.advance(2_000);
        assertThat(node.list("orders")).containsExactly(A + " unhealthy");
        declare(Map.of());
        assertThat(node.list("orders")).as("before any time has passed").containsExactly(A);
        node.advance(2_000);
        assertThat(node.list("orders")).containsExactly(A);
    }

    private void declare(Map<String, String> metadata) {
        node.commands()
                .write(
                        new DeclareService(
                                service("orders"), metadata, Map.of(), 0, DeclareService.Condition.ALWAYS, null),
                        outcome -> assertThat(outcome.refusal()).isNull());
        node.settle();
    }

    @Test
    void theCheckOfAnOverrideAppliesToLaterRegistrations() {
        prober.start(persistent, CheckPeers.NONE);
        provider.registers("orders", A);
        node.commands()
                .write(
                        new EditMetadata(service("orders"), null, EditMetadata.Edit.PUT, EVERY_SECOND),
                        outcome -> assertThat(outcome.refusal()).isNull());
        node.advance(5_000);
        assertThat(prober.probes()).isNotEmpty();
        provider.deregisters("orders", A);
        node.advance(10_000);
        prober.probes();
        provider.registers("orders", A);
        node.advance(5_000);
        assertThat(prober.probes()).hasSizeGreaterThan(2);
    }
}
