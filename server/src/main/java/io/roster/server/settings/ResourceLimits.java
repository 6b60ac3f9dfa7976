// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.settings;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import io.roster.server.transport.ConnectionLimit;
import io.roster.server.transport.ConnectionMemory;
import io.roster.server.transport.PartialMessageBudget;
import io.roster.server.transport.PortLimits;
import io.roster.server.transport.UnreadResponses;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The limits of the ports, chosen so that no port and no client can use up the files or the memory of the process.
 *
 * @param grpcConnections connections of the gRPC port
 * @param grpcPerAddress of these, the connections of one address
 * @param httpConnections connections of the main port
 * @param httpPerAddress of these, the connections of one address
 * @param partialMessageBytes the bytes of requests that are not answered
 * @param unreadBytes the bytes of responses that clients have not read
 */
public record ResourceLimits(
        int grpcConnections,
        int grpcPerAddress,
        int httpConnections,
        int httpPerAddress,
        long partialMessageBytes,
        long unreadBytes) {

    private static final double FILES_OF_GRPC = 0.7;
    private static final double FILES_OF_HTTP = 0.2;
    private static final double FILES_OF_PROBES = 0.05;
    private static final int MAX_PROBES = 4_000;
    private static final int PART_OF_REQUESTS = 4;

    /** The heap of a server without requests, with the entries that the Raft log keeps. */
    private static final long OWN_BYTES = 64L << 20;

    /**
     * Responses wait in direct memory. A container with 60 % for the heap needs about 14 % for the JVM, so it has
     * about a fifth left with this part. Requests use no more direct memory, because each byte of a long one counts three times.
     */
    private static final int PART_OF_RESPONSES = 12;

    /** The rest of a limit of direct memory is for connections, the Raft log, requests and responses that have begun. */
    private static final int DIRECT_PART_OF_RESPONSES = 8;

    /** With this, requests use at most a quarter of a limit of direct memory. */
    private static final int HEAP_PER_DIRECT_BYTE = 4;

    /** Each event loop has limits of its own for waiting commands, tombstones and unsaved changes. */
    private static final long HEAP_PER_LOOP = 128L << 20;

    /** Each loop also has shares of the heap: 1.3 % for its recent changes, and 3 % for the list that it encodes. */
    private static final int MAX_DEFAULT_LOOPS = 16;

    /** Computes the limits; a configured value of 0 stands for a share of {@code files} or {@code heapBytes}. */
    static ResourceLimits of(
            int maxConnections,
            int maxHttpConnections,
            int perAddress,
            long maxPartialMessageBytes,
            long maxUnreadBytes,
            long files,
            long heapBytes) {
        int grpc = maxConnections > 0 ? maxConnections : share(files, FILES_OF_GRPC);
        // Operators who need more HTTP connections lower the number of gRPC connections.
        long left = Math.round(files * (FILES_OF_GRPC + FILES_OF_HTTP)) - grpc;
        int http = (int) Math.min(maxHttpConnections, Math.max(left, share(files, FILES_OF_HTTP)));
        return new ResourceLimits(
                grpc,
                perAddress > 0 ? perAddress : half(grpc),
                http,
                perAddress > 0 ? perAddress : half(http),
                maxPartialMessageBytes > 0 ? maxPartialMessageBytes : ofRequests(heapBytes),
                maxUnreadBytes > 0 ? maxUnreadBytes : ofResponses(heapBytes));
    }

    /** A quarter of the heap, but less of a small one, of which the server itself needs much. */
    private static long ofRequests(long heapBytes) {
        long ofSmallHeap = Math.max(heapBytes / 16, (heapBytes - OWN_BYTES) / 3);
        return Math.min(heapBytes / PART_OF_REQUESTS, ofSmallHeap);
    }

    private static long ofResponses(long heapBytes) {
        long direct = maxDirectBytes();
        return Math.min(heapBytes / PART_OF_RESPONSES, direct > 0 ? direct / DIRECT_PART_OF_RESPONSES : Long.MAX_VALUE);
    }

    /** The default number of event loops. A container without a CPU limit sees all processors of its machine. */
    static int eventLoops(int processors, long heapBytes) {
        // Some collectors report a few percent less than the configured heap.
        long ofHeap = (heapBytes + HEAP_PER_LOOP / 4) / HEAP_PER_LOOP;
        return (int) Math.max(1, Math.min(Math.min(processors / 2, ofHeap), MAX_DEFAULT_LOOPS));
    }

    /** How many connections to instances may be open at once. */
    static int openProbes(long files) {
        return Math.min(MAX_PROBES, share(files, FILES_OF_PROBES));
    }

    private static int share(long files, double share) {
        return (int) Math.max(1, Math.min(Integer.MAX_VALUE, files * share));
    }

    private static int half(int count) {
        return Math.max(1, count / 2);
    }

    /** The number of files that this process may open; practically unlimited if the system does not report it. */
    static long openFiles() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : Integer.MAX_VALUE;
    }

    /** The heap that the limits are derived from: less than the real one if the JVM has a low limit of direct memory. */
    static long heapBytes() {
        long heap = Runtime.getRuntime().maxMemory();
        long direct = maxDirectBytes();
        return direct > 0 && direct < heap / HEAP_PER_DIRECT_BYTE ? direct * HEAP_PER_DIRECT_BYTE : heap;
    }

    /** 0 if it is not set or not known. */
    private static long maxDirectBytes() {
        try {
            HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            return jvm == null
                    ? 0
                    : Long.parseLong(jvm.getVMOption("MaxDirectMemorySize").getValue());
        } catch (IllegalArgumentException otherJvm) {
            return 0;
        }
    }

    /** A new limit for the responses that clients have not read; all ports share it. */
    public UnreadResponses unreadResponses(double share) {
        return new UnreadResponses(unreadBytes, share, System::nanoTime);
    }

    /** New limits for the gRPC port; no connection is counted yet. */
    public PortLimits grpcPort(PartialMessageBudget requests, UnreadResponses unread, ConnectionMemory memory) {
        return new PortLimits(
                new ConnectionLimit(Setting.MAX_CONNECTIONS.key(), grpcConnections, grpcPerAddress, System::nanoTime),
                requests,
                unread,
                memory);
    }

    /**
     * New limits for the main port; no connection is counted yet. They only bound the connections of one address: the
     * port stops accepting at the total maximum, so further connections wait and are not closed.
     */
    public PortLimits mainPort(PartialMessageBudget requests, UnreadResponses unread, ConnectionMemory memory) {
        return new PortLimits(
                new ConnectionLimit(
                        Setting.MAX_HTTP_CONNECTIONS.key(), Integer.MAX_VALUE, httpPerAddress, System::nanoTime),
                requests,
                unread,
                memory);
    }

    /** The settings for people, with these limits in place of the configured values. */
    public Map<String, String> shownIn(Map<String, String> settings) {
        Map<String, String> shown = new LinkedHashMap<>(settings);
        shown.put(Setting.MAX_CONNECTIONS.key(), String.valueOf(grpcConnections));
        shown.put(Setting.MAX_HTTP_CONNECTIONS.key(), String.valueOf(httpConnections));
        shown.put(
                Setting.CONNECTIONS_PER_ADDRESS.key(),
                grpcPerAddress == httpPerAddress
                        ? String.valueOf(grpcPerAddress)
                        : grpcPerAddress + " (HTTP: " + httpPerAddress + ')');
        shown.put(Setting.MAX_PARTIAL_MESSAGE_BYTES.key(), String.valueOf(partialMessageBytes));
        shown.put(Setting.MAX_UNREAD_BYTES.key(), String.valueOf(unreadBytes));
        return shown;
    }
}
