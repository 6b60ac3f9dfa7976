// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.cluster;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.CreateTokenRequest;
import io.roster.proto.v1.Grant;
import io.roster.proto.v1.LoginRequest;
import io.roster.proto.v1.SetUserRequest;
import io.roster.server.fixture.BearerToken;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.server.Directories;
import io.roster.server.fixture.server.Site;
import io.roster.server.loop.Threads;
import io.roster.server.outcome.Problem;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Rcode;

/** The member A has lost its disk, and starts while the others are down. */
@Tag("cluster")
@Tag("gate")
class EmptyMemberTest extends LetteredServers {

    private static final Grant ALL = Grant.newBuilder()
            .setRole(Grant.Role.ROLE_OPERATE)
            .setNamespace("*")
            .build();

    private static final MethodDescriptor.Marshaller<Empty> EMPTY = ProtoUtils.marshaller(Empty.getDefaultInstance());

    /** Nacos's readiness checks fail with 500. */
    private static final String HEALTH = ".*/health/(live|liveness|readiness)";

    private static final String PASSWORD = "a long password";

    private final ApiToken ofFile = ApiToken.random();
    private ApiToken durable = ofFile;

    @BeforeEach
    void loseADisk() throws IOException {
        hasFiles = false;
        UsersText users = new UsersText().user("admin", "operate *").token(ofFile, "operator", "operate *");
        settings.put(Setting.USERS, users.in(folder.resolve("users.json")));
        settings.put(Setting.TOKEN_KEY, Files.writeString(folder.resolve("token.key"), "QUJD".repeat(12)));
        start("ABC", "ABC");
        letters("ABC").forEach(each -> site(each).as(ofFile));
        awaitMembers("ABC", "ABC");
        Site first = site('A');
        eventually(() -> first.publish("db", "first"));
        first.register("orders", Site.persistent(1));
        first.operator()
                .setUser(SetUserRequest.newBuilder()
                        .setName("shop")
                        .setPassword(PASSWORD)
                        .addGrants(ALL)
                        .build());
        durable = new ApiToken(first.operator()
                .createToken(CreateTokenRequest.newBuilder()
                        .setName("job")
                        .addGrants(ALL)
                        .build())
                .getToken());
        stop("ABC");
        Directories.delete(data('A'));
        launch("A", "ABC");
    }

    @Test
    void everyProtocolGetsARetryableErrorButOperatorsSeeTheCause() throws IOException {
        Site empty = site('A');
        assertThat(health('A', "live")).isEqualTo(200);
        assertThat(readiness('A')).isEqualTo(503);
        assertThat(resolve('A', "orders")).isEqualTo(Rcode.SERVFAIL);
        for (int port : List.of(empty.port(), empty.server().grpcPort())) {
            try (Peer.Grpc connection = Peer.at("127.0.0.1").grpc(port)) {
                assertThat(methodsWithoutError(BearerToken.of(durable, connection.channel())))
                        .isEmpty();
                assertThat(methodsWithoutError(BearerToken.of(ofFile, connection.channel())))
                        .containsExactlyInAnyOrder("GetServer", "ListMembers");
                assertThat(login(connection.channel(), "shop", PASSWORD)).isEqualTo(Status.Code.UNAVAILABLE);
                assertThat(login(connection.channel(), "admin", "secret")).isEqualTo(Status.Code.OK);
            }
        }
        assertThat(routesWithoutError(durable)).allMatch(route -> route.matches(HEALTH));
        assertThat(routesWithoutError(ofFile).filter(route -> !route.matches(HEALTH)))
                .allMatch(route -> route.matches(".*(/metrics|/GetServer|/ListMembers)"))
                .contains("GET /metrics");

        String token = "--token-file=" + Files.writeString(folder.resolve("token"), ofFile.secret());
        assertThat(empty.roster("status", token)).contains("1 of 3 servers", "waiting for a quorum");
        assertThat(empty.roster("members", token)).contains(name('B'), "waiting for a quorum");
    }

    @Test
    void itsFirstResponseHasTheDataOfTheCluster() throws IOException {
        Site empty = site('A').as(durable);
        CompletableFuture<Void> others = CompletableFuture.runAsync(() -> start("BC", "ABC"), Threads.oneEach("start"));

        try (Peer.Grpc connection = Peer.at("127.0.0.1").grpc(empty.port())) {
            assertThat(firstResponse(() -> {
                        members('A');
                        return login(connection.channel(), "shop", PASSWORD);
                    }))
                    .isEqualTo(Status.Code.OK);
        }
        assertThat(firstResponse(() -> empty.ports("orders"))).containsExactly(1);
        assertThat(empty.content("db")).isEqualTo("first");
        assertThat(readiness('A')).isEqualTo(200);
        others.join();
        assertThatThrownBy(() -> empty.as(ApiToken.random()).ports("orders")).hasMessageStartingWith("UNAUTHENTICATED");
    }

