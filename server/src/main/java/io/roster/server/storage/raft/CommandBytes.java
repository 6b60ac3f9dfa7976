// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.WireFormat;
import io.roster.proto.storage.v1.StoredCommand;
import io.roster.server.storage.format.FormatVersions;
import io.roster.server.storage.format.NewerVersionException;
import io.roster.server.storage.format.StoredMapper;
import java.io.IOException;

/** Writes stored commands with their version, and reads only those that this server can apply. Stateless; thread: any. */
final class CommandBytes {

    /** Drops what this server does not know, so that the length shows whether there was any. */
    private static final Parser<StoredCommand> KNOWN = DiscardUnknownFieldsParser.wrap(StoredCommand.parser());

    private CommandBytes() {}

    /** An entry of the log, with the lowest version that can apply it. */
    static byte[] entry(StoredCommand.Builder command) {
        return command.setVersion(FormatVersions.KNOWN.of(command)).build().toByteArray();
    }

    /**
     * Reads an entry of the log.
     *
     * @throws NewerVersionException if it has anything that this server does not know
     * @throws IOException if it is malformed
     */
    static StoredCommand parse(byte[] command) throws IOException {
        StoredCommand stored;
        try {
            stored = KNOWN.parseFrom(StoredMapper.withoutCopies(command));
            int newest = FormatVersions.KNOWN.newest();
            if (stored.getVersion() > newest
                    || (stored.getSerializedSize() != command.length
                            && !FormatVersions.isKnown(StoredCommand.parseFrom(command)))) {
                throw new NewerVersionException("a command of the Raft log", Math.max(stored.getVersion(), newest + 1));
            }
        } catch (InvalidProtocolBufferException unreadable) {
            throw new IOException("the Raft log has a command that cannot be read", unreadable);
        }
        if (stored.getBodyCase() == StoredCommand.BodyCase.BODY_NOT_SET) {
            throw new IOException("the Raft log has a command without a kind");
        }
        return stored;
    }

    /** See {@link CommandLog.Applier#check}. */
    static void check(byte[] command) throws IOException {
        StoredCommand stored = parse(command);
        if (stored.hasRestore()) {
            throw new IOException("a record of a backup (expected: a change)");
        }
        check(stored);
    }

    /** See {@link CommandLog.Applier#checkWritten}. */
    static void checkWritten(byte[] command) throws IOException {
        StoredCommand stored = parse(command);
        if (!stored.hasRestore()) {
            check(stored);
        }
    }

    private static void check(StoredCommand stored) throws IOException {
        try {
            var unused = CommandMapper.change(stored);
        } catch (IllegalArgumentException malformed) {
            throw new IOException(malformed.getMessage(), malformed);
        }
    }

    /** See {@link CommandLog.Applier#version}. It is the first field, so that a long command need not be read. */
    static int version(byte[] command) {
        try {
            CodedInputStream input = CodedInputStream.newInstance(command);
            return WireFormat.getTagFieldNumber(input.readTag()) == StoredCommand.VERSION_FIELD_NUMBER
                    ? input.readUInt32()
                    : 0;
        } catch (IOException malformed) {
            throw new IllegalArgumentException(malformed);
        }
    }
}
