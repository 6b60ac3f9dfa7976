// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.it.fleet.Migration.Phase;
import io.roster.it.reference.NacosDownload;
import io.roster.it.reference.NacosServer;
import io.roster.it.reference.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Leaves a Nacos cluster of three on MySQL, with its default settings, for a Roster cluster. Each server of both has
 * consumers. The logs stay in {@code target/migration-guide}.
 */
@Tag("migration")
@Tag("nightly")
@Isolated("as FleetEvents")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@EnabledIfSystemProperty(
        named = "roster.nacos",
        matches = ".+",
        disabledReason = "no Nacos server is given (expected: -Droster.nacos=DIR,...)")
class NacosClusterIT {
    /** Which server is responsible for a replica depends on its address, so each role needs several. */
    private static final List<ClientKind> SEVERAL = Collections.nCopies(4, ClientKind.NACOS_2);

    @ParameterizedTest
    @MethodSource("io.roster.it.reference.NacosDownload#given")
    void switchOneAddress(NacosDownload download) throws Throwable {
        clusterOf(download).run("switch", run -> {
            List<Provider> disabled = switchAddress(run, run::restartRoster);
            finish(run, disabled);
        });
    }

    /** The address is a DNS name, so its change closes no connection. */
    @ParameterizedTest
    @MethodSource("io.roster.it.reference.NacosDownload#given")
    void rollBackASwitchedAddress(NacosDownload download) throws Throwable {
        clusterOf(download).run("rollback", run -> {
            switchAddress(run, () -> {});
            run.step("change Roster", () -> run.provide("latecomer"));

            run.step("start Nacos", () -> {
                run.nacos.restartAll();
                Uninterruptibles.sleepUninterruptibly(Duration.ofMinutes(1));
            });
            run.step("enable writes", () -> {
                run.migrate("enable-writes" + run.login);
                run.expectAgreement();
                run.clients.poll(run.nacos);
                run.clients.subscribe(run.nacos);
            });
            run.enter(Phase.ROLLED_BACK);
            run.step("switch the address back", () -> {
                run.clients.stopObserving(run.roster);
                run.migrate("clients --expect 2");
                run.clients.virtualIp.resolveTo(run.nacos.addresses());
                run.migrate("back");
                for (int member = 0; member < run.roster.addresses().size(); member++) {
                    run.roster.stop(member);
                    run.roster.start(member);
                }
                run.expectNextStep("remove Roster's address");
            });
            run.enter(Phase.ONLY_NACOS);
            run.step("finish, and stop Roster", () -> {
                assertThat(run.migrate("finish")).doesNotContain("gets no traffic", "keeps the weight");
                run.roster.close();
            });
            run.outlastExpiry();
        });
    }