    @Test
    void aMemberThatHasItsDataServesAlone() {
        stop("A");

        start("B", "ABC");

        assertThat(site('B').as(ofFile).ports("orders")).containsExactly(1);
    }

    @Test
    void aCommandWithSeveralServersUsesOneThatIsReady() throws IOException {
        String token = "--token-file=" + Files.writeString(folder.resolve("token"), ofFile.secret());
        assertThat(Site.rosterAt(addresses("AA", Site::port), "status", token)).contains("waiting for a quorum");

        start("B", "ABC");

        assertThat(readiness('A')).isEqualTo(503);
        for (String servers : List.of(
                addresses("AB", Site::port),
                addresses("AB", each -> each.server().grpcPort()))) {
            assertThat(Site.rosterAt(servers, "services", token)).contains("orders");
        }
    }

    @Test
    void itsDirectoryIsNeitherBackedUpNorRecovered() throws IOException {
        start("B", "ABC");
        eventually(() -> assertThat(data('A').resolve("durable.lost")).exists());
        stop("AB");
        Path backup = folder.resolve("backup");
        files().backUp(data('B'), backup);
        byte[] good = Files.readAllBytes(backup);

        assertThatThrownBy(() -> files().backUp(data('A'), backup)).hasMessageContaining("has no data");
        assertThatThrownBy(() -> files().recover(data('A'))).hasMessageContaining("has no data");

        assertThat(backup).hasBinaryContent(good);
        start("ABC", "ABC");
        assertThat(site('A').as(durable).content("db")).isEqualTo("first");
    }

    @Test
    void aMemberThatHasLostOnlyItsEntriesCopiesThem() throws IOException {
        start("BC", "ABC");
        site('A').awaitReady();
        stop("B");
        loseEntries('B');

        start("B", "ABC");

        assertThat(site('B').as(durable).ports("orders")).containsExactly(1);
    }

    @Test
    void membersThatHaveAllLostOnlyTheirEntriesReportIt() throws IOException {
        stop("A");
        loseEntries('B');
        loseEntries('C');

        launch("ABC", "ABC");

        eventually(() -> assertThat(site('B').problems()).anyMatch(each -> each.kind() == Problem.Kind.DATA_LOST));
        assertThat(letters("ABC").map(this::readiness)).containsOnly(503);
    }

    private String addresses(String members, ToIntFunction<Site> port) {
        return letters(members)
                .map(each -> "127.0.0.1:" + port.applyAsInt(site(each)))
                .collect(Collectors.joining(","));
    }

    private void loseEntries(char member) throws IOException {
        Directories.deleteSubdirectories(data(member).resolve("durable"));
    }

    /** Repeats a call without a pause for as long as it is rejected as unavailable. */
    private static <T> T firstResponse(Supplier<T> call) {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                return call.get();
            } catch (StatusRuntimeException rejection) {
                assertThat(rejection).hasMessageStartingWith("UNAVAILABLE");
            }
        }
        throw new AssertionError("the member did not become ready");
    }

    private static Status.Code login(Channel channel, String user, String password) {
        LoginRequest request =
                LoginRequest.newBuilder().setUser(user).setPassword(password).build();
        return code(() -> AuthGrpc.newBlockingStub(channel).login(request));
    }

    /** The methods of Roster, Nacos and xDS that do not end an empty request with UNAVAILABLE. */
    private List<String> methodsWithoutError(Channel channel) {
        return site('A').parts().grpcServices().stream()
                .filter(service -> !service.getServiceDescriptor().getName().matches("grpc\\.(health|reflection).*"))
                .<ServerMethodDefinition<?, ?>>flatMap(service -> service.getMethods().stream())
                .map(method -> method.getMethodDescriptor().getFullMethodName())
                .filter(name -> code(() -> callEmpty(channel, name)) != Status.Code.UNAVAILABLE)
                .map(MethodDescriptor::extractBareMethodName)
                .toList();
    }

    private static void callEmpty(Channel channel, String name) {
        MethodDescriptor<Empty, Empty> method = MethodDescriptor.newBuilder(EMPTY, EMPTY)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(name)
                .build();
        ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT, Empty.getDefaultInstance());
    }

    private static Status.Code code(Runnable call) {
        try {
            call.run();
            return Status.Code.OK;
        } catch (StatusRuntimeException rejection) {
            return rejection.getStatus().getCode();
        }
    }

    /** The routes that do not respond with 503. A login is left out, because it has its credentials in its body. */
    private Stream<String> routesWithoutError(ApiToken token) {
        return site('A').routes().stream()
                .filter(route -> !route.endsWith("Auth/Login"))
                .filter(route -> !Peer.at("127.0.0.1")
                        .sending("Authorization", "Bearer " + token.secret())
                        .http(site('A').port(), route.replaceAll("[{}*]", ""))
                        .startsWith("HTTP/1.1 503"));
    }
}
