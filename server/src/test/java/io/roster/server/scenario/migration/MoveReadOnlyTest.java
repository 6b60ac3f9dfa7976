// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.migration;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.CheckSourceRequest;
import io.roster.proto.v1.EnableWritesRequest;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.migration.SourceProxy;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Site.Api;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The first phase of a migration, which never writes to the source. */
@Tag("migration")
class MoveReadOnlyTest extends Sites {

    @Test
    void theSourceGetsOnlyReadsUntilWritesAreEnabled() throws IOException {
        Site there = site("there");
        SourceProxy proxy = opened(new SourceProxy(there.port()));
        there.publish("edited", "theirs");
        there.publish("deleted", "theirs");
        there.register("orders", 1);
        try (Site first = site("here")) {
            assertThat(first.roster("migrate", "check", proxy.address(), "--read-only"))
                    .contains("Next: roster migrate start --read-only");
            assertThatThrownBy(() -> first.roster("migrate", "start")).hasMessageContaining("the check was read-only");
            assertThat(first.roster("migrate", "start", "--read-only")).contains("Read-only");
            first.awaitEqual();
            first.publish("edited", "ours");
            first.delete("deleted");
        }
        Site here = site("here");
        here.register("orders", 2);
        here.register("own/db", Site.persistent(3));
        there.publish("later", "theirs");
        here.awaitContent("later", "theirs");
        here.awaitPorts("orders", 1, 2);
        eventually(
                () -> assertThat(Site.texts(here.status().getDifferencesList()).toString())
                        .containsPattern("edited: [^,]*read-only")
                        .containsPattern("orders: [^,]*read-only")
                        .contains("db: ", "deleted: "));
        for (String cutOver : List.of("clients --all --force", "clients --expect 1", "back --force")) {
            assertThatThrownBy(() -> here.roster(("migrate " + cutOver).split(" ", -1)))
                    .hasMessageContaining("the migration is read-only");
        }
        assertThat(here.roster("migrate", "enable-writes", "--dry-run"))
                .contains(
                        "1 instance replica",
                        "configuration public/DEFAULT_GROUP/edited",
                        "service own/DEFAULT_GROUP/db");
        assertThat(proxy.requests()).isNotEmpty().allMatch(each -> each.startsWith("GET "));
        assertThat(there.contents("edited")).containsExactly("theirs");

        here.move().enableWrites(EnableWritesRequest.getDefaultInstance());
        there.awaitContent("edited", "ours");
        there.awaitPorts("orders", 1, 2);
        there.awaitPorts("own/db", 3);
        eventually(
                () -> assertThat(here.roster("migrate", "held", "--json")).contains("REASON_DELETED_WHILE_READ_ONLY"));
        assertThat(there.content("deleted")).isEqualTo("theirs");
        here.deregister("orders", 2, true);
        assertThatThrownBy(() -> here.roster("migrate", "finish")).hasMessageContaining("the registries differ");
        assertThatThrownBy(() -> here.roster("migrate", "enable-writes"))
                .hasMessageContaining("no read-only migration is running");
    }

    @Test
    void aClusterReadsWithOneAccountAndWritesWithAnother() throws IOException {
        ApiToken token = ApiToken.random();
        Path users = new UsersText()
                .user("admin", "operate *")
                .user("reader", "read *")
                .token(token, "test", "operate *")
                .in(folder.resolve("users.json"));
        Site there = site("there", Map.of(Setting.USERS, users)).as(token);
        List<Site> members = cluster(List.of(Ports.free(), Ports.free()), Map.of());
        Site first = members.get(0);
        Site second = members.get(1);
        // Enough for each member to get a share.
        List<String> names =
                IntStream.range(0, 12).mapToObj(each -> "config-" + each).toList();
        names.forEach(name -> there.publish(name, "theirs"));

        first.move()
                .checkSourceReadOnly(CheckSourceRequest.newBuilder()
                        .setSource(Api.NACOS_2.at(there.port()))
                        .setUser("reader")
                        .setPassword("secret")
                        .build());
        eventually(() -> assertThat(second.status().hasCheck()).isTrue());
        second.roster("migrate", "start", "--read-only");
        names.forEach(name -> first.awaitContent(name, "theirs"));
        names.forEach(name -> first.publish(name, "ours"));
        assertThatThrownBy(() -> first.roster("migrate", "enable-writes"))
                .hasMessageContaining("does not have the write permission");
        assertThat(members).allMatch(each -> each.status().getReadOnly());

        first.move()
                .enableWrites(EnableWritesRequest.newBuilder()
                        .setUser("admin")
                        .setPassword("secret")
                        .build());
        names.forEach(name -> there.awaitContent(name, "ours"));
        assertThat(members).noneMatch(each -> each.status().getReadOnly());
    }

    @Test
    void earlierWritesAreNotUndoneWhileReadOnly() throws IOException {
        Site there = site("there");
        Site here = site("here");
        here.publish("a", "ours");
        here.mirror(Api.ROSTER.at(there.port()));
        here.roster("migrate", "finish");
        here.check(Api.ROSTER.at(there.port()));
        here.roster("migrate", "start", "--read-only");

        assertThatThrownBy(() -> here.roster("migrate", "undo", "--since", "1h", "--force"))
                .hasMessageContaining("the migration is read-only");
        assertThat(there.content("a")).isEqualTo("ours");
    }
}
