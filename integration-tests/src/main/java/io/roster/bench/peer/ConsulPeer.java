// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.peer;

import io.roster.bench.process.FreePort;
import io.roster.bench.process.ServerData;
import io.roster.bench.process.ServerProcess;
import io.roster.bench.wire.WireProtocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Servers of Consul with the timing that its guide "Server Performance" advises for production. Any number of clients may
 * connect from one address. {@link ConsulProtocol} says how the clients register.
 */
record ConsulPeer(PeerProgram program) implements Peer {

    /** Answers with the address of the leader, or with an empty text. */
    static final String LEADER = "/v1/status/leader";

    @Override
    public WireProtocol wire() {
        return new ConsulProtocol();
    }

    @Override
    public String missing() {
        return program.missing();
    }

    @Override
    public String substitute(String workload) {
        return workload.equals("kill") ? "when a check of an agent fails" : "";
    }

    @Override
    public List<ServerProcess> launch(int nodes) {
        List<Integer> ports = FreePort.several(nodes);
        return ports.stream().map(port -> launch(port, ports)).toList();
    }

    private ServerProcess launch(int port, List<Integer> members) {
        List<String> command = new ArrayList<>(List.of(
                program.path().toString(),
                "agent",
                "-server",
                "-node=server-" + port,
                "-bootstrap-expect=" + members.size(),
                "-data-dir=" + ServerData.of(port),
                "-bind=" + address(port),
                "-client=" + address(port),
                "-http-port=" + port,
                "-hcl=addresses { http = \"127.0.0.1\" }",
                "-hcl=disable_update_check = true",
                "-hcl=limits { http_max_conns_per_client = 0 }",
                "-hcl=performance { raft_multiplier = 1 }",
                "-retry-interval=1s"));
        members.stream()
                .filter(member -> member != port)
                .forEach(member -> command.add("-retry-join=" + address(member)));
        return ServerProcess.launchCommand(
                command, Map.of(), port, program.path(), ServerProcess.Readiness.whenPageHas(port, LEADER, ":"));
    }

    /** Each server has an address of its own, because each version of Consul opens other ports. */
    private static String address(int port) {
        return "127.101." + port / 256 + '.' + port % 256;
    }
}
