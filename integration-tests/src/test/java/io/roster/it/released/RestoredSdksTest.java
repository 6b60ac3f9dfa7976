// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.client.Config;
import io.roster.client.RosterClient;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.server.RosterServer;
import io.roster.server.settings.Setting;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applications with today's SDK and the released one keep running while their server's data goes back. */
@Tag("upgrade")
@Tag("gate")
class RestoredSdksTest {

    private static final DurableFiles FILES = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);
    private static final Map<String, String> GOOD = Map.of("app", "good", "later", "none", "db", "[1*1.0]");
    private static final Map<String, String> BAD = Map.of("app", "bad", "later", "bad", "db", "[1*5.0, 2*1.0]");

    @TempDir
    private Path folder;

    private final Map<String, Map<String, String>> seenBySdk = new HashMap<>();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @AfterEach
    void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @Test
    void listenersAndTheLocalCacheFollowEachWayBack() throws Exception {
        int port = RosterProcess.freePorts();
        String address = "127.0.0.1:" + port;
        run("first", 0, server -> {
            publish(server, "app", "good");
            register(server, 1);
        });
        FILES.backUp(folder.resolve("first"), folder.resolve("backup"));
        for (String name : List.of("older", "equal", "recovered")) {
            copy(folder.resolve("first"), folder.resolve(name));
        }
        // The same revisions as the bad changes get. The content is too large for an event.
        run("equal", 0, server -> {
            publish(server, "app", "good" + " ".repeat(70_000));
            publish(server, "other", "new");
        });
        FILES.recover(folder.resolve("recovered"));
        FILES.restore(folder.resolve("backup"), folder.resolve("restored"));

        run("first", port, server -> {
            startPrograms(address);
            spoil(server);
        });
        for (String name : List.of("equal", "older", "recovered")) {
            run(name, port, server -> {
                awaitSeen(GOOD);
                spoil(server);
            });
        }
        run("empty", port, server -> {
            awaitListeners(server, false);
            assertThat(seenBySdk.values())
                    .allSatisfy(
                            seen -> assertThat(seen).containsEntry("app", "bad").containsEntry("later", "bad"));
        });
        assertThat(folder.resolve("empty/durable"))
                .as("it would prevent a restore")
                .doesNotExist();
        run("restored", port, server -> {
            awaitSeen(GOOD);
            awaitListeners(server, true);
            stop();
        });

        try (RosterClient offline = withCache(address, Duration.ofSeconds(1))) {
            assertThat(offline.configs().get("app")).map(Config::content).contains("good");
            assertThat(offline.configs().get("later")).isEmpty();
        }
    }

    private interface Steps {
        void run(TextClient server) throws Exception;
    }

    private void run(String directory, int port, Steps steps) throws Exception {
        try (RosterServer server = RosterServer.builder()
                        .port(port)
                        .set(Setting.GRPC_PORT, 0)
                        .set(Setting.DURABLE, true)
                        .set(Setting.WARM_START, true)
                        .set(Setting.DATA_DIR, folder.resolve(directory))
                        .set(Setting.STARTUP_GRACE, 0)
                        .set(Setting.SHUTDOWN_GRACE, 0)
                        .start();
                TextClient client = new TextClient(
                        server.port(), server.grpcPort(), ReleasedState.newest().messages())) {
            steps.run(client);
        }
    }

    private void startPrograms(String address) throws Exception {
        opened.push(ListeningProgram.listen(withCache(address, Timeouts.EVENT), seenBy("today")));
        ReleasedState state = ReleasedState.newest();
        ReleasedClasses classes = new ReleasedClasses(state.client());
        opened.push(classes);
        opened.push((AutoCloseable) classes.reload(ListeningProgram.class)
                .getMethod("start", String.class, Map.class)
                .invoke(null, address, seenBy(state.toString())));
    }

    private Map<String, String> seenBy(String sdk) {
        return seenBySdk.computeIfAbsent(sdk, unused -> new ConcurrentHashMap<>());
    }

    private RosterClient withCache(String address, Duration timeout) {
        return RosterClient.builder()
                .servers(address)
                .timeout(timeout)
                .localCache(folder.resolve("cache"))
                .build();
    }

    private void spoil(TextClient server) throws Exception {
        publish(server, "app", "bad");
        publish(server, "later", "bad");
        register(server, 2);
        call(
                server,
                "Operator/SetOverride {'service':{'name':'db'},'instance':{'ip':'127.0.0.1','port':1},'weight':5}");
        awaitSeen(BAD);
    }

    private void awaitSeen(Map<String, String> expected) {
        await().atMost(Timeouts.EVENT)
                .untilAsserted(() -> seenBySdk.forEach(
                        (sdk, seen) -> assertThat(seen).as(sdk).isEqualTo(expected)));
    }

    private void awaitListeners(TextClient server, boolean isCurrent) {
        await().atMost(Timeouts.EVENT)
                .untilAsserted(() -> assertThat(call(server, "Config/ListListeners {'key':{'dataId':'app'}}")
                                .path("listeners"))
                        .hasSize(seenBySdk.size())
                        .allMatch(each -> each.path("current").asBoolean() == isCurrent));
    }

    private static void publish(TextClient server, String name, String content) throws Exception {
        call(server, "Config/Publish {'key':{'dataId':'" + name + "'},'content':'" + content + "'}");
    }

    private static void register(TextClient server, int port) throws Exception {
        call(
                server,
                "Registry/RegisterInstance {'service':{'name':'db'},'instance':{'ip':'127.0.0.1','port':" + port
                        + ",'ephemeral':false,'metadata':{'roster.check':'none'}}}");
    }

    private static JsonNode call(TextClient server, String request) throws Exception {
        return server.require("roster.v1." + request.replace('\'', '"'));
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
