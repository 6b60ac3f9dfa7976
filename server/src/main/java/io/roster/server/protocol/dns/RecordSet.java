// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.dns;

import com.google.common.primitives.Bytes;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;

/**
 * The encoded records of one type that a service has. Each answer begins with another record, because many clients use the
 * first one: an instance is first as often as its weight says. Immutable.
 */
final class RecordSet {

    static final RecordSet EMPTY = new RecordSet(List.of());

    /** An owner name that stands for the name in the question: a reference to its place in the message. */
    private static final byte[] SAME_NAME = {(byte) 0xc0, 0x0c};

    private static final byte[] NOTHING = {};

    /**
     * A record.
     *
     * @param weight the weight of its instances; more than 0
     * @param record has the name of the root, which stands for the name in the question
     * @param additional another record that the client will need, or null
     */
    record Entry(double weight, Record record, @Nullable Record additional) {

        Entry(double weight, Record record) {
            this(weight, record, null);
        }
    }

    private final byte[][] records;
    private final byte[][] additional;

    /** The sum of the weights until each record. */
    private final double[] weights;

    /** How many records a complete answer has. */
    private final int count;

    RecordSet(List<Entry> entries) {
        this(entries, entries.size());
    }

    private RecordSet(List<Entry> entries, int count) {
        this.count = count;
        records = new byte[entries.size()][];
        additional = new byte[records.length][];
        weights = new double[records.length];
        double sum = 0;
        Set<Record> seen = new HashSet<>();
        for (int i = 0; i < weights.length; i++) {
            Entry entry = entries.get(i);
            sum += entry.weight();
            weights[i] = sum;
            records[i] = encode(entry.record());
            additional[i] = entry.additional() == null || !seen.add(entry.additional())
                    ? NOTHING
                    : entry.additional().toWireCanonical();
        }
    }

    /** Each answer has only the record that is first. */
    static RecordSet oneOf(List<Entry> entries) {
        return new RecordSet(entries, Math.min(1, entries.size()));
    }

    boolean isEmpty() {
        return records.length == 0;
    }

    /** Adds as many records as fit. */
    void writeTo(AnswerWriter answer) {
        int first = first();
        int added = 0;
        while (added < count && answer.add(Section.ANSWER, records[(first + added) % records.length])) {
            added++;
        }
        if (added < count) {
            answer.truncated();
            return;
        }
        for (int i = 0; i < added; i++) {
            byte[] next = additional[(first + i) % records.length];
            if (next.length > 0 && !answer.add(Section.ADDITIONAL, next)) {
                return;
            }
        }
    }

    private int first() {
        if (records.length <= 1) {
            return 0;
        }
        double chosen = ThreadLocalRandom.current().nextDouble() * weights[weights.length - 1];
        int at = Arrays.binarySearch(weights, chosen);
        return Math.min(weights.length - 1, at < 0 ? -at - 1 : at + 1);
    }

    /** The record with a pointer to the name of the question in place of its own name, which is the root. */
    private static byte[] encode(Record record) {
        byte[] whole = record.toWireCanonical();
        return Bytes.concat(SAME_NAME, Arrays.copyOfRange(whole, 1, whole.length));
    }
}
