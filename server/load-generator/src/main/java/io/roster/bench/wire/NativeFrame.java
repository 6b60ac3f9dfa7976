// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.wire;

/**
 * Reads single fields of encoded native messages without decoding them. The clients use it for every server, so that
 * their own cost is the same for each.
 */
public final class NativeFrame {

    /** The first byte of a ServerMessage that contains a Reply: field 2, length-delimited. */
    public static final byte REPLY = 0x12;

    /** The first byte of a ServerMessage that contains a Snapshot: field 3. */
    public static final byte SNAPSHOT = 0x1a;

    /** The first byte of a ServerMessage that contains a Diff: field 4. */
    public static final byte DIFF = 0x22;

    /** The position of the slot in a request, after the tag of the request id. */
    static final int REQUEST_SLOT = 1;

    /** The position of the body's tag in a request. */
    private static final int REQUEST_KIND = 2;

    private static final byte REGISTER = 0x1a;
    private static final byte SUBSCRIBE = 0x32;

    private NativeFrame() {}

    /** The slot of a request. */
    public static int slotOfRequest(byte[] request) {
        return request[REQUEST_SLOT];
    }

    /** The kind of a request: the tag of its body. */
    public static byte kindOf(byte[] request) {
        return request[REQUEST_KIND];
    }

    public static boolean isRegister(byte[] request) {
        return kindOf(request) == REGISTER;
    }

    public static boolean isSubscribe(byte[] request) {
        return kindOf(request) == SUBSCRIBE;
    }

    /** The position of the slot in a Reply, or 0 if the message is not a Reply. */
    public static int slotPosition(byte[] message) {
        if (message[0] != REPLY) {
            return 0;
        }
        int at = 1;
        while (message[at] < 0) {
            at++;
        }
        return at + 2;
    }

    /** The code of a Reply. */
    static int codeOf(byte[] reply) {
        int at = slotPosition(reply) + 1;
        return at < reply.length && reply[at] == 0x10 ? reply[at + 1] : 0;
    }

    /** The first index and the end index of the service reference in a register or subscribe request. */
    public static int[] serviceOf(byte[] request) {
        int at = REQUEST_KIND + 1;
        while (request[at] < 0) {
            at++;
        }
        at += 2;
        int length = request[at] & 0x7f;
        if (request[at] < 0) {
            at++;
            length |= request[at] << 7;
        }
        return new int[] {at + 1, at + 1 + length};
    }
}
