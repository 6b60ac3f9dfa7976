// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.base.Verify;
import com.google.common.collect.Iterators;
import com.google.common.primitives.Shorts;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Iterator;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * A part of a gzip stream that refers to no other part, so that many streams can contain it. Concatenating whole gzip
 * streams would be simpler, but some clients read only the first. Immutable.
 */
final class GzipPart {

    private static final byte[] HEADER = {0x1f, (byte) 0x8b, Deflater.DEFLATED, 0, 0, 0, 0, 0, 0, (byte) 0xff};
    private static final byte[] EMPTY_LAST_BLOCK = {3, 0};
    private static final int BUFFER_BYTES = 8 << 10;

    /** CRC-32 stores polynomials with x^0 in the highest bit. */
    private static final int POLYNOMIAL = 0xedb88320;

    private static final int ONE = 1 << 31;

    private final byte[] deflated;
    private final int plainLength;
    private final int crc;

    /** x^(8 * plainLength): appending this part multiplies the checksum of the preceding bytes by it, as in zlib. */
    private final int shift;

    private GzipPart(byte[] plain, byte[] deflated) {
        CRC32 checksum = new CRC32();
        checksum.update(plain);
        this.deflated = deflated;
        this.plainLength = plain.length;
        this.crc = (int) checksum.getValue();
        this.shift = power(ONE >>> Byte.SIZE, plain.length);
    }

    static GzipPart compressed(byte[] plain) {
        return new GzipPart(plain, deflate(plain));
    }

    /** A few bytes without compression (RFC 1951, 3.2.4). */
    static GzipPart stored(byte[] plain) {
        ByteBuffer block = ByteBuffer.allocate(1 + 2 * Short.BYTES + plain.length);
        block.order(ByteOrder.LITTLE_ENDIAN)
                .put((byte) 0)
                .putShort(Shorts.checkedCast(plain.length))
                .putShort((short) ~plain.length)
                .put(plain);
        return new GzipPart(plain, block.array());
    }

    /** The gzip stream of these parts. It takes each when it is needed. */
    static Iterator<byte[]> join(Iterator<GzipPart> parts) {
        Trailer trailer = new Trailer();
        return Iterators.concat(
                Iterators.singletonIterator(HEADER),
                Iterators.transform(parts, trailer::add),
                Iterators.transform(Iterators.singletonIterator(trailer), Trailer::bytes));
    }

    byte[] plain() {
        byte[] plain = new byte[plainLength];
        Inflater inflater = new Inflater(true);
        try {
            inflater.setInput(deflated);
            Verify.verify(inflater.inflate(plain) == plainLength);
            return plain;
        } catch (DataFormatException impossible) {
            throw new IllegalStateException(impossible);
        } finally {
            inflater.end();
        }
    }

    /** The flush ends the output at a whole byte without ending the stream. */
    private static byte[] deflate(byte[] plain) {
        ByteArrayOutputStream deflated = new ByteArrayOutputStream();
        byte[] buffer = new byte[BUFFER_BYTES];
        Deflater deflater = new Deflater(Deflater.DEFAULT_COMPRESSION, true);
        try {
            deflater.setInput(plain);
            int length;
            do {
                length = deflater.deflate(buffer, 0, buffer.length, Deflater.SYNC_FLUSH);
                deflated.write(buffer, 0, length);
            } while (length == buffer.length);
        } finally {
            deflater.end();
        }
        return deflated.toByteArray();
    }

    private static int power(int base, int exponent) {
        int result = ONE;
        for (int bit = Integer.highestOneBit(exponent); bit != 0; bit >>>= 1) {
            result = multiply(multiply(result, result), (exponent & bit) == 0 ? ONE : base);
        }
        return result;
    }

    private static int multiply(int first, int second) {
        int product = 0;
        int term = second;
        for (int bit = ONE; bit != 0; bit >>>= 1) {
            product ^= (first & bit) == 0 ? 0 : term;
            term = (term >>> 1) ^ ((term & 1) == 0 ? 0 : POLYNOMIAL);
        }
        return product;
    }

    /** The checksum and the length of the parts so far. */
    private static final class Trailer {

        private int crc;
        private int plainLength;

        byte[] add(GzipPart part) {
            crc = multiply(crc, part.shift) ^ part.crc;
            plainLength += part.plainLength;
            return part.deflated;
        }

        byte[] bytes() {
            return ByteBuffer.allocate(EMPTY_LAST_BLOCK.length + 2 * Integer.BYTES)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .put(EMPTY_LAST_BLOCK)
                    .putInt(crc)
                    .putInt(plainLength)
                    .array();
        }
    }
}
