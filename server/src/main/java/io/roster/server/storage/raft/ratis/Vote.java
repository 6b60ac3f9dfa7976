// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A member's term, and the replica that it has voted for in that term.
 *
 * @param votedFor empty if it has not voted
 */
record Vote(long term, String votedFor) {

    /** A properties file, without its comments and with sorted lines. */
    private static final Pattern TEXT = Pattern.compile("term=(\\d{1,18}) votedFor=(.*)");

    /** All votes have this size in a file, so that one replaces another within the same disk sector. */
    private static final int FILE_BYTES = 80;

    /** Reads a file in the format of Ratis's {@code raft-meta}; null if it is missing or damaged. */
    static @Nullable Vote read(Path file) throws IOException {
        Matcher vote = TEXT.matcher(String.join(
                " ",
                DirectoryUse.read(file)
                        .lines()
                        .filter(line -> !line.startsWith("#"))
                        .sorted()
                        .toList()));
        return vote.matches() && (vote.group(2).isEmpty() || DirectoryUse.isId(vote.group(2)))
                ? new Vote(Long.parseLong(vote.group(1)), vote.group(2))
                : null;
    }

    /** Overwrites a file in place and syncs it. That needs no free inode, and on most file systems no free block. */
    void write(Path file) throws IOException {
        String text = "term=" + term + "\nvotedFor=" + votedFor;
        DirectoryUse.write(file, text + "\n".repeat(Math.max(1, FILE_BYTES - text.length())));
    }

    boolean isAfter(Vote other) {
        return term == other.term ? other.votedFor.isEmpty() && !votedFor.isEmpty() : term > other.term;
    }
}
