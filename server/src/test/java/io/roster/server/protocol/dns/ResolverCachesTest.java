// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.command.EphemeralCommand.ReplaceInstances;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.ServiceName;
import io.roster.server.fixture.TestNode;
import io.roster.server.outcome.Ack;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Type;

/** How long resolvers may have an old list, with a TTL of 5 s. */
class ResolverCachesTest {

    private static final ServiceName ORDERS = new ServiceName("public", "DEFAULT_GROUP", "orders");
    private static final String NAME = "orders.svc.roster";

    private final DnsFixture dns = new DnsFixture();
    private final TestNode node = dns.node();

    @ParameterizedTest
    @ValueSource(ints = {Type.A, Type.SRV})
    void theTtlCountsFromTheLastResponseThatHadTheInstance(int type) {
        publish(1, 2);
        assertThat(dns.records(NAME, type)).hasSize(2);
        node.loops().advance(1_000);
        assertThat(dns.records(NAME, type)).hasSize(2);
        assertThat(cachedForMs(ORDERS)).isZero();

        node.loops().advance(1_000);
        publish(1);
        assertThat(cachedForMs(ORDERS)).isEqualTo(4_000);

        node.loops().advance(3_000);
        assertThat(dns.records(NAME, type)).hasSize(1);
        assertThat(cachedForMs(ORDERS)).isEqualTo(1_000);

        node.loops().advance(1_000);
        assertThat(cachedForMs(ORDERS)).isZero();
    }

    @Test
    void aResponseWithoutRecordsOrAboutAnotherServiceCountsForNothing() {
        publish(1, 2);
        dns.register("billing", "10.0.0.1:80");
        assertThat(dns.records(NAME, Type.AAAA)).isEmpty();
        assertThat(dns.records("billing.svc.roster", Type.A)).hasSize(1);

        publish(1);

        assertThat(cachedForMs(ORDERS)).isZero();
    }

    @Test
    void anInstanceThatHasComeAfterTheResponseIsInNoCache() {
        publish(1);
        assertThat(dns.records(NAME, Type.A)).hasSize(1);
        publish(1, 2);

        publish(1);

        assertThat(cachedForMs(ORDERS)).isZero();
    }

    @Test
    void aLostMemberMayHaveRespondedAboutAnyServiceThatDnsShows() {
        node.node().returning().onMemberLost();
        node.loops().advance(1_000);

        assertThat(cachedForMs(ORDERS)).isEqualTo(4_000);
        assertThat(cachedForMs(ORDERS.in("secret"))).isZero();
    }

    @Test
    void anEarlierRunMayHaveRespondedButAFirstStartHasNone() {
        node.node().returning().onStart();
        assertThat(cachedForMs(ORDERS)).isZero();

        node.node().returning().onEarlierRun();
        assertThat(cachedForMs(ORDERS)).isEqualTo(5_000);
    }

    private void publish(int... hosts) {
        node.registry()
                .apply(
                        new ReplaceInstances(
                                ORDERS,
                                dns.provider().client(),
                                Arrays.stream(hosts)
                                        .mapToObj(host -> Instance.of("10.0.0." + host, 80))
                                        .toList()),
                        Ack.ignored());
        node.loops().get(0).runUntilIdle();
    }

    private long cachedForMs(ServiceName service) {
        return node.node()
                .propagation()
                .cacheExpiry(service)
                .delayAt(node.registry().nowMs())
                .leftMs();
    }
}
