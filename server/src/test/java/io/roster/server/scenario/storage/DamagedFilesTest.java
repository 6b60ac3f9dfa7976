// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.storage;

import static io.roster.server.fixture.server.Site.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.CheckSourceRequest;
import io.roster.proto.v1.ListHeldChangesRequest;
import io.roster.proto.v1.ListSourceWritesRequest;
import io.roster.proto.v1.ListSourceWritesResponse;
import io.roster.proto.v1.MoveStatus;
import io.roster.proto.v1.ResolveHeldChangesRequest;
import io.roster.proto.v1.StartMoveRequest;
import io.roster.server.config.ContentDigest;
import io.roster.server.files.Leftovers;
import io.roster.server.fixture.TcpProxy;
import io.roster.server.fixture.migration.MirroredData;
import io.roster.server.fixture.server.DataFiles;
import io.roster.server.fixture.server.FileDamage;
import io.roster.server.fixture.server.LoggedWarnings;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Damages each file of a standalone server that has used every feature and then crashed. The server must serve all
 * data, or name the file and a remedy that brings the data back.
 */
@Tag("storage")
@Execution(ExecutionMode.CONCURRENT)
class DamagedFilesTest extends Sites {

    private static final DurableFiles FILES = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);
    private static final ApiToken TOKEN = ApiToken.random();
    private static final int RUNS = 4;

    @TempDir
    private static Path images;

    /** Leads nowhere in the cases, so that the migration cannot bring lost data back. */
    private static TcpProxy way;

    private static List<String> expected;

    private static int loggedWrites;

    private Path data;
    private LoggedWarnings warnings;

    /** Two runs end with a snapshot, and two with a crash. So each snapshot and segment has data of its own. */
    @BeforeAll
    static void useEveryFeature() throws IOException {
        new UsersText()
                .user("admin", "operate *")
                .token(TOKEN, "test", "operate *")
                .in(images.resolve("users.json"));
        Path used = images.resolve("used");
        try (Site there = new Site(images.resolve("source"), Map.of());
                Site here = start(used)) {
            way = new TcpProxy(there.port());
            there.publish("run-1", "replaced");
            here.mirror(Site.Api.ROSTER.at(way.port()));
            write(here, 1);
            there.awaitContent("run-1", content(1));
            way.lead(0);
            here.register("ephemeral", 1);
        }
        Files.writeString(used.resolve("durable/opened-by"), "0.0.1");
        Files.writeString(used.resolve("registry.opened-by"), "0.0.1");
        try (Site here = start(used)) {
            write(here, 2);
        }
        Files.writeString(used.resolve("durable/opened-by"), "0.0.2");
        try (Site here = start(used)) {
            write(here, 3);
            DataFiles.copy(used, images.resolve("crashed"));
        }
        try (Site here = start(images.resolve("crashed"))) {
            write(here, RUNS);
            loggedWrites = writes(here).getWritesCount();
            assertThat(loggedWrites).isPositive();
            expected = show(here);
            assertThat(expected).doesNotContain("missing", "[]");
            DataFiles.copy(images.resolve("crashed"), image());
        }
        Files.createFile(image().resolve("registry.snapshot.outdated"));
        FILES.backUp(image(), images.resolve("backup"));
    }

    @AfterAll
    static void closeProxy() throws IOException {
        way.close();
    }

    private static Path image() {
        return images.resolve("image");
    }

    private static Site start(Path directory) throws IOException {
        return new Site(directory, Map.of(Setting.WARM_START, true, Setting.USERS, images.resolve("users.json")))
                .as(TOKEN);
    }

    private Site start() throws IOException {
        return opened(start(data));
    }

    /** So large that the middle of a segment is inside of it. */
    private static String content(int run) {
        return ("run " + run).repeat(8_000);
    }

    private static Stream<MirroredData> values() {
        // That one is set without a token.
        return Stream.of(MirroredData.values()).filter(kind -> kind != MirroredData.CLUSTER_SETTINGS);
    }

    private static void write(Site site, int run) {
        site.publish("run-" + run, content(run));
        values().forEach(kind -> {
            kind.prepare(site, kind + "-" + run);
            kind.set(site, kind + "-" + run, 1);
        });
    }

    private static List<String> show(Site site) {
        List<String> shown = new ArrayList<>();
        for (int run = 1; run <= RUNS; run++) {
            shown.add("run " + run + ": " + site.content("run-" + run).equals(content(run)));
            for (MirroredData kind : values().toList()) {
                shown.add(kind.show(site, kind + "-" + run));
            }
        }
        return shown;
    }

    @BeforeEach
    void copyImage() throws IOException {
        data = folder.resolve("data");
        DataFiles.copy(image(), data);
        Files.createFile(data.resolve("registry.snapshot.outdated"));
        warnings = opened(new LoggedWarnings(data));
    }

    /** One content stands for all. An empty file cannot be truncated. */
    static Stream<Arguments> cases() {
        String content = ContentDigest.of(content(1).getBytes(UTF_8)).sha256Text();
        return DataFiles.in(image()).stream()
                .filter(file -> !DataFiles.kind(file).equals("SHA") || file.endsWith(content))
                .flatMap(file -> (image().resolve(file).toFile().length() == 0
                                ? Stream.of(FileDamage.FLIPPED, FileDamage.DELETED)
                                : Stream.of(FileDamage.values()))
                        .map(damage -> Arguments.of(file, damage)));
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("cases")
    void theServerServesAllDataOrNamesTheFileAndARemedy(Path name, FileDamage damage) throws IOException {
        Path file = data.resolve(name);
        damage.applyTo(file);

        Site site = switch (DataFiles.kind(file)) {
            case "log_N-N", "log_inprogress_N", "snapshot.N_N" -> recoverOrRestore(file, damage);
            case "token.key" -> deleteKey(file, damage);
            case "registry.snapshot" -> registerAgain(file);
            case "registry.journal" -> {
                Site started = start();
                assertThat(warnings.about(file)).contains("Clients register again");
                yield started;
            }
            case "move.changes" -> {
                Site started = start();
                assertThat(warnings.about(file)).contains("roster migrate held");
                yield started;
            }
            case "move.writes", "move.writes.count" -> askSourceHistory(file);
            case "move.plan" -> migrateAgain(file);
            case "before-upgrade.backup", "before-upgrade.backup.previous" -> {
                assertThatThrownBy(() -> FILES.restore(file, folder.resolve("other")))
                        .hasMessageContaining(file.toString());
                yield start();
            }
            default -> start();
        };

        assertThat(show(site)).isEqualTo(expected);
        assertThat(site.ports("ephemeral")).containsExactly(1);
        assertThat(site.status().getState()).isEqualTo(MoveStatus.State.STATE_RUNNING);
        site.publish("later", "writable");
        FILES.backUp(data, folder.resolve("backup"));
    }

    private Site recoverOrRestore(Path file, FileDamage damage) throws IOException {
        Site site;
        String loss = "needs a backup";
        // The indexes in the name of a deleted segment are not known.
        Path named = damage == FileDamage.DELETED && DataFiles.kind(file).startsWith("log_")
                ? file.resolveSibling("log_")
                : file;
        try {
            site = start();
        } catch (IOException rejection) {
            assertThat(rejection)
                    .hasMessageContainingAll(named.toString(), "Restore a backup", "recover --data-dir " + data);
            assertThatThrownBy(() -> FILES.backUp(data, folder.resolve("incomplete")))
                    .hasMessageContaining(named.toString());
            FILES.recover(data);
            loss = "left out";
            site = start();
        }
        if (show(site).equals(expected)) {
            return site;
        }
        assertThat(warnings.about(named)).contains(loss);
        assertThat(site.content("run-2")).as("from before the damage").isEqualTo(content(2));
        assertThat(DataFiles.kind(file)).as("the log replaces a snapshot").startsWith("log_");
        site.close();
        Files.move(data.resolve("durable"), folder.resolve("aside"));
        FILES.restore(images.resolve("backup"), data);
        return start();
    }

    private Site deleteKey(Path file, FileDamage damage) throws IOException {
        if (damage != FileDamage.DELETED) {
            assertThatThrownBy(this::start).hasMessageContainingAll(file.toString(), "if the file is deleted");
            Files.delete(file);
        }
        return start();
    }

    private Site registerAgain(Path file) throws IOException {
        Site site = start();
        assertThat(warnings.about(file)).contains("Clients register again");
        site.register("ephemeral", 1);
        return site;
    }

    private Site migrateAgain(Path file) throws IOException {
        Site site = start();
        assertThat(warnings.about(file)).contains("roster migrate check");
        site.move()
                .checkSourceReadOnly(CheckSourceRequest.newBuilder()
                        .setSource(Site.Api.ROSTER.at(site("there").port()))
                        .build());
        eventually(() -> assertThat(site.status().getState()).isEqualTo(MoveStatus.State.STATE_CHECKED));
        site.move().startMoveReadOnly(StartMoveRequest.getDefaultInstance());
        return site;
    }

    private static ListSourceWritesResponse writes(Site site) {
        return site.move().listSourceWrites(ListSourceWritesRequest.getDefaultInstance());
    }

    private Site askSourceHistory(Path file) throws IOException {
        Site site = start();
        ListSourceWritesResponse writes = writes(site);
        if (writes.getWritesCount() < loggedWrites) {
            assertThat(writes.getGapsList().toString()).contains(file.toString(), "the source's history");
            DataFiles.copy(images.resolve("source"), folder.resolve("there"));
            assertThat(site("there").contents("run-1")).contains("replaced");
        }
        return site;
    }

    /** This remedy needs a source that can be reached. */
    @Test
    void aChangeThatADamagedJournalHasLostIsHeldAndCanBeSent() throws IOException {
        Site there = site("there");
        TcpProxy link = opened(new TcpProxy(there.port()));
        try (Site here = site("here")) {
            there.publish("app", "old");
            here.mirror(Site.Api.ROSTER.at(link.port()));
            link.lead(0);
            here.publish("app", "new");
        }
        FileDamage.FLIPPED.applyTo(folder.resolve("here/move.changes"));
        link.lead(there.port());

        Site here = site("here");
        eventually(() -> assertThat(here.move()
                        .listHeldChanges(ListHeldChangesRequest.getDefaultInstance())
                        .getTotal())
                .as(here.content("app"))
                .isOne());
        here.move()
                .resolveHeldChanges(ResolveHeldChangesRequest.newBuilder()
                        .setDecision(ResolveHeldChangesRequest.Decision.DECISION_KEEP)
                        .setAll(true)
                        .build());
        there.awaitContent("app", "new");
    }

    @Test
    void theManualHasEachKindOfFile() throws IOException {
        assertThat(Files.readString(Path.of("docs/data-directory.md")))
                .contains(DataFiles.in(data).stream()
                        .map(file -> DataFiles.kind(file) + "`")
                        .toList());
    }

    @Test
    void aMissingRaftLogStopsTheStart() throws IOException {
        Leftovers.delete(data.resolve("durable"));
        assertThatThrownBy(this::start).hasMessageContaining("roster restore");

        FILES.restore(images.resolve("backup"), data);
        assertThat(show(start())).isEqualTo(expected);
    }

    /** The snapshot at the stop saves what the server has in memory. */
    @ParameterizedTest
    @EnumSource
    void aServerThatIsStoppedInOrderLosesNothingToDamageWhileItRan(FileDamage damage) throws IOException {
        try (Site site = start(data)) {
            eventually(
                    () -> assertThat(data.resolve("registry.snapshot.outdated")).doesNotExist());
            assertThat(show(site)).isEqualTo(expected);
            for (Path file : DataFiles.in(data)) {
                if (file.toString().matches("durable.*|registry\\.(snapshot|removed|changes)")) {
                    damage.applyTo(data.resolve(file));
                }
            }
            site.publish("later", "acknowledged");
        }
        assertThatThrownBy(this::start).hasMessageContaining("recover --data-dir " + data);
        FILES.recover(data);

        Site site = start();
        assertThat(show(site)).isEqualTo(expected);
        assertThat(site.content("later")).isEqualTo("acknowledged");
        assertThat(site.ports("ephemeral")).containsExactly(1);
    }
}
