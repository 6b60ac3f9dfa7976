// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.ListChange;
import io.roster.proto.v1.ListChangesRequest;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.protocol.nacos.grpc.NacosJavaClient;
import io.roster.server.settings.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A Nacos client for Java that loses its server, and then connects to two other members, one after the other. */
@Tag("cluster")
class DoubleReconnectTest extends Sites {
    private static final Map<Setting, Object> SETTINGS = Map.of(Setting.NODE_LOSS_GRACE, 600_000);

    private final List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());

    @Test
    void itsInstanceStaysListed() {
        List<Site> members = cluster(ports, SETTINGS);
        Site second = members.get(1);
        Site third = members.get(2);
        List<List<Set<Integer>>> received = loseFirstMember(members);

        NacosJavaClient between = connect(second);
        between.register("orders", 1);
        NacosJavaClient last = connect(third);
        between.closeInOrder();

        shutDownAnotherClient(second);
        last.register("orders", 1);
        assertThat(received).allSatisfy(lists -> assertThat(lists).containsOnly(Set.of(1)));
    }

    /** A member without the Nacos protocol rejects the question. */
    @Test
    void itsInstanceStaysListedIfAMemberCannotTell() {
        List<Site> members = new ArrayList<>(cluster(ports, SETTINGS));
        members.remove(2).close();
        members.add(
                opened(member(ports.get(2), ports, Map.of(Setting.NODE_LOSS_GRACE, 600_000, Setting.NACOS, false))));
        members.forEach(member -> member.awaitMembers(3));
        List<List<Set<Integer>>> received = loseFirstMember(members);

        NacosJavaClient between = connect(members.get(1));
        between.register("orders", 1);
        between.closeInOrder();

        shutDownAnotherClient(members.get(1));
        assertThat(received).allSatisfy(lists -> assertThat(lists).containsOnly(Set.of(1)));
    }

    /** Returns what subscribers of the two other members receive. */
    private List<List<Set<Integer>>> loseFirstMember(List<Site> members) {
        connect(members.get(0)).register("orders", 1);
        List<Site> others = members.subList(1, 3);
        others.forEach(member -> member.awaitPorts("orders", 1));
        List<List<Set<Integer>>> received =
                others.stream().map(member -> member.watch("orders")).toList();
        members.get(0).close();
        others.forEach(member ->
                Site.eventually(() -> assertThat(member.parts().members().all()).anyMatch(each -> !each.isKnown())));
        return received;
    }

    /**
     * Its instance gets no grace period. When that is gone, the member has also decided about streams that were closed before.
     * After a process pause, every client gets a grace period, so this waits for a time without one.
     */
    private void shutDownAnotherClient(Site member) {
        AtomicInteger clients = new AtomicInteger();
        Site.eventually(() -> {
            String service = "stock-" + clients.incrementAndGet();
            NacosJavaClient other = opened(new NacosJavaClient(member.server().grpcPort(), service));
            other.register(service, 2);
            other.closeInOrder();
            member.awaitPorts(service);
            ListChangesRequest changes = ListChangesRequest.newBuilder()
                    .setService(Site.service(service))
                    .build();
            assertThat(member.operator().listChanges(changes).getChangesList())
                    .extracting(ListChange::getReason)
                    .contains(ListChange.Reason.REASON_DEREGISTERED);
        });
    }

    private NacosJavaClient connect(Site member) {
        return opened(new NacosJavaClient(member.server().grpcPort(), "orders"));
    }
}
