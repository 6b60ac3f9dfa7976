// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.process;

import io.roster.bench.load.BenchException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** Finds free ports below the range that the system uses for outgoing connections. */
public final class FreePort {

    private static final int LOWEST = 10_000;
    private static final int HIGHEST = 30_000;
    private static final int ATTEMPTS = 200;

    private FreePort() {}

    /** A free port for which the port {@code offset} above it is free, too. */
    public static int withNeighbour(int offset) {
        return several(1, offset).get(0);
    }

    /** Free ports for which the ports at these distances are free, too. No port is counted twice. */
    public static List<Integer> several(int count, int... offsets) {
        List<Integer> ports = new ArrayList<>();
        Set<Integer> taken = new HashSet<>();
        for (int i = 0; i < ATTEMPTS && ports.size() < count; i++) {
            int port = ThreadLocalRandom.current().nextInt(LOWEST, HIGHEST);
            Set<Integer> needed = new HashSet<>(Set.of(port));
            IntStream.of(offsets).forEach(offset -> needed.add(port + offset));
            if (needed.stream().allMatch(each -> taken.add(each) && isFree(each))) {
                ports.add(port);
            }
        }
        if (ports.size() < count) {
            throw new BenchException("no free port between " + LOWEST + " and " + HIGHEST);
        }
        return ports;
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }
}
