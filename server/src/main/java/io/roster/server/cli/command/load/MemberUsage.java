// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.ListMembersRequest;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerAddress;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads the CPU time and the memory of each member from its metrics. Used by one thread. */
final class MemberUsage {

    private static final String CPU = "process_cpu_seconds_total";
    private static final String STARTED = "process_start_time_seconds";
    private static final String RESIDENT = "process_resident_memory_bytes";
    private static final String HEAP = "jvm_memory_used_bytes{area=\"heap\"}";
    private static final String MAX_HEAP = "jvm_memory_max_bytes{area=\"heap\"}";
    private static final Set<String> WANTED = Set.of(CPU, STARTED, RESIDENT, HEAP, MAX_HEAP);

    /** The load may have overwhelmed the member. */
    private static final int TIMEOUT_MS = 5_000;

    private static final double MIB = 1 << 20;

    private final Connection server;
    private final Map<String, ServerAddress> members = new TreeMap<>();
    private final Map<String, Scrape> atStart = new TreeMap<>();

    /**
     * What one member has used during the last step. A figure is null if its metric is missing.
     *
     * @param problem why all figures are missing; else empty
     */
    record Figures(
            String member,
            @Nullable Double cpuCores,
            @Nullable Double residentMib,
            @Nullable Double heapMib,
            @Nullable Double maxHeapMib,
            String problem) {}

    private record Scrape(long atNs, Map<String, Double> values, String problem) {
        @Nullable
        Double mib(String metric) {
            Double bytes = values.get(metric);
            return bytes == null ? null : bytes / MIB;
        }
    }

    /** @param mainPort that of a standalone server, for a user who has named its gRPC port */
    MemberUsage(Connection server, int mainPort) {
        this.server = server;
        ServerAddress called = server.address();
        // A load balancer would choose another member for each request, so they are asked directly.
        server.operator()
                .listMembers(ListMembersRequest.getDefaultInstance())
                .getMembersList()
                .forEach(each -> members.put(each.getName(), called.at(each.getHost(), each.getPort())));
        if (members.isEmpty()) {
            members.put(
                    called.hostPort(),
                    server.isOnMainPort() ? called : called.at(called.resolved().getHostString(), mainPort));
        }
    }

    /** Begins a step. A member that could not be asked is not waited for again. */
    void start() {
        members.forEach((name, address) -> atStart.compute(
                name, (same, before) -> before == null || before.problem().isEmpty() ? scrape(address) : before));
    }

    List<Figures> sinceStart() {
        List<Figures> all = new ArrayList<>();
        atStart.forEach((name, before) -> {
            Scrape now = before.problem().isEmpty() ? scrape(Objects.requireNonNull(members.get(name))) : before;
            all.add(new Figures(
                    name, cores(before, now), now.mib(RESIDENT), now.mib(HEAP), now.mib(MAX_HEAP), now.problem()));
        });
        return all;
    }

    private static @Nullable Double cores(Scrape before, Scrape now) {
        Double first = before.values().get(CPU);
        Double last = now.values().get(CPU);
        boolean isSameProcess =
                Objects.equals(before.values().get(STARTED), now.values().get(STARTED));
        return first == null || last == null || !isSameProcess
                ? null
                : (last - first) * 1e9 / (now.atNs() - before.atNs());
    }

    private Scrape scrape(ServerAddress member) {
        Map<String, Double> values = new HashMap<>();
        String problem = "";
        try (Connection connection = server.to(member)) {
            HttpURLConnection page = connection.get("metrics", TIMEOUT_MS);
            if (page == null) {
                throw new IOException("no response over HTTP");
            }
            try (BufferedReader lines = new BufferedReader(new InputStreamReader(page.getInputStream(), UTF_8))) {
                lines.lines()
                        .map(line -> line.split(" ", 2))
                        .filter(sample -> WANTED.contains(sample[0]))
                        .forEach(sample -> values.put(sample[0], Double.valueOf(sample[1])));
            }
        } catch (IOException | UncheckedIOException | StatusRuntimeException | CommandException failure) {
            problem = "its metrics at " + member.hostPort() + " cannot be read: " + failure.getMessage();
        }
        return new Scrape(System.nanoTime(), values, problem);
    }
}
