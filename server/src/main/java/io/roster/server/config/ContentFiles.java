// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.files.AtomicFiles;
import io.roster.server.files.FileSlices;
import io.roster.server.files.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One directory of contents. Small ones are in {@link ContentPacks}; each other one has a file that is named after its
 * digest. Small contents are read from such files too. Thread: any that may wait for the disk.
 */
final class ContentFiles {

    private static final Logger log = LoggerFactory.getLogger(ContentFiles.class);

    /** A file may be written some time before the command that needs it takes effect. */
    private static final long UNUSED_FILE_MS = TimeUnit.HOURS.toMillis(1);

    /** Shorter, because each packed content takes memory. It is enough for a read of a version that has just expired. */
    private static final long UNUSED_PACK_MS = TimeUnit.SECONDS.toMillis(10);

    private final Path directory;
    private final ContentPacks packs;

    /** @param directory is created with the first content */
    ContentFiles(Path directory) {
        this.directory = directory;
        this.packs = new ContentPacks(directory.resolve("packs"));
    }

    Path directory() {
        return directory;
    }

    /** The pack or file in which the content is expected, for error messages. */
    Path fileOf(ContentDigest digest) {
        return Objects.requireNonNullElse(packs.fileOf(digest), ownFile(digest.sha256Text()));
    }

    private Path ownFile(String name) {
        return directory.resolve(name.substring(0, 2)).resolve(name);
    }

    void write(Map<ContentDigest, byte[]> contents) throws IOException {
        Map<ContentDigest, byte[]> small = new HashMap<>();
        for (Map.Entry<ContentDigest, byte[]> each : contents.entrySet()) {
            if (packs.accepts(each.getKey(), small.size())) {
                small.put(each.getKey(), each.getValue());
            } else {
                writeOwnFile(each.getKey(), each.getValue());
            }
        }
        packs.append(small);
    }

    private synchronized void writeOwnFile(ContentDigest digest, byte[] content) throws IOException {
        Path file = ownFile(digest.sha256Text());
        AtomicFiles.replace(file, draft -> {
            try {
                PrivateFiles.write(draft, content);
            } catch (NoSuchFileException firstOfItsDirectory) {
                PrivateFiles.createDirectories(file.resolveSibling("."));
                PrivateFiles.write(draft, content);
            }
        });
    }

    /** Whether exactly these bytes are stored under the digest. */
    boolean has(ContentDigest digest, byte[] content) {
        if (Arrays.equals(packs.read(digest), content)) {
            return true;
        }
        // File.length needs one system call and returns 0 for a missing file.
        return ownFile(digest.sha256Text()).toFile().length() == content.length
                && Arrays.equals(readOwnFile(digest), content);
    }

    /** Returns null if the content is missing or damaged. */
    byte @Nullable [] read(ContentDigest digest) {
        byte[] packed = verified(digest, packs.read(digest));
        return packed == null ? verified(digest, readOwnFile(digest)) : packed;
    }

    private static byte @Nullable [] verified(ContentDigest digest, byte @Nullable [] content) {
        return content != null && digest.matches(content) ? content : null;
    }

    /** Reads only the first bytes, because a damaged file may be larger than the heap. */
    private byte @Nullable [] readOwnFile(ContentDigest digest) {
        try (InputStream input = FileSlices.open(ownFile(digest.sha256Text()))) {
            byte[] content = new byte[digest.length()];
            return input.readNBytes(content, 0, content.length) == content.length ? content : null;
        } catch (IOException unreadable) {
            log.debug("{}", PrivateFiles.problem(unreadable));
            return null;
        }
    }

    /** Returns a test for whether a digest is stored. It does not verify the bytes. */
    Predicate<ContentDigest> listing() {
        Set<String> present = new HashSet<>();
        String[] parts = directory.toFile().list();
        for (String part : parts == null ? new String[0] : parts) {
            String[] names = directory.resolve(part).toFile().list();
            present.addAll(names == null ? List.of() : List.of(names));
        }
        return digest -> packs.lists(digest) || present.contains(digest.sha256Text());
    }

    /** The contents that were written some time ago, including incomplete files. */
    OldContents old() {
        long nowMs = System.currentTimeMillis();
        return new OldContents(filesBefore(nowMs - UNUSED_FILE_MS), packs.writtenBefore(nowMs - UNUSED_PACK_MS));
    }

    OldContents all() {
        return new OldContents(filesBefore(Long.MAX_VALUE), packs.writtenBefore(Long.MAX_VALUE));
    }

    private Set<String> filesBefore(long wallClockMs) {
        if (!Files.isDirectory(directory)) {
            return Set.of();
        }
        try (Stream<Path> files = Files.find(
                directory,
                2,
                (file, attributes) -> attributes.isRegularFile()
                        && attributes.lastModifiedTime().toMillis() < wallClockMs
                        && file.getFileName().toString().length() >= 64)) {
            return files.map(file -> file.getFileName().toString()).collect(Collectors.toSet());
        } catch (IOException | UncheckedIOException failure) {
            log.warn("the contents of configurations in {} cannot be listed: {}", directory, failure.getMessage());
            return Set.of();
        }
    }

    /** Waits for a file that is being written, because its draft may be among them. */
    synchronized void remove(OldContents unused) {
        packs.remove(unused.packed());
        for (String name : unused.files()) {
            try {
                Files.deleteIfExists(ownFile(name));
            } catch (IOException failure) {
                log.warn("an unused content cannot be removed: {}", failure.getMessage());
            }
        }
    }

    /** Frees the space of the small contents that were removed. */
    void compact() {
        try {
            packs.compact();
        } catch (IOException failure) {
            log.warn("unused contents in {} cannot be removed: {}", directory, PrivateFiles.problem(failure));
        }
    }
}
