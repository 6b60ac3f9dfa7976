// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.linearizability;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.ObjIntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The network between members that run in one JVM, and between them and their listeners. Servers are bound to 127.0.0.1,
 * but known at {@link #HOST}, where proxies have the same ports. Disturbances may overlap.
 *
 * <p>Servers in one JVM share their DNS and their source address. So a proxy learns who calls from the header in which
 * a member names itself. Thread: any; the monitor guards the disturbances.
 */
final class Network implements AutoCloseable {

    static final String HOST = "127.0.0.2";

    /** The name of the other end of a connection to a client port. */
    static final String LISTENERS = "listeners";

    /** A member that has not named itself yet. */
    private static final String UNKNOWN = "unknown";

    /** gRPC sends a header as plain text when a connection has it for the first time. */
    private static final Pattern CALLER = Pattern.compile("(?s)roster-caller.\\d+ (\\S+:\\d+) ");

    private static final long DELAY_MS = 150;

    private final List<ServerSocket> proxies = new CopyOnWriteArrayList<>();
    private final List<Connection> connections = new CopyOnWriteArrayList<>();
    private final List<Disturbance> disturbances = new ArrayList<>();

    /** Gets the name of the receiving member and the number of bytes. */
    private volatile ObjIntConsumer<String> onData = (member, count) -> {};

    /** What happens to data. */
    enum Kind {
        /** It waits, and arrives when the disturbance ends. */
        HOLD,
        DELAY,
        /** Its connection is reset. */
        RESET
    }

    /** @param selects by the names of the sender and the receiver */
    private record Disturbance(Kind kind, BiPredicate<String, String> selects) {}

    void addClusterPort(String member, int port) throws IOException {
        addProxy(UNKNOWN, member, port);
    }

    void addClientPort(String member, int port) throws IOException {
        addProxy(LISTENERS, member, port);
    }

    /** Disturbs the data between the selected senders and receivers, until the returned task runs. */
    synchronized Runnable disturb(Kind kind, BiPredicate<String, String> selects) {
        Disturbance disturbance = new Disturbance(kind, selects);
        disturbances.add(disturbance);
        connections.stream().filter(Connection::mustReset).forEach(Connection::close);
        return () -> end(disturbance);
    }

    /** Runs a task once, when so many more bytes are on their way to a member, and before the last of them arrive. */
    void afterBytesTo(String member, long bytes, Runnable task) {
        AtomicLong left = new AtomicLong(bytes);
        onData = (to, count) -> {
            long before = left.getAndAdd(to.equals(member) ? -count : 0);
            if (to.equals(member) && before > 0 && before <= count) {
                task.run();
            }
        };
    }

    /** Whether a member has connected to another one, and has named itself. */
    boolean hasConnection(String from, String to) {
        return connections.stream().anyMatch(each -> each.caller.equals(from) && each.member.equals(to));
    }

    @Override
    public synchronized void close() throws IOException {
        for (ServerSocket proxy : proxies) {
            proxy.close();
        }
        connections.forEach(Connection::close);
        disturbances.clear();
        notifyAll();
    }

    private synchronized void end(Disturbance disturbance) {
        disturbances.remove(disturbance);
        notifyAll();
    }

    private synchronized boolean has(Kind kind, String from, String to) {
        return disturbances.stream()
                .anyMatch(each -> each.kind() == kind && each.selects().test(from, to));
    }

    private void awaitPassage(String from, String to) throws InterruptedException {
        if (has(Kind.DELAY, from, to)) {
            TimeUnit.MILLISECONDS.sleep(DELAY_MS);
        }
        synchronized (this) {
            while (has(Kind.HOLD, from, to)) {
                wait();
            }
        }
    }

    private void addProxy(String caller, String member, int port) throws IOException {
        ServerSocket proxy = new ServerSocket(port, 50, InetAddress.getByName(HOST));
        proxies.add(proxy);
        start("proxy " + port, () -> {
            try {
                while (true) {
                    new Connection(caller, member, proxy.accept()).open(port);
                }
            } catch (IOException failure) {
                if (!proxy.isClosed()) {
                    throw new IllegalStateException(failure);
                }
            }
        });
    }

    private static void start(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
    }

    /** Two sockets, and a thread for each direction. */
    private final class Connection {

        private final String member;
        private final Socket client;
        private final Socket server = new Socket();
        private volatile String caller;

        Connection(String caller, String member, Socket client) {
            this.caller = caller;
            this.member = member;
            this.client = client;
        }

        void open(int port) {
            connections.add(this);
            try {
                server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
                server.setTcpNoDelay(true);
                client.setTcpNoDelay(true);
                start("to " + port, () -> carry(true));
                start("from " + port, () -> carry(false));
            } catch (IOException notRunning) {
                close();
            }
        }

        boolean mustReset() {
            return has(Kind.RESET, caller, member) || has(Kind.RESET, member, caller);
        }

        private void carry(boolean isToMember) {
            byte[] buffer = new byte[16_384];
            try {
                while (true) {
                    int count = (isToMember ? client : server).getInputStream().read(buffer);
                    if (isToMember && count > 0 && caller.equals(UNKNOWN)) {
                        Matcher header = CALLER.matcher(new String(buffer, 0, count, StandardCharsets.ISO_8859_1));
                        caller = header.find() ? header.group(1) : UNKNOWN;
                    }
                    if (isToMember && count > 0) {
                        onData.accept(member, count);
                    }
                    awaitPassage(isToMember ? caller : member, isToMember ? member : caller);
                    if (count < 0 || mustReset()) {
                        break;
                    }
                    (isToMember ? server : client).getOutputStream().write(buffer, 0, count);
                }
                close();
            } catch (IOException | InterruptedException ended) {
                close();
            }
        }

        void close() {
            connections.remove(this);
            try {
                client.close();
                server.close();
            } catch (IOException failure) {
                throw new IllegalStateException(failure);
            }
        }
    }
}
