// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Strings;
import com.google.common.primitives.Ints;
import io.roster.server.loop.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContentStoreTest {

    /** The other thread stands for the delayed write, which may run while the server stops. */
    @Test
    void noFileIsBeingWrittenOnceTheStoreIsClosed(@TempDir Path directory) {
        ContentStore store = new ContentStore(directory);
        for (int round = 0; round < 5; round++) {
            String name = store.put(new byte[(4 << 20) + round]).sha256Text();
            Supplier<String[]> filesAfterClosing = () -> {
                store.close();
                return directory.resolve(name.substring(0, 2)).toFile().list((parent, file) -> file.startsWith(name));
            };

            CompletableFuture<String[]> other =
                    CompletableFuture.supplyAsync(filesAfterClosing, Threads.oneEach("other"));

            assertThat(filesAfterClosing.get()).containsExactly(name);
            assertThat(other.join()).containsExactly(name);
        }
    }

    @Test
    void aContentThatFitsNeitherMemoryNorTheDiskIsRejectedEachTime(@TempDir Path folder) throws IOException {
        Path obstacle = Files.createFile(folder.resolve("configs"));
        ContentStore store = new ContentStore(obstacle);
        ContentDigest waiting = store.put(new byte[(int) ContentStore.CACHE_BYTES]);

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> store.put(content(1))).isInstanceOf(UncheckedIOException.class);
        }

        Files.delete(obstacle);
        ContentDigest later = store.put(content(1));
        store.close();
        assertThat(new ContentStore(obstacle).hasAll(Stream.of(waiting, later))).isTrue();
    }

    @Test
    void tinyContentsCountWithTheirEntriesInTheCache(@TempDir Path directory) {
        ContentStore store = new ContentStore(directory);
        ContentDigest oldest = store.put(content(0));
        long left = ContentStore.CACHE_BYTES - 100_000;
        for (int length = 1 << 20; left > 0; left -= length--) {
            store.put(new byte[(int) Math.min(length, left)]);
        }

        IntStream.range(0, 1_000).forEach(i -> store.put(Ints.toByteArray(i)));
        store.close();

        assertThat(store.cached(oldest)).isNull();
    }

    @Test
    void smallContentsShareFilesAndOutlastARestart(@TempDir Path directory) throws IOException {
        List<ContentDigest> digests = store(directory, 3_000);

        assertThat(files(directory)).hasSize(2);
        ContentStore next = new ContentStore(directory);
        assertThat(next.hasAll(digests.stream())).isTrue();
        for (int i = 0; i < digests.size(); i++) {
            assertThat(next.read(digests.get(i))).isEqualTo(content(i));
        }
    }

    @Test
    void compactionTakesUnusedContentsOffTheDiskAndKeepsTheOthers(@TempDir Path directory) throws IOException {
        List<ContentDigest> digests = store(directory, 3_000);
        for (Path pack : files(directory)) {
            Files.setLastModifiedTime(pack, FileTime.fromMillis(0));
        }
        ContentStore store = new ContentStore(directory);
        OldContents old = store.old();
        digests.subList(0, 10).forEach(old::keep);

        store.remove(old);
        store.compact();

        assertThat(files(directory))
                .singleElement()
                .satisfies(pack -> assertThat(Files.size(pack)).isLessThan(11_000));
        ContentStore next = new ContentStore(directory);
        for (int i = 0; i < 10; i++) {
            assertThat(next.read(digests.get(i))).isEqualTo(content(i));
        }
        assertThat(next.hasAll(Stream.of(digests.get(10)))).isFalse();
    }

    @Test
    void aPackWithAnyDamageIsRepairedForGood(@TempDir Path root) throws IOException {
        List<ContentDigest> digests = store(root.resolve("whole"), 3);
        byte[] whole = Files.readAllBytes(root.resolve("whole/packs/0.pack"));
        for (int at = 0; at < whole.length; at += at < 50 ? 1 : 97) {
            byte[] flipped = whole.clone();
            flipped[at] ^= 1;
            for (byte[] damaged : List.of(flipped, Arrays.copyOf(whole, at))) {
                Path directory = Files.createTempDirectory(root, "damaged");
                Files.write(Files.createDirectory(directory.resolve("packs")).resolve("0.pack"), damaged);
                ContentStore repairing = new ContentStore(directory)
                        .rebuiltFrom(receiver -> IntStream.range(0, 3).forEach(i -> receiver.accept(content(i))));
                for (int i = 0; i < 3; i++) {
                    assertThat(repairing.read(digests.get(i))).isEqualTo(content(i));
                }
                repairing.compact();

                ContentStore withoutOrigin = new ContentStore(directory);
                for (int i = 0; i < 3; i++) {
                    assertThat(withoutOrigin.read(digests.get(i)))
                            .as("damage at " + at)
                            .isEqualTo(content(i));
                }
            }
        }
    }

    @Test
    void theFilesOfAnEarlierReleaseAreRead(@TempDir Path directory) throws IOException {
        ContentDigest digest = ContentDigest.of(content(1));
        String name = digest.sha256Text();
        Files.write(
                Files.createDirectory(directory.resolve(name.substring(0, 2))).resolve(name), content(1));

        assertThat(new ContentStore(directory).read(digest)).isEqualTo(content(1));
    }

    private static List<ContentDigest> store(Path directory, int count) {
        try (ContentStore store = new ContentStore(directory)) {
            return IntStream.range(0, count)
                    .mapToObj(i -> store.put(content(i)))
                    .toList();
        }
    }

    private static byte[] content(int number) {
        return Strings.padEnd(Integer.toString(number), 1_000, 'x').getBytes(StandardCharsets.UTF_8);
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }
}
