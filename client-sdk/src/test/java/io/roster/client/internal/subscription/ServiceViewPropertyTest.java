// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.client.Instance;
import io.roster.client.InstanceList;
import io.roster.client.View;
import io.roster.client.internal.session.InstanceKey;
import io.roster.client.internal.session.ProtoMapper;
import io.roster.proto.v1.Diff;
import io.roster.proto.v1.Snapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A client that applies a snapshot and the following diffs has the same list as the server. */
final class ServiceViewPropertyTest {
    /** One change of the list: adds or replaces instances and removes others. A key in both is not removed. */
    record Change(List<Instance> upserted, List<InstanceKey> removed) {}

    @Test
    void aSnapshotAndItsDiffsGiveTheServersList() {
        forAll(random -> {
            List<Change> changes = changes(random, 0, 20);
            Map<InstanceKey, Instance> serverList = new TreeMap<>();
            ServiceView view = new ServiceView(View.ALL);
            assertThat(view.apply(snapshot(1, 0, serverList))).isTrue();
            long revision = 0;
            for (Change change : changes) {
                apply(change, serverList);
                Diff diff = diff(revision++, change, serverList);

                assertThat(view.apply(diff)).isTrue();

                assertThat(view.list(true)).containsExactlyElementsOf(serverList.values());
            }
        });
    }

    @Test
    void aMissingDiffIsDetected() {
        forAll(random -> {
            List<Change> changes = changes(random, 2, 5);
            Map<InstanceKey, Instance> serverList = new TreeMap<>();
            ServiceView view = new ServiceView(View.ALL);
            assertThat(view.apply(snapshot(1, 0, serverList))).isTrue();
            Diff last = Diff.getDefaultInstance();
            for (int revision = 0; revision < changes.size(); revision++) {
                apply(changes.get(revision), serverList);
                last = diff(revision, changes.get(revision), serverList);
            }

            assertThat(view.apply(last)).isFalse();

            assertThat(view.list(true)).isEmpty();
        });
    }

    /** During the startup grace of a restarted server, an instance disappears only if it is deregistered. */
    @Test
    void noInstanceIsMissingDuringStartupGrace() {
        forAll(random -> {
            Map<InstanceKey, Instance> old = byKey(instances(random));
            Map<InstanceKey, Instance> serverList = new TreeMap<>();
            ServiceView view = new ServiceView(View.ALL);
            assertThat(view.apply(snapshot(1, 9, old))).isTrue();
            assertThat(view.apply(inStartupGrace(snapshot(2, 0, serverList)))).isTrue();
            long revision = 0;
            for (Instance instance : instances(random)) {
                Change change = new Change(List.of(instance), List.of());
                apply(change, serverList);
                assertThat(view.apply(diff(2, revision++, change, serverList))).isTrue();

                Map<InstanceKey, Instance> expected = new TreeMap<>(old);
                expected.putAll(serverList);
                assertThat(view.list(true)).containsExactlyElementsOf(expected.values());
            }
            assertThat(view.apply(snapshot(2, revision, serverList))).isTrue();
            InstanceList afterStartupGrace = view.list(true);
            assertThat(afterStartupGrace).containsExactlyElementsOf(serverList.values());
            assertThat(afterStartupGrace.isStale()).isFalse();
        });
    }

    /**
     * Fails if a property fails for one of 100 seeds. The system properties {@code roster.seed} and {@code roster.tries} set the
     * first seed, a number or {@code random}, and a factor for the number of seeds.
     */
    private static void forAll(Consumer<Random> property) {
        String first = System.getProperty("roster.seed", "1");
        long seed = first.equals("random") ? new Random().nextLong() : Long.parseLong(first);
        double tries = 100 * Double.parseDouble(System.getProperty("roster.tries", "1"));
        for (long last = seed + (long) tries; seed < last; seed++) {
            try {
                property.accept(new Random(seed));
            } catch (RuntimeException | AssertionError failure) {
                throw new AssertionError("repeat it with -Droster.seed=" + seed + ": " + failure, failure);
            }
        }
    }

    private static List<Change> changes(Random random, int minSize, int maxSize) {
        return Stream.generate(() -> new Change(instances(random), keys(instances(random))))
                .limit(random.nextInt(minSize, maxSize + 1))
                .toList();
    }

    /** Instances with few different addresses, so that their keys collide, and arbitrary texts. */
    private static List<Instance> instances(Random random) {
        return Stream.generate(() -> instance(random)).limit(random.nextInt(7)).toList();
    }

    private static Instance instance(Random random) {
        Map<String, String> metadata = new HashMap<>();
        for (int left = random.nextInt(3); left > 0; left--) {
            metadata.put(text(random), text(random));
        }
        return Instance.builder(List.of("10.0.0.1", "10.0.0.2", "::1").get(random.nextInt(3)), random.nextInt(1, 3))
                .cluster(random.nextBoolean() ? "DEFAULT" : "north")
                .weight(List.of(0.0, 0.5, 1.0, 10_000.0).get(random.nextInt(4)))
                .healthy(random.nextBoolean())
                .metadata(metadata)
                .build();
    }

    /** Any Unicode text without single surrogates, which UTF-8 cannot encode. */
    private static String text(Random random) {
        return random.ints(random.nextInt(4), 0, Character.MAX_CODE_POINT + 1)
                .filter(point -> point < Character.MIN_SURROGATE || point > Character.MAX_SURROGATE)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    private static List<InstanceKey> keys(List<Instance> instances) {
        return instances.stream().map(InstanceKey::of).distinct().toList();
    }

    private static Map<InstanceKey, Instance> byKey(List<Instance> instances) {
        Map<InstanceKey, Instance> map = new TreeMap<>();
        instances.forEach(instance -> map.put(InstanceKey.of(instance), instance));
        return map;
    }

    private static void apply(Change change, Map<InstanceKey, Instance> serverList) {
        change.removed().forEach(serverList::remove);
        serverList.putAll(byKey(change.upserted()));
    }

    private static Snapshot inStartupGrace(Snapshot snapshot) {
        return snapshot.toBuilder().setStartupGrace(true).build();
    }

    private static Snapshot snapshot(long epoch, long revision, Map<InstanceKey, Instance> serverList) {
        Snapshot.Builder snapshot =
                Snapshot.newBuilder().setEpoch(epoch).setRevision(revision).setDigest(digest(serverList));
        serverList.values().forEach(instance -> snapshot.addInstances(ProtoMapper.message(instance)));
        return snapshot.build();
    }

    private static Diff diff(long from, Change change, Map<InstanceKey, Instance> after) {
        return diff(1, from, change, after);
    }

    private static Diff diff(long epoch, long from, Change change, Map<InstanceKey, Instance> after) {
        Diff.Builder diff = Diff.newBuilder()
                .setEpoch(epoch)
                .setFromRevision(from)
                .setToRevision(from + 1)
                .setDigest(digest(after));
        change.removed().forEach(key -> diff.addRemoved(ProtoMapper.message(key)));
        change.upserted().forEach(instance -> diff.addUpserted(ProtoMapper.message(instance)));
        return diff.build();
    }

    private static long digest(Map<InstanceKey, Instance> instances) {
        return instances.values().stream().mapToLong(Digest::of).sum();
    }
}
