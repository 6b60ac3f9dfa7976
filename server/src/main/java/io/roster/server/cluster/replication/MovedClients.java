// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.server.client.ClientRegistration;
import io.roster.server.client.RemoteClients;
import io.roster.server.loop.EventLoop;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What is left of clients that have moved from one member to another. The old member may report the move before the new one
 * has sent their registrations; until then, their instances must stay listed. Confined to the loop of the link.
 */
final class MovedClients implements Supplier<RemoteClients> {

    private final String member;
    private final Consumer<ClientRegistration> heartbeats;
    private final LinkContext context;
    private RemoteClients newer;
    private RemoteClients older;
    private long changedMs;

    /**
     * @param member the member that they have left
     */
    MovedClients(String member, Consumer<ClientRegistration> heartbeats, LinkContext context) {
        this.member = member;
        this.heartbeats = heartbeats;
        this.context = context;
        this.newer = create();
        this.older = create();
        this.changedMs = context.loop().nowMs();
    }

    private RemoteClients create() {
        RemoteClients clients = new RemoteClients("moved from " + member, heartbeats);
        context.clients().elsewhere().add(clients);
        return clients;
    }

    /** The owner of the registrations of clients that move now. */
    @Override
    public RemoteClients get() {
        return newer;
    }

    /** Their registrations cannot arrive now, so their time starts again. */
    void keep() {
        changedMs = context.loop().nowMs();
    }

    /** Ends the clients whose registrations have not arrived from another member within a time, or within twice this time. */
    void endAfter(long graceMs) {
        EventLoop loop = context.loop();
        if (loop.nowMs() - changedMs < Math.max(1, graceMs)) {
            return;
        }
        changedMs = loop.nowMs();
        if (newer.all().isEmpty() && older.all().isEmpty()) {
            return;
        }
        older.loss(RemoteClients.Loss.FINAL);
        older = newer;
        newer = create();
    }
}