    /** Its configurations have times that are 8 hours ahead, and one server flags a persistent instance wrongly. */
    @ParameterizedTest
    @MethodSource("io.roster.it.reference.NacosDownload#given")
    void whatNacosReportsWronglyDecidesNothing(NacosDownload download) throws Throwable {
        clusterOf(download).run("wrong", run -> {
            run.provide("plain");
            run.startConsumers();
            AtomicInteger number = new AtomicInteger();
            Wait.untilAsserted(
                    "a mislabeled instance",
                    () -> assertThat(run.nacos.server(0).registerMislabeled("db" + number.incrementAndGet()))
                            .isTrue());
            String db = "db" + number;
            NacosServer wrong = mislabeling(run.nacos, db);

            for (String choice : List.of("ours", "newest")) {
                String withEarlierBeta = choice + "-earlier";
                String withLaterBeta = choice + "-later";
                for (String name : List.of(choice, withEarlierBeta, withLaterBeta)) {
                    wrong.publish(name, "from Nacos");
                }
                wrong.publishBeta(withEarlierBeta, "beta of Nacos");
                // MySQL rounds the times to seconds.
                Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(1));
                for (String name : List.of(choice, withEarlierBeta, withLaterBeta)) {
                    run.roster.publish(name, "from Roster");
                }
                run.roster.publishBeta(withEarlierBeta, "beta of Roster");
                Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(1));
                wrong.publishBeta(withLaterBeta, "beta of Nacos");
                assertThat(run.migrate("check nacos://" + wrong.address() + run.login))
                        .contains(db + ": a server of Nacos lists its persistent instances as ephemeral");
                run.migrate("start --conflicts " + choice);
                run.expectAgreement();
                assertThat(run.roster.outputOf("config get " + choice)).isEqualTo("from Roster");
                assertThat(run.roster.outputOf("config get " + withLaterBeta)).isEqualTo("from Roster");
                assertThat(run.roster.betaOf(withEarlierBeta)).contains("beta of Roster");
                Wait.untilAsserted(
                        "Roster's content",
                        () -> assertThat(wrong.content(choice)).hasValue("from Roster"));

                wrong.delete(choice);
                Wait.untilAsserted(
                        "the deletion",
                        () -> assertThat(run.roster.outputOf("config get " + choice))
                                .contains("It was deleted"));
                run.expectAgreement();
                run.migrate("finish --force");
                assertThat(run.roster.outputOf("instances --json " + db)).contains("127.0.3.", "\"ephemeral\":false");
            }
        });
    }

    @ParameterizedTest
    @MethodSource("io.roster.it.reference.NacosDownload#given")
    void redeployOnce(NacosDownload download) throws Throwable {
        clusterOf(download).run("redeploy", run -> {
            run.clients.configure(run.nacos.addresses());
            List<Provider> old = run.provide("old");
            List<Provider> disabled = run.provide("disabled");
            useNacos(run, disabled, old);

            run.enter(Phase.TWO_WAY);
            start(run, String.join(",", run.nacos.addresses()), "");
            run.expectNextStep("redeploy each application");
            assertThat(run.migrate("status"))
                    .containsPattern(Provider.SERVICE + " +DEFAULT_GROUP +" + NacosServer.NAMESPACE + " +5 +0");
            run.clients.configure(run.roster.addresses());
            run.provide("new", SEVERAL);
            List<Provider> scripted = run.provide("scripted");
            run.step("redeploy the providers", () -> disabled.forEach(run.clients::redeploy));
            run.step("compare", run::expectAgreement);
            run.step("disable replicas in Nacos", () -> run.setEnabled(run.nacos, scripted, false));
            run.restartRoster();
            run.outlastExpiry();
            run.step("enable them, and stop the old providers", () -> {
                run.setEnabled(run.nacos, scripted, true);
                run.stop(old);
            });
            stopNacos(run);
            finish(run, disabled);
        });
    }

    /** A closed connection starts the expiry of an override, also if its client only reconnects to Nacos. */
    @ParameterizedTest
    @MethodSource("io.roster.it.reference.NacosDownload#given")
    void overridesOutlastARedirect(NacosDownload download) throws Throwable {
        clusterOf(download).run("redirect", run -> {
            List<Provider> switching = run.provide("switching", SEVERAL);
            run.clients.configure(run.nacos.addresses());
            List<Provider> staying = run.provide("staying", SEVERAL);
            List<Provider> weighted = run.provide("weighted", SEVERAL);
            List<Provider> disabled =
                    Stream.concat(switching.stream(), staying.stream()).toList();
            useNacos(run, disabled, weighted);

            run.enter(Phase.TWO_WAY);
            start(run, String.join(",", run.nacos.addresses()), "");
            run.step(
                    "add Roster's address",
                    () -> run.clients.addressServer.set(
                            Stream.concat(run.nacos.addresses().stream(), run.roster.addresses().stream())
                                    .toList()));
            run.step("redirect", () -> {
                run.expectAgreement();
                String output = run.migrate("clients --all", 1);
                assertThat(output).contains(staying.size() + weighted.size() + " did not switch");
                assertThat(run.clients.at(run.roster)).hasSameSizeAs(switching);
                weighted.forEach(each -> assertThat(output)
                        .as("a replica is no client")
                        .doesNotContain(each.ip + ':' + each.port + "#true"));
            });
            run.outlastExpiry();

            run.clients.configure(run.roster.addresses());
            run.step("redeploy the rest", () -> {
                staying.forEach(run.clients::redeploy);
                run.stop(weighted);
            });
            stopNacos(run);
            finish(run, disabled);
        });
    }

    private static NacosServer mislabeling(NacosSide nacos, String service) throws Exception {
        List<NacosServer> wrong = new ArrayList<>();
        for (int i = 0; i < nacos.addresses().size(); i++) {
            NacosServer server = nacos.server(i);
            Wait.untilAsserted(
                    "the instance", () -> assertThat(server.hosts(service)).hasSize(1));
            if (server.hosts(service).path(0).path("ephemeral").asBoolean()) {
                wrong.add(server);
            }
        }
        assertThat(wrong).as("the servers that list it as ephemeral").isNotEmpty();
        return wrong.get(0);
    }

    private static MigrationSetup clusterOf(NacosDownload download) {
        return new MigrationSetup(download, 3, MigrationSetup.DEFAULT_EXPIRY);
    }

    /** Takes the steps of "Switch one address" before the finish. Returns the disabled providers. */
    private static List<Provider> switchAddress(Migration run, Runnable whileCopying) throws IOException {
        String address = run.clients.virtualIp.address();
        run.clients.configure(List.of(address));
        run.provide("plain", SEVERAL);
        List<Provider> disabled = run.provide("disabled");
        useNacos(run, disabled, run.provide("weighted"));

        run.enter(Phase.READ_ONLY);
        // Once Nacos has stopped, the last address leads the migration to Roster itself.
        start(run, String.join(",", run.nacos.addresses()) + ',' + address, " --read-only");
        whileCopying.run();

        run.enter(Phase.ONLY_ROSTER);
        run.step("kill Nacos, and switch the address", () -> {
            run.expectNextStep("kill all servers of the source");
            run.clients.stopObserving(run.nacos);
            run.nacos.close();
            run.expectNextStep("until all instances have registered");
            assertThat(run.migrate("finish", 1)).contains("have not registered with Roster");
            run.switchAddress();
            // The guide pauses deployments until then: a changed registration would keep its former values.
            run.expectNextStep("if you have stopped the source permanently");
        });
        return disabled;
    }

    private static void useNacos(Migration run, List<Provider> disabled, List<Provider> weighted) {
        run.startConsumers();
        run.step("override in Nacos", () -> {
            run.setEnabled(run.nacos, disabled, false);
            run.override(run.nacos, weighted, 5, "gray");
        });
    }

    private static void start(Migration run, String servers, String options) {
        run.step("check and start", () -> {
            assertThat(run.migrate("check nacos://" + servers + options + run.login))
                    .contains("3 servers")
                    .doesNotContain("servers of the source");
            run.migrate("start" + options);
            run.expectAgreement();
            run.clients.poll(run.roster);
            run.clients.subscribe(run.roster);
        });
    }

    private static void stopNacos(Migration run) {
        run.step("redeploy the consumers", run::redeployConsumers);
        run.enter(Phase.ONLY_ROSTER);
        run.step("stop Nacos", () -> {
            run.clients.stopObserving(run.nacos);
            run.expectNextStep("stop the source if nothing else uses it");
            run.nacos.stopAll();
        });
    }

    private static void finish(Migration run, List<Provider> disabled) {
        run.step("finish", () -> {
            run.expectNextStep("if you have stopped the source permanently");
            String output = run.migrate("finish");
            disabled.forEach(each -> assertThat(output).contains(each.ip + ':' + each.port + " gets no traffic"));
            run.provide("latecomer");
        });
    }
}
