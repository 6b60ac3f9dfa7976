// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.outcome.RegistryException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The text form of health checks, and the checkers of Nacos. */
class HealthCheckTest {

    private static HealthCheck parse(String text) {
        return HealthCheck.parse("roster.check", text);
    }

    @Test
    void aCheckHasDefaults() {
        HealthCheck check = parse("http:/healthz;interval=5s;fall=3;rise=2");
        assertThat(check.type()).isEqualTo(HealthCheck.Type.HTTP);
        assertThat(check.target()).isEqualTo("/healthz");
        assertThat(check.intervalMs()).isEqualTo(5_000);
        assertThat(check.timeoutMs()).isEqualTo(1_000);
        assertThat(check.http().method()).isEqualTo("GET");
        assertThat(IntStream.of(200, 299)).allMatch(check.http()::accepts);
        assertThat(IntStream.of(199, 301, 500)).noneMatch(check.http()::accepts);
        assertThat(check).isEqualTo(parse("http:/healthz"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "none",
                "tcp",
                "tcp;port=9000;timeout=200ms;interval=1000ms",
                "http:/",
                "https:/ok?deep=true;method=HEAD;status=200-299,404;header=Accept:text/plain;fall=3/5",
                "grpc",
                "grpc;header=Host:shop.test",
                "grpcs:orders;header=host:[::1]:8443",
                "grpc:orders.v1.Orders;rise=1",
                "grpcs:orders;interval=3600000ms",
                "http:/a\\;b;header=Accept:text/html\\;q=0.9",
                "grpc:a\\\\b"
            })
    void theTextOfACheckIsReadAgainAsTheSameCheck(String text) {
        assertThat(parse(text)).hasToString(text).isEqualTo(parse(parse(text).toString()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''|none, tcp, http:/path",
                "mysql:select 1|none, tcp, http:/path",
                "tcp:80|a port is set with ;port=80",
                "http:healthz|a path that begins with /",
                "http:/a b|a path that begins with /",
                "http:/;interval=0s|1000ms to 3600s",
                "http:/;interval=2h|1000ms to 3600s",
                "http:/;interval=61m|1000ms to 3600s",
                "http:/;interval=99999999999s|1000ms to 3600s",
                "tcp;timeout=1ms|10ms to 10s",
                "tcp;timeout=9s|a timeout of at most the interval",
                "tcp;fall=0|1 to 30",
                "tcp;fall=4/3|1 to 30",
                "tcp;rise=31|1 to 30",
                "tcp;port=65536|1 to 65535",
                "tcp;port=-1|1 to 65535",
                "tcp;method=HEAD|method only with http",
                "tcp;header=Host:shop.test|header only with http",
                "grpc;header=Accept:all|only Host:name",
                "grpc;header=Host:shop.test;header=Accept:all|only Host:name",
                "grpcs;header=Host:user@shop.test|only Host:name",
                "grpcs;header=Host:[:]|only Host:name",
                "grpcs;header=Host:|only Host:name",
                "http:/;method=POST|GET or HEAD",
                "http:/;status=700|status codes from 100 to 599",
                "http:/;status=404-200|the lower status",
                "http:/;header=Accept|Name:value",
                "http:/;header=A b:c|Name:value",
                "http:/;retries=3|interval, timeout, fall",
                "http:/;interval|name=value"
            })
    void anInvalidCheckIsRefusedWithWhatWasExpected(String text, String expected) {
        assertThatThrownBy(() -> parse(text))
                .isInstanceOf(RegistryException.class)
                .hasMessageStartingWith("roster.check: ")
                .hasMessageContaining(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"http:/a\r\nHost: b", "http:/;header=A:b\r\nC: d", "http:/;header=A:b\nC", "grpc:a\0b"})
    void noCheckCanAddLinesToARequest(String text) {
        assertThatThrownBy(() -> parse(text)).isInstanceOf(RegistryException.class);
    }

    @Test
    void aNacosCheckerNeedsThreeEqualResults() {
        HealthCheck check =
                nacos(Map.of("type", "HTTP", "path", "/ok", "headers", "A:b|C:d", "expectedResponseCode", "204"));
        assertThat(check.target()).isEqualTo("/ok");
        assertThat(check.http().headers()).isEqualTo(Map.of("A", "b", "C", "d"));
        assertThat(check.http().accepts(204)).isTrue();
        assertThat(check.http().accepts(200)).isFalse();
        assertThat(check.rise()).isEqualTo(check.fall()).hasToString("3");
        assertThat(check.timeoutMs()).isEqualTo(500);
        assertThat(parse(check.toString())).isEqualTo(check);
    }

    private static HealthCheck nacos(Map<String, String> checker) {
        return new ClusterSettings(80, true, checker, Map.of()).check();
    }

    @Test
    void aNacosCheckerForMysqlIsRefused() {
        assertThatThrownBy(() -> nacos(Map.of("type", "MYSQL", "cmd", "select 1")))
                .hasMessageContaining("cannot log in to MySQL; TCP checks the port");
        assertThatThrownBy(() -> nacos(Map.of("type", "PING"))).hasMessageContaining("TCP, HTTP or NONE");
        assertThatThrownBy(() -> nacos(Map.of())).hasMessageContaining("TCP, HTTP or NONE");
        Map<String, String> unsafe = new HashMap<>(Map.of("type", "HTTP"));
        unsafe.put("headers", "A:b\r\nHost:c");
        assertThatThrownBy(() -> nacos(unsafe)).hasMessageContaining("without line ends");
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.1, true",
        "8.8.8.8, true",
        "127.0.0.1, false",
        "::1, false",
        "0.0.0.0, false",
        "::, false",
        "169.254.169.254, false",
        "::ffff:169.254.169.254, false",
        "fe80::1, false",
        "fd00:ec2::254, false",
        "100.100.100.200, false",
        "224.0.0.1, false",
        "::127.0.0.1, false",
        "::ffff:0:127.0.0.1, false",
        "64:ff9b::169.254.169.254, false",
        "64:ff9b:1::168.63.129.16, false",
        "2002:a9fe:a9fe::1, false",
        "64:ff9b::10.0.0.1, true",
        "2002:a00:1::1, true",
        "2001:db8::127.0.0.1, true",
        "database.example.com, true"
    })
    void someAddressesAreForbiddenUnlessAnOperatorAllowsThem(String ip, boolean isAllowed) {
        assertThat(CheckedNetworks.REMOTE.allows(ip)).isEqualTo(isAllowed);
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, true",
        "127.8.9.10, true",
        "::1, true",
        "::ffff:127.0.0.1, true",
        "localhost, true",
        "10.0.0.1, false",
        "192.168.1.7, false",
        "8.8.8.8, false",
        "0.0.0.0, false",
        "::, false",
        "169.254.169.254, false",
        "::127.0.0.1, false",
        "2001:db8::1, false",
        "database.example.com, false"
    })
    void aServerThatOnlyItsOwnMachineReachesConnectsOnlyToLoopbackAddresses(String ip, boolean isAllowed) {
        assertThat(CheckedNetworks.LOOPBACK.allows(ip)).isEqualTo(isAllowed);
    }

