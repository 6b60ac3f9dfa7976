// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.command.DurableCommand.ConfigureService;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.fixture.InstanceText;
import io.roster.server.outcome.Ack;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Which names and records the services of a registry have in DNS. */
class DnsServerTest {

    private final DnsFixture dns = new DnsFixture();

    @Test
    void anAddressInBracketsOrWithAZoneIsNoHostName() {
        dns.register("orders", "[2001:db8::1]:80", "2001:db8::2%if9:80");
        assertThat(dns.records("orders.svc.roster", Type.AAAA))
                .containsExactlyInAnyOrder("2001:db8:0:0:0:0:0:1", "2001:db8:0:0:0:0:0:2");
    }

    @Test
    void aServiceHasTheAddressesOfItsInstances() {
        dns.register("orders", "10.0.0.1:80", "10.0.0.1:81", "10.0.0.2:80", "2001:db8::1:80");
        Message answer = dns.answer("Orders.svc.ROSTER", Type.A);
        assertThat(DnsFixture.data(answer, Section.ANSWER)).containsExactly("10.0.0.1", "10.0.0.2");
        assertThat(answer.getSection(Section.ANSWER)).allSatisfy(record -> {
            assertThat(record.getName()).hasToString("Orders.svc.ROSTER.");
            assertThat(record.getTTL()).isEqualTo(5);
        });
        assertThat(answer.getHeader().getFlag(Flags.AA)).isTrue();
        assertThat(answer.getHeader().getFlag(Flags.RA)).isFalse();
        assertThat(dns.records("orders.svc.roster", Type.AAAA)).containsExactly("2001:db8:0:0:0:0:0:1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "com.example.Orders.east.shop.svc.roster",
                "com--2eexample--2eorders.east.shop.svc.roster",
                "_com.example.orders._tcp.east.shop.svc.roster"
            })
    void aNameHasTheServiceItsGroupAndItsNamespace(String name) {
        dns.register(new ServiceName("shop", "east", "com.example.Orders"), InstanceText.at("10.0.0.1:80"));
        assertThat(dns.records(name, Type.A)).containsExactly("10.0.0.1");
    }

    @ParameterizedTest
    @CsvSource({
        "orders.default_group.public.svc.roster, 10.0.0.1",
        "orders.default_group.svc.roster, 10.0.0.1",
        "orders.svc.roster, 10.0.0.1",
        "_orders._tcp.svc.roster, 10.0.0.1",
        "_orders._tcp.default_group.svc.roster, 10.0.0.1",
        "orders.default_group.nacos, 10.0.0.1",
        "orders.east.svc.roster, 10.0.0.2",
        "orders.east.nacos, 10.0.0.2",
        "10-0-0-7.addr.roster, 10.0.0.7",
        "ns.roster, 10.9.9.9"
    })
    void shortNamesMeanTheDefaults(String name, String address) {
        dns.register("orders", "10.0.0.1:80");
        dns.register(new ServiceName("public", "east", "orders"), InstanceText.at("10.0.0.2:80"));
        assertThat(dns.records(name, Type.A)).containsExactly(address);
    }

    @Test
    void serviceRecordsHavePortsWeightsAndAdditionalAddresses() {
        Instance heavy = InstanceText.at("10.0.0.1:80").withWeight(2.5);
        dns.register(InstanceText.service("orders"), heavy, InstanceText.at("::1:81"));
        Message answer = dns.answer("_orders._tcp.svc.roster", Type.SRV);
        assertThat(DnsFixture.data(answer, Section.ANSWER))
                .containsExactly("0 20480 81 0-0-0-0-0-0-0-1.addr.roster.", "0 51200 80 10-0-0-1.addr.roster.");
        assertThat(DnsFixture.data(answer, Section.ADDITIONAL)).containsExactly("0:0:0:0:0:0:0:1", "10.0.0.1");
        assertThat(dns.records("0-0-0-0-0-0-0-1.addr.roster", Type.AAAA)).containsExactly("0:0:0:0:0:0:0:1");
    }

