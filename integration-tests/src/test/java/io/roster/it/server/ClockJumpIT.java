// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.WrongClock;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The clock of a real server process jumps, while it runs and between its runs. */
@Tag("server")
class ClockJumpIT {

    private static final int AHEAD_HOURS = 40 * 24;

    private final int port = RosterProcess.freePorts();
    private final HttpClient http = HttpClient.newHttpClient();
    private final List<RosterProcess> started = new ArrayList<>();

    @TempDir
    private Path folder;

    @BeforeEach
    void setClockRight() throws Exception {
        assumeTrue(WrongClock.isAvailable(), "faketime is not installed");
        setClock(0);
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (RosterProcess each : started) {
            each.kill();
        }
    }

    @Test
    void lastRefTimeKeepsRisingAfterACorrectionAndACrash() throws Exception {
        setClock(AHEAD_HOURS);
        RosterProcess server = start();
        register(1);
        setClock(0);
        server.awaitLine(line -> line.contains("jumped 40 days back"));
        long receivedMs = lastRefTime();

        server.kill();
        start();
        long restartedMs = lastRefTime();
        register(2);

        assertThat(restartedMs).isGreaterThan(receivedMs);
        assertThat(lastRefTime()).isGreaterThan(restartedMs);
    }

    @Test
    void lastRefTimeKeepsRisingAfterAJumpAndTheLossOfTheDataDirectory() throws Exception {
        RosterProcess server = start();
        register(1);
        setClock(AHEAD_HOURS);
        server.awaitLine(line -> line.contains("jumped 40 days forward"));
        setClock(0);
        server.awaitLine(line -> line.contains("jumped 40 days back"));
        long receivedMs = lastRefTime();

        server.kill();
        Files.move(folder.resolve("data"), folder.resolve("lost"));
        start();

        assertThat(lastRefTime()).isGreaterThan(receivedMs);
    }

    @Test
    void aClockThatIsAheadErasesNoHistoryAndIsReported() throws Exception {
        RosterProcess server = start();
        for (String content : List.of("first", "second", "third")) {
            publish("kept", content);
        }
        publish("gone", "wanted");
        call("DELETE", "/nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId=gone");

        setClock(AHEAD_HOURS);
        publish("other", "while running");
        assertHistoryIsWhole();
        server.awaitLine(line -> line.contains("jumped 40 days forward"));
        assertThat(roster("status")).contains("has an unsteady clock: it jumped 40 days forward");

        server.kill();
        setClock(2 * AHEAD_HOURS);
        start();
        publish("other", "after a start");
        assertHistoryIsWhole();
    }

    private void assertHistoryIsWhole() throws Exception {
        assertThat(roster("config", "list", "--deleted")).contains("gone");
        assertThat(roster("config", "get", "kept", "--revision=1")).contains("first");
    }

    private void setClock(int hours) throws Exception {
        WrongClock.set(folder.resolve("clock"), hours);
    }

    private RosterProcess start() throws Exception {
        RosterProcess server = RosterProcess.startOn(
                port,
                WrongClock.following(folder.resolve("clock")),
                "--data-dir=" + folder.resolve("data"),
                "--startup-grace=0");
        started.add(server);
        return server;
    }

    private void register(int instancePort) throws Exception {
        call("POST", "/nacos/v1/ns/instance?serviceName=orders&ip=127.0.0.9&port=" + instancePort);
    }

    private long lastRefTime() throws Exception {
        return new ObjectMapper()
                .readTree(call("GET", "/nacos/v1/ns/instance/list?serviceName=orders"))
                .get("lastRefTime")
                .asLong();
    }

    private void publish(String name, String content) throws Exception {
        call(
                "POST",
                "/nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId=" + name + "&content=" + content.replace(' ', '+'));
    }

    private String call(String method, String path) throws Exception {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .version(HttpClient.Version.HTTP_1_1)
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .timeout(Timeouts.PROCESS)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private String roster(String... words) throws InterruptedException {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.add("--server=127.0.0.1:" + port);
        try (RosterProcess command = RosterProcess.run(Map.of(), arguments.toArray(String[]::new))) {
            assertThat(command.exitCode()).as("%s", command.output()).isZero();
            return String.join("\n", command.output());
        }
    }
}
