// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.ForgetMemberRequest;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.Program;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.loop.Threads;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** While the machine of a member is off, waits for its subscribers end when it counts as lost. */
@Tag("cluster")
class SilentMemberTest extends Sites {
    private static final List<String> DRAINS = List.of(
            "drain orders 127.0.0.21:1",
            "drain orders 127.0.0.21:2 --keep-listed --hold",
            "drain --ip 127.0.0.21 --force",
            "drain --zone b --force --hold",
            "drain --app shop --force");

    private final List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
    private final String silent = "127.0.0.1:" + ports.get(2);

    @Test
    void aDrainNamesTheRemedyAndSucceedsAfterIt() throws Exception {
        List<Site> members =
                besideASilentMember(Map.of(Setting.PARTITION_GRACE, 3_600_000, Setting.DEREGISTRATION_WAIT, 30_000));
        Site asked = members.get(0);
        Program provider = provider(asked);
        asked.mirror(Site.Api.ROSTER.at(site("source").port()));

        for (String drain : DRAINS) {
            assertThat(drain(asked, drain))
                    .contains(silent, "partition-grace", "ForgetMember")
                    .endsWith("exit 1");
        }
        provider.deregisters(
                        "billing", Site.key(1).toBuilder().setIp("127.0.0.21").build())
                .join();
        assertThat(asked.parts().deregistrations().unconfirmedCount()).isEqualTo(1);
        Site.eventually(() -> assertThat(asked.status().getClientsHereUnknown()).isNotEmpty());

        asked.operator()
                .forgetMember(ForgetMemberRequest.newBuilder().setMember(silent).build());

        assertThat(run(asked, "subscribers orders")).contains("warning: server " + silent);
        assertThatDrainsSucceed(asked);
        provider.deregisters(
                        "billing", Site.key(2).toBuilder().setIp("127.0.0.21").build())
                .join();
        assertThat(asked.parts().deregistrations().confirmedCount()).isEqualTo(1);
        Site.eventually(() -> assertThat(asked.status().getClientsHereUnknown()).isEmpty());
        Site.eventually(() -> assertThat(run(members.get(1), DRAINS.get(0))).endsWith("exit 0"));
    }

    @Test
    void aDrainSucceedsAfterThePartitionGrace() throws Exception {
        List<Site> members = besideASilentMember(Map.of(Setting.NODE_LOSS_GRACE, 500, Setting.PARTITION_GRACE, 1_000));
        Site asked = members.get(0);
        provider(asked);
        Program consumer =
                opened(new Program(members.get(1), "127.0.0.22", "web")).subscribes("orders");

        Site.eventually(() -> assertThat(run(asked, "subscribers orders")).contains("warning: server " + silent));

        consumer.holdsReceiptsBack();
        assertThat(drain(asked, DRAINS.get(0) + " --timeout 1"))
                .as("other subscribers still count")
                .endsWith("exit 1");
        consumer.sendsReceipts();
        assertThatDrainsSucceed(asked);
    }

    private void assertThatDrainsSucceed(Site asked) {
        for (String drain : DRAINS) {
            assertThat(drain(asked, drain + " --json"))
                    .contains("warning: server " + silent + " is considered lost", '"' + silent + '"')
                    .endsWith("exit 0");
        }
    }

    /** The two remaining members may have to elect a leader first. */
    private static String drain(Site member, String line) {
        AtomicReference<String> printed = new AtomicReference<>();
        Site.eventually(() -> {
            printed.set(run(member, line));
            assertThat(printed.get()).doesNotContain("roster: unavailable");
        });
        return Objects.requireNonNull(printed.get());
    }

    private Program provider(Site member) {
        return opened(new Program(member, "127.0.0.21", "shop"))
                .registers("orders", 1, "b")
                .registers("orders", 2, "b")
                .registers("billing", 1, "b")
                .registers("billing", 2, "b");
    }

    /**
     * Returns the two other members. The last one's cluster port neither responds nor refuses connections. They start after
     * it has gone, since they would remember its stop.
     */
    private List<Site> besideASilentMember(Map<Setting, Object> settings) throws IOException {
        List<Site> all = cluster(ports, settings);
        Site.eventually(() -> all.get(0).publish("first", "1"));
        all.forEach(Site::close);
        opened(new ServerSocket(ports.get(2), 1_000, InetAddress.getLoopbackAddress()));
        List<Site> members = ports.subList(0, 2).stream()
                .map(port ->
                        CompletableFuture.supplyAsync(() -> member(port, ports, settings), Threads.oneEach("start")))
                .toList()
                .stream()
                .map(started -> opened(started.join()))
                .toList();
        for (Site member : members) {
            Site.eventually(() -> assertThat(member.parts().members().all())
                    .anyMatch(each -> each.name().equals(silent) && each.state() == MemberView.State.LOST));
            member.awaitDurableData();
        }
        return members;
    }

    /** All that a command prints, and then its exit code. */
    private static String run(Site site, String line) {
        List<String> arguments = List.of((line + " --server=127.0.0.1:" + site.port()).split(" ", -1));
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed);
        int exitCode =
                ClientCommands.run(Objects.requireNonNull(ClientCommands.nameIn(arguments)), arguments, out, out);
        return printed + "exit " + exitCode;
    }
}
