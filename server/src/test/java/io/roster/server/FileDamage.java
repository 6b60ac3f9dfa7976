// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** What a bad disk or a mistake does to a file. */
enum FileDamage {
    FLIPPED,
    HALVED,
    EMPTIED,
    DELETED;

    void applyTo(Path file) throws IOException {
        if (this == DELETED) {
            Files.delete(file);
            return;
        }
        byte[] bytes = Files.readAllBytes(file);
        int used = bytes.length;
        // A segment of the Raft log is padded with zeros.
        while (used > 0 && bytes[used - 1] == 0) {
            used--;
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            if (this == FLIPPED) {
                channel.write(ByteBuffer.wrap(new byte[] {(byte) (used == 0 ? 1 : ~bytes[used / 2])}), used / 2);
            } else {
                channel.truncate(this == HALVED ? used / 2 : 0);
            }
        }
    }
}
