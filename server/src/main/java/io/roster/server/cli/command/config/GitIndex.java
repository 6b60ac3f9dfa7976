// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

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

    /** One for each file of the checkout: 16 MiB. */
    private static final int MAX_BITS = 1 << 27;

    private final DataInputStream in;
    private final int hashBytes;

    /** One character for each byte. Version 4 stores only how a path differs from the one before. */
    private final StringBuilder path = new StringBuilder();

    /**
     * A submodule, or what a sparse checkout omits.
     *
     * @param path below the checkout; with a slash at the end for a directory
     */
    record Entry(String path, boolean isSubmodule) {}

    private enum Kind {
        FILE,
        SUBMODULE,
        OMITTED
    }

    /** What a split index changes in the shared one: the positions of the entries that it deletes and replaces. */
    private record Split(String sharedHash, BitSet deleted, BitSet replaced) {}

    private interface Visitor {
        /** @param path valid only during the call */
        void visit(int position, CharSequence path, Kind kind) throws IOException;
    }

    private GitIndex(DataInputStream in, int hashBytes) {
        this.in = in;
        this.hashBytes = hashBytes;
    }

    /** Returns false if the checkout has no index. */
    static boolean read(GitCheckout checkout, Consumer<Entry> found) throws IOException {
        Path index = checkout.gitDirectory().resolve("index");
        if (Files.notExists(index)) {
            return false;
        }
        int hashBytes = SHA_256.matcher(checkout.config()).find() ? 32 : 20;
        // An entry without a name replaces the next one that the split index marks in the shared one.
        Queue<Kind> replacements = new ArrayDeque<>();
        Split split = read(index, hashBytes, (position, path, kind) -> {
            if (path.isEmpty()) {
                replacements.add(kind);
            } else {
                report(path, kind, found);
            }
        });
        if (split != null && !split.sharedHash().replace("0", "").isEmpty()) {
            read(index.resolveSibling("sharedindex." + split.sharedHash()), hashBytes, (position, path, kind) -> {
                Kind current = split.replaced().get(position) ? replacements.poll() : kind;
                if (current == null) {
                    throw new IOException("a replacement is missing");
                } else if (!split.deleted().get(position)) {
                    report(path, current, found);
                }
            });
        }
        if (!replacements.isEmpty()) {
            throw new IOException("an entry has no name");
        }
        return true;
    }

    private static void report(CharSequence path, Kind kind, Consumer<Entry> found) {
        if (kind != Kind.FILE) {
            byte[] bytes = path.toString().getBytes(StandardCharsets.ISO_8859_1);
            found.accept(new Entry(new String(bytes, StandardCharsets.UTF_8), kind == Kind.SUBMODULE));
        }
    }

    /** Returns null unless the file is a split index. */
    private static @Nullable Split read(Path file, int hashBytes, Visitor visitor) throws IOException {
        try (var in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            GitIndex index = new GitIndex(in, hashBytes);
            index.readEntries(visitor);
            return index.readExtensions();
        }
    }

    private void readEntries(Visitor visitor) throws IOException {
        int version = in.readInt() == SIGNATURE ? in.readInt() : 0;
        int count = in.readInt();
        if (version < 2 || version > 4 || count < 0) {
            throw new IOException("unknown format");
        }
        for (int position = 0; position < count; position++) {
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
            visitor.visit(position, path, isOmitted ? Kind.OMITTED : isSubmodule ? Kind.SUBMODULE : Kind.FILE);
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

    private @Nullable Split readExtensions() throws IOException {
        while (isBeforeChecksum()) {
            int name = in.readInt();
            long size = Integer.toUnsignedLong(in.readInt());
            if (name == SPLIT_EXTENSION) {
                String hash = HexFormat.of().formatHex(in.readNBytes(hashBytes));
                return size == hashBytes
                        ? new Split(hash, new BitSet(), new BitSet())
                        : new Split(hash, readBitmap(), readBitmap());
            }
            in.skipNBytes(size);
        }
        return null;
    }

    /** Git's manual, technical/bitmap-format: a marker word has a run of equal words, and counts the literal ones after it. */
    private BitSet readBitmap() throws IOException {
        BitSet bits = new BitSet();
        in.skipNBytes(Integer.BYTES);
        long position = 0;
        long literals = 0;
        for (int left = in.readInt(); left > 0; left--) {
            long word = in.readLong();
            long end = position + Long.SIZE * (literals > 0 ? 1 : (word >>> 1) & 0xffffffffL);
            if (end > MAX_BITS) {
                throw new IOException("damaged bitmap");
            } else if (literals > 0) {
                for (long rest = word; rest != 0; rest &= rest - 1) {
                    bits.set((int) position + Long.numberOfTrailingZeros(rest));
                }
                literals--;
            } else {
                bits.set((int) position, (int) end, (word & 1) != 0);
                literals = word >>> 33;
            }
            position = end;
        }
        in.skipNBytes(Integer.BYTES);
        return bits;
    }

    private boolean isBeforeChecksum() throws IOException {
        in.mark(hashBytes + 1);
        boolean hasMore = in.readNBytes(hashBytes + 1).length > hashBytes;
        in.reset();
        return hasMore;
    }
}