    @Test
    void onlyInstancesThatGetRequestsAreListed() {
        dns.register(
                InstanceText.service("orders"),
                InstanceText.at("10.0.0.1:80"),
                InstanceText.at("10.0.0.2:80").withHealthy(false),
                InstanceText.at("10.0.0.3:80").withEnabled(false),
                InstanceText.at("10.0.0.4:80").withWeight(0));
        assertThat(dns.records("orders.svc.roster", Type.A)).containsExactly("10.0.0.1");
    }

    /** If too few are healthy, they would be overloaded. */
    @Test
    void theProtectionThresholdApplies() {
        dns.register(
                InstanceText.service("orders"),
                InstanceText.at("10.0.0.1:80"),
                InstanceText.at("10.0.0.2:80").withHealthy(false));
        dns.node().commands().write(new ConfigureService(InstanceText.service("orders"), 0.6, null), Ack.ignored());
        dns.node().settle();
        assertThat(dns.records("orders.svc.roster", Type.A)).containsExactly("10.0.0.1", "10.0.0.2");
    }

    @Test
    void anAnswerFollowsEachChange() {
        dns.register("orders", "10.0.0.1:80");
        assertThat(dns.records("orders.svc.roster", Type.A)).containsExactly("10.0.0.1");
        dns.register("orders", "10.0.0.2:80");
        assertThat(dns.records("orders.svc.roster", Type.A)).containsExactly("10.0.0.1", "10.0.0.2");
        dns.provider().leaves();
        dns.node().settle();
        assertThat(dns.answer("orders.svc.roster", Type.A).getRcode()).isEqualTo(Rcode.NXDOMAIN);
    }

    /** Resolvers remember a name that does not exist, and some do not ask for names below it. */
    @ParameterizedTest
    @CsvSource({
        "roster, 0",
        "svc.roster, 0",
        "shop.svc.roster, 0",
        "east.shop.svc.roster, 0",
        "orders.east.shop.svc.roster, 0",
        "_tcp.east.shop.svc.roster, 0",
        "nacos, 0",
        "0.10.in-addr.arpa, 0",
        "com.orders.east.shop.svc.roster, 3",
        "west.shop.svc.roster, 3",
        "orders.svc.roster, 3",
        "orders.west.nacos, 3",
        "nothing.roster, 3",
        "10-0-0.addr.roster, 3",
        "www.example.com, 5",
        "., 5"
    })
    void namesWithoutAddressesExistIfThereIsANameBelow(String name, int code) {
        dns.register(new ServiceName("shop", "east", "example.orders"), InstanceText.at("10.0.0.1:80"));
        Message answer = dns.answer(name.equals(".") ? "" : name, Type.A);
        assertThat(answer.getRcode()).isEqualTo(code);
        assertThat(answer.getSection(Section.ANSWER)).isEmpty();
        assertThat(answer.getSection(Section.AUTHORITY)).hasSize(code == Rcode.REFUSED ? 0 : 1);
    }

    @Test
    void servicesOfHiddenNamespacesDoNotExist() {
        ServiceName hidden = new ServiceName("secret", "DEFAULT_GROUP", "orders");
        dns.register(hidden, InstanceText.at("10.0.0.1:80"));
        assertThat(dns.answer("orders.default_group.secret.svc.roster", Type.A).getRcode())
                .isEqualTo(Rcode.NXDOMAIN);
        assertThat(dns.server().describe(hidden).text()).isEqualTo("its namespace is hidden from DNS");
    }

    @Test
    void heavyInstancesAreFirstMoreOften() {
        dns.register(
                InstanceText.service("orders"),
                InstanceText.at("10.0.0.1:80").withWeight(9),
                InstanceText.at("10.0.0.2:80"));
        int heavy = 0;
        for (int i = 0; i < 10_000; i++) {
            String first = dns.answer("orders.svc.roster", Type.A)
                    .getSection(Section.ANSWER)
                    .get(0)
                    .rdataToString();
            heavy += first.equals("10.0.0.1") ? 1 : 0;
        }
        assertThat(heavy).isBetween(8_700, 9_300);
    }

