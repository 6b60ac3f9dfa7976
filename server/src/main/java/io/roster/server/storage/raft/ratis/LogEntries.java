// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import com.google.protobuf.UnsafeByteOperations;
import io.roster.proto.storage.v1.StoredEntry;
import io.roster.server.storage.format.NewerVersionException;
import io.roster.server.storage.raft.CommandLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;

/** The content of an entry of the log: the commands that were written together. Stateless; thread: any. */
final class LogEntries {

    /** At most this much longer than its commands is an entry for each of them. */
    static final int BYTES_PER_COMMAND = 8;

    private static final int MAX_BYTES = CommandLog.MAX_COMMAND_BYTES + BYTES_PER_COMMAND;

    private static final int COMMAND_TAG =
            (StoredEntry.COMMANDS_FIELD_NUMBER << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private LogEntries() {}

    static byte[] entry(List<byte[]> commands) {
        StoredEntry.Builder entry = StoredEntry.newBuilder();
        commands.forEach(command -> entry.addCommands(UnsafeByteOperations.unsafeWrap(command)));
        return entry.build().toByteArray();
    }

    /** Reads a {@link StoredEntry} with Ratis's own protobuf, so that only the commands are copied, and only once. */
    private static List<byte[]> commands(String name, CodedInputStream entry) throws IOException {
        List<byte[]> commands = new ArrayList<>();
        try {
            for (int tag = entry.readTag(); tag != 0; tag = entry.readTag()) {
                if (tag == COMMAND_TAG) {
                    commands.add(entry.readByteArray());
                } else if (!entry.skipField(tag)) {
                    throw new IOException("the tag " + tag + " ends no group");
                }
            }
        } catch (IOException unreadable) {
            throw new IOException(name + " cannot be read", unreadable);
        }
        if (commands.isEmpty()) {
            throw new IOException(name + " has no commands (expected: at least one)");
        }
        return commands;
    }

    /**
     * Checks an entry that another server wants to write.
     *
     * @return the lowest version of servers that can apply it
     * @throws IOException if this server could not apply it
     */
    static int check(CommandLog.Applier applier, byte[] entry) throws IOException {
        if (entry.length > MAX_BYTES) {
            throw new IOException("the entry has " + entry.length + " bytes (expected: at most " + MAX_BYTES + ")");
        }
        int version = 0;
        for (byte[] command : commands("the entry", CodedInputStream.newInstance(entry))) {
            applier.check(command);
            version = Math.max(version, applier.version(command));
        }
        return version;
    }

    /**
     * Checks the entries of a leader before this server writes them to its own copy.
     *
     * @throws IOException if no version of the server could apply one of them
     */
    static void check(CommandLog.Applier applier, List<LogEntryProto> entries) throws IOException {
        for (LogEntryProto entry : entries) {
            if (entry.hasStateMachineLogEntry()) {
                CodedInputStream content =
                        entry.getStateMachineLogEntry().getLogData().newCodedInput();
                for (byte[] command : commands("entry " + entry.getIndex() + " of the leader", content)) {
                    try {
                        applier.checkWritten(command);
                    } catch (NewerVersionException newer) {
                        // It is written. The server stops applying the log there, and says that it needs an update.
                    }
                }
            }
        }
    }

    /**
     * Applies the commands of an entry in their order.
     *
     * @param index the position of the entry in the log
     * @return completes when all are visible
     * @throws IOException if it cannot be read
     */
    static CompletableFuture<Void> apply(CommandLog.Applier applier, long index, ByteString entry) throws IOException {
        List<byte[]> commands = commands("entry " + index + " of the Raft log", entry.newCodedInput());
        CompletableFuture<?>[] visible = new CompletableFuture<?>[commands.size()];
        for (int i = 0; i < visible.length; i++) {
            try {
                visible[i] = applier.apply(index, commands.get(i));
            } catch (RuntimeException malformed) {
                throw new IOException(
                        "entry " + index + " of the Raft log cannot be applied: " + malformed.getMessage(), malformed);
            }
        }
        return CompletableFuture.allOf(visible);
    }
}
