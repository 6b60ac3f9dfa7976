// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.rollout;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Resources;
import io.roster.proto.v1.EndRolloutRequest;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.ProxiedProgram;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.loop.Threads;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands {@code rollout ...} against a real server. */
@Tag("commands")
@Tag("gate")
class RolloutCommandsTest extends Sites {

    private static final String NEW = "limit: 2";

    private final int port = Ports.free();
    private Site site;

    @BeforeEach
    void publish() throws IOException {
        site = site("one", Map.of(Setting.PORT, port));
        site.publish("a.yaml", "limit: 1");
        Files.writeString(folder.resolve("new"), NEW);
        Files.writeString(folder.resolve("broken"), "limit: [");
    }

    @Test
    void aStartChecksItsInputAndChangesNothingIfItIsWrong() {
        long revision = site.history("a.yaml").getVersions(0).getRevision();
        assertThat(run(1, "start a.yaml DIR/broken --detach")).contains("force");
        assertThat(run(1, "start a.yaml DIR/new --detach --if-revision " + (revision + 1)))
                .contains("aborted");
        assertThat(run(1, "start a.yaml DIR/new --detach --exclude 127.0.1.1")).contains("a client ID");
        assertThat(run(1, "pause a.yaml")).contains("not found");
        assertThat(run(0, "list --all")).hasLineCount(1);

        assertThat(run(0, "start a.yaml DIR/broken --detach --force --json --steps 5%:1m30s --if-revision " + revision))
                .contains("5%:90s");
    }

    @Test
    void anOperatorPausesExcludesAndPromotes() throws IOException {
        ProxiedProgram watch = new ProxiedProgram("a.yaml", "orders", "127.0.1.1", "").connect(site);
        run(0, "start a.yaml DIR/new --detach");
        eventually(() -> assertThat(run(0, "status a.yaml")).contains("(1 applied it)"));

        run(0, "pause a.yaml");
        assertThat(run(0, "list")).containsPattern("a.yaml +paused");
        assertThat(metrics()).contains("roster_rollouts{state=\"paused\"} 1");
        assertThat(run(0, "list -n other")).hasLineCount(1);
        run(0, "resume a.yaml");
        assertThat(run(0, "list")).containsPattern("a.yaml +running");
        String id = run(0, "status a.yaml").lines().toList().get(2).split(" ", 2)[0];
        assertThat(run(0, "exclude a.yaml " + id))
                .containsPattern(id + " +excluded")
                .doesNotContainPattern("127.0.1.1 +chosen");
        watch.awaitContent("limit: 1");

        run(0, "promote a.yaml");
        watch.awaitContent(NEW);
        assertThat(run(0, "list")).hasLineCount(1);
        assertThat(run(0, "list --all")).containsPattern("a.yaml +promoted");
    }

    @Test
    void aStartFollowsItsRolloutThroughARestartOfTheServer() throws Exception {
        new ProxiedProgram("a.yaml", "orders", "127.0.1.1", "").connect(site);
        StringWriter printed = new StringWriter();
        CompletableFuture<Integer> exitCode =
                CompletableFuture.supplyAsync(() -> run("start a.yaml DIR/new", printed), Threads.oneEach("command"));
        eventually(() -> assertThat(printed.toString()).contains("1 of 1"));

        site.close();
        eventually(() -> assertThat(printed.toString()).contains("retrying"));
        site("one", Map.of(Setting.PORT, port));
        run(0, "abort a.yaml");

        assertThat(exitCode.get(1, TimeUnit.MINUTES)).as("%s", printed).isEqualTo(3);
    }

    @Test
    void aStartSaysWhetherItCreatesOrUpdates() {
        assertThat(run(0, "start a.yaml DIR/new --detach")).contains("Updating public/DEFAULT_GROUP/a.yaml");
        assertThat(run(0, "start a.yaml DIR/new --detach -g PAY")).contains("Creating public/PAY/a.yaml");
    }

    @Test
    void anApplicationIsExcludedAndAnExclusionWithoutAMatchIsWarnedOf() {
        ProxiedProgram orders = new ProxiedProgram("a.yaml", "orders", "127.0.1.1", "").connect(site);
        ProxiedProgram report = new ProxiedProgram("a.yaml", "report", "127.0.1.2", NEW).connect(site);

        assertThat(run(0, "start a.yaml DIR/new --detach --steps 100%:1h --exclude app:report --exclude app:reprot"))
                .contains("app:reprot matches no")
                .doesNotContain("app:report");
        orders.awaitContent(NEW);
        for (String unknown : List.of("app:order", "user:orders", "0123456789abcdef")) {
            assertThat(run(0, "exclude a.yaml " + unknown)).contains(unknown + " matches no");
        }
        assertThat(run(1, "exclude a.yaml app:")).contains("app:NAME");
        assertThat(run(0, "exclude a.yaml app:orders"))
                .containsPattern("orders +excluded")
                .doesNotContain("warning");

        orders.awaitContent("limit: 1");
        assertThat(report.hasReceived(NEW)).isFalse();
    }

    @Test
    void theListHasAllPages() {
        for (int i = 0; i < 201; i++) {
            site.configs()
                    .startRollout(StartRolloutRequest.newBuilder()
                            .setPublish(Site.publication("c" + i, NEW))
                            .build());
            site.configs()
                    .endRollout(EndRolloutRequest.newBuilder()
                            .setKey(Site.config("c" + i))
                            .build());
        }

        assertThat(run(0, "list --all").lines().skip(1)).hasSize(201).doesNotHaveDuplicates();
    }

    private String metrics() throws IOException {
        return Resources.toString(
                URI.create("http://127.0.0.1:" + port + "/metrics").toURL(), StandardCharsets.UTF_8);
    }

    private String run(int exitCode, String line) {
        StringWriter printed = new StringWriter();
        assertThat(run(line, printed)).as("%s: %s", line, printed).isEqualTo(exitCode);
        return printed.toString();
    }

    private int run(String line, StringWriter printed) {
        List<String> words = Stream.of(("rollout " + line + " --server=127.0.0.1:" + port).split(" ", -1))
                .map(word -> word.replace("DIR", folder.toString()))
                .toList();
        PrintWriter out = new PrintWriter(printed);
        return ClientCommands.run("rollout " + words.get(1), words, out, out);
    }
}
