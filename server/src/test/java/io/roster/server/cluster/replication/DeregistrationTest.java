// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.EphemeralCommand.DeregisterInstances;
import io.roster.server.core.command.EphemeralCommand.ReplaceInstances;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.AddressClients;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import io.roster.server.outcome.Ack;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An instance whose deregistration was acknowledged leaves all lists, and does not come back. */
class DeregistrationTest {

    private static final ServiceName SERVICE = InstanceText.service("s");

    private final TestCluster cluster = new TestCluster(3, new Random(1));

    private static DeregisterInstances deregistration(String address) {
        ClaimKey claim = AddressClients.claim(SERVICE, InstanceText.key(address));
        return new DeregisterInstances(SERVICE, List.of(claim));
    }

    /** With ack-level=all. The instance was registered with the first server; the request goes to the second one. */
    @Test
    void aConfirmedDeregistrationIsInForceOnAllServers() {
        List<List<String>> atConfirmation = new ArrayList<>();
        for (int i = 1; i <= 50; i++) {
            String address = "127.0.0.1:" + i;
            cluster.node(0).beater("h").registers("s", address);
            cluster.settle();
            cluster.node(1)
                    .registry()
                    .apply(
                            deregistration(address),
                            outcome -> cluster.membership(1).feeds().confirm(SERVICE, problem -> {
                                assertThat(problem).isNull();
                                atConfirmation.add(cluster.node(2).list("s"));
                            }));
            cluster.settle();
        }
        assertThat(atConfirmation).hasSize(50);
        long wrong = atConfirmation.stream().filter(list -> !list.isEmpty()).count();
        assertThat(wrong)
                .as("deregistrations that were confirmed too early, of 50")
                .isZero();
    }

    /** The first server has not yet noticed that the address has registered its instance with another one. */
    @ParameterizedTest
    @CsvSource({"0, 2", "2, 0"})
    void aDeregistrationOverAThirdServerEndsAllRegistrationsOfTheAddress(int first, int second) {
        cluster.node(first).beater("h").registers("s", "127.0.0.1:80");
        cluster.settle();
        cluster.pause(first, true);
        cluster.node(second).beater("h").registers("s", "127.0.0.1:80");
        cluster.settle();
        cluster.node(1).beater("h").deregistersAll("s", "127.0.0.1:80");
        cluster.settle();
        assertThat(cluster.node(1).list("s")).isEmpty();
        assertThat(cluster.node(second).list("s")).isEmpty();
    }

    /** The connection to the instance's server breaks just after the answer. */
    @Test
    void aDeregistrationSurvivesABrokenConnection() {
        cluster.node(0).beater("h").registers("s", "127.0.0.1:80");
        cluster.settle();
        List<Boolean> answers = new ArrayList<>();
        cluster.node(1).registry().apply(deregistration("127.0.0.1:80"), outcome -> answers.add(outcome.isApplied()));
        cluster.node(1).settle();
        assertThat(answers).containsExactly(true);
        assertThat(cluster.node(1).list("s")).isEmpty();
        cluster.cut(0, 1, true);
        cluster.pass(500);
        cluster.cut(0, 1, false);
        cluster.pass(5_000);
        assertThat(cluster.node(1).list("s"))
                .as("5 s after the acknowledgement")
                .isEmpty();
    }

    /** A server restores what the others know of its clients. One of them moves and ends before the server is connected. */
    @Test
    void aClientThatEndsWhileItsFormerServerStartsDoesNotComeBack() {
        StreamClient former = cluster.node(0).provider("a", 10_000);
        former.registers("s", "127.0.0.1:80");
        cluster.settle();
        cluster.kill(0);
        cluster.settle();
        // Now the first server starts and asks the others: FormerClients.find returns the client.
        StreamClient next = former.movesTo(cluster.node(1));
        cluster.settle();
        next.leaves();
        cluster.settle();
        assertThat(cluster.node(1).list("s")).isEmpty();
        assertThat(cluster.node(2).list("s")).isEmpty();
        // It has restored the client and opens its cluster port.
        cluster.startRestoring(0, node -> node.provider("a", 10_000).registers("s", "127.0.0.1:80"));
        cluster.pass(2_000);
        assertThat(cluster.node(2).list("s"))
                .as("an instance without a program")
                .isEmpty();
    }

