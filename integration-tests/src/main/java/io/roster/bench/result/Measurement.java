// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.result;

import io.roster.bench.load.RequestStats;
import io.roster.bench.process.Usage;
import io.roster.bench.wire.Traffic;
import java.util.EnumMap;
import java.util.Map;

/**
 * Measures the elapsed time, the CPU time of client and server, and the network traffic between {@link #start} and
 * {@link #stop}. Repeated intervals add up. Used by one thread.
 */
public final class Measurement {

    private static final double NS_PER_S = 1e9;
    private static final double US_PER_S = 1e6;

    private final long serverPid;
    private final long otherPid;
    private final Traffic traffic;
    private double seconds;
    private double serverCpu;
    private double otherCpu;
    private double clientCpu;
    private double written;
    private long sent;
    private long received;
    private long startedNs;
    private Map<Figure, Double> clientPauses = Map.of();

    /**
     * @param serverPid the server's process id, or 0 if it is unknown
     * @param otherPid that of the second server of its cluster, or 0
     */
    public Measurement(long serverPid, long otherPid, Traffic traffic) {
        this.otherPid = otherPid;
        this.serverPid = serverPid;
        this.traffic = traffic;
    }

    /** Measures the only interval of a round, with the load generator's GC pauses. */
    public void runWithPauses(Runnable load) {
        try (ClientPauses pauses = new ClientPauses()) {
            start();
            load.run();
            stop();
            clientPauses = pauses.figures();
        }
    }

    public void start() {
        serverCpu -= cpu(serverPid);
        otherCpu -= cpu(otherPid);
        clientCpu -= cpu(ProcessHandle.current().pid());
        written -= Usage.writtenBytes(serverPid);
        sent -= traffic.sent();
        received -= traffic.received();
        startedNs = System.nanoTime();
    }

    public void stop() {
        seconds += (System.nanoTime() - startedNs) / NS_PER_S;
        serverCpu += cpu(serverPid);
        otherCpu += cpu(otherPid);
        clientCpu += cpu(ProcessHandle.current().pid());
        written += Usage.writtenBytes(serverPid);
        sent += traffic.sent();
        received += traffic.received();
    }

    private static double cpu(long pid) {
        return pid == 0 ? Double.NaN : Usage.of(pid).cpuSeconds();
    }

    /** The total measured time in seconds. */
    public double seconds() {
        return seconds;
    }

    /** The bytes that the clients have received in that time. */
    public long received() {
        return received;
    }

    /** The figures per successful request. */
    public Round round(RequestStats stats) {
        return round(stats, stats.succeeded());
    }

    /**
     * The figures per operation.
     *
     * @param operations the number of operations
     */
    public Round round(RequestStats stats, long operations) {
        Map<Figure, Double> figures = new EnumMap<>(Figure.class);
        figures.putAll(clientPauses);
        if (operations > 0) {
            figures.put(Figure.RATE, operations / seconds);
            put(figures, Figure.SERVER_CPU_PER_OPERATION, serverCpu * US_PER_S / operations);
            put(figures, Figure.OTHER_CPU_PER_OPERATION, otherCpu * US_PER_S / operations);
            if (written > 0) {
                figures.put(Figure.WRITTEN_PER_OPERATION, written / operations);
            }
            figures.put(Figure.SENT_PER_OPERATION, (double) sent / operations);
            figures.put(Figure.RECEIVED_PER_OPERATION, (double) received / operations);
        }

        put(figures, Figure.SERVER_CPU, serverCpu / seconds);
        put(figures, Figure.CLIENT_CPU, clientCpu / seconds);
        put(figures, Figure.CLIENT_SHARE, 100 * clientCpu / (clientCpu + serverCpu));
        if (stats.refused() > 0) {
            figures.put(Figure.REFUSED, (double) stats.refused());
        }
        return new Round(figures, stats.latency()).withPercentiles();
    }

    private static void put(Map<Figure, Double> figures, Figure figure, double value) {
        if (!Double.isNaN(value)) {
            figures.put(figure, value);
        }
    }
}
