// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import io.roster.server.files.PrivateFiles;
import io.roster.server.loop.ObservedTime;
import io.roster.server.loop.ServerClock;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The file {@code registry.clock}: a checksum, the rising time, the wall clock, the number of spans, and the start and
 * length of each, all as 64-bit numbers. It has a fixed size below one page and is overwritten in place, so a killed
 * process leaves the old or the new content. Used by one thread at a time.
 */
final class ClockFile {

    private static final int BYTES = (4 + 2 * ObservedTime.MAX_SPANS) * Long.BYTES;

    private final Path path;

    ClockFile(Path directory) {
        this.path = directory.resolve("registry.clock");
    }

    Path path() {
        return path;
    }

    /** @throws IOException if the file is missing or damaged */
    ServerClock.Saved read() throws IOException {
        ByteBuffer content;
        try (InputStream input = Files.newInputStream(path)) {
            content = ByteBuffer.wrap(input.readNBytes(BYTES));
        }
        if (content.remaining() < BYTES || content.getLong() != checksum(content)) {
            throw new IOException("its checksum is wrong");
        }
        long risingMs = content.getLong();
        long wallClockMs = content.getLong();
        List<ObservedTime.Span> spans = new ArrayList<>();
        for (long left = content.getLong(); left > 0 && content.hasRemaining(); left--) {
            spans.add(new ObservedTime.Span(content.getLong(), content.getLong()));
        }
        return new ServerClock.Saved(risingMs, wallClockMs, spans);
    }

    /** @param isForced whether the content must survive a power failure */
    void write(ServerClock.Saved saved, boolean isForced) throws IOException {
        ByteBuffer content = ByteBuffer.allocate(BYTES).position(Long.BYTES);
        content.putLong(saved.risingMs())
                .putLong(saved.wallClockMs())
                .putLong(saved.spans().size());
        saved.spans().forEach(span -> content.putLong(span.startMs()).putLong(span.lengthMs()));
        content.putLong(0, checksum(content)).rewind();
        try (FileChannel channel = PrivateFiles.open(path)) {
            while (content.hasRemaining()) {
                channel.write(content, content.position());
            }
            if (isForced) {
                channel.force(false);
            }
        }
    }

    private static long checksum(ByteBuffer content) {
        CRC32C crc = new CRC32C();
        crc.update(content.slice(Long.BYTES, BYTES - Long.BYTES));
        return crc.getValue();
    }
}