    /** Two of four servers will not return. An operator calls only one of the others. */
    @Test
    void allServersForgetAMember() {
        TestCluster four = new TestCluster(4, new Random(1));
        four.node(2).provider("a").registers("s", "127.0.0.1:80");
        four.settle();
        List<String> lost = List.of(
                four.membership(2).view().members().get(0).name(),
                four.membership(3).view().members().get(0).name());
        four.kill(2);
        four.kill(3);
        four.pass(5_000);
        for (String member : lost) {
            var unused = four.membership(0).links().forget(member);
        }
        four.pass(300_000);
        assertThat(four.node(0).list("s")).isEmpty();
        assertThat(four.node(1).list("s"))
                .as("5 minutes later, on the other server")
                .isEmpty();
    }

    private void assertEmpty(String when) {
        for (int i = 0; i < 3; i++) {
            assertThat(cluster.node(i).list("s")).as("member %d, %s", i, when).isEmpty();
        }
    }

    /** Its connection broke while the program was ending: it resumes at another server and deregisters at once. */
    @Test
    void aDeregistrationRightAfterAMoveIsInForceEverywhere() {
        StreamClient former = cluster.node(0).provider("a", 60_000);
        former.registers("s", "127.0.0.1:80");
        cluster.settle();
        former.losesStream();
        StreamClient next = former.movesTo(cluster.node(1));
        next.deregisters("s", "127.0.0.1:80");
        cluster.settle();
        next.leaves();
        cluster.pass(30_000);
        assertEmpty("30 s after the end of the program");
    }

    /** The client goes on, and returns to its first server. That one has missed the deregistration. */
    @Test
    void aDeregisteredInstanceDoesNotComeBackWithItsClient() {
        StreamClient former = cluster.node(0).provider("a", 10_000);
        former.registers("s", "127.0.0.1:80");
        former.registers("t", "127.0.0.1:80");
        cluster.settle();
        cluster.cut(0, 1, true);
        cluster.cut(0, 2, true);
        former.losesStream();
        cluster.pass(1_000);
        StreamClient next = former.movesTo(cluster.node(1));
        cluster.settle();
        next.deregisters("s", "127.0.0.1:80");
        cluster.pass(1_000);
        assertThat(cluster.node(2).list("s")).isEmpty();
        StreamClient last = next.movesTo(cluster.node(0));
        last.repeats("t", InstanceText.at("127.0.0.1:80"));
        next.losesStream();
        cluster.cut(0, 1, false);
        cluster.cut(0, 2, false);
        cluster.pass(600_000);
        assertEmpty("10 minutes after the deregistration");
    }

    /** The former server was cut off meanwhile. */
    @Test
    void aFormerServerThatComesBackBringsNoEndedInstance() {
        StreamClient former = cluster.node(0).provider("a", 60_000);
        former.registers("s", "127.0.0.1:80");
        cluster.settle();
        cluster.cut(0, 1, true);
        cluster.cut(0, 2, true);
        former.losesStream();
        cluster.pass(1_000);
        StreamClient next = former.movesTo(cluster.node(1));
        cluster.settle();
        next.deregisters("s", "127.0.0.1:80");
        next.leaves();
        cluster.pass(1_000);
        assertThat(cluster.node(2).list("s")).isEmpty();
        cluster.cut(0, 1, false);
        cluster.cut(0, 2, false);
        cluster.pass(30_000);
        assertEmpty("30 s after the end of the program");
    }

    /** Its earlier connection was to the same member, to one that still runs, or to one that has crashed. */
    @ParameterizedTest
    @CsvSource({"0, false", "1, false", "1, true"})
    void aNacosClientDeregistersWhatItsEarlierConnectionHasRegistered(int next, boolean isKilled) {
        TestCluster members = new TestCluster(3, new Random(1));
        StreamClient earlier = members.node(0).providerWithoutSession("earlier", 60_000);
        earlier.registers("s", "127.0.0.1:80");
        members.node(2).providerWithoutSession("connected").registers("s", "127.0.0.1:81");
        members.pass(2_000);
        earlier.losesStream();
        if (isKilled) {
            members.kill(0);
        }
        members.pass(1_000);

        StreamClient later = members.node(next).providerWithoutSession("later");
        for (String address : List.of("127.0.0.1:80", "127.0.0.1:81")) {
            members.node(next)
                    .registry()
                    .apply(
                            new ReplaceInstances(
                                    InstanceText.service("s"),
                                    later.client(),
                                    List.of(),
                                    null,
                                    InstanceText.key(address)),
                            Ack.ignored());
        }
        members.pass(1_000);

        assertThat(List.of(members.node(1).list("s"), members.node(2).list("s")))
                .containsOnly(List.of("127.0.0.1:81"));
    }
}
