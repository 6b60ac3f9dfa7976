// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.ceiling.ResponseUploader;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.process.ServerProcess;
import io.roster.bench.result.Measurement;
import io.roster.bench.wire.ClientLoops;
import io.roster.bench.wire.WireProtocol;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A server that is measured.
 *
 * @param name the server's name in reports
 * @param pid the process id, or 0 if it is unknown
 * @param forSubscribers the address to which subscribers of the churn and fanout workloads connect: another server of the
 *     cluster, or the same address
 * @param launcher starts another server with the same options; in a cluster, in place of the last member. Null if the harness
 *     did not start this one.
 * @param members the servers of its cluster, or only itself; empty if the harness did not start it
 */
public record MeasuredServer(
        String name,
        WireProtocol wire,
        InetSocketAddress address,
        InetSocketAddress forSubscribers,
        ClientLoops loops,
        long pid,
        @Nullable Launcher launcher,
        List<ServerProcess> members) {

    /** The name of the server that only returns recorded responses. */
    public static final String CEILING = "ceiling";

    /** Whether this is the ceiling server, which needs recorded responses. */
    public boolean isCeiling() {
        return name.startsWith(CEILING);
    }

    /** Gives this ceiling server the responses of a temporary real one, so that no measured server keeps their instances. */
    public void uploadResponses(Launcher real, Workload workload, Plan plan) {
        try (ServerProcess recorded = real.launch()) {
            recorded.awaitListening();
            ResponseUploader.upload(address, ResponseRecorder.record(in(recorded), workload, plan));
        }
    }

    /** Whether the harness started the server. */
    boolean isLaunched() {
        return launcher != null;
    }

    /** The same kind of server in another process. */
    MeasuredServer in(ServerProcess process) {
        return new MeasuredServer(
                name, wire, process.address(), process.address(), loops, process.pid(), launcher, List.of(process));
    }

    /** Starts another server with the same options, and waits until it listens. The caller must stop it. */
    ServerProcess launch() {
        ServerProcess process = Objects.requireNonNull(launcher).launch();
        process.awaitListening();
        return process;
    }

    /** A group without clients. */
    ClientGroup newClientGroup() {
        return newClientGroup(1);
    }

    /** A group without clients, whose clients will share connections. */
    ClientGroup newClientGroup(int streamsPerConnection) {
        return new ClientGroup(wire, address, loops, streamsPerConnection);
    }

    /** A group without clients for subscribers. Their traffic is counted with that of the publishers. */
    ClientGroup newSubscriberGroup(ClientGroup publishers) {
        return newSubscriberGroup(publishers, 1);
    }

    /** The same for subscribers that share connections. */
    ClientGroup newSubscriberGroup(ClientGroup publishers, int streamsPerConnection) {
        return new ClientGroup(wire, forSubscribers, loops, streamsPerConnection, publishers.traffic());
    }

    Measurement measurement(ClientGroup group) {
        return new Measurement(pid, members.size() > 1 ? members.get(1).pid() : 0, group.traffic());
    }
}
