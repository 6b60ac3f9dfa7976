// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import io.roster.it.fixture.DebianProgram;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A network namespace whose addresses are routed through that of the test, as a node routes those of its pods. A packet
 * to an address that no pod has is dropped. Needs the {@link Firewall}. Thread: any; guarded by this object's monitor.
 */
final class Pod implements Closeable {

    /** Keeps the namespace. It ends with its input, so also if the test's process is killed. */
    private final Process holder;

    private final String link;
    private boolean isClosed;

    Pod(String ip) throws IOException {
        holder = new ProcessBuilder(DebianProgram.find("unshare"), "--net", "sh", "-c", "echo && exec cat").start();
        if (holder.getInputStream().read() < 0) {
            throw new IOException("no network namespace was created for " + ip);
        }
        link = "pod" + holder.pid();
        ip(
                List.of(),
                "link add name %s type veth peer name eth0 netns %d".formatted(link, holder.pid()),
                "link set dev %s up".formatted(link));
        ip(launcher(), "link set dev lo up", "link set dev eth0 up");
        take(ip);
        ip(launcher(), "route add default via %s dev eth0 onlink src %s".formatted(Firewall.GATEWAY, ip));
    }

    /** The words before a command that runs in the pod. The command keeps the process ID. */
    List<String> launcher() {
        return List.of(DebianProgram.find("nsenter"), "--net", "--target", Long.toString(holder.pid()), "--");
    }

    /** Gives the pod a further address, which no other one may have. */
    synchronized void take(String ip) throws IOException {
        ip(launcher(), "address add %s/32 dev eth0".formatted(ip));
        ip(List.of(), "route add %s/32 dev %s src %s".formatted(ip, link, Firewall.GATEWAY));
    }

    /** Removes its addresses. Peers get no reset, because processes in the pod can no longer send packets. */
    @Override
    public synchronized void close() throws IOException {
        if (!isClosed) {
            isClosed = true;
            ip(List.of(), "link delete dev " + link);
            holder.destroyForcibly();
        }
    }

    /** Runs commands of iproute2. */
    static void ip(List<String> launcher, String... commands) throws IOException {
        for (String each : commands) {
            List<String> command = new ArrayList<>(launcher);
            command.add(DebianProgram.find("ip"));
            command.addAll(List.of(each.split(" ", -1)));
            Commands.outputOf(new ProcessBuilder(command));
        }
    }
}
