// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.grpc.ServerServiceDefinition;
import io.roster.server.admin.ConfigParts;
import io.roster.server.admin.api.ServerState;
import io.roster.server.admin.drain.Deregistrations;
import io.roster.server.cluster.member.Members;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.Problem;
import io.roster.server.security.AccessControl;
import io.roster.server.storage.raft.DurableCommands;
import io.roster.server.storage.raft.DurableDrains;
import io.roster.server.storage.raft.DurableLogView;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Gives the tests of other packages those parts of a running server that no call shows. Thread: any. */
public record ServerInternals(RosterServer server) {

    /** Starts a server whose time a test can turn: {@code clock} wraps each loop of the registry. */
    public static RosterServer start(RosterServer.Builder builder, UnaryOperator<EventLoop> clock) throws IOException {
        return builder.start(clock);
    }

    /** The method and path of each route of the main port. */
    public Set<String> routes() {
        return server.routes();
    }

    public List<ServerServiceDefinition> grpcServices() {
        return server.grpcServices();
    }

    public ServerState state() {
        return server.state();
    }

    public List<Problem> problems() {
        return server.features().problems();
    }

    /** Writes without the checks of a call, as an earlier release may have. */
    public DurableCommands commands() {
        return server.data().commands();
    }

    public boolean isDurable() {
        return server.data().durable() != null;
    }

    public DurableLogView durableLog() {
        return parts().durableLog.get();
    }

    public AccessControl access() {
        return parts().access;
    }

    public ConfigParts configs() {
        return parts().configs;
    }

    public Deregistrations deregistrations() {
        return parts().deregistrations;
    }

    public DurableDrains drains() {
        return parts().drains;
    }

    public Members members() {
        return parts().members;
    }

    public Registry registry() {
        return server.node().registry();
    }

    public Workers workers() {
        return parts().workers;
    }

    private SharedParts parts() {
        return server.features().parts();
    }
}
