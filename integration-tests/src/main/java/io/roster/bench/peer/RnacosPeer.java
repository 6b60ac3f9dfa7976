// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.peer;

import com.google.common.collect.Lists;
import io.roster.bench.process.FreePort;
import io.roster.bench.process.ServerData;
import io.roster.bench.process.ServerProcess;
import io.roster.bench.wire.NacosProtocol;
import io.roster.bench.wire.Security;
import io.roster.bench.wire.WireProtocol;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Servers of r-nacos with their default settings, without the console and stored metadata. */
record RnacosPeer(PeerProgram program) implements Peer {

    @Override
    public String name() {
        return program.registry();
    }

    @Override
    public WireProtocol wire() {
        return new NacosProtocol(Security.NONE);
    }

    @Override
    public String missing() {
        return program.missing();
    }

    @Override
    public String substitute(String workload) {
        return switch (workload) {
            case "durable" -> "not over gRPC";
            // After a restart, version 0.8.8 keeps reporting the configurations as changed, so the work never ends.
            case "outage" -> PeerTable.NOT_MEASURED;
            default -> "";
        };
    }

    @Override
    public List<ServerProcess> launch(int nodes) {
        List<Integer> ports = FreePort.several(nodes, WireProtocol.GRPC_OFFSET);
        List<ServerProcess> servers = new ArrayList<>();
        for (int port : ports) {
            // A server asks only once whether it may join, and the cluster adds one at a time.
            servers.forEach(ServerProcess::awaitListening);
            servers.add(launch(port, ports));
        }
        return servers;
    }

    /** The server that has formed the cluster leads it. */
    @Override
    public List<ServerProcess> followerFirst(List<ServerProcess> members) {
        return Lists.reverse(members);
    }

    private ServerProcess launch(int port, List<Integer> members) {
        int position = members.indexOf(port);
        return ServerProcess.launchCommand(
                List.of(program.path().toString()),
                Map.of(
                        "RNACOS_SDK_HOST",
                        "127.0.0.1",
                        "RNACOS_HTTP_PORT",
                        Integer.toString(port),
                        "RNACOS_HTTP_CONSOLE_PORT",
                        "0",
                        // Otherwise it stores the first metadata of an instance, and ignores that of later
                        // registrations.
                        "RNACOS_NAMING_INSTANCE_METADATA_PERSISTENCE_ENABLE",
                        "false",
                        "RNACOS_DATA_DIR",
                        ServerData.of(port).toString(),
                        "RNACOS_RAFT_NODE_ID",
                        Integer.toString(1 + position),
                        "RNACOS_RAFT_NODE_ADDR",
                        grpcAddress(port),
                        "RNACOS_RAFT_JOIN_ADDR",
                        position == 0 ? "" : grpcAddress(members.get(0))),
                port + WireProtocol.GRPC_OFFSET,
                program.path(),
                members.size() == 1
                        ? Socket::isConnected
                        : ServerProcess.Readiness.whenPageHas(port, "/health", "success"));
    }

    private static String grpcAddress(int port) {
        return "127.0.0.1:" + (port + WireProtocol.GRPC_OFFSET);
    }
}
