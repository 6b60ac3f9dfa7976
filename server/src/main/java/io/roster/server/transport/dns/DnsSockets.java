// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.dns;

import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.roster.server.transport.netty.NettyEventLoops;
import io.roster.server.worker.Lane;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The UDP sockets of the DNS port. A response must come from the address that was asked (RFC 2181, section 4.1), but
 * the system chooses the source for a wildcard socket. So each address of an interface gets sockets of its own, and the
 * wildcard sockets get only the queries to other addresses.
 *
 * <p>Thread: any but an event loop. This object's lock guards the mutable fields.
 */
final class DnsSockets {

    private static final Logger log = LoggerFactory.getLogger(DnsSockets.class);

    private static final int QUERIES_PER_READ = 32;

    /** Each address takes a file descriptor for each thread, and a host with containers can have thousands. */
    private static final int MAX_ADDRESSES = 64;

    /** Java is not notified of new addresses. */
    private static final long SCAN_MS = 2_000;

    private final Bootstrap bootstrap;
    private final int socketsPerAddress;
    private final InetSocketAddress bound;
    private final List<Channel> ofBound;

    /** By the text of the address, which has the interface of a link-local one. */
    private final Map<String, List<Channel>> ofInterfaces = new HashMap<>();

    /** How many addresses had no sockets after the last scan. */
    private int missing;

    private boolean isClosed;

    /** Binds the address. Queries wait until {@link #accept} is called. */
    DnsSockets(NettyEventLoops loops, int threads, InetSocketAddress bound, DnsHandler handler) throws IOException {
        this.bootstrap = new Bootstrap()
                .group(loops.group())
                .channelFactory(() -> loops.newDatagramChannel(DnsEndpoint.MAX_QUERY_BYTES, QUERIES_PER_READ))
                .option(ChannelOption.AUTO_READ, false)
                .handler(new DnsDatagramHandler(handler));
        this.socketsPerAddress = loops.canShareDatagramPort() ? threads : 1;
        this.bound = bound;
        this.ofBound = bind(bound.getAddress());
    }

    /** Responds from now on, and follows the addresses of the interfaces on this lane. */
    void accept(Lane scans) {
        if (bound.getAddress().isAnyLocalAddress()) {
            scan();
            var unused = scans.every(SCAN_MS, this::scan);
        }
        read(ofBound);
    }

    synchronized void close() {
        isClosed = true;
        close(ofBound);
        ofInterfaces.values().forEach(DnsSockets::close);
    }

    private List<Channel> bind(InetAddress address) throws IOException {
        List<Channel> sockets = new ArrayList<>();
        try {
            while (sockets.size() < socketsPerAddress) {
                sockets.add(DnsEndpoint.awaitBound(bootstrap.bind(address, bound.getPort())));
            }
        } catch (IOException failure) {
            close(sockets);
            throw failure;
        }
        return sockets;
    }

    private synchronized void scan() {
        if (isClosed) {
            return;
        }
        try {
            // Each container can add a link-local address, so those come last. Otherwise an address keeps its sockets.
            follow(NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .sorted(Comparator.comparing(InetAddress::isLinkLocalAddress)
                            .thenComparing(each -> !ofInterfaces.containsKey(each.getHostAddress())))
                    .toList());
        } catch (SocketException failure) {
            log.warn("DNS cannot list the addresses of this machine: {}", failure.toString());
        }
    }

    private void follow(List<InetAddress> addresses) {
        Map<String, List<Channel>> before = new HashMap<>(ofInterfaces);
        ofInterfaces.clear();
        List<String> without = new ArrayList<>();
        for (InetAddress address : addresses) {
            String name = address.getHostAddress();
            if (ofInterfaces.containsKey(name)) {
                continue;
            }
            if (ofInterfaces.size() == MAX_ADDRESSES) {
                without.add(name);
                continue;
            }
            try {
                List<Channel> kept = before.remove(name);
                ofInterfaces.put(name, kept != null ? kept : read(bind(address)));
            } catch (IOException failure) {
                // A new IPv6 address cannot be bound until the system has checked that it is unique.
                without.add(name + " (" + failure.getMessage() + ')');
            }
        }
        before.values().forEach(DnsSockets::close);
        if (without.size() > missing) {
            log.warn(
                    "DNS has no UDP socket for {} addresses, such as {}, so their responses may come from another"
                            + " address. It opens sockets for at most {} addresses",
                    without.size(),
                    without.get(0),
                    MAX_ADDRESSES);
        }
        missing = without.size();
    }

    private static List<Channel> read(List<Channel> sockets) {
        sockets.forEach(socket -> socket.config().setAutoRead(true));
        return sockets;
    }

    private static void close(List<Channel> sockets) {
        sockets.forEach(socket -> socket.close().awaitUninterruptibly(1, TimeUnit.SECONDS));
    }
}
