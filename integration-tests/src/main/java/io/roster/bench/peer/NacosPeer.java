// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.peer;

import io.roster.bench.process.FreePort;
import io.roster.bench.process.ServerData;
import io.roster.bench.process.ServerProcess;
import io.roster.bench.wire.NacosProtocol;
import io.roster.bench.wire.Security;
import io.roster.bench.wire.WireProtocol;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Servers of Nacos 2.x or 3.x with their embedded database and the heap of their start script, without the console.
 *
 * @param hasPushDelay whether they collect changes for 500 ms before a push, as they do by default
 */
record NacosPeer(PeerProgram program, boolean hasPushDelay) implements Peer {

    /** Nacos needs it even without authentication. */
    private static final String SECRET =
            Base64.getEncoder().encodeToString(UUID.randomUUID().toString().getBytes(StandardCharsets.US_ASCII));

    @Override
    public WireProtocol wire() {
        return new NacosProtocol(Security.NONE);
    }

    @Override
    public String missing() {
        return program.missing();
    }

    @Override
    public String name() {
        return hasPushDelay ? "nacos" : "nacos-no-delay";
    }

    @Override
    public String substitute(String workload) {
        return hasPushDelay || List.of("fanout", "churn").contains(workload) ? "" : PeerTable.NOT_MEASURED;
    }

    @Override
    public List<ServerProcess> launch(int nodes) {
        int grpc = WireProtocol.GRPC_OFFSET;
        List<Integer> ports = FreePort.several(nodes, grpc, grpc + 1, -grpc);
        String members = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        List<String> mode = nodes == 1
                ? List.of("-Xms512m", "-Xmx512m", "-Xmn256m", "-Dnacos.standalone=true")
                : List.of("-Xms2g", "-Xmx2g", "-Xmn1g", "-DembeddedStorage=true", "-Dnacos.member.list=" + members);
        return ports.stream().map(port -> launch(port, mode)).toList();
    }

    private ServerProcess launch(int port, List<String> mode) {
        Path home = ServerData.of(port);
        List<String> command = new ArrayList<>(List.of(ServerProcess.java()));
        command.addAll(mode);
        if (!hasPushDelay) {
            command.add("-Dnacos.naming.push.pushTaskDelay=0");
        }
        command.addAll(List.of(
                "--add-opens=java.base/java.lang=ALL-UNNAMED",
                "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED",
                "--add-opens=java.base/java.util=ALL-UNNAMED",
                "-Duser.home=" + home,
                "-Dderby.stream.error.file=" + home.resolve("derby.log"),
                "-Dserver.tomcat.basedir=" + home,
                "-Dserver.port=" + port,
                "-Dnacos.server.main.port=" + port,
                "-Dnacos.home=" + home,
                "-Dnacos.server.ip=127.0.0.1",
                "-Dnacos.deployment.type=server",
                "-Dnacos.core.auth.server.identity.key=bench",
                "-Dnacos.core.auth.server.identity.value=" + SECRET,
                "-Dnacos.core.auth.plugin.nacos.token.secret.key=" + SECRET,
                "-jar",
                program.path().toString()));
        return ServerProcess.launchCommand(
                command,
                Map.of(),
                port + WireProtocol.GRPC_OFFSET,
                program.path(),
                ServerProcess.Readiness.whenPageHas(port, "/nacos/v1/ns/operator/metrics", "UP"));
    }
}
