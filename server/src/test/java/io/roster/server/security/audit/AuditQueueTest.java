// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.audit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AuditQueueTest {

    private final AuditQueue queue = new AuditQueue();

    @Test
    void oneCallerCannotFillTheQueueForOthers() {
        int accepted = 0;
        while (queue.offer(event("ann"))) {
            accepted++;
        }

        assertThat(queue.offer(event("bob"))).isTrue();
        queue.removeOldest(accepted);
        assertThat(queue.offer(event("ann"))).isTrue();
    }

    private static AuditEvent event(String caller) {
        return new AuditEvent(
                new AuditEvent.Position(0, 0), AuditKind.CHANGE, caller, "10.0.0.1:1", "Drain", "orders", "", "OK");
    }
}
