// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import static io.roster.server.protocol.roster.ClientMessages.instance;
import static io.roster.server.protocol.roster.ClientMessages.register;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.RegistrationsComplete;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The streams of a session have growing numbers. */
class SessionNumberTest {

    private static final long GRACE_MS = 5_000;

    private final NativeWireServer wire = new NativeWireServer(2);
    private final TestStream first = wire.greets(GRACE_MS);

    @BeforeEach
    void registerTwo() {
        first.requestOk(register("orders", instance("127.0.0.1", 80)));
        first.requestOk(register("prices", instance("127.0.0.1", 80)));
    }

    @AfterEach
    void close() {
        wire.close();
    }

    @Test
    void theServerCountsForAClientThatDoesNot() {
        assertThat(first.welcome().getSessionNumber()).isEqualTo(1);
        assertThat(resume(0).welcome().getSessionNumber()).isEqualTo(2);
        assertThat(resume(7).welcome().getSessionNumber()).isEqualTo(7);
        assertThat(resume(0).welcome().getSessionNumber()).isEqualTo(8);
    }

    @Test
    void aLateHandshakeLeavesTheClientAlone() {
        TestStream third = resume(3);

        assertThat(resume(2).welcome().getResumed()).isFalse();

        third.assertOpen();
    }

    @Test
    void aNegativeNumberIsRefused() {
        assertThat(wire.connects().request(hello(-1)).getField()).isEqualTo("hello.session_number");
    }

    @Test
    void whatIsNotRepeatedStaysUntilTheClientIsComplete() {
        long revision = wire.node().revision("orders");
        TestStream second = resume(2);
        second.requestOk(register("orders", instance("127.0.0.1", 80)));
        assertThat(wire.node().list("prices")).hasSize(1);

        second.requestOk(
                ClientMessage.newBuilder().setRegistrationsComplete(RegistrationsComplete.getDefaultInstance()));

        assertThat(wire.node().list("prices")).isEmpty();
        assertThat(wire.node().list("orders")).hasSize(1);
        assertThat(wire.node().revision("orders")).isEqualTo(revision);
    }

    private TestStream resume(int number) {
        TestStream stream = wire.connects();
        stream.requestOk(hello(number));
        return stream;
    }

    private ClientMessage.Builder hello(int number) {
        ClientMessage.Builder hello =
                ClientMessages.hello(GRACE_MS, first.welcome().getSession());
        hello.getHelloBuilder().setSessionNumber(number);
        return hello;
    }
}
