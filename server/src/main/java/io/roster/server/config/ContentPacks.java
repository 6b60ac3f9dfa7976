// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import com.google.common.primitives.Ints;
import io.roster.server.files.FileSlices;
import io.roster.server.files.PrivateFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Small contents, appended to shared files, because creating a file costs more than the rest of a publish. A pack begins
 * with the format version. Each content follows its length and its SHA-256 digest. Packs are a cache:
 * they are not synced, and what cannot be read counts as missing. Thread: any that may wait for the disk; the packs are
 * changed under this object's monitor.
 */
final class ContentPacks {

    private static final Logger log = LoggerFactory.getLogger(ContentPacks.class);

    static final int MAX_CONTENT_BYTES = 16 << 10;

    private static final int VERSION = 4;
    private static final String SUFFIX = ".pack";
    private static final int SHA256_BYTES = 32;
    private static final int HEADER_BYTES = Integer.BYTES + SHA256_BYTES;

    /** Compacting a pack holds its contents in memory. */
    private static final int FULL_PACK_BYTES = 2 << 20;

    private static final int BUFFER_BYTES = 64 << 10;

    /** The index takes about 150 bytes for each content, and may use a thirty-second of the heap. */
    private static final long MAX_CONTENTS = Runtime.getRuntime().maxMemory() / 32 / 150;

    private final Path directory;

    /** Null until it is first needed. */
    private volatile @Nullable Map<ContentDigest, Location> index;

    /** The pack that is being filled. A run never continues a pack of an earlier one, whose end may be torn. */
    private int lastPack;

    private record Location(int pack, int offset, int length) {}

    /** @param directory is created with the first content */
    ContentPacks(Path directory) {
        this.directory = directory;
    }

    /** Whether the content is small enough, and the index has room for it after {@code others} more entries. */
    boolean accepts(ContentDigest digest, int others) {
        return digest.length() <= MAX_CONTENT_BYTES && index().size() + others < MAX_CONTENTS;
    }

    boolean lists(ContentDigest digest) {
        return index().containsKey(digest);
    }

    /** The pack that holds the content, or null. */
    @Nullable
    Path fileOf(ContentDigest digest) {
        Location location = index().get(digest);
        return location == null ? null : file(location.pack());
    }

    /** Returns the stored bytes without verifying them, or null if they cannot be read. */
    byte @Nullable [] read(ContentDigest digest) {
        Location location = index().get(digest);
        if (location == null) {
            return null;
        }
        try (RandomAccessFile pack = new RandomAccessFile(file(location.pack()).toFile(), "r")) {
            byte[] content = new byte[location.length()];
            pack.seek(location.offset());
            pack.readFully(content);
            return content;
        } catch (IOException unreadable) {
            log.debug("{}", PrivateFiles.problem(unreadable));
            // A compaction may have moved it meanwhile.
            return location.equals(index().get(digest)) ? null : read(digest);
        }
    }

    synchronized void append(Map<ContentDigest, byte[]> contents) throws IOException {
        Iterator<Map.Entry<ContentDigest, byte[]>> remaining =
                contents.entrySet().iterator();
        Map<ContentDigest, Location> known = index();
        while (remaining.hasNext()) {
            try {
                known.putAll(fillLastPack(remaining));
            } catch (IOException torn) {
                abandonLastPack();
                throw torn;
            }
        }
    }

