// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.roster.it.fixture.DebianProgram;
import java.io.Closeable;
import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes the test's network namespace the router between {@link Pod}s, and drops or rejects packets between them.
 *
 * <p>The proxies, the workstation and most clients run on the router itself. A Unix group tells their connections
 * apart: only those of the proxies and the workstation reach the members, and each has a source address of its own.
 */
final class Firewall implements Closeable {

    /** All addresses. None of them exists outside the namespaces of the test. */
    static final String ALL = "10.4.0.0/14";

    /** Replaces the manual's {@code 10.0.0.}. It has the members, the workstation and the proxy. */
    static final String NETWORK = "10.4.0.";

    /** The first two numbers of the providers that run on the router. */
    static final String LOCAL_PROVIDERS = "10.5.";

    /** The same for the providers in pods. */
    static final String PODS = "10.6.";

    static final int WORKSTATION = 8;
    static final int PROXY = 9;

    /** The router's address. Pods reach the proxies there, although these listen on 127.0.0.1. */
    static final String GATEWAY = NETWORK + PROXY;

    private static final int FIRST_GROUP = 61_000;

    /** Skips the test unless this JVM was started in a new network namespace with only loopback. */
    Firewall() throws IOException {
        assumeTrue(hasOwnNetwork(), "firewall rules need the network namespace that .ci/run creates as root");
        Files.writeString(Path.of("/proc/sys/net/ipv4/ip_forward"), "1");
        Files.writeString(Path.of("/proc/sys/net/ipv4/conf/all/route_localnet"), "1");
        Pod.ip(
                List.of(),
                "address add %s/32 dev lo".formatted(GATEWAY),
                "address add %s%d/32 dev lo".formatted(NETWORK, WORKSTATION),
                "route add local %s0.0/16 dev lo".formatted(LOCAL_PROVIDERS),
                "route add blackhole " + ALL,
                // A proxy must find a route to a member's service address before that is translated.
                "route add %s0/29 dev lo src %s".formatted(NETWORK, GATEWAY));
        nft("""
                table ip roster {
                  map moved { type ipv4_addr : ipv4_addr; }
                  chain sources {
                    type nat hook postrouting priority 100
                    meta skgid WORKSTATION_GROUP snat to WORKSTATION_IP
                  }
                  chain proxies { type nat hook prerouting priority -100; ip daddr GATEWAY dnat to 127.0.0.1; }
                  chain steering { type nat hook output priority -101; }
                  chain services { type nat hook output priority -100; dnat to ip daddr map @moved; }
                  chain partition { }
                  chain received { type filter hook prerouting priority 0; jump partition; }
                  chain sent {
                    type filter hook output priority 0
                    jump partition
                    meta skgid { WORKSTATION_GROUP, PROXY_GROUP } accept
                    ip daddr MEMBERS ct state new drop
                  }
                  chain routed {
                    type filter hook forward priority 0
                    ip saddr != MEMBERS ip daddr MEMBERS ct state new drop
                  }
                }
                """.replace("WORKSTATION_GROUP", Integer.toString(FIRST_GROUP + WORKSTATION))
                .replace("PROXY_GROUP", Integer.toString(FIRST_GROUP + PROXY))
                .replace("WORKSTATION_IP", NETWORK + WORKSTATION)
                .replace("GATEWAY", GATEWAY)
                .replace("MEMBERS", NETWORK + "0/24"));
    }

    /** Returns a command that runs another one as the {@link #WORKSTATION} or a {@link #PROXY}. */
    static List<String> on(int machine, List<String> command) {
        List<String> all = new ArrayList<>(
                List.of(DebianProgram.find("setpriv"), "--keep-groups", "--regid=" + (FIRST_GROUP + machine)));
        all.addAll(command);
        return all;
    }

    /** Drops all packets between two addresses, also those of open connections. */
    void separate(String one, String other) throws IOException {
        block(one, other, "drop");
    }

    /** Responds to all packets between two addresses with a reset, so that each side's ports seem closed to the other. */
    void reject(String one, String other) throws IOException {
        block(one, other, "tcp flags & rst == 0 reject with tcp reset");
    }

    /** Drops the new connections to a port, so that its end shows no refusal. */
    void dropNewConnections(String ip, int port) throws IOException {
        nft("add rule ip roster partition ip daddr %s tcp dport %d ct state new drop".formatted(ip, port));
    }

    /** Drops all packets between a proxy and its applications. Its connections to the members stay open. */
    void silence(int mainPort) throws IOException {
        for (String side : List.of("sport", "dport")) {
            nft("add rule ip roster partition ip daddr != %s0/24 ip saddr != %s0/24 tcp %s { %d, %d } drop"
                    .formatted(NETWORK, NETWORK, side, mainPort, mainPort + 1_000));
        }
    }

    /** Sends the connections of proxies and the workstation to a member's present address, as a Service does. */
    void follow(String serviceIp, String presentIp) throws IOException {
        nft("add element ip roster moved { %s : %s }".formatted(serviceIp, presentIp));
    }

    void unfollow(String serviceIp) throws IOException {
        nft("delete element ip roster moved { %s }".formatted(serviceIp));
    }

    /** Sends all new connections of proxies to one member. */
    void steerTo(String member) throws IOException {
        nft("add rule ip roster steering meta skgid %d ip daddr %s0/24 dnat to %s"
                .formatted(FIRST_GROUP + PROXY, NETWORK, member));
    }

    void endSteering() throws IOException {
        nft("flush chain ip roster steering");
    }

    void endPartition() throws IOException {
        nft("flush chain ip roster partition");
    }

    @Override
    public void close() throws IOException {
        nft("delete table ip roster");
        Pod.ip(List.of(), "route flush root " + ALL, "route flush table local root " + ALL, "address flush to " + ALL);
    }

    private static void block(String one, String other, String action) throws IOException {
        nft("add rule ip roster partition ct reply ip saddr . ct reply ip daddr { %s . %s, %s . %s } %s"
                .formatted(one, other, other, one, action));
    }

    private static boolean hasOwnNetwork() {
        long parent = ProcessHandle.current()
                .parent()
                .orElseGet(ProcessHandle::current)
                .pid();
        try {
            return !Files.isSameFile(Path.of("/proc/self/ns/net"), Path.of("/proc/" + parent + "/ns/net"))
                    && NetworkInterface.networkInterfaces()
                            .allMatch(each -> each.getName().equals("lo"));
        } catch (IOException noNamespaces) {
            return false;
        }
    }

    private static void nft(String commands) throws IOException {
        Commands.outputOf(new ProcessBuilder(DebianProgram.find("nft"), commands));
    }
}
