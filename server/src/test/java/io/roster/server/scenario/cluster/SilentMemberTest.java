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
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
                cluster(ports, Map.of(Setting.PARTITION_GRACE, 3_600_000, Setting.DEREGISTRATION_WAIT, 30_000));
        Site asked = members.get(0);
        Program provider = provider(asked);
        asked.mirror(Site.Api.ROSTER.at(site("source").port()));
        silenceLast(members);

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
        List<Site> members = cluster(ports, Map.of(Setting.NODE_LOSS_GRACE, 500, Setting.PARTITION_GRACE, 1_000));
        Site asked = members.get(0);
        provider(asked);
        Program consumer =
                opened(new Program(members.get(1), "127.0.0.22", "web")).subscribes("orders");
        silenceLast(members);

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

    /** Its cluster port neither answers nor refuses connections. */
    private void silenceLast(List<Site> members) throws IOException {
        // The Raft log begins with all members.
        Site.eventually(() -> members.get(0).publish("first", "1"));
        members.get(2).close();
        // A member is also lost just before the first refused connection is noticed.
        awaitState(members, MemberView.State.ENDED);
        opened(new ServerSocket(ports.get(2), 1_000, InetAddress.getLoopbackAddress()));
        awaitState(members, MemberView.State.LOST);
    }

    private void awaitState(List<Site> members, MemberView.State state) {
        for (Site member : members.subList(0, 2)) {
            Site.eventually(() -> assertThat(member.parts().members().all())
                    .anyMatch(each -> each.name().equals(silent) && each.state() == state));
        }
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
