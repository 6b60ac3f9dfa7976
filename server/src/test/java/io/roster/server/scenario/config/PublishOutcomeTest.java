// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hashing;
import io.roster.proto.v1.ConfigDelivery;
import io.roster.proto.v1.CountConfigListenersRequest;
import io.roster.proto.v1.GetConfigDeliveryRequest;
import io.roster.proto.v1.GrayRule;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.JudgingListener;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.loop.Threads;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands show what the listeners have done with a change. */
@Tag("commands")
class PublishOutcomeTest extends Sites {

    /** For a wait that must end by itself, also on a busy machine. */
    private static final String WAIT = " --wait --timeout=300";

    @Test
    void aRejectionShowsInTheListsAndInTheStatusUntilItIsFixed() throws IOException {
        Site site = site("site");
        site.inherit("test", "public");
        site.publish("db", "bad");
        site.publish("other", "good");
        listen(site, "db", "db", "test/db", "other");

        Site.eventually(() -> assertThat(site.roster("config", "listeners", "db", "--json"))
                .contains("\"current\":true", "STATE_REJECTED")
                .doesNotContain("STATE_DELIVERED"));
        assertThat(site.roster("config", "listeners", "db"))
                .containsPattern(" no .*rejected: pool is too large")
                .doesNotContain("yes");
        Site.eventually(() -> assertThat(site.roster("config", "list", "-n", "public"))
                .containsPattern(" db .*rejected by 3 listeners\n")
                .doesNotContainPattern("other.*rejected"));
        assertThat(site.roster("status"))
                .contains(
                        "2 listeners rejected db\n",
                        "1 listener rejected db (namespace test)\n",
                        "roster config listeners");
        assertThat(site.roster("status", "--json"))
                .contains("\"rejectedConfigs\"", "\"dataId\":\"db\",\"listeners\":2");

        put(site, 0, "db", "good", WAIT);
        assertThat(site.roster("status") + site.roster("config", "list")).doesNotContain("rejected", "PROBLEM");
        assertThat(site.roster("config", "listeners", "db")).contains("yes");
    }

    @Test
    void oneCallCountsTheListenersOfSeveralConfigurationsByTheirStates() throws IOException {
        Site site = site("site");
        site.inherit("test", "public");
        CountConfigListenersRequest.Builder request = CountConfigListenersRequest.newBuilder();
        for (String name : List.of("bad", "good", "restart", "unread")) {
            site.publish(name, name);
            request.addKeysBuilder().setDataId(name);
        }
        listen(site, "bad", "good", "test/good", "restart");

        Site.eventually(() -> assertThat(
                        site.configs().countListeners(request.build()).getConfigsList())
                .map(each -> List.of(each.getRejected(), each.getApplied(), each.getNeedsRestart(), each.getBehind()))
                .containsExactly(List.of(1, 0, 0, 0), List.of(0, 2, 0, 0), List.of(0, 0, 1, 0), List.of(0, 0, 0, 0)));
        request.addAllKeys(Collections.nCopies(997, request.getKeys(0)));
        assertThatThrownBy(() -> site.configs().countListeners(request.build())).hasMessageContaining("keys: 1001");
    }

    @Test
    void putRollbackAndDeleteWaitForTheListeners() throws IOException {
        Site site = site("site");
        assertThat(put(site, 0, "db", "first", WAIT)).contains("db: no listener gets it.");
        listen(site, "db", "db");

        assertThat(put(site, 0, "db", "good", WAIT)).contains("revision 2", "db: 2 listeners: 2 applied.");
        assertThat(put(site, 3, "db", "bad", WAIT))
                .contains("2 listeners: 2 rejected.", "2 rejected: pool is too large", "stays published");
        assertThat(site.content("db")).isEqualTo("bad");
        assertThat(put(site, 3, "db", "bad too", WAIT + " --json").lines().filter(line -> line.startsWith("{")))
                .satisfiesExactly(
                        published -> assertThat(published).startsWith("{\"revision\":\"4\""),
                        summary -> assertThat(summary).contains("\"rejected\":2", "pool is too large"));
        assertThat(put(site, 0, "db", "restart", WAIT)).contains("2 listeners: 2 may need a restart.");
        assertThat(run(site, 0, "config rollback db 2" + WAIT)).contains("2 applied");
        assertThat(run(site, 0, "config delete db" + WAIT)).contains("2 delivered without a report");
        assertThatThrownBy(() -> put(site, 2, "db", "good", " --wait --timeout=0"))
                .hasMessageContaining("1 to 3600");
        run(site, 1, "config get db");
    }

