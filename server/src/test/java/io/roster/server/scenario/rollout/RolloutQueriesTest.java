// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.rollout;

import static io.roster.server.fixture.ScriptedPrometheus.SERIES;
import static io.roster.server.fixture.ScriptedPrometheus.vector;
import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.cli.command.ClientCommands;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.ScriptedPrometheus;
import io.roster.server.fixture.client.ProxiedProgram;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rollouts with {@code --fail-if} and {@code --deadline}, through the commands. */
@Tag("commands")
class RolloutQueriesTest extends Sites {

    private static final String QUERY = "errors{instance=~\"$instances\"}>0";
    private static final String START = "rollout start a.yaml DIR/files/a.yaml --fail-if " + QUERY;
    private static final String NEW = "limit: 2";

    private ScriptedPrometheus prometheus;
    private Site site;

    @BeforeEach
    void prepare() throws IOException {
        prometheus = opened(new ScriptedPrometheus());
        Files.writeString(Files.createDirectory(folder.resolve("files")).resolve("a.yaml"), NEW);
        site = site("one", Map.of(Setting.PROMETHEUS_URL, prometheus.url()));
        site.publish("a.yaml", "limit: 1");
    }

    @Test
    void aStartWhoseQueryDoesNotPassPublishesNothing() {
        listen("127.0.1.1");

        prometheus.responds(400, "{'status': 'error', 'error': 'parse error'}");
        assertThat(run(1, START)).contains("not started", "parse error");
        assertThat(run(1, "config apply DIR/files --overwrite --rollout 100%:1s --fail-if " + QUERY))
                .contains("not started", "parse error", "Not applied: DEFAULT_GROUP/a.yaml");
        prometheus.responds(200, vector(SERIES));
        assertThat(run(1, START)).contains("errors{instance=\"a:1\"} = 0.5 even without the new content");
        assertThat(run(1, START.replace("=~", "="))).contains("=~ before $instances");
        assertThat(run(1, START.replace("$instances", ""))).contains("single quotes");
        assertThat(run(1, START.replace(" " + QUERY, "="))).contains("--fail-if is empty");
        assertThat(run(1, START + " --deadline 0s")).contains("--deadline: 0s");
        assertThat(run(1, START + " --deadline 10m")).contains("longer than each step");
        prometheus.responds(200, vector(""));
        new ProxiedProgram("a.yaml", "billing", "127.0.1.1", "").connect(site);
        assertThat(run(1, START + " --detach --exclude app:billing")).contains("matches no chosen client");

        assertThat(site.contents("a.yaml")).containsExactly("limit: 1");
        assertThat(run(0, "rollout list --all")).hasLineCount(1);
    }

    @Test
    void aRolloutWithADeadlineMayBeTheFirstChangeOfACluster() {
        Site member = cluster(List.of(Ports.free(), Ports.free()), Map.of()).get(0);

        eventually(() -> member.roster(
                "rollout",
                "start",
                "b.yaml",
                folder.resolve("files/a.yaml").toString(),
                "--detach",
                "--require-start",
                "--deadline=1h"));

        assertThat(member.roster("rollout", "status", "b.yaml")).contains("Deadline of each step: 1h");
    }

    @Test
    void anErrorExposesNoMoreClientsAndRollsBackAtTheDeadline() {
        List<ProxiedProgram> programs = List.of(listen("127.0.1.1"), listen("127.0.1.2"));
        prometheus.respondsAfterOne(503);

        run(0, START + " --detach --steps 50%:1s,100%:1s --deadline 8s");

        assertThat(run(3, "rollout status a.yaml --follow"))
                .contains("did not pass within 8s", "status 503", "Fails if: " + QUERY, "Deadline of each step: 8s");
        assertThat(programs).anyMatch(each -> !each.hasReceived(NEW));
    }

    @Test
    void theStartAndThePromotionWarnOfAQueryWithoutAGuard() {
        listen("127.0.1.1");

        assertThat(run(0, START + " --detach")).contains("warning: the query has no guard");
        run(0, "rollout abort a.yaml");
        assertThat(run(0, "config apply DIR/files --overwrite --require-start --rollout 100%:1s --fail-if " + QUERY))
                .contains("warning: DEFAULT_GROUP/a.yaml: the query has no guard")
                .containsPattern("Published for all.*the query has no guard");
        assertThat(run(0, "rollout status a.yaml")).contains("Startup test: on");
    }

    @Test
    void aResultRollsBackAPausedRollout() {
        listen("127.0.1.1");
        run(0, START + " --detach");
        run(0, "rollout pause a.yaml");

        prometheus.responds(200, vector(SERIES));

        assertThat(run(3, "rollout status a.yaml --follow"))
                .contains("the query returned errors{instance=\"a:1\"} = 0.5");
        assertThat(prometheus.requests()).allMatch(each -> each.query().contains("127[.]0[.]1[.]1("));
    }

    @Test
    void aServerWithoutTheSettingNeitherPassesNorStartsOne() throws IOException {
        run(0, START + " --detach --steps 100%:1s");
        site.close();
        site = site("one");
        ProxiedProgram program = listen("127.0.1.1");

        eventually(() -> assertThat(site.roster("rollout", "status", "a.yaml")).contains("set prometheus-url"));
        assertThat(program.hasReceived(NEW)).isFalse();
        run(0, "rollout abort a.yaml");
        assertThat(run(1, START)).contains("not started", "set prometheus-url");
    }

    private ProxiedProgram listen(String host) {
        return new ProxiedProgram("a.yaml", "orders", host, "").connect(site);
    }

    private String run(int exitCode, String line) {
        List<String> words = Stream.of((line + " --server=127.0.0.1:" + site.port()).split(" ", -1))
                .map(word -> word.replace("DIR", folder.toString()))
                .toList();
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed);
        assertThat(ClientCommands.run(Objects.requireNonNull(ClientCommands.nameIn(words)), words, out, out))
                .as("%s: %s", line, printed)
                .isEqualTo(exitCode);
        return printed.toString();
    }
}
