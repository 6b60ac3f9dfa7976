// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.roster.server.core.model.Budget;
import io.roster.server.outcome.RegistryException;
import io.roster.server.transport.ConnectionMemory.Charge;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionMemoryTest {

    private static final int BYTES = 8 << 10;
    private static final int MAX = 32 << 20;

    /** Twice as many connections as the heap has room for. */
    private static final int TOO_MANY = 2 * MAX / BYTES;

    private final Budget heap = Budget.ofHeap(MAX);
    private final ConnectionMemory memory = new ConnectionMemory(heap, () -> 1);
    private final List<Charge> opened = new ArrayList<>();
    private final List<String> closed = new ArrayList<>();

    private Charge connect(String name) {
        Charge connection = memory.open(BYTES, name, () -> closed.add(name));
        connection.start();
        opened.add(connection);
        return connection;
    }

    private void fill(String account) {
        for (int i = 0; i < TOO_MANY; i++) {
            Charge connection = connect("surplus");
            connection.tryAdmit(account);
        }
    }

    @Test
    void newConnectionsReplaceTheOldestOnesWithoutCredentials() {
        connect("admitted").admit("shop");
        connect("oldest");
        for (int i = 0; i < TOO_MANY; i++) {
            connect("idle");
        }

        assertThat(closed).startsWith("oldest").doesNotContain("admitted");
        assertThat(heap.used()).isBetween(MAX * 3L / 4, MAX * 7L / 8);
    }

    @Test
    void idleConnectionsOfOneAccountLeaveRoomForAnother() {
        fill("idle");

        assertThat(heap.used("idle")).isLessThanOrEqualTo(MAX * 7L / 8);
        assertThatExceptionOfType(RegistryException.class)
                .isThrownBy(() -> connect("surplus").admit("idle"))
                .withMessageContaining("bytes of memory of idle")
                .satisfies(full -> assertThat(full.retryAfterMs()).isPositive());
        for (int i = 0; i < 200; i++) {
            connect("other").admit("shop");
        }
        assertThat(heap.used()).isLessThan(MAX);
    }

    @Test
    void aRunningRequestOutlastsNewConnectionsOnAFullServer() {
        heap.count("", 2L * MAX);
        Charge operator = connect("operator");
        operator.add(4_096);
        operator.countRunning(1);
        fill("");

        assertThat(closed).isNotEmpty().doesNotContain("operator");
        assertThat(heap.used() - 2L * MAX).isLessThanOrEqualTo(ConnectionMemory.RESERVED_BYTES);
    }

    @Test
    void anAccountAtItsLimitCanStillHaveSomeOpenRequests() {
        Charge connection = connect("client");
        connection.admit("shop");
        fill("shop");

        connection.add(ConnectionMemory.RESERVED_REQUEST_BYTES);
        assertThatExceptionOfType(RegistryException.class).isThrownBy(() -> connection.add(4_096));
    }

    @Test
    void theUseReturnsToZero() {
        Charge early = connect("early");
        early.add(1_000);
        early.admit("shop");
        fill("shop");

        opened.forEach(Charge::end);
        early.remove(1_000);

        assertThat(heap.used()).isZero();
        assertThat(heap.byCaller()).isEmpty();
    }
}
