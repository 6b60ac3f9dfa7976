// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.client.Config;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.it.fixture.Timeouts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What operators have started with a release goes on when today's server opens the data. The tests share that server; each
 * uses its own part of {@code data.txt}.
 */
@ParameterizedClass
@MethodSource("states")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // JUnit calls open first.
@Tag("upgrade")
@Tag("gate")
class ReleasedFeaturesTest {

    @Parameter
    ReleasedState state;

    private TodaysServer source;
    private TodaysServer server;

    static List<ReleasedState> states() throws IOException {
        return ReleasedState.with("source.zip");
    }

    @BeforeParameterizedClassInvocation(injectArguments = false)
    void open(@TempDir Path data, @TempDir Path sourceData) throws Exception {
        state.copySourceData(sourceData);
        source = new TodaysServer(sourceData, state.messages());
        state.copyData(data, source.asSource());
        server = new TodaysServer(data, state.messages());
        source.client().require("roster.v1.Operator/EndStartupGrace {}");
        call("Operator/EndStartupGrace {}");
        removeUnreachableInstances(server);
    }

    /** These would count as instances of a listener on this machine, and roll its canary back when they fail their health checks. */
    static void removeUnreachableInstances(TodaysServer server) throws Exception {
        server.client().require("DELETE /nacos/v1/ns/instance?serviceName=db&ip=127.0.0.1&port=5432&ephemeral=false");
        server.client().require("DELETE /nacos/v1/ns/instance?serviceName=orders&ip=127.0.0.7&port=8080");
    }

    @AfterParameterizedClassInvocation(injectArguments = false)
    void close() {
        server.close();
        source.close();
    }

    @Test
    void undrainEndsTheDrainAndNothingElse() throws Exception {
        try (RosterClient shop = server.connect("public", "a");
                RosterClient dev = server.connect("dev", "a")) {
            assertThat(weights(shop, "billing")).containsOnlyKeys("127.0.0.20");
            assertThat(weights(dev, "billing")).isEmpty();

            // The release has stored the drain in the metadata that this replaces.
            call(
                    "Operator/SetOverride {service:{name:'billing'},instance:{ip:'127.0.0.21',port:8080},enabled:true,metadata:{k:'v'}}");
            assertThat(weights(shop, "billing")).containsOnlyKeys("127.0.0.20");
            call("Drains/Undrain {selector:{zone:'c'}}");

            assertThat(weights(shop, "billing")).isEqualTo(Map.of("127.0.0.20", 1.0, "127.0.0.21", 5.0));
            assertThat(weights(dev, "billing")).containsOnlyKeys("127.0.0.24");

            call("Drains/Undrain {selector:{ip:'127.0.0.23'}}");

            assertThat(weights(shop, "billing")).containsOnlyKeys("127.0.0.20", "127.0.0.21", "127.0.0.23");
            assertThat(call("Drains/ListDrains {}").required("drains"))
                    .allMatch(drain -> drain.at("/details/hold").asBoolean(), "is one of the held drains");
        }
    }

    @Test
    void aRolloutGoesOnToItsEnd() throws Exception {
        assertThat(rollout("good.yaml")).isEqualTo("STATE_RUNNING");
        try (RosterClient shop = server.connect("public", "a")) {
            shop.configs().subscribe("good.yaml", config -> {});

            awaitValue(() -> rollout("good.yaml"), "STATE_FINISHED");

            assertThat(content(shop, "good.yaml")).isEqualTo("pool: 2");
        }
    }

    @Test
    void aRolloutCanBeRolledBack() throws Exception {
        try (RosterClient shop = server.connect("public", "a")) {
            shop.configs().subscribe("bad.yaml", config -> {});
            awaitValue(() -> content(shop, "bad.yaml"), "pool: 0");

            call("Config/EndRollout {key:{dataId:'bad.yaml'}}");

            assertThat(rollout("bad.yaml")).isEqualTo("STATE_WITHDRAWN");
            awaitValue(() -> content(shop, "bad.yaml"), "pool: 1");
        }
    }

