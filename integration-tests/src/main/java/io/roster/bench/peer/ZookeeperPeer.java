// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.peer;

import io.roster.bench.load.BenchException;
import io.roster.bench.process.FreePort;
import io.roster.bench.process.ServerData;
import io.roster.bench.process.ServerProcess;
import io.roster.bench.wire.WireProtocol;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * A ZooKeeper server with the configuration of its Getting Started guide, the heap of its start script and the automatic
 * purge that its administrator's guide advises. Any number of clients may connect from one address.
 * {@link ZookeeperProtocol} says how the clients register.
 */
final class ZookeeperPeer implements Peer {

    private static final PeerJars JARS = new PeerJars("zookeeper");

    private static final byte[] STATUS = "srvr".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] VERSION = "Zookeeper version".getBytes(StandardCharsets.US_ASCII);

    @Override
    public WireProtocol wire() {
        return new ZookeeperProtocol();
    }

    @Override
    public String missing() {
        return JARS.missing();
    }

    @Override
    public String substitute(String workload) {
        return workload.equals("query") ? "one request for each instance" : "";
    }

    @Override
    public List<ServerProcess> launch(int nodes) {
        return List.of(launch());
    }

    private static ServerProcess launch() {
        int port = FreePort.withNeighbour(0);
        Path configuration = ServerData.of(port).resolve("zoo.cfg");
        try {
            Files.createDirectories(ServerData.of(port));
            Files.write(
                    configuration,
                    List.of(
                            "tickTime=2000",
                            "dataDir=" + ServerData.of(port).resolve("data"),
                            "clientPort=" + port,
                            "clientPortAddress=127.0.0.1",
                            "maxClientCnxns=0",
                            "autopurge.purgeInterval=1",
                            "admin.enableServer=false"));
        } catch (IOException failure) {
            throw new BenchException("could not write " + configuration, failure);
        }
        return ServerProcess.launchCommand(
                List.of(
                        ServerProcess.java(),
                        "-Xmx1000m",
                        "-cp",
                        JARS.classPath(),
                        "org.apache.zookeeper.server.quorum.QuorumPeerMain",
                        configuration.toString()),
                Map.of(),
                port,
                JARS.directory(),
                ZookeeperPeer::isServing);
    }

    /**
     * Asks the server for its status. The port is open before the server is ready, and a client that connects in between
     * never gets an answer.
     */
    private static boolean isServing(Socket connection) throws IOException {
        connection.setSoTimeout(1_000);
        connection.getOutputStream().write(STATUS);
        byte[] answer = connection.getInputStream().readNBytes(VERSION.length);
        return Arrays.equals(answer, VERSION);
    }
}
