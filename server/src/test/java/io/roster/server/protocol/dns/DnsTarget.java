// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fuzz.FuzzTarget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Each query gets a response that dnsjava can read, that fits its datagram, and that repeats its ID and question. */
public final class DnsTarget implements FuzzTarget {

    private static final int HEADER_BYTES = 12;

    private final DnsFixture dns = new DnsFixture();

    public DnsTarget() {
        dns.configure(0, true);
        dns.register("orders", "10.0.0.1:80", "10.0.0.2:81");
        dns.register(
                "many",
                IntStream.range(1, 100).mapToObj(i -> "10.0.1." + i + ":80").toArray(String[]::new));
    }

    @Override
    public List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        for (String name : List.of(
                "orders.svc.roster.",
                "many.default_group.public.svc.roster.",
                "_orders._tcp.svc.roster.",
                "a--3ab.svc.roster.",
                "10-0-0-1.addr.roster.",
                "ns.roster.",
                "roster.",
                "orders.default_group.nacos.",
                "1.0.0.10.in-addr.arpa.",
                "1.0.".repeat(16) + "ip6.arpa.")) {
            for (int type : List.of(Type.A, Type.SRV, Type.TXT, Type.PTR, Type.SOA)) {
                Message query = new Message(1);
                query.addRecord(Record.newRecord(Name.fromConstantString(name), type, DClass.IN), Section.QUESTION);
                if (type == Type.SRV) {
                    query.addRecord(new OPTRecord(4_096, 0, 0), Section.ADDITIONAL);
                }
                seeds.add(query.toWire());
            }
        }
        return seeds;
    }

    @Override
    public List<String> packages() {
        return List.of(getClass().getPackageName(), Message.class.getPackageName());
    }

    @Override
    public void check(byte[] input) throws IOException {
        for (boolean isDatagram : List.of(true, false)) {
            byte[] bytes = dns.server().answer(input, DnsFixture.CLIENT, isDatagram);
            boolean isQuery = input.length >= HEADER_BYTES && input[2] >= 0;
            assertThat(bytes != null).isEqualTo(isQuery);
            if (bytes != null) {
                checkResponse(input, bytes, isDatagram);
            }
        }
    }

    private static void checkResponse(byte[] input, byte[] bytes, boolean isDatagram) throws IOException {
        Message response = new Message(bytes);
        assertThat(bytes).startsWith(input[0], input[1]);
        assertThat(response.getHeader().getFlag(Flags.QR)).isTrue();
        if (response.getRcode() != Rcode.FORMERR && response.getRcode() != Rcode.NOTIMP) {
            Message query = new Message(input);
            assertThat(response.getQuestion()).isEqualTo(query.getQuestion());
            int ofDatagram = query.getOPT() == null ? DnsQuery.SHORT_BYTES : 1_232;
            assertThat(bytes).hasSizeLessThanOrEqualTo(isDatagram ? ofDatagram : 65_535);
        }
    }
}
