// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.storage;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ListAuditEventsRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.server.cli.CommandProcess.Result;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.files.PrivateFiles;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.TcpProxy;
import io.roster.server.fixture.server.SecuredServer;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.settings.Setting;
import io.roster.server.storage.raft.BackupVerifier;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Backups of running servers, taken with {@code roster download-backup}. */
@Tag("storage")
class NetworkBackupTest extends Sites {

    private Path file() {
        return folder.resolve("roster.backup");
    }

    private Result download(int port, String... options) {
        List<String> arguments =
                new ArrayList<>(List.of("download-backup", file().toString(), "--server=127.0.0.1:" + port));
        arguments.addAll(List.of(options));
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = ClientCommands.run("download-backup", arguments, new PrintWriter(out), new PrintWriter(err));
        return new Result(exitCode, out.toString(), err.toString());
    }

    private static void assertFails(Result result, String reason) {
        assertThat(result.err()).contains(reason);
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.out()).isEmpty();
    }

    private Site restored() throws IOException {
        new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock).restore(file(), folder.resolve("restored"));
        return site("restored");
    }

    private static InputStream get(int port, String path) throws IOException {
        return URI.create("http://127.0.0.1:" + port + path).toURL().openStream();
    }

    /** An HTTP proxy that sends each body in chunks, after a change. */
    private int proxy(Site site, UnaryOperator<byte[]> change) throws IOException {
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext("/", exchange -> {
            try (exchange;
                    InputStream body = get(site.port(), exchange.getRequestURI().toString())) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(change.apply(body.readAllBytes()));
            }
        });
        proxy.start();
        this.<AutoCloseable>opened(() -> proxy.stop(0));
        return proxy.getAddress().getPort();
    }

    @Test
    void onlyACompleteBackupReplacesTheFileAndItCanBeRestored() throws IOException {
        Site site = site("live");
        Files.writeString(file(), "earlier");
        assertFails(download(site.port()), "no durable data");
        site.publish("a", "first");
        site.publish("a", "second".repeat(50_000));
        site.register("db", Site.persistent(1));

        assertFails(download(proxy(site, all -> Arrays.copyOf(all, all.length - 1))), "incomplete or damaged");
        assertFails(
                download(proxy(site, all -> {
                    all[all.length / 2] ^= 1;
                    return all;
                })),
                "checksum");
        assertThat(file()).hasContent("earlier");
        assertThat(folder.toFile().list()).containsOnly("live", "roster.backup");

        assertThat(download(proxy(site, all -> all)))
                .isEqualTo(new Result(0, "wrote %d bytes to %s%n".formatted(Files.size(file()), file()), ""));
        assertThat(PrivateFiles.isPrivate(file())).isTrue();
        Site restored = restored();
        assertThat(restored.contents("a")).hasSize(2).isEqualTo(site.contents("a"));
        assertThat(restored.ports("db")).containsExactly(1);
    }

    private String as(ApiToken token) throws IOException {
        return "--token-file=" + Files.writeString(folder.resolve("token"), token.secret());
    }

    @Test
    void onlyAnOperatorOfAllNamespacesGetsOneOnEitherPortAndIsAudited() throws IOException {
        SecuredServer server = opened(new SecuredServer(folder, Map.of(Setting.DURABLE, true)));
        ConfigGrpc.newBlockingStub(server.as(server.operator))
                .publish(Site.publication("a", "x".repeat(3 << 20)).build());

        for (int target : List.of(server.port(), server.grpcPort())) {
            int port = opened(new TcpProxy(target)).port();
            assertFails(download(port), "unauthenticated");
            for (ApiToken token : List.of(server.reader, server.writer, server.outsider, server.partly)) {
                assertFails(download(port, as(token)), "permission denied");
            }
            assertThat(file()).doesNotExist();

            assertThat(download(port, as(server.operator)).err()).isEmpty();
            assertThat(BackupVerifier.verify(file())).endsWith(" 1 configuration");
            Files.delete(file());
        }
        eventually(() -> assertThat(audited(OperatorGrpc.newBlockingStub(server.as(server.operator))))
                .containsExactlyInAnyOrder(
                        "operator: requested", "operator: OK", "operator: requested", "operator: OK"));
    }

    private static List<String> audited(OperatorGrpc.OperatorBlockingStub operator) {
        return operator.listAuditEvents(ListAuditEventsRequest.getDefaultInstance()).getEventsList().stream()
                .filter(event -> event.getAction().equals("Backup"))
                .map(event -> event.getCaller() + ": " + event.getOutcome())
                .toList();
    }

    @Test
    void slowClientsDelayNoWriteAndGetTheDataOfTheirMoment() throws IOException {
        Site site = site("live");
        // More than the buffers of a connection hold.
        for (String name : List.of("a", "b", "c", "d")) {
            site.publish(name, name.repeat(4 << 20));
        }
        site.publish("z", "before");
        InputStream slow = opened(get(site.port(), "/v1/roster/backup"));
        InputStream leaving = opened(get(site.port(), "/v1/roster/backup"));
        assertFails(download(site.port()), "backups at once");

        site.publish("z", "after");
        leaving.close();
        eventually(() ->
                assertThat(audited(site.operator())).anyMatch(each -> each.endsWith("the client has disconnected")));
        assertThat(download(site.port()).err()).isEmpty();

        Files.copy(slow, file(), StandardCopyOption.REPLACE_EXISTING);
        assertThat(restored().content("z")).isEqualTo("before");
    }

    @Test
    void eachMemberHasAllAcknowledgedWritesOrSaysThatItMayNot() throws IOException {
        List<Site> members = cluster(List.of(Ports.free(), Ports.free(), Ports.free()), Map.of(Setting.LEAVE_GRACE, 0));
        eventually(() -> members.get(0).publish("first", "x"));
        for (int i = 0; i < 3; i++) {
            members.get(i).awaitContent("first", "x");
            members.get((i + 1) % 3).publish("config-" + i, "x");
            assertThat(download(members.get(i).port()).err()).isEmpty();
            assertThat(BackupVerifier.verify(file())).endsWith(" " + (i + 2) + " configurations");
        }

        Site last = members.get(2);
        members.get(0).close();
        members.get(1).close();
        Files.delete(file());

        assertFails(download(last.port()), "--allow-stale");
        eventually(() -> assertThat(last.roster("status"))
                .contains("has stopped applying the Raft log: this server has not heard from a Raft leader"));
        Result stale = download(last.port(), "--allow-stale", "--json");
        assertThat(stale.err()).contains("may lack acknowledged writes");
        assertThat(stale.out()).contains("\"stale\":true");
        assertThat(BackupVerifier.verify(file())).endsWith(" 4 configurations");
    }
}
