// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import com.google.common.net.HostAndPort;
import io.roster.it.reference.NacosServer;
import io.roster.it.reference.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Real Nacos servers with their default security. Used by one thread. */
final class NacosSide implements Side {

    /** How often Nacos looks for expired overrides, by default. */
    static final Duration CLEANER_INTERVAL = Duration.ofSeconds(5);

    private final List<NacosServer> servers = new ArrayList<>();

    /** Starts nothing yet. */
    NacosSide(Path folder, MigrationSetup setup, List<String> database) throws IOException {
        List<String> options = new ArrayList<>(database);
        options.add("-Dnacos.standalone=" + (setup.size() == 1));
        options.add("-Dnacos.core.member.lookup.type=file");
        if (!setup.expiry().equals(MigrationSetup.DEFAULT_EXPIRY)) {
            options.add("-Dnacos.naming.clean.expired-metadata.expired-time="
                    + setup.expiry().toMillis());
        }
        for (int i = 0; i < setup.size(); i++) {
            servers.add(new NacosServer(setup.download(), folder.resolve("nacos-" + i), "127.0.0." + (9 + i), options));
        }
    }

    void startAll() throws Exception {
        for (NacosServer server : servers) {
            server.setMembers(addresses());
            server.launch();
        }
        servers.forEach(NacosSide::awaitReady);
        servers.get(0).prepare();
        if (servers.size() > 1) {
            servers.forEach(NacosServer::awaitFirstSnapshot);
        }
    }

    /** Starts all servers again, with their data. */
    void restartAll() throws IOException {
        for (NacosServer server : servers) {
            server.launch();
        }
        servers.forEach(NacosSide::awaitReady);
    }

    NacosServer server(int number) {
        return servers.get(number);
    }

    /**
     * A new cluster lists instances before each server can store overrides. The hash of an address selects the server,
     * so consecutive ports reach them all. The service must exist.
     */
    void awaitLeader() {
        for (int port = 1; servers.size() > 1 && port <= servers.size(); port++) {
            HostAndPort unused = HostAndPort.fromParts("127.0.0.1", port);
            Wait.untilAsserted(
                    "the Raft leader of Nacos",
                    () -> servers.get(0).override(Provider.SERVICE, unused, true, 1, Map.of()));
        }
    }

    /** Stops all servers gracefully, at the same time. */
    void stopAll() throws Exception {
        servers.forEach(NacosServer::requestStop);
        for (NacosServer server : servers) {
            server.stop();
        }
    }

    @Override
    public List<String> addresses() {
        return servers.stream().map(NacosServer::address).toList();
    }

    @Override
    public void stop(int server) throws Exception {
        servers.get(server).stop();
    }

    @Override
    public void start(int server) throws IOException {
        servers.get(server).launch();
        awaitReady(servers.get(server));
    }

    @Override
    public void publish(long content) throws Exception {
        servers.get(0).publish(Client.CONFIG, Long.toString(content));
    }

    @Override
    public void setEnabled(Provider provider, boolean isEnabled) throws Exception {
        servers.get(0).override(Provider.SERVICE, address(provider), isEnabled, 1, Map.of());
    }

    @Override
    public void override(Provider provider, MigrationOracle.Values values) throws Exception {
        servers.get(0)
                .override(Provider.SERVICE, address(provider), true, values.weight(), Map.of("lane", values.lane()));
    }

    @Override
    public void close() throws IOException {
        for (NacosServer server : servers) {
            server.close();
        }
    }

    @Override
    public String toString() {
        return "Nacos";
    }

    private static void awaitReady(NacosServer server) {
        server.awaitStart();
        Wait.untilAsserted("the lists of Nacos", () -> server.weights(Provider.SERVICE));
    }

    private static HostAndPort address(Provider provider) {
        return HostAndPort.fromParts(provider.ip, provider.port);
    }
}
