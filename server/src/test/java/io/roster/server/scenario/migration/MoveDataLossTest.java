// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.migration;

import static io.roster.server.fixture.server.Directories.copy;
import static io.roster.server.fixture.server.Directories.delete;
import static io.roster.server.fixture.server.Site.eventually;
import static io.roster.server.fixture.server.Site.texts;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import io.roster.proto.cluster.v1.SavedMove;
import io.roster.proto.v1.DeleteNamespaceRequest;
import io.roster.proto.v1.MoveStatus;
import io.roster.proto.v1.StartMoveRequest;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.TcpProxy;
import io.roster.server.fixture.migration.MirroredData;
import io.roster.server.fixture.server.Directories;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Site.Api;
import io.roster.server.fixture.server.Sites;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/**
 * Each kind of mirrored data, crossed with each way to lose it. One migration runs for each kind of source; the cases begin
 * with copies of its directories. The operator has chosen that Roster wins conflicts, which is the worst case.
 */
@Tag("migration")
@Execution(ExecutionMode.CONCURRENT)
class MoveDataLossTest extends Sites {
    private static final List<Api> APIS = List.of(Api.NACOS_2, Api.ROSTER);
    private static final DurableFiles FILES = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);
    private static final Map<Api, Migration> MIGRATIONS = new ConcurrentHashMap<>();

    /** More than the whole migration has written, so the index and the revisions grow past the lost ones. */
    private static final int NEW_WRITES = 80;

    private static final String PLAN = "move.plan";
    private static final String JOURNAL = "move.changes";

    enum Loss {
        LOG_REMOVED,
        BIT_FLIP_AND_RECOVER,
        TAIL_TRUNCATED,
        OLDER_BACKUP,
        OLDER_LOG,
        OLDER_DIRECTORY_WITH_NEWER_PLAN,
        OLDER_DIRECTORY,
        OLDER_LOG_AND_DAMAGED_JOURNAL,
        OLDER_LOG_AND_RELEASED_PLAN,
        CLUSTER_WIPED,
        CLUSTER_RECOVERED
    }

    /** What is done here to one value during the migration. */
    private record Value(MirroredData kind, int before, int after) {
        String name() {
            return kind + "-" + before + "-to-" + after;
        }

        String show(Site site) {
            return kind.show(site, name());
        }
    }

    /**
     * The directories of a migration, and what both sides showed.
     *
     * @param marked what a server without a loss shows if the values are marked after the changes
     */
    private record Migration(
            Path images, Map<String, String> older, Map<String, String> newer, Map<String, String> marked) {}

    private static List<Value> values(Api api) {
        return Stream.of(MirroredData.values())
                .filter(kind -> api != Api.ROSTER || kind != MirroredData.CLUSTER_SETTINGS)
                .flatMap(kind -> Stream.of(new Value(kind, 0, 2), new Value(kind, 1, 2), new Value(kind, 2, 0)))
                .toList();
    }

    private static Map<String, String> show(Api api, Site site) {
        return new TreeMap<>(values(api).stream().collect(Collectors.toMap(Value::name, each -> each.show(site))));
    }

    private static void change(Api api, Site site) {
        values(api).forEach(each -> each.kind().set(site, each.name(), each.after()));
    }

    private static void mark(Api api, Site site) {
        values(api).stream()
                .filter(each -> each.after() != 0)
                .forEach(each -> each.kind().mark(site, each.name()));
    }

    @BeforeAll
    static void migrate(@TempDir Path images) throws IOException {
        for (Api api : APIS) {
            MIGRATIONS.put(api, migrate(api, images.resolve(api.name())));
        }
    }

    private static Migration migrate(Api api, Path images) throws IOException {
        Path data = images.resolve("newer");
        try (Site there = new Site(images.resolve("source"), Map.of());
                TcpProxy way = new TcpProxy(there.port())) {
            Map<String, String> older;
            try (Site here = new Site(data, Map.of())) {
                values(api).forEach(each -> each.kind().prepare(here, each.name()));
                values(api).stream()
                        .filter(each -> each.before() != 0)
                        .forEach(each -> each.kind().set(here, each.name(), each.before()));
                older = show(api, here);
                here.check(api.at(way.port()));
                here.start(StartMoveRequest.newBuilder().setConflicts(StartMoveRequest.Conflicts.CONFLICTS_OURS));
                awaitShown(api, there, older);
                compareAgain(here, way, there);
            }
            copy(data, images.resolve("older"));
            copy(images.resolve("source"), images.resolve("older-source"));
            way.lead(0);
            Map<String, String> newer;
            try (Site here = new Site(data, Map.of())) {
                change(api, here);
                newer = show(api, here);
                assertThat(Maps.difference(older, newer).entriesInCommon()).isEmpty();
                // A stop would add a snapshot.
                copy(data.resolve("durable"), images.resolve("crashed-log"));
            }
            copy(data, images.resolve("pending"));
            way.lead(there.port());
            try (Site here = new Site(data, Map.of())) {
                awaitShown(api, there, newer);
                compareAgain(here, way, there);
            }
            copy(images.resolve("source"), images.resolve("newer-source"));
            copy(data, images.resolve("marked"));
            try (Site here = new Site(images.resolve("marked"), Map.of())) {
                mark(api, here);
                return new Migration(images, older, newer, show(api, here));
            }
        }
    }

    /** After a new connection, the sides count as equal only when each value was compared again. */
    private static void compareAgain(Site here, TcpProxy way, Site there) {
        way.lead(0);
        eventually(() -> assertThat(here.status().getLoad().getSubscriptions()).isZero());
        way.lead(there.port());
        here.awaitEqual();
    }

    static Stream<Arguments> losses() {
        return APIS.stream()
                .flatMap(api -> Stream.of(Loss.values())
                        .flatMap(loss -> Stream.of(Arguments.of(api, loss, false), Arguments.of(api, loss, true))));
    }

    static List<Api> apis() {
        return APIS;
    }

    @ParameterizedTest(name = "{0}, {1}, new writes: {2}")
    @MethodSource("losses")
    void lostDataStaysInTheSourceAndComesBack(Api api, Loss loss, boolean hasNewWrites) throws IOException {
        Site there = source(api, "newer-source");
        TcpProxy way = opened(new TcpProxy(0));
        Path data = directory(api, "newer");
        lose(loss, data, migration(api).images());
        redirect(data, api, way);
        Site here = loss == Loss.CLUSTER_WIPED || loss == Loss.CLUSTER_RECOVERED
                ? cluster(data, threePorts()).get(0)
                : site("here");
        assertThat(show(api, here)).isNotEqualTo(migration(api).newer());
        if (hasNewWrites) {
            IntStream.range(0, NEW_WRITES).forEach(i -> here.publish("new", "write " + i));
            mark(api, here);
        }
        here.register("ephemeral", 1);
        way.lead(there.port());

        Map<String, String> expected =
                hasNewWrites ? migration(api).marked() : migration(api).newer();
        for (Value each : values(api)) {
            eventually(() -> {
                // A value whose removal was lost stays here, and the status names it.
                if (each.after() != 0
                        || !texts(here.status().getDifferencesList()).toString().contains(each.name())) {
                    assertThat(each.show(here)).as(each.name()).isEqualTo(each.show(there));
                }
            });
        }
        assertThat(Maps.difference(show(api, there), expected).entriesDiffering())
                .as("(in the source, expected)")
                .isEmpty();
        there.awaitContent("new", hasNewWrites ? "write " + (NEW_WRITES - 1) : "");

        there.awaitPorts("ephemeral", 1);
        here.deregister("ephemeral", 1, true);
        here.delete("CONTENT-1-to-2");
        here.deregister("INSTANCE-1-to-2", 2, false);
        there.awaitPorts("ephemeral");
        there.awaitContent("CONTENT-1-to-2", "");
        there.awaitPorts("INSTANCE-1-to-2", 1);
    }

    private static void lose(Loss loss, Path data, Path images) throws IOException {
        Path log = data.resolve("durable");
        Path older = images.resolve("older");
        switch (loss) {
            case LOG_REMOVED, CLUSTER_WIPED -> Directories.loseLog(data);
            case BIT_FLIP_AND_RECOVER, CLUSTER_RECOVERED -> {
                copy(images.resolve("crashed-log"), log);
                byte[] bytes = Files.readAllBytes(lastSegment(log));
                bytes[firstChange(bytes)] ^= 1;
                Files.write(lastSegment(log), bytes);
                FILES.recover(data);
            }
            case TAIL_TRUNCATED -> {
                copy(images.resolve("crashed-log"), log);
                byte[] bytes = Files.readAllBytes(lastSegment(log));
                Files.write(lastSegment(log), Arrays.copyOf(bytes, firstChange(bytes)));
            }
            case OLDER_BACKUP -> {
                copy(older.resolve("durable"), log);
                FILES.backUp(data, data.resolve("backup"));
                delete(log);
                FILES.restore(data.resolve("backup"), data);
            }
            case OLDER_LOG -> copy(older.resolve("durable"), log);
            case OLDER_DIRECTORY_WITH_NEWER_PLAN -> {
                copy(older, data);
                copy(images.resolve("newer").resolve(PLAN), data.resolve(PLAN));
            }
            case OLDER_DIRECTORY -> copy(older, data);
            case OLDER_LOG_AND_DAMAGED_JOURNAL -> {
                copy(older.resolve("durable"), log);
                Files.write(data.resolve(JOURNAL), new byte[64]);
            }
            case OLDER_LOG_AND_RELEASED_PLAN -> {
                // Release 0.3 saves these two fields, and no journal.
                copy(older.resolve("durable"), log);
                delete(data.resolve(JOURNAL));
                SavedMove saved = SavedMove.parseFrom(Files.readAllBytes(data.resolve(PLAN)));
                Files.write(
                        data.resolve(PLAN),
                        SavedMove.newBuilder()
                                .setPlan(saved.getPlan())
                                .putAllAgreed(saved.getAgreedMap())
                                .build()
                                .toByteArray());
            }
        }
    }

    @ParameterizedTest
    @MethodSource("apis")
    void changesThatOnlyTheLogHasAfterACrashReachTheSourceAndAreLogged(Api api) throws IOException {
        Site there = source(api, "older-source");
        TcpProxy way = opened(new TcpProxy(there.port()));
        Path data = directory(api, "older");
        copy(migration(api).images().resolve("crashed-log"), data.resolve("durable"));
        redirect(data, api, way);
        List<ILoggingEvent> lines = loggedWrites();
        Site here = site("here");
        // The directory is a copy, so its deletions are held.
        eventually(() -> assertThat(here.roster("migrate", "held")).contains("deleted in copied directory"));
        here.roster("migrate", "held", "--accept", "all");

        awaitShown(api, there, migration(api).newer());
        String origin = " in " + api.at(way.port()).replaceAll("\\?.*", "") + ": ";
        eventually(() -> {
            List<String> own = lines.stream()
                    .map(ILoggingEvent::getFormattedMessage)
                    .filter(line -> line.contains(origin))
                    .toList();
            assertThat(values(api)).allMatch(each -> own.toString().contains(each.name()));
            assertThat(own.toString())
                    .contains(
                            "deleted" + origin + "configuration public/DEFAULT_GROUP/CONTENT-2-to-0",
                            "overwritten" + origin + "configuration public/DEFAULT_GROUP/CONTENT-1-to-2");
        });
    }

    /** The source has got the changes, and its users have undone them since. */
    @ParameterizedTest
    @MethodSource("apis")
    void theChangesThatWerePendingInAnOlderCopyAreNotSentAgain(Api api) throws IOException {
        Site there = source(api, "older-source");
        Path data = directory(api, "pending");
        copy(migration(api).images().resolve("newer").resolve(PLAN), data.resolve(PLAN));
        redirect(data, api, opened(new TcpProxy(there.port())));

        Site here = site("here");
        eventually(() -> assertThat(here.roster("migrate", "held"))
                .containsPattern("from source +missing in source .*CONTENT-0-to-2"));
        assertThat(here.roster("migrate", "held", "--accept", "all")).contains("ACCEPTED", "CONTENT-0-to-2");
        here.awaitEqual();
        assertThat(show(api, there)).isEqualTo(migration(api).older());
    }

    @ParameterizedTest
    @MethodSource("apis")
    void changesDuringAnOutageOutliveTheRestartOfAClusterAndTheLossOfOneDisk(Api api) throws IOException {
        Site there = source(api, "older-source");
        TcpProxy way = opened(new TcpProxy(0));
        Path data = directory(api, "older");
        redirect(data, api, way);
        List<Integer> ports = threePorts();
        List<Site> first = cluster(data, ports);
        change(api, first.get(1));
        first.forEach(each -> awaitShown(api, each, migration(api).newer()));
        first.forEach(Site::close);

        delete(folder.resolve("member-" + ports.get(1)));
        List<Site> second = cluster(ports, Map.of());
        way.lead(there.port());
        awaitShown(api, there, migration(api).newer());
        second.forEach(each -> awaitShown(api, each, migration(api).newer()));
    }

    @Test
    void aNamespaceThatWasRemovedHereIsNotTakenForLost() throws IOException {
        Api api = Api.ROSTER;
        Site there = source(api, "newer-source");
        redirect(directory(api, "newer"), api, opened(new TcpProxy(there.port())));
        String name = "NAMESPACE-1-to-2";
        try (Site first = site("here")) {
            first.operator()
                    .deleteNamespace(
                            DeleteNamespaceRequest.newBuilder().setId(name).build());
        }
        Site second = site("here");
        second.awaitEqual();
        assertThat(MirroredData.NAMESPACE.show(second, name)).isBlank();
        assertThat(show(api, there)).isEqualTo(migration(api).newer());
    }

    @Test
    void aPlanOfALaterVersionIsNeitherRunNorOverwritten() throws IOException {
        Path plan = directory(Api.ROSTER, "newer").resolve(PLAN);
        SavedMove saved = SavedMove.parseFrom(Files.readAllBytes(plan));

        byte[] later = withChecksum(saved.toBuilder().setFormatVersion(6));
        Files.write(plan, later);

        try (Site here = site("here")) {
            assertThat(here.status().getState()).isNotEqualTo(MoveStatus.State.STATE_RUNNING);
            assertThat(here.status().getProblem()).contains(plan + " has format version 6", "newer version");
        }
        assertThat(plan).hasBinaryContent(later);
    }

    private static void awaitShown(Api api, Site site, Map<String, String> expected) {
        for (Value each : values(api)) {
            eventually(() -> assertThat(each.show(site)).as(each.name()).isEqualTo(expected.get(each.name())));
        }
    }

    /** Those of all servers in this process. */
    private List<ILoggingEvent> loggedWrites() {
        Logger logger = (Logger) LoggerFactory.getLogger("io.roster.server.migration.sync.ValueMerge");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        logger.setAdditive(false);
        logger.setLevel(Level.INFO);
        logger.addAppender(lines);
        opened(() -> logger.detachAppender(lines));
        return lines.list;
    }

    private static Migration migration(Api api) {
        return Objects.requireNonNull(MIGRATIONS.get(api));
    }

    private Site source(Api api, String image) throws IOException {
        copy(migration(api).images().resolve(image), folder.resolve("there"));
        return site("there");
    }

    private Path directory(Api api, String image) throws IOException {
        copy(migration(api).images().resolve(image), folder.resolve("here"));
        return folder.resolve("here");
    }

    private static List<Integer> threePorts() {
        return List.of(Ports.free(), Ports.free(), Ports.free());
    }

    /** All members have the files of the migration, and only the first one has the log. */
    private List<Site> cluster(Path data, List<Integer> ports) throws IOException {
        for (int port : ports) {
            copy(data, folder.resolve("member-" + port));
            delete(data.resolve("durable"));
        }
        return cluster(ports, Map.of());
    }

    /** Gives the plan the source of this case. */
    private static void redirect(Path data, Api api, TcpProxy way) throws IOException {
        SavedMove.Builder saved = SavedMove.parseFrom(Files.readAllBytes(data.resolve(PLAN))).toBuilder();
        saved.getPlanBuilder().getSourceBuilder().setSource(api.at(way.port()));
        Files.write(data.resolve(PLAN), withChecksum(saved));
    }

    private static byte[] withChecksum(SavedMove.Builder saved) {
        byte[] body = saved.clearChecksum().build().toByteArray();
        return Bytes.concat(
                SavedMove.newBuilder()
                        .setChecksum(Hashing.crc32c().hashBytes(body).asInt())
                        .build()
                        .toByteArray(),
                body);
    }

    private static Path lastSegment(Path log) throws IOException {
        try (Stream<Path> files = Files.walk(log)) {
            return files.filter(file -> file.toString().contains("log_inprogress"))
                    .findAny()
                    .orElseThrow();
        }
    }

    private static int firstChange(byte[] segment) {
        return new String(segment, StandardCharsets.ISO_8859_1).lastIndexOf("CONTENT-0-to-2");
    }
}
