// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.IpNetwork;
import io.roster.server.core.model.ServiceName;
import io.roster.server.fixture.Mutations;
import io.roster.server.fixture.TestNode;
import io.roster.server.property.Property;
import io.roster.server.security.AccessControl;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Sends random, damaged and looping messages, and names of all kinds. */
class DnsFuzzTest {

    private static final InetAddress CLIENT = Objects.requireNonNull(IpNetwork.literal("127.0.0.1"));

    /** The name refers to itself. */
    private static final byte[] LOOP = {0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, (byte) 0xc0, 12, 0, 1, 0, 1};

    private static final List<byte[]> MESSAGES = List.of(
            LOOP,
            query("_orders._tcp.east.shop.svc.roster.", Type.SRV),
            query("10-0-0-1.addr.roster.", Type.A),
            query("1.0.0.10.in-addr.arpa.", Type.PTR),
            query("a--3ab.group.nacos.", Type.TXT));

    /** Those of names of services. */
    private static final String CHARACTERS = "aB3-_.:/@ é世";

    private final TestNode node = TestNode.withOneLoop();
    private final DnsServer server = new DnsServer(
            node.registry(),
            node.node().propagation(),
            AccessControl.off(),
            new DnsSettings(
                    "roster",
                    5,
                    List.of(Objects.requireNonNull(IpNetwork.parse("127.0.0.1"))),
                    namespace -> true,
                    true,
                    0,
                    1_232),
            CLIENT,
            new LongAdder());

    private static byte[] query(String name, int type) {
        Message query = Message.newQuery(Record.newRecord(Name.fromConstantString(name), type, DClass.IN));
        query.addRecord(new OPTRecord(1_232, 0, 0), Section.ADDITIONAL);
        return query.toWire();
    }

    @Test
    void eachMessageGetsOneShortAnswerOrNone() {
        Property.check(2_000, values -> {
            byte[] message = Mutations.of(values, MESSAGES);
            byte[] bytes = server.answer(message, CLIENT, true);
            if (bytes != null) {
                assertThat(bytes.length).isLessThanOrEqualTo(1_232);
                Message answer = new Message(bytes);
                assertThat(answer.getHeader().getFlag(Flags.QR)).isTrue();
                assertThat(bytes).startsWith(message[0], message[1]);
                values.count("read", answer.getRcode() != Rcode.FORMERR, 10);
            }
        });
    }

    @Test
    void eachNameOfAServiceIsFound() {
        Property.check(1_000, values -> {
            String name = values.text(CHARACTERS, 1, 30);
            String group = values.text(CHARACTERS, 1, 30);
            ServiceName service = new ServiceName("Shop", group, name);
            ServiceIndex index = new ServiceIndex(namespace -> true, AccessControl.off());
            index.onListed(service);
            DnsZones zones = new DnsZones("roster", index, CLIENT);
            String text = zones.nameOf(service);
            values.count("short enough", text != null, 10);
            if (text != null) {
                assertThat(text).isEqualTo(text.toLowerCase(Locale.ROOT)).matches("[a-z0-9_.-]+");
                Name whole = Name.fromConstantString(text);
                assertThat(zones.find(whole, Objects.requireNonNull(zones.zoneOf(whole))))
                        .isEqualTo(new DnsNode.Service(service, false));
            }
        });
    }
}