    @Test
    void metadataIsShownOnlyIfItIsSetSo() {
        dns.register(
                InstanceText.service("orders"),
                InstanceText.at("10.0.0.1:80", Map.of("größe", "\\1", "long", "x".repeat(300))));
        assertThat(dns.records("orders.svc.roster", Type.TXT)).isEmpty();
        dns.configure(0, true);
        dns.register("orders", "10.0.0.2:80");
        assertThat(dns.records("orders.svc.roster", Type.TXT))
                .containsExactly("address=10.0.0.1:80 gr\\195\\182\\195\\159e=\\\\1", "address=10.0.0.2:80");
    }

    @Test
    void anAddressThatIsNoHostNameLeavesTheOthersAlone() {
        dns.configure(0, true);
        dns.register("orders", "a\\999:80", "ü".repeat(128) + ":80", "10.0.0.2:80");
        assertThat(dns.records("orders.svc.roster", Type.TXT))
                .containsExactlyInAnyOrder("address=10.0.0.2:80", "address=a\\\\999:80");
    }

    @Test
    void metadataThatAreTooLongForDnsAreCut() {
        dns.configure(0, true);
        Map<String, String> metadata = new TreeMap<>();
        for (int i = 0; i < 300; i++) {
            metadata.put("key" + i, "x".repeat(240));
        }
        dns.register(InstanceText.service("orders"), InstanceText.at("10.0.0.1:80", metadata));
        Message overTcp = dns.answer(DnsFixture.query("orders.svc.roster", Type.TXT), false);
        assertThat(DnsFixture.data(overTcp, Section.ANSWER))
                .singleElement()
                .satisfies(texts -> assertThat(texts).startsWith("address=10.0.0.1:80 key"));
    }

    @Test
    void aHostNameIsAnAlias() {
        dns.register(
                InstanceText.service("orders"),
                new Instance(new InstanceKey("db.example.com", 80, "DEFAULT"), 1, true, true, Map.of()));
        assertThat(dns.records("orders.svc.roster", Type.A)).containsExactly("db.example.com.");
        assertThat(dns.records("orders.svc.roster", Type.SRV))
                .as("an alias has no other records")
                .containsExactly("db.example.com.");
        assertThat(dns.records("_orders._tcp.svc.roster", Type.SRV)).containsExactly("0 51200 80 db.example.com.");
    }

    @Test
    void addressesHaveNames() {
        assertThat(dns.records("1.0.0.10.in-addr.arpa", Type.PTR)).containsExactly("10-0-0-1.addr.roster.");
        String ipv6 = "1.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.8.b.d.0.1.0.0.2.ip6.arpa";
        assertThat(dns.records(ipv6, Type.PTR)).containsExactly("2001-db8-0-0-0-0-0-1.addr.roster.");
    }

    @Test
    void aZoneHasItsRecords() {
        assertThat(dns.records("roster", Type.NS)).containsExactly("ns.roster.");
        String before = dns.records("roster", Type.SOA).get(0);
        assertThat(before).startsWith("ns.roster. hostmaster.roster. ").endsWith(" 5");
        dns.register("orders", "10.0.0.1:80");
        assertThat(dns.records("roster", Type.SOA))
                .as("the serial number grows")
                .doesNotContain(before);
        assertThat(dns.records("roster", Type.ANY)).containsExactly("\"RFC8482\" \"\"");
    }

    @ParameterizedTest
    @ValueSource(longs = {40, -40})
    void theSerialNumberGrowsWithEachChangeAfterAJumpOfTheClock(long days) {
        long before = serial();
        dns.node().loops().setWallClock(TimeUnit.DAYS.toMillis(days));
        dns.node().advance(3_000);
        dns.configure(0, false);

        dns.register("orders", "10.0.0.1:80");

        assertThat(serial()).isBetween(before + 1, before + 10);
    }

    private long serial() {
        return ((SOARecord) dns.answer("roster", Type.SOA)
                        .getSection(Section.ANSWER)
                        .get(0))
                .getSerial();
    }

