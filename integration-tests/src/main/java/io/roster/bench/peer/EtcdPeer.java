// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.peer;

import com.google.common.collect.Lists;
import io.roster.bench.process.FreePort;
import io.roster.bench.process.ServerData;
import io.roster.bench.process.ServerProcess;
import io.roster.bench.wire.WireProtocol;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Servers of etcd with their default settings and the automatic compaction that etcd's maintenance guide advises.
 * {@link EtcdProtocol} says how the clients register.
 */
record EtcdPeer(PeerProgram program) implements Peer {

    @Override
    public WireProtocol wire() {
        return new EtcdProtocol();
    }

    @Override
    public String missing() {
        return program.missing();
    }

    @Override
    public List<ServerProcess> launch(int nodes) {
        List<Integer> ports = FreePort.several(nodes, 1);
        String members = ports.stream().map(port -> port + "=" + url(port + 1)).collect(Collectors.joining(","));
        return ports.stream().map(port -> launch(port, members)).toList();
    }

    @Override
    public List<ServerProcess> followerFirst(List<ServerProcess> members) {
        return members.get(0).meets(hasMetric(members.get(0).address().getPort(), "etcd_server_is_leader 1"))
                ? Lists.reverse(members)
                : members;
    }

    private static ServerProcess.Readiness hasMetric(int port, String line) {
        return ServerProcess.Readiness.whenPageHas(port, "/metrics", line);
    }

    private ServerProcess launch(int port, String members) {
        return ServerProcess.launchCommand(
                List.of(
                        program.path().toString(),
                        "--name=" + port,
                        "--data-dir=" + ServerData.of(port),
                        "--listen-client-urls=" + url(port),
                        "--advertise-client-urls=" + url(port),
                        "--listen-peer-urls=" + url(port + 1),
                        "--initial-advertise-peer-urls=" + url(port + 1),
                        "--initial-cluster=" + members,
                        "--auto-compaction-retention=1",
                        "--logger=zap"),
                Map.of(),
                port,
                program.path(),
                members.contains(",") ? hasMetric(port, "etcd_server_has_leader 1") : Socket::isConnected);
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }
}
