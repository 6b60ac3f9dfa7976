// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.eureka.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.io.Closer;
import io.roster.it.fixture.Seed;
import io.roster.it.fixture.eureka.EurekaServerProcess;
import io.roster.it.fixture.server.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares Roster with a real Eureka server, request by request. */
@Tag("eureka")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EurekaOracleIT {

    private static final int SEQUENCES = Integer.getInteger("roster.eureka.sequences", 500);

    private final Closer servers = Closer.create();
    private final int roster = TestServer.freePorts();
    private int eureka;

    @BeforeAll
    void start() throws Exception {
        EurekaServerProcess real = new EurekaServerProcess();
        servers.register(real::close);
        eureka = real.port;
        servers.register(TestServer.startOn(roster, "--eureka-namespace=public", "--startup-grace=0")::close);
        real.awaitStart();
    }

    @AfterAll
    void stop() throws IOException {
        servers.close();
    }

    @TestFactory
    Stream<DynamicTest> generatedSequencesGetTheSameResponses() {
        return LongStream.range(0, SEQUENCES)
                .map(each -> Seed.VALUE + each)
                .mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, new Sequence(eureka, roster, seed)::run));
    }

    @ParameterizedTest
    @EnumSource
    void eachIntendedDifferenceExists(Difference difference) {
        Example example = exampleOf(difference);

        assertThat(example.resultAt(eureka)).as("Eureka").isEqualTo(example.ofEureka());
        assertThat(example.resultAt(roster)).as("Roster").isEqualTo(example.ofRoster());
    }

    @Test
    void theManualHasTheSameDifferences() throws IOException {
        assertThat(Files.readAllLines(Path.of("../server/docs/eureka-compatibility.md")).stream()
                        .dropWhile(line -> !line.startsWith("| Situation | Eureka |"))
                        .takeWhile(line -> line.startsWith("|"))
                        .skip(2)
                        .map(line -> line.substring(2, line.indexOf(" |"))))
                .containsExactlyElementsOf(Stream.of(Difference.values())
                        .map(each -> each.situation)
                        .toList());
    }

    private static Example exampleOf(Difference difference) {
        Request get = Request.of("GET /apps/A/a");
        Request override = Request.of("PUT /apps/A/a/status?value=DOWN");
        String status = "/instance/status";
        return switch (difference) {
            case OLDER_REGISTRATION ->
                new Example(
                        List.of(register(a -> a.put("status", "DOWN").put("lastDirtyTimestamp", "1")), get),
                        status,
                        "UP",
                        "DOWN");
            case STALE_STATUS ->
                new Example(
                        List.of(Request.of("PUT /apps/A/a?status=DOWN&lastDirtyTimestamp=2")), "code", "200", "404");
            case STUCK_STATUS ->
                new Example(
                        List.of(register(a -> a.put("status", "OUT_OF_SERVICE")), get), status, "UP", "OUT_OF_SERVICE");
            case REMOVED_OVERRIDE ->
                new Example(List.of(override, Request.of("DELETE /apps/A/a/status"), get), status, "UNKNOWN", "UP");
            case SHARED_ID ->
                new Example(
                        List.of(
                                override,
                                register(a -> a.put("app", "B").put("vipAddress", "b")),
                                Request.of("GET /apps/B/a")),
                        status,
                        "DOWN",
                        "UP");
            case SAME_ADDRESS ->
                new Example(List.of(register(a -> a.put("instanceId", "b")), get), "code", "200", "404");
            case VIP_SPELLING ->
                new Example(List.of(Request.of("GET /vips/A")), "/applications/apps__hashcode", "", "UP_1_");
            case SINGLE_XML ->
                new Example(
                        List.of(register(a -> a.put("status", "UNKNOWN")), get.accepting(Request.XML)),
                        "/instance[a]/status",
                        "DOWN",
                        "UNKNOWN");
            case UNKNOWN_STATUS ->
                new Example(List.of(Request.of("PUT /apps/A/a/status?value=OFF")), "code", "500", "400");
            case MISSING_FIELDS -> new Example(List.of(get), "/instance/homePageUrl", "", "http://host:80/");
            case BOOKKEEPING ->
                new Example(List.of(register(a -> a.put("countryId", 2)), get), "/instance/countryId", "2", "1");
            case OTHER_ROUTES ->
                new Example(List.of(Request.of("GET /status").accepting(Request.XML)), "code", "200", "404");
        };
    }

    private static Request register(UnaryOperator<ObjectNode> change) {
        ObjectNode instance = Documents.JSON
                .createObjectNode()
                .put("app", "A")
                .put("instanceId", "a")
                .put("vipAddress", "a")
                .put("hostName", "host")
                .put("ipAddr", "127.0.0.9")
                .put("status", "UP")
                .put("lastDirtyTimestamp", "2");
        instance.putObject("port").put("$", 80).put("@enabled", "true");
        instance.putObject("dataCenterInfo")
                .put("@class", "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo")
                .put("name", "MyOwn");
        return Request.register(change.apply(instance), Request.JSON);
    }

    /** Requests that follow an ordinary registration, and a fact of the last response on each server. */
    private record Example(List<Request> requests, String fact, String ofEureka, String ofRoster) {

        String resultAt(int port) {
            Request.Response last = register(UnaryOperator.identity()).sendTo(port);
            for (Request each : requests) {
                last = each.sendTo(port);
            }
            Stream.of("A/a", "A/b", "B/a")
                    .forEach(each -> Request.of("DELETE /apps/" + each).sendTo(port));
            return last.facts().getOrDefault(fact, "").replace("\"", "");
        }
    }
}