    @Test
    void aListenerThatHangsOrCrashesIsNoSuccess() throws IOException {
        Site site = site("site");
        listen(site, "db");

        assertThat(put(site, 1, "db", "hang", " --wait --timeout=1"))
                .contains("1 pending", "was published, but its outcome is unknown", "did not confirm it in time");
        // On a busy machine the server may not have seen the end of the watch yet.
        assertThat(put(site, 1, "db", "crash", " --wait --timeout=2"))
                .containsPattern("1 listener (disconnected|did not confirm)");
    }

    @Test
    void aNewerRevisionEndsTheWaitWithoutASuccess() throws IOException {
        Site site = site("site");
        listen(site, "db");
        String line = "config put db " + file("content", "hang") + WAIT;
        var waiting = CompletableFuture.supplyAsync(() -> run(site, 1, line), Threads.oneEach("put"));
        site.awaitContent("db", "hang");

        site.publish("db", "good");

        assertThat(waiting.join()).contains("revision 2 has replaced it").doesNotContain("applied");
    }

    @Test
    void listenersOfAGrayVersionAreCountedApart() throws IOException {
        Site site = site("site");
        site.publish("db", "first");
        site.configs()
                .publish(Site.publication("db", "bad")
                        .setGray("trial")
                        .setRule(GrayRule.newBuilder().setLabel("app=tester"))
                        .build());
        opened(new JudgingListener(site, "db", "tester"));
        listen(site, "db");

        assertThat(put(site, 0, "db", "good", WAIT)).contains("1 listener: 1 applied; 1 on a gray version.");
        Site.eventually(() -> assertThat(site.configs()
                        .getDelivery(GetConfigDeliveryRequest.newBuilder()
                                .setKey(Site.config("db"))
                                .setGray("trial")
                                .build()))
                .extracting(ConfigDelivery::getRevision, ConfigDelivery::getRejected, ConfigDelivery::getOtherVersion)
                .containsExactly(2L, 1, 1));
    }

    @Test
    void aPipelineGetsAllCountsButOnlyTheReasonsOfItsNamespaces() throws IOException {
        ApiToken operator = ApiToken.random();
        ApiToken pipeline = ApiToken.random();
        Path users = new UsersText()
                .token(operator, "operator", "operate *")
                .token(pipeline, "pipeline", "write public DEFAULT_GROUP/")
                .in(folder.resolve("users.json"));
        Site site = site("site", Map.of(Setting.USERS, users)).as(operator);
        site.inherit("test", "public");
        site.inherit("own", "public");
        site.publish("own/db", "good");
        listen(site, "db", "test/db", "own/db");
        String asPipeline = " --token-file=" + file("pipeline", pipeline.secret());

        assertThat(put(site, 3, "db", "bad", WAIT + asPipeline))
                .contains("2 listeners: 2 rejected.", "1 rejected: pool", "1 rejected for other reasons, or in")
                .doesNotContain("in test", "127.0.0.1");
        assertThat(run(site, 0, "config list" + asPipeline)).contains("rejected by 1 listener");
        assertThat(put(site, 3, "db", "bad", WAIT + " --token-file=" + file("operator", operator.secret())))
                .contains("1 rejected in test: pool");
    }

