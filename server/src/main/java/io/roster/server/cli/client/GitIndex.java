// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.client;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Finds the entries in the index of a checkout that need not be on the disk (Git's manual, gitformat-index). It streams,
 * since a sparse checkout can omit millions of files. Used once, by one thread.
 */
final class GitIndex {
    private static final Pattern SHA_256 = Pattern.compile("(?im)^\\s*objectformat\\s*=\\s*sha256");
    private static final int SIGNATURE = 0x44495243;
    private static final int SPLIT_EXTENSION = 0x6c696e6b;
    private static final int GITLINK = 0160000;
    private static final int HAS_MORE_FLAGS = 0x4000;
    private static final int SKIP_WORKTREE = 0x4000;
    private static final int MAX_PATH = 1 << 16;

    private final DataInputStream in;
    private final int hashBytes;
    private final Consumer<Entry> found;

    /** One character for each byte. Version 4 stores only how a path differs from the one before. */
    private final StringBuilder path = new StringBuilder();

    /**
     * A submodule, or what a sparse checkout omits.
     *
     * @param path below the checkout; with a slash at the end for a directory; empty if a split index does not name it
     */
    record Entry(String path, boolean isSubmodule) {}

    private GitIndex(DataInputStream in, int hashBytes, Consumer<Entry> found) {
        this.in = in;
        this.hashBytes = hashBytes;
        this.found = found;
    }

    /** Returns false if the checkout has no index. */
    static boolean read(GitCheckout checkout, Consumer<Entry> found) throws IOException {
        Path index = checkout.gitDirectory().resolve("index");
        if (Files.notExists(index)) {
            return false;
        }
        int hashBytes = SHA_256.matcher(checkout.config()).find() ? 32 : 20;
        String shared = read(index, hashBytes, found);
        if (!shared.replace("0", "").isEmpty()) {
            read(index.resolveSibling("sharedindex." + shared), hashBytes, found);
        }
        return true;
    }

    /** Returns the hash of the file with the other entries of a split index, or an empty string. */
    private static String read(Path file, int hashBytes, Consumer<Entry> found) throws IOException {
        try (var in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            GitIndex index = new GitIndex(in, hashBytes, found);
            index.readEntries();
            return index.readExtensions();
        }
    }

    private void readEntries() throws IOException {
        int version = in.readInt() == SIGNATURE ? in.readInt() : 0;
        if (version < 2 || version > 4) {
            throw new IOException("unknown format");
        }
        for (long left = Integer.toUnsignedLong(in.readInt()); left > 0; left--) {
            in.skipNBytes(24);
            boolean isSubmodule = in.readInt() == GITLINK;
            in.skipNBytes(12L + hashBytes);
            boolean hasMoreFlags = (in.readUnsignedShort() & HAS_MORE_FLAGS) != 0;
            boolean isOmitted = hasMoreFlags && (in.readUnsignedShort() & SKIP_WORKTREE) != 0;
            readPath(version == 4 ? path.length() - readOffset() : 0);
            if (version < 4) {
                // The zero after the path is the first byte of the padding to a multiple of eight.
                in.skipNBytes(7 - (42 + hashBytes + (hasMoreFlags ? 2 : 0) + path.length()) % 8);
            }
            // A submodule without a name is an update of one that the shared index names.
            if (isOmitted || (isSubmodule && !path.isEmpty())) {
                byte[] bytes = path.toString().getBytes(StandardCharsets.ISO_8859_1);
                found.accept(new Entry(new String(bytes, StandardCharsets.UTF_8), !isOmitted));
            }
        }
    }

    private int readOffset() throws IOException {
        int next = in.readUnsignedByte();
        int offset = next & 0x7f;
        while (next >= 0x80 && offset <= MAX_PATH) {
            next = in.readUnsignedByte();
            offset = ((offset + 1) << 7) | (next & 0x7f);
        }
        return offset;
    }

    private void readPath(int kept) throws IOException {
        if (kept < 0) {
            throw new IOException("damaged path");
        }
        path.setLength(kept);
        for (int next = in.readUnsignedByte(); next != 0; next = in.readUnsignedByte()) {
            if (path.append((char) next).length() > MAX_PATH) {
                throw new IOException("damaged path");
            }
        }
    }

    private String readExtensions() throws IOException {
        while (isBeforeChecksum()) {
            int name = in.readInt();
            long size = Integer.toUnsignedLong(in.readInt());
            if (name == SPLIT_EXTENSION) {
                return HexFormat.of().formatHex(in.readNBytes(hashBytes));
            }
            in.skipNBytes(size);
        }
        return "";
    }

    private boolean isBeforeChecksum() throws IOException {
        in.mark(hashBytes + 1);
        boolean hasMore = in.readNBytes(hashBytes + 1).length > hashBytes;
        in.reset();
        return hasMore;
    }
}
