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
 * Divides the loopback interface into numbered machines, and drops or rejects packets between them.
 *
 * <p>All connections on loopback come from 127.0.0.1. So each machine's processes run in a Unix group of their own, and
 * nftables gives that group's connections the machine's address. All other processes are clients, including the test.
 */
final class Firewall implements Closeable {

    /** Replaces the manual's {@code 10.0.0.}, where the machines 1 to 3 are the members. */
    static final String NETWORK = "127.4.0.";

    static final int WORKSTATION = 8;
    static final int PROXY = 9;

    private static final int FIRST_GROUP = 61_000;

    /** Skips the test unless this JVM was started in a new network namespace with only loopback. */
    Firewall() throws IOException {
        assumeTrue(hasOwnNetwork(), "firewall rules need the network namespace that .ci/run creates as root");
        StringBuilder sources = new StringBuilder();
        for (int machine = 1; machine <= PROXY; machine++) {
            sources.append("meta skgid %d snat to %s; ".formatted(FIRST_GROUP + machine, NETWORK + machine));
        }
        // A packet that is dropped after the output hook leaves a tracked connection, which blocks its port for all.
        nft("""
                table ip roster {
                  chain sources { type nat hook postrouting priority 100; %s }
                  chain clients {
                    type filter hook output priority 0
                    meta skgid %d-%d accept
                    ip daddr %s0/24 ct state new drop
                  }
                  chain steering { type nat hook output priority -100; }
                  chain partition { type filter hook input priority 0; }
                }
                """.formatted(sources, FIRST_GROUP + 1, FIRST_GROUP + PROXY, NETWORK));
    }

    /** Returns a command that runs another one on a machine. */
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
