// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.Deflater;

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

    GzipPart(byte[] plain) {
        CRC32 checksum = new CRC32();
        checksum.update(plain);
        this.deflated = deflate(plain);
        this.plainLength = plain.length;
        this.crc = (int) checksum.getValue();
        this.shift = power(ONE >>> Byte.SIZE, plain.length);
    }

    /** The gzip stream of these parts. */
    static byte[] join(List<GzipPart> parts) {
        int size = parts.stream().mapToInt(part -> part.deflated.length).sum();
        ByteBuffer gzip = ByteBuffer.allocate(HEADER.length + size + EMPTY_LAST_BLOCK.length + 2 * Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(HEADER);
        int crc = 0;
        int plainLength = 0;
        for (GzipPart part : parts) {
            gzip.put(part.deflated);
            crc = multiply(crc, part.shift) ^ part.crc;
            plainLength += part.plainLength;
        }
        return gzip.put(EMPTY_LAST_BLOCK).putInt(crc).putInt(plainLength).array();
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
}