    private Map<ContentDigest, Location> fillLastPack(Iterator<Map.Entry<ContentDigest, byte[]>> remaining)
            throws IOException {
        if (!Files.isDirectory(directory)) {
            PrivateFiles.createDirectories(directory);
        }
        Map<ContentDigest, Location> written = new HashMap<>();
        int size;
        try (FileChannel channel = PrivateFiles.open(file(lastPack), StandardOpenOption.APPEND);
                var pack = new DataOutputStream(
                        new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES))) {
            size = Ints.saturatedCast(channel.size());
            if (size == 0) {
                pack.writeInt(VERSION);
                size = Integer.BYTES;
            }
            while (remaining.hasNext() && size < FULL_PACK_BYTES) {
                Map.Entry<ContentDigest, byte[]> next = remaining.next();
                pack.writeInt(next.getValue().length);
                pack.write(next.getKey().sha256());
                pack.write(next.getValue());
                written.put(next.getKey(), new Location(lastPack, size + HEADER_BYTES, next.getValue().length));
                size += HEADER_BYTES + next.getValue().length;
            }
        }
        if (size >= FULL_PACK_BYTES) {
            lastPack++;
        }
        return written;
    }

    /** While the disk is full, each attempt must not leave another empty file. */
    private void abandonLastPack() {
        if (file(lastPack).toFile().length() > 0) {
            lastPack++;
        }
    }

    /** The contents in the packs that were last written before a time. */
    Set<ContentDigest> writtenBefore(long wallClockMs) {
        Set<Integer> old = numbers()
                .filter(pack -> file(pack).toFile().lastModified() < wallClockMs)
                .collect(Collectors.toSet());
        return index().entrySet().stream()
                .filter(each -> old.contains(each.getValue().pack()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Forgets contents, without waiting for the disk. {@link #compact} frees their space. */
    void remove(Set<ContentDigest> unused) {
        unused.forEach(index()::remove);
    }

    /** Deletes each pack with removed or damaged contents, after moving its other contents to a new one. */
    void compact() throws IOException {
        for (Map.Entry<Integer, List<ContentDigest>> wasteful : wastefulPacks().entrySet()) {
            replace(wasteful.getKey(), wasteful.getValue());
        }
    }

    /** Their remaining contents, by their numbers. None of them is filled any further. */
    private synchronized Map<Integer, List<ContentDigest>> wastefulPacks() {
        Map<Integer, List<ContentDigest>> packs = new HashMap<>();
        Map<Integer, Long> used = new HashMap<>();
        index().forEach((digest, location) -> {
            packs.computeIfAbsent(location.pack(), first -> new ArrayList<>()).add(digest);
            used.merge(location.pack(), (long) HEADER_BYTES + location.length(), Long::sum);
        });
        numbers().forEach(pack -> packs.putIfAbsent(pack, List.of()));
        used.forEach((pack, bytes) -> {
            if (file(pack).toFile().length() == Integer.BYTES + bytes) {
                packs.remove(pack);
            }
        });
        if (packs.containsKey(lastPack)) {
            lastPack++;
        }
        return packs;
    }

    private synchronized void replace(int pack, List<ContentDigest> remaining) throws IOException {
        Map<ContentDigest, byte[]> moved = new HashMap<>();
        for (ContentDigest digest : remaining) {
            byte[] content = read(digest);
            if (content == null) {
                index().remove(digest);
            } else {
                moved.put(digest, content);
            }
        }
        append(moved);
        Files.deleteIfExists(file(pack));
    }

    private Map<ContentDigest, Location> index() {
        Map<ContentDigest, Location> known = index;
        return known == null ? load() : known;
    }

    private synchronized Map<ContentDigest, Location> load() {
        Map<ContentDigest, Location> known = index;
        if (known == null) {
            known = new ConcurrentHashMap<>();
            // A later pack has the repaired copy of a damaged content.
            for (int pack : numbers().sorted().toList()) {
                scan(pack, known);
                lastPack = pack + 1;
            }
            index = known;
        }
        return known;
    }

    private void scan(int pack, Map<ContentDigest, Location> known) {
        long size = Math.min(file(pack).toFile().length(), 2L * FULL_PACK_BYTES);
        try (var input = new DataInputStream(new BufferedInputStream(FileSlices.open(file(pack)), BUFFER_BYTES))) {
            if (input.readInt() != VERSION) {
                return;
            }
            for (int offset = Integer.BYTES; offset + HEADER_BYTES <= size; ) {
                int length = input.readInt();
                if (length < 0 || length > MAX_CONTENT_BYTES || offset + HEADER_BYTES + length > size) {
                    return;
                }
                byte[] sha256 = input.readNBytes(SHA256_BYTES);
                input.skipNBytes(length);
                known.put(ContentDigest.ofSha256(length, sha256), new Location(pack, offset + HEADER_BYTES, length));
                offset += HEADER_BYTES + length;
            }
        } catch (IOException unreadable) {
            log.debug("{}", PrivateFiles.problem(unreadable));
        }
    }

    private Stream<Integer> numbers() {
        String[] names = directory.toFile().list((parent, name) -> name.matches("\\d{1,9}\\" + SUFFIX));
        return Stream.of(Objects.requireNonNullElse(names, new String[0]))
                .map(name -> Integer.valueOf(name.substring(0, name.length() - SUFFIX.length())));
    }

    private Path file(int pack) {
        return directory.resolve(pack + SUFFIX);
    }
}
