// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.peer;

import io.roster.bench.process.FreePort;
import io.roster.bench.process.ServerData;
import io.roster.bench.process.ServerProcess;
import io.roster.bench.wire.WireProtocol;
import java.util.List;
import java.util.Map;

/**
 * A Eureka server in the standalone mode of Spring Cloud's documentation. Tomcat keeps the connections of the clients
 * open, so that no time is spent on new ones.
 */
public final class EurekaPeer implements Peer {

    private static final PeerJars JARS = new PeerJars("eureka");

    @Override
    public WireProtocol wire() {
        return new EurekaProtocol();
    }

    @Override
    public String missing() {
        return JARS.missing();
    }

    @Override
    public List<ServerProcess> launch(int nodes) {
        return List.of(launch());
    }

    private static ServerProcess launch() {
        int port = FreePort.withNeighbour(0);
        return ServerProcess.launch(
                List.of(
                        "-cp",
                        JARS.classPath(),
                        "io.roster.bench.eureka.EurekaServer",
                        "--server.port=" + port,
                        "--server.address=127.0.0.1",
                        "--server.tomcat.basedir=" + ServerData.of(port),
                        "--server.tomcat.keep-alive-timeout=10m",
                        "--server.tomcat.max-keep-alive-requests=-1",
                        "--eureka.instance.hostname=127.0.0.1",
                        "--eureka.client.register-with-eureka=false",
                        "--eureka.client.fetch-registry=false",
                        "--eureka.client.service-url.defaultZone=http://127.0.0.1:" + port + "/eureka/"),
                Map.of(),
                port,
                JARS.directory());
    }
}
