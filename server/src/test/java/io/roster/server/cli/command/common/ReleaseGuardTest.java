// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.grpc.HandlerRegistry;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server older than 0.9 gets no request of a command, and newer ones get all. */
@Tag("commands")
class ReleaseGuardTest extends Sites {

    private static final String TRIAL = "/roster.v1.Config/CountListeners";
    private static final String TOO_OLD = "is too old: this command needs Roster 0.9 or newer";
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final List<String> calls = new CopyOnWriteArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {"drain --ip 10.0.0.7 --dry-run", "audit billing", "config list", "watch orders"})
    void anOldServerGetsOnlyTheTrial(String command) throws IOException {
        assertThat(fail(command, mainPort(404))).containsOnlyOnce(TOO_OLD);
        assertThat(calls).containsOnly(TRIAL);
    }

    @Test
    void soDoesItsGrpcPort() throws IOException {
        Server old = NettyServerBuilder.forAddress(ANY_PORT)
                .fallbackHandlerRegistry(new HandlerRegistry() {
                    @Override
                    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String host) {
                        calls.add('/' + name);
                        return null;
                    }
                })
                .build()
                .start();
        this.<AutoCloseable>opened(old::shutdownNow);

        assertThat(fail("drain --ip 10.0.0.7", old.getPort())).contains(TOO_OLD);
        assertThat(calls).containsOnly(TRIAL);
    }

    @Test
    void aServerThatBecomesReadyAfterTheTrialGetsNoChange() throws IOException {
        assertThat(fail("drain --ip 10.0.0.7", mainPort(503))).contains("unavailable");
        assertThat(calls).containsOnly(TRIAL);
    }

    @Test
    void anOldServerThatHidesItsRoutesFromAnonymousUsersGetsNoRead() throws IOException {
        assertThat(fail("config get a.yaml --linearizable", mainPort(403))).contains("403");
        assertThat(calls).containsOnly(TRIAL);
    }

    @Test
    void theMainPortOfThisReleaseNeedsNoTrial() throws IOException {
        HttpChannel channel = new HttpChannel("127.0.0.1:" + site("data").port(), null);

        channel.probe();

        assertThat(channel.hasEchoed()).isTrue();
    }

    @Test
    void aUserWithFewPermissionsPassesTheTrial() throws IOException {
        ApiToken reader = ApiToken.random();
        Path users = new UsersText().token(reader, "reader", "read shop").in(folder.resolve("users.json"));
        Site site = site("data", Map.of(Setting.USERS, users));
        Path token = Files.writeString(folder.resolve("token"), reader.secret());

        assertThat(Site.rosterAt(grpcAddress(site), "service", "list", "-o", "json", "--token-file=" + token))
                .contains("{");
    }

    @Test
    void aMemberThatIsNotReadyShowsItsStatus() {
        int port = Ports.free();
        Site alone = opened(member(port, List.of(port, Ports.free(), Ports.free()), Map.of()));

        assertThat(fail("config list", alone.server().grpcPort())).contains("the server is starting");
        assertThat(Site.rosterAt(grpcAddress(alone), "status")).contains("Raft log");
    }

    /** A main port that gives the trial this status, and accepts every other request. */
    private int mainPort(int trialStatus) throws IOException {
        HttpServer server = HttpServer.create(ANY_PORT, 0);
        server.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            if (!path.equals("/health/live")) {
                calls.add(path);
            }
            exchange.sendResponseHeaders(path.equals(TRIAL) ? trialStatus : 200, -1);
            exchange.close();
        });
        server.start();
        this.<AutoCloseable>opened(() -> server.stop(0));
        return server.getAddress().getPort();
    }

    private static String grpcAddress(Site site) {
        return "127.0.0.1:" + site.server().grpcPort();
    }

    /** Runs a command that must exit with 1, and returns its output. */
    private static String fail(String command, int port) {
        List<String> words = List.of((command + " --server=127.0.0.1:" + port).split(" ", -1));
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed);
        int exitCode = ClientCommands.run(Objects.requireNonNull(ClientCommands.nameIn(words)), words, out, out);
        assertThat(exitCode).as("%s", printed).isOne();
        return printed.toString();
    }
}
