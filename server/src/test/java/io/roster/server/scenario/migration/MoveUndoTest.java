// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.migration;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.CheckSourceRequest;
import io.roster.proto.v1.ListSourceWritesRequest;
import io.roster.proto.v1.SetOverrideRequest;
import io.roster.proto.v1.SourceWrite;
import io.roster.proto.v1.StartMoveRequest;
import io.roster.proto.v1.UndoResult;
import io.roster.proto.v1.UndoResult.Outcome;
import io.roster.proto.v1.UndoSourceWritesRequest;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.migration.MirroredData;
import io.roster.server.fixture.server.Directories;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Site.Api;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a migration has written to its source is listed, and can be undone. */
@Tag("migration")
@Execution(ExecutionMode.CONCURRENT)
class MoveUndoTest extends Sites {
    private record Value(MirroredData kind, int before, int after) {
        String name() {
            return kind + "-" + before + "-to-" + after;
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NACOS_2", "ROSTER"})
    void eachKindOfWriteIsUndoneAfterTheFinishAndTheLossOfTheRaftLog(Api api) throws IOException {
        List<Value> values = Stream.of(MirroredData.values())
                .filter(kind -> api != Api.ROSTER || kind != MirroredData.CLUSTER_SETTINGS)
                .flatMap(kind -> Stream.of(new Value(kind, 0, 2), new Value(kind, 1, 2), new Value(kind, 2, 0)))
                .filter(each -> each.kind() != MirroredData.NAMESPACE || each.before() != 0)
                .toList();
        Function<Site, List<String>> show = site -> values.stream()
                .map(each -> each.name() + ": " + each.kind().show(site, each.name()))
                .toList();
        Site there = site("there");
        Site here = site("here");
        values.forEach(each -> each.kind().prepare(here, each.name()));
        values.stream()
                .filter(each -> each.before() != 0)
                .forEach(each -> each.kind().set(here, each.name(), each.before()));
        MirroredData.GRAY_VERSION.set(here, "CONTENT-2-to-0", 1);
        List<String> before = show.apply(here);
        here.mirror(api.at(there.port()));
        eventually(() -> assertThat(show.apply(there)).isEqualTo(before));
        String since = "--since=" + (writes(here).get(0).getAtMs() + 1);
        values.forEach(each -> each.kind().set(here, each.name(), each.after()));
        List<String> after = show.apply(here);
        eventually(() -> assertThat(show.apply(there)).isEqualTo(after));
        here.roster("migrate", "finish", "--force");
        here.close();
        Directories.loseLog(folder.resolve("here"));

        Site wiped = site("here");
        assertThat(wiped.roster("migrate", "writes", since))
                .contains(values.stream().map(Value::name).toList());
        assertThat(wiped.roster("migrate", "undo", since, "--dry-run")).contains("restored", "deleted");
        assertThat(show.apply(there)).isEqualTo(after);
        wiped.roster("migrate", "undo", since);
        assertThat(show.apply(there)).isEqualTo(before);
        assertThat(wiped.roster("migrate", "undo", since)).doesNotContain("restored", "deleted");
        assertThat(wiped.roster("migrate", "undo", "--since=1h", "--dry-run"))
                .containsPattern("NAMESPACE-1-to-2 +kept");
    }

    @Test
    void aLaterChangeStaysUnlessForcedAndAnUndoCanBeUndone() throws IOException {
        ApiToken token = ApiToken.random();
        Path users = new UsersText().token(token, "test", "operate *").in(folder.resolve("users.json"));
        Site there = site("there", Map.of(Setting.USERS, users)).as(token);
        Site here = site("here");
        there.publish("a", "original");
        here.check(CheckSourceRequest.newBuilder()
                .setSource(Api.ROSTER.at(there.port()))
                .setPassword(token.secret()));
        here.start(StartMoveRequest.newBuilder());
        for (String content : List.of("wrong", "worse")) {
            here.publish("a", content);
            there.awaitContent("a", content);
        }
        UndoSourceWritesRequest.Builder all =
                UndoSourceWritesRequest.newBuilder().setSinceMs(1);
        eventually(() -> assertThat(undo(here, all)).containsExactly(Outcome.OUTCOME_RESTORED));
        here.awaitContent("a", "original");
        assertThat(there.contents("a")).containsExactly("original", "wrong", "worse", "original");

        there.publish("a", "later");
        here.awaitContent("a", "later");
        here.publish("a", "last");
        there.awaitContent("a", "last");
        here.roster("migrate", "finish", "--force");
        assertThatThrownBy(() -> undo(here, all))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageContaining("token");
        assertThat(undo(here, all.setPassword(token.secret()))).containsExactly(Outcome.OUTCOME_CONFLICT);
        assertThat(there.content("a")).isEqualTo("last");
        assertThat(undo(here, all.setForce(true))).containsExactly(Outcome.OUTCOME_RESTORED);
        assertThat(there.content("a")).isEqualTo("original");

        String id = writes(here).get(0).getId();
        assertThat(here.roster("migrate", "writes", id)).contains("\"last\"");
        undo(here, UndoSourceWritesRequest.newBuilder().setId(id).setPassword(token.secret()));
        assertThat(there.content("a")).isEqualTo("last");
        assertThatThrownBy(() -> undo(here, all.setSource("roster://127.0.0.1:" + here.port())))
                .hasMessageContaining("the writes went to");
        assertThatThrownBy(() -> undo(here, all.clear())).hasMessageContaining("INVALID_ARGUMENT");
        assertThatThrownBy(() -> undo(here, all.setId("abc"))).hasMessageContaining("NOT_FOUND");
    }

    @Test
    void theWriteOfAnOverrideIsNotUndoneWhileTheMigrationWouldRepeatIt() throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.register("db", Site.persistent(1));
        here.mirror(Api.NACOS_2.at(there.port()));
        here.operator()
                .setOverride(SetOverrideRequest.newBuilder()
                        .setService(Site.service("db"))
                        .setInstance(Site.key(1))
                        .setEnabled(false)
                        .build());
        there.awaitPorts("db");
        UndoSourceWritesRequest.Builder all =
                UndoSourceWritesRequest.newBuilder().setSinceMs(1).setForce(true);

        assertThat(undo(here, all)).containsExactly(Outcome.OUTCOME_FAILED);

        here.roster("migrate", "finish", "--force");
        assertThat(undo(here, all)).containsExactly(Outcome.OUTCOME_RESTORED);
        there.awaitPorts("db", 1);
    }

