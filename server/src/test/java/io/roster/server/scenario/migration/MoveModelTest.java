// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.migration;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.HeldChange;
import io.roster.proto.v1.ListHeldChangesRequest;
import io.roster.proto.v1.MoveStatus;
import io.roster.proto.v1.ResolveHeldChangesRequest;
import io.roster.proto.v1.StartMoveRequest;
import io.roster.server.fixture.TcpProxy;
import io.roster.server.fixture.migration.ModelValue;
import io.roster.server.fixture.server.Directories;
import io.roster.server.fixture.server.FastLoop;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Site.Api;
import io.roster.server.fixture.server.Sites;
import io.roster.server.loop.EventLoop;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Users change both sides of a real migration, while either side restarts, is wiped or restored, or is partitioned. The
 * seed fixes the changes and the order of the faults; the rules must hold however the threads run. {@code -Droster.seed}
 * sets the first seed, as a number or {@code random}, and {@code -Droster.model.seeds=20} sets how many run.
 */
@Tag("migration")
@Execution(ExecutionMode.CONCURRENT)
class MoveModelTest extends Sites {
    private static final DurableFiles FILES = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);
    private static final int CHANGES_PER_BURST = 6;
    private static final List<ModelValue> VALUES = Stream.of(ModelValue.Kind.values())
            .flatMap(kind -> IntStream.range(0, 6).mapToObj(index -> new ModelValue(kind, index)))
            .toList();

    private final Side roster = new Side("roster", FastLoop::new);
    private final Side source = new Side("source", UnaryOperator.identity());
    private final List<String> transcript = new ArrayList<>();

    /** The number of the change with which a user last deleted each value. */
    private final Map<ModelValue, Integer> deleted = new HashMap<>();

    /**
     * The side that has deleted a value, while that may be on its way. Only that side sets it again: deletions are not
     * conditional, so they can hit a value that is set at the same moment.
     */
    private final Map<ModelValue, Side> deleting = new HashMap<>();

    private int changes;
    private boolean isConnected;

    private enum Fault {
        PARTITION,
        RESTART,
        WIPE,
        RESTORE_BACKUP,
        RESTORE_DIRECTORY
    }

    static Stream<Arguments> seeds() {
        List<Api> apis = List.of(Api.NACOS_2, Api.ROSTER, Api.NACOS_1, Api.NACOS_3);
        String setting = System.getProperty("roster.seed", "1");
        long first = setting.equals("random") ? new Random().nextInt(1_000_000) : Long.parseLong(setting);
        return LongStream.range(first, first + Integer.getInteger("roster.model.seeds", 2))
                .mapToObj(seed -> Arguments.of(seed, apis.get(Math.floorMod(seed - 1, apis.size()))));
    }

    @ParameterizedTest(name = "seed {0}, {1}")
    @MethodSource("seeds")
    void onlyUsersDeleteValuesAndTheSidesEndEqual(long seed, Api api) throws IOException {
        Random random = new Random(seed);
        List<Map.Entry<Side, Fault>> faults = new ArrayList<>();
        for (Side side : List.of(roster, source)) {
            side.start();
            Stream.of(Fault.values()).forEach(fault -> faults.add(Map.entry(side, fault)));
        }
        Collections.shuffle(faults, random);
        VALUES.stream()
                .filter(each -> random.nextInt(3) > 0)
                .forEach(each -> any(random).set(each));
        TcpProxy way = opened(new TcpProxy(source.site().port()));
        roster.site().check(api.at(way.port()));
        roster.site()
                .start(StartMoveRequest.newBuilder()
                        .setConflicts(StartMoveRequest.Conflicts.forNumber(1 + Math.floorMod(seed - 1, 3))));
        way.lead(0);
        roster.suffer(Fault.RESTART, random);
        source.suffer(Fault.RESTART, random);
        reconnect(way);

        for (Map.Entry<Side, Fault> fault : faults) {
            change(random);
            if (random.nextBoolean()) {
                awaitCompared();
            }
            way.lead(0);
            isConnected = false;
            transcript.add("# disconnected");
            change(random);
            fault.getKey().suffer(fault.getValue(), random);
            change(random);
            reconnect(way);
            if (random.nextBoolean()) {
                keepHeldChanges();
            }
        }
        keepHeldChanges();
        assertThat(roster.had.values()).anyMatch(change -> change != 0);
    }

    private Side any(Random random) {
        return random.nextBoolean() ? roster : source;
    }

    private void change(Random random) {
        for (int i = 0; i < CHANGES_PER_BURST; i++) {
            ModelValue value = VALUES.get(random.nextInt(VALUES.size()));
            if (random.nextInt(4) == 0) {
                any(random).delete(value);
            } else {
                deleting.getOrDefault(value, any(random)).set(value);
            }
        }
    }

    private void reconnect(TcpProxy way) {
        eventually(() ->
                assertThat(roster.site().status().getLoad().getSubscriptions()).isZero());
        way.lead(source.site().port());
        isConnected = true;
        transcript.add("# connected");
        awaitCompared();
    }

    /** Waits until each value is equal or held. */
    private void awaitCompared() {
        eventually(() -> {
            List<HeldChange> held = roster.site()
                    .move()
                    .listHeldChanges(ListHeldChangesRequest.getDefaultInstance())
                    .getChangesList();
            assertEqual(
                    value -> held.stream().noneMatch(each -> each.getSubject().endsWith(value.name())));
        });
        deleting.clear();
        transcript.add("# compared");
        roster.check();
        source.check();
    }

    private void keepHeldChanges() {
        transcript.add("# keep all held changes");
        eventually(() -> {
            roster.site()
                    .move()
                    .resolveHeldChanges(ResolveHeldChangesRequest.newBuilder()
                            .setAll(true)
                            .setDecision(ResolveHeldChangesRequest.Decision.DECISION_KEEP)
                            .build());
            assertEqual(value -> true);
            MoveStatus status = roster.site().status();
            assertThat(status.hasEqualMs()).as("%s", status).isTrue();
        });
        roster.check();
        source.check();
    }

    private void assertEqual(Predicate<ModelValue> isIncluded) {
        for (ModelValue value : VALUES.stream().filter(isIncluded).toList()) {
            if (value.isUnlisted(source.site()) && value.isUnlisted(roster.site()) && value.read(roster.site()) == 0) {
                // The migration cannot find its name; the manual has this limitation.
                continue;
            }
            assertThat(value.read(roster.site()))
                    .as(() -> story(value) + "\nin Roster, with "
                            + Site.texts(roster.site().status().getDifferencesList()))
                    .isEqualTo(value.read(source.site()));
        }
    }

    private String story(ModelValue value) {
        return transcript.stream()
                .filter(line -> line.startsWith("#") || line.contains(value.toString()))
                .collect(Collectors.joining("; "));
    }

    /** One of the two registries. */
    private final class Side {
        private final String name;
        private final UnaryOperator<EventLoop> clock;
        private final List<Path> images = new ArrayList<>();

        /** What it last showed. Only a loss of its own data excuses it. */
        private final Map<ModelValue, Integer> had = new HashMap<>();

        /** The changes that it has shown since its last loss. */
        private final Set<Integer> shown = new HashSet<>();

        private @Nullable Site site;

        Side(String name, UnaryOperator<EventLoop> clock) {
            this.name = name;
            this.clock = clock;
        }

        Site site() {
            return Objects.requireNonNull(site);
        }

        void start() throws IOException {
            site = opened(new Site(folder.resolve(name), Map.of(), clock));
            check();
        }

        void set(ModelValue value) {
            check(value);
            value.set(site(), ++changes);
            had.put(value, changes);
            shown.add(changes);
            transcript.add(name + " sets " + value + " to " + changes);
        }

        void delete(ModelValue value) {
            changes++;
            if (check(value) != 0 && deleting.getOrDefault(value, this) == this) {
                value.delete(site());
                deleted.put(value, changes);
                if (isConnected) {
                    deleting.put(value, this);
                }
                transcript.add(name + " deletes " + value);
            }
        }

        void check() {
            VALUES.forEach(this::check);
        }

        /** A value may be gone only if a user has deleted it after it was set. In Roster, it does not go back either. */
        private int check(ModelValue value) {
            int before = had.getOrDefault(value, 0);
            int now = value.read(site());
            if (now != before) {
                transcript.add(name + " shows " + value + " as " + now);
            }
            if (before > deleted.getOrDefault(value, 0)) {
                assertThat(now).as(() -> story(value)).isNotZero();
                if (this == roster && now < before) {
                    assertThat(now).as(() -> story(value)).isNotIn(shown);
                }
            }
            had.put(value, now);
            shown.add(now);
            return now;
        }

        /** Each stop leaves an image, to which a later restore may go back. */
        void suffer(Fault fault, Random random) throws IOException {
            if (fault == Fault.PARTITION) {
                return;
            }
            check();
            site().close();
            Path data = folder.resolve(name);
            int older = random.nextInt(Math.max(1, images.size()));
            transcript.add("# " + name + " leaves image " + images.size() + ", " + fault
                    + (fault == Fault.RESTART || fault == Fault.WIPE ? "" : " " + older));
            Path image = folder.resolve(name + "-" + images.size());
            Directories.copy(data, image);
            images.add(image);
            if (fault != Fault.RESTART) {
                had.clear();
                shown.clear();
                Directories.loseLog(data);
            }
            if (fault == Fault.RESTORE_BACKUP) {
                Path backup = folder.resolve(name + ".backup");
                FILES.backUp(images.get(older), backup);
                FILES.restore(backup, data);
            } else if (fault == Fault.RESTORE_DIRECTORY) {
                Directories.copy(images.get(older), data);
            }
            start();
        }
    }
}
