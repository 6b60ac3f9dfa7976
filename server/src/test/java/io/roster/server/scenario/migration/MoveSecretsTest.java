// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.migration;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.CheckSourceRequest;
import io.roster.proto.v1.ListSourceWritesRequest;
import io.roster.proto.v1.StartMoveRequest;
import io.roster.proto.v1.UndoResult;
import io.roster.proto.v1.UndoSourceWritesRequest;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.config.secret.SecretScope;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Site.Api;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A migration neither reveals nor breaks a sealed value. */
@Tag("migration")
@Execution(ExecutionMode.CONCURRENT)
class MoveSecretsTest extends Sites {
    private static final String PLAIN = "password=hunter2";

    private final ApiToken token = ApiToken.random();
    private final String key = SecretKeys.newKey();

    @Test
    void aValueSealedHereChangesNeitherSideNorTheWriteLog() throws IOException {
        Site there = site("there");
        Site here = withKeys("here", key);
        List<String> names = List.of("sealed", "edited", "deleted", "emptied", "cleaned");
        names.forEach(name -> there.publish(name, PLAIN));
        here.mirror(Api.NACOS_2.at(there.port()));
        here.publish("undone", PLAIN);
        there.awaitContent("undone", PLAIN);

        String sealed = sealed(key, "hunter2");
        Stream.concat(names.stream(), Stream.of("new", "undone")).forEach(name -> here.publish(name, sealed));
        there.publish("edited", PLAIN + "\na=1");
        there.delete("cleaned");
        here.delete("deleted");
        here.publish("emptied", "a=1");

        awaitDifference(here, "ciphertext", "sealed", "new", "cleaned");
        awaitDifference(here, "write log", "deleted", "emptied");
        awaitDifference(here, "sealed", "edited");
        assertThat(forceUndo(here)).singleElement().asString().contains("write log");
        assertThat(Stream.of("sealed", "deleted", "emptied", "undone").map(there::content))
                .containsOnly(PLAIN);
        assertThat(Stream.of("sealed", "edited", "cleaned").map(here::content)).containsOnly(sealed);
        assertThat(here.move()
                        .listSourceWrites(ListSourceWritesRequest.getDefaultInstance())
                        .getWritesList())
                .as("only the creation before it was sealed")
                .hasSize(1);
    }

    @Test
    void twoRostersShareSealedValuesOnlyWithTheirKeyAndWithoutPlainHistory() throws IOException {
        String otherKey = SecretKeys.newKey();
        Site there = withKeys("there", key + '\n' + otherKey);
        Site here = withKeys("here", key);
        String first = sealed(key, "hunter2");
        there.publish("shared", PLAIN);
        there.publish("shared", first);
        there.publish("unsealed", first);
        there.publish("foreign", sealed(otherKey, "hunter2"));
        assertThat(here.check(CheckSourceRequest.newBuilder()
                                .setSource(Api.ROSTER.at(there.port()))
                                .setPassword(token.secret()))
                        .toString())
                .contains("is missing");
        here.move().startMove(StartMoveRequest.newBuilder().setHistory(true).build());
        here.awaitContent("shared", first);
        here.awaitContent("unsealed", first);
        assertThat(here.contents("shared")).containsExactly(first);

        String second = sealed(key, "changed");
        here.publish("shared", second);
        there.awaitContent("shared", second);
        awaitDifference(here, "is missing", "foreign");

        there.publish("unsealed", "user=shop");
        here.awaitContent("unsealed", "user=shop");
        here.publish("shared", "password=typed");
        there.awaitContent("shared", "password=typed");
        assertThat(forceUndo(here)).singleElement().asString().contains("ciphertext");
        assertThat(there.content("shared")).isEqualTo("password=typed");
    }

    @Test
    void settingsOfTheSameNameAreNotTakenForEachOther() throws IOException {
        Site there = withKeys("there", key);
        Site here = withKeys("here", key);
        String both = "[a]\n%s\n[b]\npassword=work\n";
        String first = both.formatted(sealed(key, "hunter2"));
        List.of("shortened", "swapped", "rotated").forEach(name -> there.publish(name, first));
        here.check(CheckSourceRequest.newBuilder()
                .setSource(Api.NACOS_2.at(there.port()))
                .setPassword(token.secret()));
        here.start(StartMoveRequest.newBuilder());

        String next = sealed(key, "changed");
        String rotated = both.formatted(next) + "# a new password\npool=2";
        here.publish("shortened", "[b]\n" + next);
        there.publish("swapped", "[a]\npassword=work\n[b]\n" + next);
        here.publish("rotated", rotated);

        there.awaitContent("rotated", rotated);
        awaitDifference(here, "ciphertext", "shortened");
        awaitDifference(here, "sealed in Roster", "swapped");
        assertThat(List.of(there.content("shortened"), here.content("swapped"))).containsOnly(first);
    }

    @Test
    void aParentInTheSourceIsADifferenceUntilItIsSetHere() throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.inherit("feature", "public");
        here.inherit("local", "public");
        String missing = "its parent public is not copied, so it does not inherit from it ";

        assertThat(here.check(CheckSourceRequest.newBuilder().setSource(Api.ROSTER.at(there.port())))
                        .toString())
                .contains("its parent public is copied only with --reserve");
        here.move().startMove(StartMoveRequest.getDefaultInstance());
        eventually(
                () -> assertThat(here.status().getDifferencesList().toString()).contains("feature: " + missing));

        here.inherit("feature", "public");
        here.awaitEqual();
    }

    /** The token has the secrets grant, which a migration must not use. */
    private Site withKeys(String name, String keys) throws IOException {
        Path users = Files.writeString(folder.resolve(name + ".json"), """
            {"tokens": [{"name": "operator", "sha256": "%s",
              "grants": [{"role": "operate", "namespace": "*", "secrets": true}]}]}
            """.formatted(token.sha256()));
        Path file = Files.writeString(folder.resolve(name + ".keys"), keys);
        return site(name, Map.of(Setting.USERS, users, Setting.SECRET_KEYS, file))
                .as(token);
    }

    private static String sealed(String key, String password) {
        return "password="
                + SecretKeys.parse(key)
                        .seal(password, new SecretScope("public", "", true))
                        .text();
    }

    private static void awaitDifference(Site here, String reason, String... names) {
        for (String name : names) {
            eventually(() -> assertThat(Site.texts(here.status().getDifferencesList()))
                    .anyMatch(text -> text.contains('/' + name) && text.contains(reason)));
        }
    }

    private static Stream<String> forceUndo(Site here) {
        return here
                .move()
                .undoSourceWrites(UndoSourceWritesRequest.newBuilder()
                        .setSinceMs(1)
                        .setForce(true)
                        .build())
                .getResultsList()
                .stream()
                .map(UndoResult::getReason);
    }
}