    @ParameterizedTest
    @EnumSource(names = {"NACOS_2", "ROSTER"})
    void aDeletionDeletesTheGrayVersionOnBothSides(Api api) throws Exception {
        Site there = site("there");
        Site here = site("here");
        there.publish("a", "stable");
        MirroredData.GRAY_VERSION.set(there, "a", 1);
        here.mirror(api.at(there.port()));
        URI route = URI.create("http://127.0.0.1:" + here.port() + "/nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId=a");

        HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(route).DELETE().build(), HttpResponse.BodyHandlers.discarding());

        there.awaitContent("a", "");
        here.awaitEqual();
        assertThat(List.of(here, there)).allMatch(site -> site.history("a").getGraysCount() == 0);
    }

    @Test
    void nothingIsWrittenWithoutARecord() throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.publish("a", "original");
        here.mirror(Api.NACOS_2.at(there.port()));
        Path blocked = Files.createDirectory(folder.resolve("here/move.writes"));
        here.publish("a", "changed");
        eventually(
                () -> assertThat(here.status().getDifferencesList().toString()).contains("the write log"));
        assertThat(there.content("a")).isEqualTo("original");
        Files.delete(blocked);
        there.awaitContent("a", "changed");
    }

    @Test
    void oneMemberUndoesTheWritesOfAllAndNamesASilentOne() throws IOException {
        Site there = site("there");
        List<Site> members = cluster(List.of(Ports.free(), Ports.free()), Map.of());
        Site first = members.get(0);
        first.mirror(Api.NACOS_2.at(there.port()));
        List<String> names = new ArrayList<>();
        eventually(() -> {
            String name = "config-" + names.size();
            first.publish(name, "created");
            names.add(name);
            there.awaitContent(name, "created");
            assertThat(writes(first).stream().map(SourceWrite::getMember).distinct())
                    .hasSize(2);
        });
        first.roster("migrate", "finish", "--force");
        MirroredData.GRAY_VERSION.set(there, "config-0", 1);
        assertThat(undo(first, UndoSourceWritesRequest.newBuilder().setSinceMs(1)))
                .containsOnlyOnce(Outcome.OUTCOME_CONFLICT);
        assertThat(names).filteredOn(name -> !there.content(name).isEmpty()).containsExactly("config-0");

        members.get(1).close();
        assertThatThrownBy(() -> first.roster("migrate", "writes"))
                .hasMessageContaining("incomplete: no response from");
    }

    @Test
    void aMemberWithANewDiskSaysThatWritesMayBeMissing() throws IOException {
        Site there = site("there");
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        List<Site> members = cluster(ports, Map.of());
        Site first = members.get(0);
        first.mirror(Api.NACOS_2.at(there.port()));
        first.roster("migrate", "writes");

        members.get(2).close();
        Directories.delete(folder.resolve("member-" + ports.get(2)));
        opened(member(ports.get(2), ports, Map.of()));

        eventually(() -> assertThatThrownBy(() -> first.roster("migrate", "writes"))
                .hasMessageContaining("with an empty directory"));
    }

    private static List<SourceWrite> writes(Site site) {
        return site.move()
                .listSourceWrites(ListSourceWritesRequest.getDefaultInstance())
                .getWritesList();
    }

    private static List<Outcome> undo(Site site, UndoSourceWritesRequest.Builder request) {
        return site.move().undoSourceWrites(request.build()).getResultsList().stream()
                .map(UndoResult::getOutcome)
                .toList();
    }
}