    @Test
    void applyWaitsForItsChangesAndFailsAgainWhenRepeated() throws IOException {
        Site site = site("site");
        listen(site, "a", "b");
        Files.createDirectory(folder.resolve("files"));
        file("files/a", "good");
        file("files/b", "good");
        String apply = "config apply " + folder.resolve("files") + " --owner=shop --prune" + WAIT;
        assertThat(run(site, 0, apply)).contains("a: 1 listener: 1 applied.", "b: 1 listener: 1 applied.");

        file("files/a", "bad");
        assertThat(run(site, 3, apply + " --dry-run")).contains("--wait has no effect with --dry-run");
        assertThat(run(site, 3, apply)).contains("a: 1 listener: 1 rejected.").doesNotContain("b: 1 listener");
        assertThat(run(site, 3, apply)).contains("No changes.", "a: 1 listener: 1 rejected.");

        Files.delete(folder.resolve("files/a"));
        assertThat(run(site, 0, apply)).contains("a: 1 listener: 1 delivered without a report.");
    }

    @Test
    void aServerInItsStartupGraceCannotConfirmAChange() throws IOException {
        Site site = site("site", Map.of(Setting.STARTUP_GRACE, 600_000));

        assertThat(put(site, 1, "db", "good", " --wait --timeout=1"))
                .contains("a server is starting, stopping or behind");
        site.roster("call", "Operator/EndStartupGrace");
        put(site, 0, "db", "good", WAIT);
    }

    @Test
    void everyMemberCountsAndASilentOneIsNoSuccess() throws IOException {
        List<Site> members = cluster(List.of(Ports.free(), Ports.free(), Ports.free()), Map.of());
        Site asked = members.get(0);
        Site.eventually(() -> asked.publish("db", "first"));
        listen(asked, "db");
        listen(members.get(1), "db");

        assertThat(put(asked, 3, "db", "bad", WAIT)).contains("2 listeners: 2 rejected.");
        assertThat(members.get(2).roster("status")).contains("2 listeners rejected db");

        members.get(2).close();
        Site.eventually(() -> asked.publish("db", "after the election"));
        assertThat(put(asked, 1, "db", "good", " --wait --timeout=1")).contains("no response from 127.0.0.1:");
    }

    @Test
    void aNacosClientCountsAsDeliveredOnceItHasTheContent() throws IOException {
        Site site = site("site");
        site.publish("db", "first");
        CompletableFuture<?> notified = longPoll(site, "db");
        Site.eventually(
                () -> assertThat(site.roster("config", "listeners", "db")).contains("delivered"));
        CompletableFuture<?> unused = notified.thenCompose(changed -> longPoll(site, "db"));

        assertThat(put(site, 0, "db", "bad", WAIT)).contains("1 listener: 1 delivered without a report.");
    }

    /** Listens as a Nacos 1.x client with the present content. */
    @SuppressWarnings("deprecation") // Nacos uses MD5.
    private static CompletableFuture<?> longPoll(Site site, String name) {
        String md5 = Hashing.md5()
                .hashString(site.content(name), StandardCharsets.UTF_8)
                .toString();
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .sendAsync(
                        HttpRequest.newBuilder(
                                        URI.create("http://127.0.0.1:" + site.port() + "/nacos/v1/cs/configs/listener"))
                                .header("Content-Type", "application/x-www-form-urlencoded")
                                .header("Long-Pulling-Timeout", "120000")
                                .POST(HttpRequest.BodyPublishers.ofString(
                                        "Listening-Configs=" + name + "%02DEFAULT_GROUP%02" + md5 + "%01"))
                                .build(),
                        HttpResponse.BodyHandlers.discarding());
    }

    private void listen(Site site, String... names) {
        for (String name : names) {
            opened(new JudgingListener(site, name, "shop"));
        }
    }

    private Path file(String name, String content) throws IOException {
        return Files.writeString(folder.resolve(name), content);
    }

    private String put(Site site, int exitCode, String name, String content, String options) throws IOException {
        return run(site, exitCode, "config put " + name + ' ' + file("content", content) + options);
    }

    private static String run(Site site, int exitCode, String line) {
        return run(site.port(), exitCode, line);
    }

    /** Checks the exit code, and returns the output and the errors. */
    private static String run(int port, int exitCode, String line) {
        List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
        words.add("--server=127.0.0.1:" + port);
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed);
        int actual = ClientCommands.run(Objects.requireNonNull(ClientCommands.nameIn(words)), words, out, out);
        assertThat(actual).as("%s: %s", line, printed).isEqualTo(exitCode);
        return printed.toString();
    }
}
