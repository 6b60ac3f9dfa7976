// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.dns;

import java.util.Arrays;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Writes an answer from records that are encoded already. Used once, by one thread. */
final class AnswerWriter {

    private static final int QUESTION_BYTES = 4;

    /** The length of an OPT record without options. */
    private static final int OPTIONS_BYTES = 11;

    /** The usual size of a datagram that is not divided on its way (DNS flag day 2020). */
    private static final int ACCEPTED_BYTES = 1_232;

    private static final int FIRST_BYTES = 512;

    private final DnsQuery query;
    private final int maxBytes;
    private final int[] counts = new int[4];
    private byte[] bytes;
    private int length;
    private boolean isTruncated;

    /**
     * @param maxBytes the longest answer
     */
    AnswerWriter(DnsQuery query, int maxBytes) {
        this.query = query;
        this.maxBytes = maxBytes - (query.edns() >= 0 ? OPTIONS_BYTES : 0);
        this.bytes = new byte[FIRST_BYTES];
        this.length = Header.LENGTH;
        byte[] name = query.name().toWire();
        write(name);
        writeShort(query.type());
        writeShort(query.dclass());
        counts[Section.QUESTION] = 1;
    }

    /**
     * Adds a record.
     *
     * @return false if it does not fit; then nothing was added
     */
    boolean add(int section, byte[] record) {
        if (length + record.length > maxBytes) {
            return false;
        }
        write(record);
        counts[section]++;
        return true;
    }

    /** Some records of the answer are missing; the client gets them over TCP. */
    void truncated() {
        isTruncated = true;
    }

    /** Ends the answer and returns it. */
    byte[] finish(int rcode) {
        if (query.edns() >= 0) {
            // The root's name, the type, the length of datagrams that we accept, then version, flags and the length of
            // the
            // options.
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length, length + OPTIONS_BYTES));
            bytes[length++] = 0;
            writeShort(Type.OPT);
            writeShort(ACCEPTED_BYTES);
            writeShort(rcode >> 4 << 8);
            writeShort(0);
            writeShort(0);
            counts[Section.ADDITIONAL]++;
        }
        int end = length;
        length = 0;
        writeShort(query.header().getID());
        boolean isAuthoritative = rcode == Rcode.NOERROR || rcode == Rcode.NXDOMAIN;
        writeShort(bit(Flags.QR, true)
                | bit(Flags.AA, isAuthoritative)
                | bit(Flags.TC, isTruncated)
                | bit(Flags.RD, query.header().getFlag(Flags.RD))
                | (rcode & 15));
        for (int count : counts) {
            writeShort(count);
        }
        return bytes.length == end ? bytes : Arrays.copyOf(bytes, end);
    }

    /** An answer to a message that could not be read: its header without everything else. */
    static byte[] refusal(byte[] message, int rcode) {
        byte[] answer = Arrays.copyOf(message, Header.LENGTH);
        Arrays.fill(answer, 4, Header.LENGTH, (byte) 0);
        // The operation and the wish for recursion stay as they are.
        answer[2] = (byte) ((message[2] & 0x79) | 0x80);
        answer[3] = (byte) (rcode & 15);
        return answer;
    }

    /** A bit of the header; the first one is the highest. */
    private static int bit(int flag, boolean isSet) {
        return isSet ? 1 << (15 - flag) : 0;
    }

    private void write(byte[] added) {
        if (length + added.length + QUESTION_BYTES > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, length + added.length + QUESTION_BYTES));
        }
        System.arraycopy(added, 0, bytes, length, added.length);
        length += added.length;
    }

    private void writeShort(int value) {
        bytes[length++] = (byte) (value >> 8);
        bytes[length++] = (byte) value;
    }
}
