// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.zip.GZIPInputStream;

/**
 * The latest whole list or delta of a Eureka server, as the numbers of its {@link SpringInstance}s. A response is parsed
 * only if it differs from the one before, so that one thread can play thousands of clients. Used by one thread.
 */
final class EurekaList {

    private static final JsonFactory JSON = new JsonFactory();
    private static final int STATUS_BYTES = 3;
    private static final byte GZIP_FIRST_BYTE = 0x1f;

    private final BitSet present = new BitSet();
    private final BitSet deleted = new BitSet();
    private byte[] reply = new byte[STATUS_BYTES];
    private String hash = "";

    /**
     * Applies a response to the instances that a client knows.
     *
     * @return whether they fit the server's hash afterwards
     */
    boolean apply(byte[] next, BitSet known) {
        if (!Arrays.equals(reply, next)) {
            reply = next;
            parse();
        }
        known.andNot(deleted);
        known.or(present);
        return hash.equals(known.isEmpty() ? "" : "UP_" + known.cardinality() + '_');
    }

    /** The size of the latest body, as it was sent. */
    int bytes() {
        return reply.length - STATUS_BYTES;
    }

    private void parse() {
        present.clear();
        deleted.clear();
        InputStream body = new ByteArrayInputStream(reply, STATUS_BYTES, bytes());
        try (JsonParser json =
                JSON.createParser(reply[STATUS_BYTES] == GZIP_FIRST_BYTE ? new GZIPInputStream(body) : body)) {
            int number = 0;
            while (json.nextToken() != null) {
                String field = json.hasToken(JsonToken.FIELD_NAME) ? json.currentName() : "";
                switch (field) {
                    case "apps__hashcode" -> hash = json.nextTextValue();
                    case "instanceId" -> number = SpringInstance.numberOf(json.nextTextValue());
                    case "actionType" -> {
                        boolean isDeleted = "DELETED".equals(json.nextTextValue());
                        deleted.set(number, isDeleted);
                        present.set(number, !isDeleted);
                    }
                    default -> {}
                }
            }
        } catch (IOException damaged) {
            throw new UncheckedIOException(damaged);
        }
    }
}
