// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.admin.rollout.Observation.Instance;
import io.roster.server.admin.rollout.Observation.Listener;
import io.roster.server.cli.command.Examples;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.ListenerSession;
import io.roster.server.config.Place;
import io.roster.server.config.Rollout.Progress;
import io.roster.server.core.model.ServiceName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the placeholder of a query stands for. */
class QueryTest {

    private final List<Listener> listeners = new ArrayList<>();
    private final List<Place> places = new ArrayList<>();

    @Test
    void theHostsOfChosenClientsAndOfTheirInstancesMatchWithAnyPort() {
        chosen("10.0.0.1", "10.0.0.1:80", "Orders-0.svc:80");
        unchosen("10.0.0.2", "10.0.0.2:80");

        assertThat(query().text())
                .isEqualTo(
                        "up{instance=~\"(10[.]0[.]0[.]1(:[0-9]+)?|Orders-0[.]svc(:[0-9]+)?|orders-0[.]svc(:[0-9]+)?)\"}");
    }

    @Test
    void onAHostWithAnUnchosenListenerThePortMustMatch() {
        chosen("proxy", "a:80", "b:80");
        unchosen("proxy", "A:81");

        assertThat(query().instances()).isEqualTo("(a:80|b(:[0-9]+)?)");
    }

    @Test
    void anIpv6AddressAlsoMatchesInItsShortSpelling() {
        chosen("fd00:0:0:0:0:0:0:1", "[fd00::1%eth0]:80");

        assertThat(query().instances()).isEqualTo("([[]fd00:0:0:0:0:0:0:1[]](:[0-9]+)?|[[]fd00::1[]](:[0-9]+)?)");
    }

    @Test
    void aClientWithoutAnInstanceOnASharedHostCannotBeNamed() {
        chosen("a");
        unchosen("a");

        assertThat(query().isBlind()).isTrue();
        assertThat(query().text()).doesNotContain("\"\"");
        assertThat(new Query("up == 0", "").isBlind()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"a\"} or up{b=\"", "a|b", ".*", "a\\", "a'", "a`", "a\nb", "$instances", "a)", "", "fe80::1%\":"
            })
    void anAddressCannotChangeTheQuery(String host) {
        chosen(host, host + ":80");
        chosen("b");

        assertThat(query().text()).isEqualTo("up{instance=~\"(b(:[0-9]+)?)\"}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "absent(up)",
                "a or absent_over_time (a[4m])",
                "a{b=\"#\\\"\"} or absent(a)",
                "a{b=`\\`} or absent(a)",
                "a # it's rare\nor absent # why\n(a)"
            })
    void aCallOfAbsentIsAGuard(String query) {
        assertThat(Query.hasGuard(query)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "up == 0",
                "absent > 0",
                "not_absent(a)",
                "a # or absent(a)",
                "a{b=\"\\\"absent(a)\"}",
                "a{b='absent(a)'}",
                "a{b=`\nabsent(a)`}"
            })
    void theWordAbsentElsewhereIsNoGuard(String query) {
        assertThat(Query.hasGuard(query)).isFalse();
    }

    @Test
    void aGuardOfTheMetricAloneDoesNotCoverItsRate() {
        assertThat(Query.hasGuard("rate(a[1m]) > 1 or absent(a{b=~\"(c)\"})")).isFalse();
        assertThat(Query.hasGuard("rate(a[1m]) > 1 or absent(a) or absent(sum by (b) (rate(a[1m])))"))
                .isTrue();
    }

    @Test
    void theManualTheHelpAndTheConsoleHaveTheSameGuardedExample() throws IOException {
        String example = Files.readString(Path.of("docs/rollouts.md"))
                .split("```promql\n", 2)[1]
                .split("\n```", 2)[0];

        assertThat(Query.hasGuard(example)).isTrue();
        assertThat(Examples.help("rollout start")).containsIgnoringWhitespaces("'" + example + "'");
        assertThat(Files.readString(Path.of("src/main/resources/ui/rollout-form.js")))
                .contains('`' + example + '`');
    }

    private void chosen(String address, String... instances) {
        ListenerIdentity client = unchosen(address, instances);
        places.add(new Place(client, 1, "orders", "", List.of(), List.of(), 0, Place.Presence.PRESENT, Set.of()));
    }

    private ListenerIdentity unchosen(String address, String... instances) {
        ListenerIdentity client = new ListenerIdentity("public", "", "orders", address, "p" + listeners.size());
        ServiceName service = new ServiceName("public", "DEFAULT_GROUP", "orders");
        listeners.add(new Listener(
                client,
                new ListenerSession(client.process(), 0, false),
                true,
                false,
                Delivery.unreported(1),
                new Registrations(
                        Stream.of(instances)
                                .map(each -> new Instance(service, each, "orders", true, false))
                                .toList(),
                        true,
                        "",
                        List.of())));
        return client;
    }

    private Query query() {
        Observation seen = new Observation(Set.of("public"), listeners, List.of(), List.of(), List.of());
        return Query.of("up{instance=~\"$instances\"}", Progress.NONE.withPlaces(places), seen);
    }
}
