// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.peer;

import java.util.Arrays;

/** The kinds of an etcd client's requests. An encoded request consists of one byte for its kind and a message. */
enum EtcdRequest {
    /** Opens the client's lease. The message is a LeaseGrantRequest. */
    GRANT('G'),
    /** Registers an instance. The message is a PutRequest without a lease. */
    PUT('P'),
    /** Writes a key that stays. The message is a PutRequest. */
    KEEP('K'),
    /** Deregisters an instance. The message is a DeleteRangeRequest. */
    DELETE('D'),
    /** Queries a list. The message is a RangeRequest. */
    RANGE('R'),
    /** Queries a list and watches its changes. The message is a RangeRequest. */
    WATCH('W');

    private static final EtcdRequest[] ALL = values();

    private final byte kind;

    EtcdRequest(char kind) {
        this.kind = (byte) kind;
    }

    byte[] encode(EtcdMessage message) {
        byte[] encoded = message.toByteArray();
        byte[] request = new byte[1 + encoded.length];
        request[0] = kind;
        System.arraycopy(encoded, 0, request, 1, encoded.length);
        return request;
    }

    static EtcdRequest of(byte[] request) {
        for (EtcdRequest each : ALL) {
            if (each.kind == request[0]) {
                return each;
            }
        }
        throw new IllegalArgumentException("request: kind " + request[0] + " (expected: a request to etcd)");
    }

    static byte[] messageOf(byte[] request) {
        return Arrays.copyOfRange(request, 1, request.length);
    }
}
