// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.traffic;

import static io.roster.server.scenario.traffic.DrainTest.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.DrainAllRequest;
import io.roster.proto.v1.InstanceSelector;
import io.roster.server.fixture.server.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ParameterException;

/** Drains of one port of a host. Each host has the ports 80 and 81 in two services. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PortDrainTest {

    private static final List<String> SERVICES = List.of("shop", "test/other");
    private static final List<String> HOSTS = List.of("127.0.0.9", "::1", "localhost");

    private Site site;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        site = new Site(folder, Map.of());
        for (String service : SERVICES) {
            for (String host : HOSTS) {
                site.register(service, Site.instance(80).setIp(host));
                site.register(service, Site.instance(81).setIp(host));
            }
        }
    }

    @AfterEach
    void endTheListedDrains() {
        run(site, 0, "undrain")
                .lines()
                .filter(row -> row.startsWith("--ip"))
                .forEach(row -> paste("undrain " + row.split("  ", 2)[0]));
        assertThat(drained()).isEmpty();
    }

    @AfterAll
    void stop() {
        site.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        127.0.0.9:81               | 127.0.0.9 81
        shop-1/127.0.0.9:81        | 127.0.0.9 81
        dubbo://127.0.0.9:81/a.B?c | 127.0.0.9 81
        http://127.0.0.9:80/health | 127.0.0.9 80
        [::1]:81                   | ::1 81
        [::1%lo]:81                | ::1 81
        0:0:0:0:0:0:0:1:81         | ::1 81
        LocalHost:81               | localhost 81
        """)
    void onlyThePortIsDrainedInAllServices(String typed, String address) {
        assertThat(run(site, 0, "drain --dry-run --json --ip " + typed)).contains("\"total\":2,\"instances\":2");
        assertThat(drained()).isEmpty();

        String printed = run(site, 0, "drain --ip " + typed);
        assertThat(drained()).containsExactly("shop " + address, "test/other " + address);

        paste(commandIn(printed));
        assertThat(drained()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.9", "/127.0.0.9", "http://127.0.0.9/health", "::1", "[::1]", "0:0:0:0:0:0:0:1"})
    void withoutAPortTheWholeHostIsDrained(String typed) {
        run(site, 0, "drain --ip " + typed);

        assertThat(drained()).hasSize(4);
    }

    @Test
    void aScopeNarrowsIt() {
        assertThat(run(site, 0, "drain --ip 127.0.0.9:81 -n test")).contains("undrain --ip 127.0.0.9:81 -n test");

        assertThat(drained()).containsExactly("test/other 127.0.0.9 81");
    }

    @Test
    void aHeldDrainCoversLaterInstancesOnlyAtItsPortAndEndsInAnySpelling() {
        run(site, 0, "drain --ip [::1]:0 --hold");
        site.register("later", Site.instance(0).setIp("::1"));
        site.register("later", Site.instance(1).setIp("::1"));
        assertThat(site.ports("later")).containsExactly(1);

        run(site, 0, "undrain --ip [0:0:0:0:0:0:0:1]:0");

        assertThat(site.ports("later")).containsExactly(0, 1);
        List.of(0, 1).forEach(port -> run(site, 0, "deregister later [::1]:" + port));
    }

    @Test
    void undrainLeavesTheDrainsOfOtherPortsAndOfTheHost() {
        List.of(":80", ":81", "").forEach(port -> run(site, 0, "drain --ip 127.0.0.9" + port));

        assertThat(run(site, 0, "undrain --ip 127.0.0.9:80")).contains("still drained by another drain");
        assertThat(drained()).hasSize(4);
        run(site, 0, "undrain --ip 127.0.0.9");

        assertThat(drained()).containsExactly("shop 127.0.0.9 81", "test/other 127.0.0.9 81");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        127.0.0.9                | 127.0.0.9:81                    | 127.0.0.9
        127.0.0.9                | 127.0.0.9:81 --ignore-not-found | 127.0.0.9
        127.0.0.9 -n test        | 127.0.0.9:81 -n test            | 127.0.0.9 -n test
        127.0.0.9 --hold         | 127.0.0.9:81 -n test            | 127.0.0.9
        127.0.0.9 --hold -n test | 127.0.0.9:81                    | 127.0.0.9 -n test
        ::1                      | [0:0:0:0:0:0:0:1]:81            | ::1
        127.0.0.9:81             | 127.0.0.9                       | 127.0.0.9:81
        """)
    void undrainOfTheWrongKindFailsAndNamesTheCommandThatEndsTheDrain(String drain, String undrain, String named) {
        run(site, 0, "drain --ip " + drain);
        List<String> before = drained();

        String command = commandIn(run(site, 1, "undrain --ip " + undrain));

        assertThat(command).isEqualTo("undrain --ip " + named);
        assertThat(drained()).isNotEmpty().isEqualTo(before);
        paste(command);
        assertThat(drained()).isEmpty();
    }

    @Test
    void reportsShowThePort() {
        site.register("shown", Site.instance(82));
        site.register("beside", Site.instance(83));
        run(site, 0, "drain --ip 127.0.0.9:82 --force");

        for (String line : List.of(
                "explain shown 127.0.0.9:82",
                "instances shown --json",
                "changes --service shown",
                "call ListOverrides",
                "undrain",
                "audit")) {
            Site.eventually(() -> assertThat(run(site, 0, line)).as(line).contains("ip 127.0.0.9:82"));
        }
        assertThat(run(site, 0, "changes --service beside")).doesNotContain(":82");
        assertThat(run(site, 3, "why 127.0.0.1 127.0.0.9:82 --service shown")).contains("drained (ip 127.0.0.9:82)");
        run(site, 0, "undrain --ip 127.0.0.9:82");
        site.deregister("shown", 82, true);
        site.deregister("beside", 83, true);
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.9:", "127.0.0.9:http", "127.0.0.9:65536", "127.0.0.9#81", "[::1]:", "[::1]/81"})
    void aMalformedPortChangesNothing(String typed) {
        assertThatThrownBy(() -> run(site, 2, "drain --hold --ip " + typed))
                .isInstanceOf(ParameterException.class)
                .hasMessageStartingWith("--ip: " + typed + " (expected: IP or IP:PORT");
        assertThatThrownBy(() -> holdWith(InstanceSelector.newBuilder().setAddress(typed)))
                .hasMessageStartingWith("INVALID_ARGUMENT: selector.address: ");

        assertThat(run(site, 0, "undrain")).doesNotContain("--ip");
    }

    /** Commands up to 0.8 have sent a name with a port as the host. */
    @Test
    void aHostThatLooksLikeAnAddressIsListedSoThatUndrainFindsIt() {
        holdWith(InstanceSelector.newBuilder().setIp("localhost:81"));

        assertThat(run(site, 0, "undrain")).contains("--ip '[localhost:81]'");
        paste("undrain --ip '[localhost:81]'");
        assertThat(run(site, 0, "undrain")).doesNotContain("--ip");
    }

    private void holdWith(InstanceSelector.Builder selector) {
        site.drains()
                .drain(DrainAllRequest.newBuilder()
                        .setSelector(selector)
                        .setHold(true)
                        .build());
    }

    private static String commandIn(String printed) {
        return printed.replaceAll("(?s).*: roster (undrain \\V*).*", "$1");
    }

    private void paste(String command) {
        run(site, 0, command.replace("'", ""));
    }

    /** The instances that consumers do not get, each as its service, host and port. */
    private List<String> drained() {
        return SERVICES.stream()
                .flatMap(service -> {
                    List<String> listed = site.list(service).stream()
                            .map(each -> each.getIp() + ' ' + each.getPort())
                            .toList();
                    return HOSTS.stream()
                            .flatMap(host -> Stream.of(host + " 80", host + " 81"))
                            .filter(address -> !listed.contains(address))
                            .map(address -> service + ' ' + address);
                })
                .toList();
    }
}
