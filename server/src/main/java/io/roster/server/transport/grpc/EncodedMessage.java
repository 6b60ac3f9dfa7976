// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import com.google.common.collect.Iterables;
import com.google.common.primitives.Bytes;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.roster.server.core.model.LargeValue;
import io.roster.server.transport.ResponseSize;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * An encoded message in two parts, head and tail, so that many streams can share one encoded list behind different
 * heads. A long list consists of several messages, linked by {@link #next}. Immutable; shared by streams and threads.
 */
public final class EncodedMessage implements LargeValue {

    private static final byte[] NONE = new byte[0];

    private final byte[] head;
    private final byte[] tail;

    /** Replaces the array of a tail that is too large for the heap. */
    private final @Nullable Pieces streamed;

    private final @Nullable EncodedMessage next;

    /** Null if the message is never compressed. */
    private final @Nullable SharedGzip gzip;

    /** The CRC-32 of the message; 0 until it is needed. Each thread computes the same value. */
    private int checksum;

    private record Pieces(Iterable<byte[]> all, int length) {}

    /** Creates a message from two arrays, which are not copied and must not be changed. */
    public EncodedMessage(byte[] head, byte[] tail) {
        this(head, tail, null, null, null);
    }

    private EncodedMessage(
            byte[] head,
            byte[] tail,
            @Nullable Pieces streamed,
            @Nullable EncodedMessage next,
            @Nullable SharedGzip gzip) {
        this.head = head;
        this.tail = tail;
        this.streamed = streamed;
        this.next = next;
        this.gzip = gzip;
    }

    /** A message, or the tail of messages, that many streams may send. If they do, it is compressed once for all of them. */
    public static EncodedMessage shared(byte[] tail) {
        return new EncodedMessage(
                NONE, tail, null, null, tail.length < SharedGzip.MIN_BYTES ? null : new SharedGzip(tail));
    }

    /**
     * A message that is encoded again whenever it is written, so that only one piece is on the heap at a time.
     *
     * @param pieces returns the same bytes in each iteration, on any thread
     * @param length the sum of their lengths
     */
    public static EncodedMessage streamed(Iterable<byte[]> pieces, long length) {
        return new EncodedMessage(NONE, NONE, new Pieces(pieces, Math.toIntExact(length)), null, null);
    }

    /** A message of unknown length. It is {@link #streamed} if it exceeds {@link ResponseSize#SHARED_BYTES}. */
    public static EncodedMessage ofPieces(Iterable<byte[]> pieces) {
        List<byte[]> kept = new ArrayList<>();
        long length = 0;
        for (byte[] piece : pieces) {
            length += piece.length;
            if (length <= ResponseSize.SHARED_BYTES) {
                kept.add(piece);
            }
        }
        return length > ResponseSize.SHARED_BYTES
                ? streamed(pieces, length)
                : of(Bytes.concat(kept.toArray(byte[][]::new)));
    }

    /** The tag and the length prefix of an embedded message. */
    public static byte[] fieldHead(int field, int length) {
        int size = CodedOutputStream.computeTagSize(field) + CodedOutputStream.computeUInt32SizeNoTag(length);
        byte[] head = new byte[size];
        try {
            CodedOutputStream output = CodedOutputStream.newInstance(head);
            output.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            output.writeUInt32NoTag(length);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return head;
    }

    /** A message with the same tail. */
    public EncodedMessage withHead(byte[] other) {
        return new EncodedMessage(other, tail, streamed, null, other.length > SharedGzip.MAX_HEAD_BYTES ? null : gzip);
    }

    /** The same, for a message that is never compressed. */
    public EncodedMessage withPlainHead(byte[] other) {
        return new EncodedMessage(other, tail, streamed, null, null);
    }

    /** The message as a marshaller returns it. */
    public InputStream stream() {
        return new EncodedMessageStream(this);
    }

    /** Counts one more stream that sends this message, and returns whether it should compress it. */
    boolean use() {
        return gzip != null && gzip.use();
    }

    /** Writes the message; compressed if gRPC asks for that. */
    void writeTo(OutputStream target) throws IOException {
        if (gzip != null && target instanceof SharedGzip.Target compressed) {
            gzip.write(head, checksum(), compressed);
        } else if (streamed != null) {
            for (byte[] piece : pieces()) {
                target.write(piece);
            }
        } else {
            target.write(head);
            target.write(tail);
        }
    }

    private int checksum() {
        int known = checksum;
        if (known == 0) {
            CRC32 crc = new CRC32();
            crc.update(head);
            crc.update(tail);
            known = (int) crc.getValue();
            checksum = known;
        }
        return known;
    }

    /** A message in one part, which is not copied. */
    public static EncodedMessage of(byte[] whole) {
        return new EncodedMessage(NONE, whole);
    }

    /** The bytes of this message in order. The arrays must not be changed. */
    public Iterable<byte[]> pieces() {
        return streamed == null ? List.of(head, tail) : Iterables.concat(List.of(head), streamed.all());
    }

    public int length() {
        return head.length + (streamed == null ? tail.length : streamed.length());
    }

    /** This message, with another one that must follow it, or null. */
    public EncodedMessage followedBy(@Nullable EncodedMessage later) {
        return later == null ? this : new EncodedMessage(head, tail, streamed, later, gzip);
    }

    /** The message to send after this one, or null. */
    @Nullable
    EncodedMessage next() {
        return next;
    }

    /** The length of this message and of all that follow. */
    @Override
    public int bytes() {
        int total = 0;
        for (EncodedMessage part = this; part != null; part = part.next) {
            total += part.length();
        }
        return total;
    }
}