    @ParameterizedTest
    @CsvSource({
        "10.1.0.0/16, 10.1.255.255, true",
        "10.1.0.0/16, 10.2.0.0, false",
        "10.1.0.128/25, 10.1.0.127, false",
        "10.1.0.128/25, 10.1.0.200, true",
        "127.0.0.1, 127.0.0.1, true",
        "127.0.0.1, 127.0.0.2, false",
        "fd00::/8, fd12::1, true",
        "fd00::/8, 10.0.0.1, false",
        "0.0.0.0/0, 169.254.169.254, true"
    })
    void aNetworkContainsTheAddressesWithItsPrefix(String network, String address, boolean isContained) {
        IpNetwork parsed = Objects.requireNonNull(IpNetwork.parse(network));
        assertThat(parsed.contains(Objects.requireNonNull(IpNetwork.literal(address))))
                .isEqualTo(isContained);
    }

    /** A name server would be asked about these. */
    @ParameterizedTest
    @ValueSource(strings = {"x:1", "host:8080", ".1::", "1:2.example.com", "[::1]", "1.2", "0x7f000001"})
    void hostNamesAreNoAddresses(String text) {
        assertThat(IpNetwork.literal(text)).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "10.0.0", "10.0.0.0/33", "10.0.0.0/-1", "10.0.0.0/", "::1/129", "host", "300.1.1.1", "/8"})
    void otherTextIsNoNetwork(String text) {
        assertThat(IpNetwork.parse(text)).isNull();
    }

    @Test
    void aUrlIsRejectedInARequestButStillAppliesIfItIsStored() {
        Map<String, String> metadata = Map.of(HealthCheck.KEY, "http://127.0.0.1:8200/204");
        Instance stored = Limits.DEFAULT.instance(Limits.DEFAULT.key("127.0.0.1", 80, ""), 1, true, true, metadata);

        assertThatThrownBy(() -> Limits.DEFAULT.checkRules(stored)).hasMessageContaining("http:/health;port=8080");
        assertThatThrownBy(() -> Limits.DEFAULT.checkRules(metadata)).hasMessageContaining("no host");
        assertThat(HealthCheck.of(ServiceSettings.DEFAULT, stored).target()).isEqualTo("//127.0.0.1:8200/204");
    }
}
