// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.dns;

import java.io.IOException;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;

/**
 * A query with one question.
 *
 * @param header the header as it arrived
 * @param name what is asked for, in the spelling of the client
 * @param type the type of the records
 * @param dclass the class of the records; this server has only IN
 * @param edns the version of EDNS that the client uses (RFC 6891), or -1
 * @param datagramBytes the longest answer that the client accepts in a datagram
 */
record DnsQuery(Header header, Name name, int type, int dclass, int edns, int datagramBytes) {

    /** Without EDNS, answers in a datagram have at most this length (RFC 1035). */
    static final int SHORT_BYTES = 512;

    /** A message that is not answered with records. */
    static final class Refusal extends Exception {

        private static final long serialVersionUID = 1;

        private final int rcode;

        Refusal(int rcode) {
            super(Rcode.string(rcode), null, false, false);
            this.rcode = rcode;
        }

        /** The code of the answer. */
        int rcode() {
            return rcode;
        }
    }

    /**
     * Reads a message.
     *
     * @throws Refusal if it is malformed or no query
     */
    static DnsQuery read(byte[] message) throws Refusal {
        Message query;
        try {
            query = new Message(message);
        } catch (IOException | RuntimeException malformed) {
            throw new Refusal(Rcode.FORMERR);
        }
        Header header = query.getHeader();
        if (header.getOpcode() != Opcode.QUERY) {
            throw new Refusal(Rcode.NOTIMP);
        }
        Record question = query.getQuestion();
        if (question == null || header.getCount(Section.QUESTION) != 1 || header.getFlag(Flags.TC)) {
            throw new Refusal(Rcode.FORMERR);
        }
        OPTRecord options = null;
        for (Record additional : query.getSection(Section.ADDITIONAL)) {
            if (additional instanceof OPTRecord found) {
                if (options != null) {
                    throw new Refusal(Rcode.FORMERR);
                }
                options = found;
            }
        }
        int datagramBytes = options == null ? SHORT_BYTES : Math.max(SHORT_BYTES, options.getPayloadSize());
        return new DnsQuery(
                header,
                question.getName(),
                question.getType(),
                question.getDClass(),
                options == null ? -1 : options.getVersion(),
                datagramBytes);
    }
}
