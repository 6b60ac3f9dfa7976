// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A network namespace that has only the loopback interface. That has a second address, because the Python client does not start
 * with those of 127.0.0.0/8 alone. The test itself cannot connect to programs in it.
 */
final class TestNetwork implements AutoCloseable {

    private static final String SET_UP =
            "ip link set lo up && ip addr add 192.0.2.1/32 dev lo && command -v nsenter && exec cat";

    private final Process holder;

    /** The test is skipped if the system allows no such network. */
    TestNetwork() throws IOException {
        DebianProgram.find("unshare");
        holder = new ProcessBuilder("unshare", "-rn", "sh", "-c", SET_UP).start();
        assumeTrue(holder.getInputStream().read() >= 0, "this system allows no network namespaces");
    }

    /** The environment of a server in this network. */
    Map<String, String> ofServer() {
        return Map.of(RosterProcess.NETWORK, Long.toString(holder.pid()));
    }

    /** A command that runs another one in this network. */
    List<String> inside(List<String> command) {
        return inside(Long.toString(holder.pid()), command);
    }

    static List<String> inside(String pid, List<String> command) {
        List<String> all = new ArrayList<>(List.of("nsenter", "--preserve-credentials", "-U", "-n", "-t", pid));
        all.addAll(command);
        return all;
    }

    @Override
    public void close() {
        holder.destroyForcibly();
    }
}
