// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.wire;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Reads single fields of encoded Nacos gRPC messages without decoding them. */
public final class NacosFrame {

    private static final byte[] DONE = "\"resultCode\":200".getBytes(StandardCharsets.UTF_8);
    private static final byte[] REQUEST_ID = "\"requestId\":\"".getBytes(StandardCharsets.UTF_8);

    private static final byte[] SERVICE_NAME = "\"serviceName\":\"".getBytes(StandardCharsets.UTF_8);

    private static final byte[] NAME = "\"name\":\"".getBytes(StandardCharsets.UTF_8);
    private static final byte[] IP = "\"ip\":".getBytes(StandardCharsets.UTF_8);
    private static final byte[] DATA_ID = "\"dataId\"".getBytes(StandardCharsets.UTF_8);

    private static final byte[] NOTIFY = "NotifySubscriberRequest".getBytes(StandardCharsets.UTF_8);

    /** The type stands in this many bytes at the start of a message. */
    private static final int HEAD_BYTES = 160;

    /**
     * The position of the type's length in requests of the harness. The metadata is the first field and the type its
     * first field; each has a tag and a length of one byte.
     */
    private static final int TYPE_LENGTH = 3;

    private NacosFrame() {}

    /** The kind of a request of the harness: a hash of its type. */
    public static int kindOf(byte[] request) {
        int hash = 1;
        for (int at = TYPE_LENGTH + 1; at <= TYPE_LENGTH + request[TYPE_LENGTH]; at++) {
            hash = 31 * hash + request[at];
        }
        return hash;
    }

    /** The first index and the end index of the service name in a request. */
    public static int[] serviceOf(byte[] request) {
        int start = indexOf(request, SERVICE_NAME, request.length) + SERVICE_NAME.length;
        int end = start;
        while (end < request.length && request[end] != '"') {
            end++;
        }
        return new int[] {start, end};
    }

    /** Whether a message has the given type. */
    static boolean is(byte[] message, byte[] type) {
        return indexOf(message, type, HEAD_BYTES) >= 0;
    }

    /** Whether a list came on the stream, and not in the reply to a subscription. */
    public static boolean isPushed(byte[] list) {
        return is(Gzip.head(list), NOTIFY);
    }

    static boolean isSuccess(byte[] reply) {
        return contains(reply, DONE);
    }

    /** The request id of a push that needs a response, or empty if it needs none. */
    static String requestId(byte[] push) {
        return string(push, REQUEST_ID);
    }

    /** The service of a list with at least so many instances; null for a shorter list or another message. */
    public static @Nullable String serviceWithAtLeast(int instances, byte[] push) {
        byte[] list = Gzip.unpack(push);
        int count = 0;
        for (int at = indexOf(list, IP, list.length); at >= 0; at = indexOf(list, IP, at + 1, list.length)) {
            count++;
        }
        String name = string(list, NAME);
        return count < instances ? null : name.substring(name.lastIndexOf('@') + 1);
    }

    /** Whether the reply to a listener reports no change. */
    public static boolean namesNoConfiguration(byte[] reply) {
        return !contains(Gzip.unpack(reply), DATA_ID);
    }

    /** The string that follows a key, or empty. */
    private static String string(byte[] push, byte[] key) {
        int at = indexOf(push, key, push.length);
        if (at < 0) {
            return "";
        }
        int start = at + key.length;
        int end = start;
        while (end < push.length && push[end] != '"') {
            end++;
        }
        return new String(push, start, end - start, StandardCharsets.UTF_8);
    }

    /** Whether a message contains these bytes. */
    public static boolean contains(byte[] message, byte[] wanted) {
        return indexOf(message, wanted, message.length) >= 0;
    }

    private static int indexOf(byte[] message, byte[] wanted, int limit) {
        return indexOf(message, wanted, 0, limit);
    }

    private static int indexOf(byte[] message, byte[] wanted, int from, int limit) {
        int last = Math.min(message.length, limit) - wanted.length;
        for (int at = from; at <= last; at++) {
            int matched = 0;
            while (matched < wanted.length && message[at + matched] == wanted[matched]) {
                matched++;
            }
            if (matched == wanted.length) {
                return at;
            }
        }
        return -1;
    }
}