    @Test
    void consumersGetTheirOwnZoneAlsoAfterANacosUpdate() throws Exception {
        assertThatConsumersGetTheirOwnZone();
        server.client().require("PUT /nacos/v1/ns/service?serviceName=zoned&protectThreshold=0.1");
        assertThatConsumersGetTheirOwnZone();
    }

    private void assertThatConsumersGetTheirOwnZone() {
        try (RosterClient inA = server.connect("public", "a");
                RosterClient inB = server.connect("public", "b")) {
            assertThat(weights(inA, "zoned")).containsOnlyKeys("127.0.0.11");
            assertThat(weights(inB, "zoned")).containsOnlyKeys("127.0.0.12");
        }
    }

    @Test
    void aNewInstanceStartsSlowly() {
        try (RosterClient shop = server.connect("public", "a")) {
            shop.registerInstance("slow", "127.0.0.17", 8080);

            assertThat(weights(shop, "slow")).isEqualTo(Map.of("127.0.0.13", 1.0, "127.0.0.17", 0.2));
        }
    }

    @Test
    void aWrongAddressIsReplaced() {
        try (RosterClient shop = server.connect("public", "a")) {
            shop.registerInstance("translated", "127.17.0.2", 8080);

            assertThat(weights(shop, "translated")).containsOnlyKeys("127.0.0.14");
        }
    }

    @Test
    void aNamespaceFollowsItsParent() {
        try (RosterClient child = server.connect("pr-1", "a");
                RosterClient parent = server.connect("dev", "a")) {
            parent.registerInstance("shared", "127.0.0.31", 8080);
            parent.configs().publish("new.yaml", "a: 1");

            awaitValue(() -> weights(child, "shared").keySet(), Set.of("127.0.0.30", "127.0.0.31"));
            assertThat(content(child, "new.yaml")).isEqualTo("a: 1");
        }
    }

    @Test
    void aMigrationGoesOnInBothDirectionsAndCanBeFinished() throws Exception {
        awaitValue(() -> call("Move/GetMove {}").has("equalMs"), true);
        try (RosterClient here = server.connect("legacy", "a");
                RosterClient there = source.connect("legacy", "a")) {
            there.configs().publish("changed-there.yaml", "a: 2");
            here.configs().publish("changed-here.yaml", "a: 3");
            call("Config/Delete {key:{namespace:'legacy',dataId:'deleted-here.yaml'}}");

            awaitValue(() -> content(here, "changed-there.yaml"), "a: 2");
            awaitValue(() -> content(there, "changed-here.yaml"), "a: 3");
            awaitValue(() -> content(there, "deleted-here.yaml"), "");

            assertThat(call("Move/FinishMove {force:true}").path("state").asText())
                    .isEqualTo("STATE_FINISHED");
            for (RosterClient side : List.of(here, there)) {
                assertThat(content(side, "kept.yaml")).isEqualTo("a: 1");
                assertThat(weights(side, "ledger")).containsOnlyKeys("127.0.0.40");
            }
        }
        assertThat(source.client()
                        .require("roster.v1.Config/List {namespace:'public'}")
                        .required("configs"))
                .as("a namespace that the plan leaves out")
                .isEmpty();
    }

    private JsonNode call(String request) throws Exception {
        return server.client().require("roster.v1." + request);
    }

    private String rollout(String dataId) throws Exception {
        return call("Config/GetRollout {key:{dataId:'" + dataId + "'}}")
                .path("state")
                .asText();
    }

    private static Map<String, Double> weights(RosterClient consumer, String service) {
        return consumer.getAllInstances(service).stream().collect(Collectors.toMap(Instance::ip, Instance::weight));
    }

    private static String content(RosterClient client, String dataId) {
        return client.configs().get(dataId).map(Config::content).orElse("");
    }

    private static <T> void awaitValue(Callable<T> read, T expected) {
        await().atMost(Timeouts.EVENT)
                .untilAsserted(() -> assertThat(read.call()).isEqualTo(expected));
    }
}