    @Test
    void servicesAreDescribedByTheirNames() {
        assertThat(dns.server()
                        .describe(new ServiceName("public", "DEFAULT_GROUP", "providers:com.x.Orders:1.0:"))
                        .text())
                .isEqualTo("the DNS name of its service is"
                        + " providers--3acom.x.orders--3a1.0--3a.default_group.public.svc.roster.");
        assertThat(dns.server().describe(InstanceText.service("x".repeat(64))).text())
                .isEqualTo("the name of its service is too long for DNS");
    }

    @Test
    void anAddressWithSeveralPortsIsAddedOnce() {
        dns.register("orders", "10.0.0.1:80", "10.0.0.1:81");

        assertThat(DnsFixture.data(dns.answer("_orders._tcp.svc.roster", Type.SRV), Section.ADDITIONAL))
                .containsExactly("10.0.0.1");
    }

    /** Resolvers would remember that the name does not exist. */
    @Test
    void aServiceThatMayOnlyBeLateIsAFailure() {
        dns.node().registry().lists().states().watchCluster(() -> false, () -> true);
        dns.register("orders", "10.0.0.1:80");

        assertThat(dns.answer("bills.svc.roster", Type.A).getRcode()).isEqualTo(Rcode.SERVFAIL);
        assertThat(dns.records("orders.svc.roster", Type.A)).containsExactly("10.0.0.1");
    }

    /** HAProxy divides by 256 and rounds up. */
    @ParameterizedTest
    @CsvSource({"1, 0.05, 2560", "0.004, 0.001, 12800", "10000, 5000, 25600", "10000, 0.001, 1"})
    void weightsAreRelativeToTheLargestOne(double large, double small, int expected) {
        dns.register(
                InstanceText.service("orders"),
                InstanceText.at("10.0.0.1:80").withWeight(large),
                InstanceText.at("10.0.0.2:80").withWeight(small));

        assertThat(dns.records("_orders._tcp.svc.roster", Type.SRV))
                .containsExactlyInAnyOrder(
                        "0 51200 80 10-0-0-1.addr.roster.", "0 " + expected + " 80 10-0-0-2.addr.roster.");
    }

    @Test
    void anAddressInTwoClustersIsOneRecordWithBothWeights() {
        dns.register("orders", "10.0.0.1:80/a", "10.0.0.1:80/b", "10.0.0.2:80");

        assertThat(dns.records("_orders._tcp.svc.roster", Type.SRV))
                .containsExactly("0 25600 80 10-0-0-2.addr.roster.", "0 51200 80 10-0-0-1.addr.roster.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.9:0", "fe80::1%eth0:80", "10.0.0.9:8080:80", "*.example.com:80", "a..b:80"})
    void anInstanceThatCannotBeCalledHasNoServiceRecord(String address) {
        dns.register("orders", address, "10.0.0.1:80");

        assertThat(dns.records("_orders._tcp.svc.roster", Type.SRV))
                .singleElement()
                .asString()
                .endsWith(" 80 10-0-0-1.addr.roster.");
    }

    @Test
    void anAddressRecordNeedsNoPort() {
        dns.register("orders", "10.0.0.9:0", "db.example.com:80");

        assertThat(dns.records("orders.svc.roster", Type.A)).containsExactly("10.0.0.9");
    }

    @Test
    void anAliasNamesEachHostAsOftenAsItsWeightSays() {
        dns.register(
                InstanceText.service("orders"),
                InstanceText.at("a.example.com:80"),
                InstanceText.at("b.example.com:80").withWeight(3),
                InstanceText.at("10.0.0.1:80").withHealthy(false));

        assertThat(Stream.generate(() -> dns.records("orders.svc.roster", Type.A))
                        .limit(2_000))
                .allMatch(records -> records.size() == 1)
                .filteredOn(records -> records.contains("b.example.com."))
                .hasSizeBetween(1_350, 1_650);
        assertThat(dns.records("orders.svc.roster", Type.CNAME)).hasSize(1);
    }
}
