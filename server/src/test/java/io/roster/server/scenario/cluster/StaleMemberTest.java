// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.cluster;

import static io.roster.server.fixture.server.Site.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.server.cli.CommandProcess.Result;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.config.ContentDigest;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.loop.Threads;
import io.roster.server.settings.Setting;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member that has missed changes, and has no quorum that could tell it so. */
@Tag("cluster")
class StaleMemberTest extends Sites {

    private static final String JAVA = "Nacos-Java-Client:v2.5.1";

    private static final String NOT_CURRENT = "may lack the latest changes";
    private static final Map<Setting, Object> SETTINGS = Map.of(Setting.LEAVE_GRACE, 0);

    /** The changes that do not ask for the read index. A new route must ask, or be added here for a reason. */
    private static final String WITHOUT_READ_INDEX = String.join(
            "|",
            // Logins, registrations and listeners.
            ".*/login|POST /ui/.*|.*v1.Auth/.*|PUT .*/auth/users?",
            ".*v1.Registry/.*|(POST|DELETE) .*/ns/instance|.*/instance/beat|.*/configs/listener|.*/Acknowledge",
            // The Raft log decides everything about a plain publication.
            "POST .*/cs/configs?|.*v1.Config/Publish",
            // No durable data, or only reads.
            ".*/switches|.*/ops/(log|localCache)|.*/loader/.*|.*/service/names|OPTIONS /",
            ".*/(EndStartupGrace|ResolveHeldRemovals|SetLogLevel|Seal|ResealValue)",
            ".*/(ExpectClients|StopSending|ReportPairing)",
            // Repairs of the cluster.
            ".*/(AddMember|RemoveMember|ForgetMember|TransferLeader)");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());

    @Test
    void itDecidesNothingWarnsOfReadsAndTakesNoListenerBack() throws Exception {
        Path files = Files.createDirectories(folder.resolve("git"));
        Path file = Files.writeString(files.resolve("limit.yaml"), "limit: 1");
        List<Site> members = cluster(ports, SETTINGS);
        Site other = members.get(0);
        eventually(() -> assertThat(get(other, "/health/quorum").statusCode())
                .as("before the first write")
                .isEqualTo(200));
        other.roster("config", "apply", files.toString(), "--owner=pay");
        other.publish("reverted", "a");
        other.publish("reverted", "b");
        members.get(2).roster("config", "get", "reverted", "--linearizable");
        members.get(2).close();
        other.publish("limit.yaml", "limit: 999");
        other.publish("reverted", "a");
        other.publish("new", "n");
        members.get(1).close();
        other.close();
        Site stale = opened(member(ports.get(2), ports, SETTINGS));

        returnTwice(stale, List.of("", JAVA));
        NacosPeer listener = nacosClient(stale, "");
        listenersKeepWhatTheyHave(stale, listener);
        NacosPeer java = nacosClient(stale, JAVA);
        // A notification could overtake a confirmation.
        assertThat(listenToTwo(java)).contains("\"success\":false", "repeat the request");
        readsSayThatTheyMayBeStale(stale);
        List<CompletableFuture<Result>> commands = Stream.of(
                        List.of("config", "apply", files.toString(), "--owner=pay"),
                        List.of("config", "apply", files.toString(), "--owner=pay", "--dry-run"),
                        List.of("config", "diff", "limit.yaml", file.toString()),
                        List.of("config", "rollback", "reverted", "2"),
                        List.of("config", "get", "limit.yaml", "--linearizable"),
                        List.of("drain", "--zone=a", "--dry-run"))
                .map(words -> CompletableFuture.supplyAsync(() -> run(stale, words), Threads.oneEach("command")))
                .toList();
        everyOtherChangeNeedsAQuorum(stale);
        assertThat(commands).map(CompletableFuture::join).allSatisfy(result -> {
            assertThat(result.err()).contains(NOT_CURRENT);
            assertThat(result.exitCode()).isEqualTo(1);
        });
        stale.register("web", 80);
        assertThat(stale.ports("web")).containsExactly(80);
        assertThat(listener.pushes().unread())
                .noneMatch(push -> push.toString().contains("ConfigChangeNotify")
                        || push.toString().contains("DELETE_CONFIG"));

        opened(member(ports.get(0), ports, SETTINGS));

        assertThat(listener.awaitPush("ConfigChangeNotifyRequest")).contains("limit.yaml");
        eventually(() -> assertThat(get(stale, "/health/quorum").statusCode()).isEqualTo(200));
        assertThat(poll(stale, "limit.yaml", "limit: 5")).contains("limit.yaml");
        assertThat(java.awaitPush("ConfigChangeNotifyRequest")).contains("limit.yaml");
        assertThat(listenToTwo(java)).contains("limit.yaml", "absent");
        assertThat(run(stale, List.of("config", "get", "limit.yaml", "--linearizable")))
                .isEqualTo(new Result(0, "limit: 999", ""));
    }

    /** Clients that know no other address come back after each request to move. Their next connections stay. */
    private void returnTwice(Site stale, List<String> versions) throws Exception {
        for (int request = 0; request < 2; request++) {
            List<NacosPeer> clients = new ArrayList<>();
            for (String version : versions) {
                clients.add(nacosClient(stale, version));
            }
            for (NacosPeer asked : clients) {
                eventually(() -> assertThat(asked.pushes().unread()).isNotEmpty());
                asked.awaitPush("ConnectResetRequest");
            }
        }
    }

    private NacosPeer nacosClient(Site member, String version) throws Exception {
        return new NacosPeer(opened(Peer.at("127.0.0.2").grpc(member.port())).channel(), "127.0.0.2", "{}", version);
    }

    private void listenersKeepWhatTheyHave(Site stale, NacosPeer listener) {
        // The member has the first content of "reverted" as an old version. No version of limit.yaml is the third.
        Map.of("new", "n", "reverted", "a", "limit.yaml", "limit: 5").forEach((name, content) -> {
            assertThat(listener.ask(
                            "ConfigBatchListenRequest",
                            "{'listen':true,'configListenContexts':[{'dataId':'%s','group':'DEFAULT_GROUP','md5':'%s'}]}"
                                    .formatted(name, md5(content))))
                    .contains("\"changedConfigs\":[]");
            assertThat(poll(stale, name, content)).as(name).isEmpty();
        });
        listener.ask(
                "ConfigFuzzyWatchRequest",
                "{'groupKeyPattern':'public>>DEFAULT_GROUP>>*','watchType':'WATCH',"
                        + "'receivedGroupKeys':['new+DEFAULT_GROUP+public']}");
    }

    /** The first listener may have newer content than the member, and the second has the same. */
    private static String listenToTwo(NacosPeer client) {
        String context = "{'dataId':'%s','group':'DEFAULT_GROUP','md5':'%s'}";
        String contexts = context.formatted("limit.yaml", md5("limit: 5")) + ',' + context.formatted("absent", "");
        return client.ask("ConfigBatchListenRequest", "{'listen':true,'configListenContexts':[" + contexts + "]}");
    }

    private void readsSayThatTheyMayBeStale(Site stale) {
        assertThat(get(stale, "/health/ready").statusCode()).isEqualTo(200);
        assertThat(get(stale, "/health/quorum").statusCode()).isEqualTo(503);
        assertThat(stale.configs()
                        .get(GetConfigRequest.newBuilder()
                                .setKey(Site.config("limit.yaml"))
                                .build())
                        .getMayBeStale())
                .isTrue();
        for (String name : List.of("limit.yaml", "new")) {
            assertThat(get(stale, "/nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId=" + name)
                            .headers()
                            .firstValue("Roster-Stale"))
                    .contains("true");
            for (int port : List.of(stale.port(), stale.server().grpcPort())) {
                assertThat(run(port, List.of("config", "get", name)).err()).containsOnlyOnce("this may be stale");
            }
        }
        assertThat(stale.roster("config", "history", "limit.yaml")).contains("this may be stale");
        assertThat(stale.roster("undrain")).contains("this may be stale");
    }

    private void everyOtherChangeNeedsAQuorum(Site stale) {
        List<String> reads = stale.parts().grpcServices().stream()
                .flatMap(service -> service.getMethods().stream())
                .map(ServerMethodDefinition::getMethodDescriptor)
                .filter(MethodDescriptor::isSafe)
                .map(method -> "POST /" + method.getFullMethodName())
                .toList();
        Map<String, CompletableFuture<HttpResponse<String>>> responses = new TreeMap<>();
        Stream.concat(
                        stale.routes().stream()
                                .filter(route -> !route.startsWith("GET ") && !reads.contains(route))
                                .filter(route -> !route.matches(WITHOUT_READ_INDEX)),
                        Stream.of("POST /nacos/v1/cs/configs?import=true", "POST /nacos/v1/cs/configs?clone=true"))
                .forEach(route -> responses.put(
                        route,
                        http.sendAsync(
                                request(stale, route.split(" ", 2)[1])
                                        .header("Content-Type", "application/json")
                                        .method(route.split(" ", 2)[0], HttpRequest.BodyPublishers.ofString("{}"))
                                        .build(),
                                HttpResponse.BodyHandlers.ofString())));

        assertThat(responses).hasSizeGreaterThan(80).allSatisfy((route, response) -> {
            assertThat(response.join().body()).as(route).contains(NOT_CURRENT);
            assertThat(response.join().statusCode()).as(route).isEqualTo(503);
        });
    }

    private String poll(Site member, String name, String content) {
        String listened = name + "\2DEFAULT_GROUP\2" + md5(content) + '\1';
        return send(request(member, "/nacos/v1/cs/configs/listener")
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(HttpRequest.BodyPublishers.ofString(
                                "Listening-Configs=" + URLEncoder.encode(listened, UTF_8))))
                .body();
    }

    private static String md5(String content) {
        return ContentDigest.of(content.getBytes(UTF_8)).md5Text();
    }

    private HttpResponse<String> get(Site member, String path) {
        return send(request(member, path));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) {
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    private static HttpRequest.Builder request(Site member, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + member.port() + path));
    }

    private static Result run(Site member, List<String> words) {
        return run(member.port(), words);
    }

    private static Result run(int port, List<String> words) {
        List<String> arguments = new ArrayList<>(words);
        arguments.add("--server=127.0.0.1:" + port);
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = ClientCommands.run(
                Objects.requireNonNull(ClientCommands.nameIn(arguments)),
                arguments,
                new PrintWriter(out),
                new PrintWriter(err));
        return new Result(exitCode, out.toString(), err.toString());
    }
}
