// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.load;

import io.grpc.netty.shaded.io.netty.util.concurrent.ScheduledFuture;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Open-loop load: sends the requests of one loop's clients at a fixed rate, whether or not replies arrive. Latency is
 * measured from the time at which a request was due, so it includes the time that requests wait for a slow server (no
 * coordinated omission). Requests become due in steps of one millisecond. Confined to the loop.
 */
public final class OpenLoop implements ReplyListener {

    private static final long TICK_NS = 1_000_000;

    private final List<BenchClient> clients;
    private final List<RequestSequence> sequences;
    private final double perTick;
    private final RequestStats.LoopStats loopStats;
    private final CountDownLatch finished;
    private long startNs;
    private long ticks;
    private long sent;
    private long underWay;
    private int turn;
    private boolean ended;
    private @Nullable ScheduledFuture<?> timer;

    private OpenLoop(
            List<BenchClient> clients,
            List<RequestSequence> sequences,
            double rate,
            RequestStats stats,
            CountDownLatch finished) {
        this.clients = clients;
        this.sequences = sequences;
        this.perTick = rate * TICK_NS / 1e9;
        this.loopStats = stats.forLoopOf(clients.get(0).transport());
        this.finished = finished;
    }

    /**
     * Starts to send the sequences of clients that share a loop; stops when one sequence ends. Any thread.
     *
     * @param rate requests per second of all these clients together
     */
    public static void start(
            List<BenchClient> clients,
            List<RequestSequence> sequences,
            double rate,
            RequestStats stats,
            CountDownLatch finished) {
        OpenLoop pacer = new OpenLoop(clients, sequences, rate, stats, finished);
        clients.get(0).execute(pacer::begin);
    }

    private void begin() {
        startNs = System.nanoTime();
        timer = clients.get(0)
                .transport()
                .loop()
                .scheduleAtFixedRate(this::tick, TICK_NS, TICK_NS, TimeUnit.NANOSECONDS);
    }

    private void tick() {
        long nowNs = System.nanoTime();
        while (!ended && startNs + (ticks + 1) * TICK_NS - nowNs <= 0) {
            ticks++;
            sendDue();
        }
        finishIfDone();
    }

    private void sendDue() {
        while (!ended && sent < (long) (ticks * perTick)) {
            long dueNs = startNs + (long) Math.ceil((sent + 1) / perTick) * TICK_NS;
            if (!sendOne(dueNs)) {
                return;
            }
        }
    }

    /**
     * Sends one request from the next client that has a free slot. If there is none, the request stays due and is
     * sent later.
     */
    private boolean sendOne(long dueNs) {
        for (int i = 0; i < clients.size(); i++) {
            turn = (turn + 1) % clients.size();
            BenchClient client = clients.get(turn);
            if (client.hasFreeSlot()) {
                byte[] request = sequences.get(turn).next(dueNs);
                if (request == null) {
                    ended = true;
                    return false;
                }
                sent++;
                underWay++;
                return client.request(request, dueNs, this);
            }
        }
        return false;
    }

    @Override
    public void onReply(BenchClient client, long timedFromNs, byte[] reply) {
        loopStats.recordReply(System.nanoTime() - timedFromNs, reply);
        underWay--;
        finishIfDone();
    }

    private void finishIfDone() {
        if (ended && underWay == 0 && timer != null) {
            timer.cancel(false);
            timer = null;
            finished.countDown();
        }
    }
}
