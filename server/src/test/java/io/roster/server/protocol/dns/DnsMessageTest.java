// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.dns;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** How large DNS answers are, who gets them, and which queries are refused. */
class DnsMessageTest {

    private final DnsFixture dns = new DnsFixture();

    @Test
    void otherNetworksAreRefused() {
        dns.register("orders", "10.0.0.1:80");
        byte[] answer = dns.server()
                .answer(DnsFixture.query("orders.svc.roster", Type.A).toWire(), DnsFixture.address("10.0.0.9"), true);
        assertThat(DnsFixture.read(Objects.requireNonNull(answer)).getRcode()).isEqualTo(Rcode.REFUSED);
    }

    @Test
    void messagesFromOtherNetworksAreNotParsed() {
        byte[] query = DnsFixture.query("orders.svc.roster", Type.A).toWire();
        byte[] malformed = Arrays.copyOf(query, query.length / 2);

        byte[] allowed = dns.server().answer(malformed, DnsFixture.CLIENT, true);
        byte[] other = dns.server().answer(malformed, DnsFixture.address("10.0.0.9"), true);

        assertThat(DnsFixture.read(Objects.requireNonNull(allowed)).getRcode()).isEqualTo(Rcode.FORMERR);
        assertThat(DnsFixture.read(Objects.requireNonNull(other)).getRcode()).isEqualTo(Rcode.REFUSED);
    }

    @Test
    void aLongListIsCutAndCompleteOverTcp() {
        String[] addresses = IntStream.range(0, 200)
                .mapToObj(i -> "10.0." + i / 100 + '.' + i % 100 + ":80")
                .toArray(String[]::new);
        dns.register("orders", addresses);
        Map<String, Integer> first = new HashMap<>();
        for (int i = 0; i < 2_000; i++) {
            Message answer = dns.answer("orders.svc.roster", Type.A);
            assertThat(answer.getHeader().getFlag(Flags.TC)).isTrue();
            assertThat(answer.getSection(Section.ANSWER)).hasSize(74);
            first.merge(answer.getSection(Section.ANSWER).get(0).rdataToString(), 1, Integer::sum);
        }
        assertThat(first).as("every instance is first at some time").hasSizeGreaterThan(190);
        Message whole = dns.answer(DnsFixture.query("orders.svc.roster", Type.A), false);
        assertThat(whole.getSection(Section.ANSWER)).hasSize(200);
        assertThat(whole.getHeader().getFlag(Flags.TC)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1232, 8192, 74", "8192, 1232, 74", "8192, 8192, 200"})
    void aDatagramIsAsLargeAsBothSidesAllow(int ofServer, int ofClient, int records) {
        dns.allowDatagramsOf(ofServer);
        dns.register(
                "orders",
                IntStream.range(0, 200).mapToObj(i -> "10.0.0." + i + ":80").toArray(String[]::new));
        Message query = DnsFixture.query("orders.svc.roster", Type.A);
        query.removeAllRecords(Section.ADDITIONAL);
        query.addRecord(new OPTRecord(ofClient, 0, 0), Section.ADDITIONAL);

        assertThat(dns.answer(query, true).getSection(Section.ANSWER)).hasSize(records);
    }

    @Test
    void withoutEdnsAnswersHaveAtMost512Bytes() {
        dns.register(
                "orders",
                IntStream.range(0, 60).mapToObj(i -> "10.0.0." + i + ":80").toArray(String[]::new));
        Message query = DnsFixture.query("orders.svc.roster", Type.A);
        query.removeAllRecords(Section.ADDITIONAL);
        byte[] answer = Objects.requireNonNull(dns.server().answer(query.toWire(), DnsFixture.CLIENT, true));
        assertThat(answer).hasSizeBetween(490, 512);
        assertThat(DnsFixture.read(answer).getOPT()).isNull();
    }

    @Test
    void unsupportedQueriesGetTheirCodes() {
        assertThat(dns.answer("roster", Type.AXFR).getRcode()).isEqualTo(Rcode.REFUSED);
        Message version = DnsFixture.query("roster", Type.A);
        version.removeAllRecords(Section.ADDITIONAL);
        version.addRecord(new OPTRecord(1_232, 0, 1), Section.ADDITIONAL);
        assertThat(dns.answer(version, true).getRcode()).isEqualTo(Rcode.BADVERS);
        Message notify = DnsFixture.query("roster", Type.SOA);
        notify.getHeader().setOpcode(org.xbill.DNS.Opcode.NOTIFY);
        assertThat(dns.answer(notify, true).getRcode()).isEqualTo(Rcode.NOTIMP);
        Message response = DnsFixture.query("roster", Type.SOA);
        response.getHeader().setFlag(Flags.QR);
        assertThat(dns.server().answer(response.toWire(), DnsFixture.CLIENT, true))
                .isNull();
    }

    /** Above the limit, real clients use TCP; a third party whose address was forged gets short answers or none. */
    @Test
    void oneNetworkGetsALimitedNumberOfDatagrams() {
        dns.register("orders", "10.0.0.1:80");
        dns.configure(1, false);
        int complete = 0;
        int cut = 0;
        int none = 0;
        for (int i = 0; i < 1_000; i++) {
            byte @Nullable [] answer = dns.server()
                    .answer(DnsFixture.query("orders.svc.roster", Type.A).toWire(), DnsFixture.CLIENT, true);
            if (answer == null) {
                none++;
            } else if (DnsFixture.read(answer).getHeader().getFlag(Flags.TC)) {
                cut++;
            } else {
                complete++;
            }
        }
        // AnswerLimitTest has the exact numbers: here, a slow machine may take many seconds.
        assertThat(complete).isPositive();
        assertThat(cut).isPositive();
        assertThat(none).isPositive();
        assertThat(dns.answer(DnsFixture.query("orders.svc.roster", Type.A), false)
                        .getSection(Section.ANSWER))
                .as("over TCP")
                .hasSize(1);
    }

    /** glibc announces this length. */
    @Test
    void aClientThatAccepts1200BytesGetsThem() {
        dns.register(
                "orders",
                IntStream.range(0, 60).mapToObj(i -> "10.0.0." + i + ":80").toArray(String[]::new));
        Message query = DnsFixture.query("orders.svc.roster", Type.A);
        query.removeAllRecords(Section.ADDITIONAL);
        query.addRecord(new OPTRecord(1_200, 0, 0), Section.ADDITIONAL);

        assertThat(dns.answer(query, true).getSection(Section.ANSWER)).hasSize(60);
    }
}
