// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import com.google.common.collect.Lists;
import io.roster.bench.result.Result;
import io.roster.bench.result.Round;
import io.roster.bench.result.Series;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * {@code roster-bench eureka}: the steady load of Spring's Eureka clients, on all servers at the same time. In each
 * round, every instance sends one heartbeat and every poller polls once. Used by one thread.
 */
public final class EurekaPolling {

    public static final String NAME = "eureka";

    private static final int REPLACED_PER_ROUND = 30;
    private static final int NEW_POLLERS_PER_ROUND = 6;

    /**
     * Most pollers join only for these last rounds of the warm-up. Before, the deltas of both servers would cost as much
     * as whole lists, because the first registrations are less than three minutes old.
     */
    private static final int POLLED_WARMUP_ROUNDS = 4;

    /** A prime, so that the replacements are scattered over the applications. */
    private static final long STRIDE = 7_919;

    private final Plan plan;
    private final int pollers;
    private final int applications;
    private final int instances;
    private final int warmup;
    private final int rounds;
    private final double seconds;
    private final List<EurekaClients> clients = new ArrayList<>();
    private int replaced;

    public EurekaPolling(Plan plan) {
        this.plan = plan;
        this.pollers = plan.clients(2_000);
        this.applications = plan.services(1_000);
        this.instances = applications * plan.instances(10);
        this.warmup = plan.warmup(10);
        this.rounds = plan.rounds(5);
        this.seconds = plan.seconds(30);
    }

    /** Measures Roster and, if it is the second server, Eureka. Their clients must have only one loop. */
    public Result run(List<MeasuredServer> servers, BiConsumer<MeasuredServer, Round> progress) {
        long startedNs = System.nanoTime();
        List<List<Round>> measured = new ArrayList<>();
        List<SpringInstance> first = IntStream.range(0, instances)
                .mapToObj(place -> instance(place, place))
                .toList();
        try {
            for (MeasuredServer server : servers) {
                clients.add(new EurekaClients(server, pollers, first));
                measured.add(new ArrayList<>());
            }
            // Eureka comes first: it takes longer, and keeps instances without heartbeats for twice their lease.
            Lists.reverse(clients).forEach(EurekaClients::register);
            for (int round = -warmup; round < rounds; round++) {
                clients.forEach(EurekaClients::beginRound);
                sendRound(round >= -POLLED_WARMUP_ROUNDS);
                if (round == rounds - 1) {
                    clients.forEach(EurekaClients::awaitReplies);
                }
                for (int i = 0; i < servers.size(); i++) {
                    Round figures = clients.get(i).endRound();
                    progress.accept(servers.get(i), figures);
                    measured.get(i).add(figures);
                }
            }
        } finally {
            clients.forEach(EurekaClients::close);
        }
        List<Series> series = IntStream.range(0, servers.size())
                .mapToObj(i -> new Series(servers.get(i).name(), measured.get(i).subList(warmup, warmup + rounds)))
                .toList();
        double took = (System.nanoTime() - startedNs) / 1e9;
        return new Result(NAME, NAME, plan.used(), series.get(0), series.size() > 1 ? series.get(1) : null, took);
    }

    private void sendRound(boolean isPolled) {
        long startNs = System.nanoTime();
        for (int step = 0; step < instances; step++) {
            int place = step;
            clients.forEach(each -> each.heartbeat(place));
            if (isPolled) {
                due(step, pollers).forEach(poller -> clients.forEach(each -> each.poll(poller)));
            }
            due(step, REPLACED_PER_ROUND).forEach(unused -> replace());
            due(step, NEW_POLLERS_PER_ROUND)
                    .forEach(unused -> clients.forEach(each -> each.restart(replaced % pollers)));
            long nextNs = startNs + (long) (seconds * 1e9 * (step + 1) / instances);
            while (nextNs - System.nanoTime() > 0) {
                LockSupport.parkNanos(nextNs - System.nanoTime());
            }
        }
    }

    /** Those of a round's events that fall into a step, if they are spread evenly. */
    private IntStream due(long step, int events) {
        return IntStream.range((int) (step * events / instances), (int) ((step + 1) * events / instances));
    }

    private void replace() {
        int place = (int) (replaced * STRIDE % instances);
        SpringInstance next = instance(place, instances + replaced++);
        clients.forEach(each -> each.replace(place, next));
    }

    private SpringInstance instance(int place, int number) {
        // Real instances have not started in the same millisecond, which would compress better.
        long changedAtMs =
                System.currentTimeMillis() - ThreadLocalRandom.current().nextInt(86_400_000);
        return new SpringInstance("application-" + place % applications, number, changedAtMs);
    }
}
