// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.load;

import java.util.concurrent.CountDownLatch;

/**
 * Closed-loop load: keeps a fixed number of one client's requests outstanding and sends the next one when a reply
 * arrives. Confined to the client's loop.
 */
public final class ClosedLoop implements ReplyListener {

    private final BenchClient client;
    private final RequestSequence sequence;
    private final RequestStats.LoopStats loopStats;
    private final CountDownLatch finished;
    private int underWay;

    private ClosedLoop(
            BenchClient client, RequestSequence sequence, RequestStats.LoopStats loopStats, CountDownLatch finished) {
        this.client = client;
        this.sequence = sequence;
        this.loopStats = loopStats;
        this.finished = finished;
    }

    /**
     * Starts to send a client's sequence. {@code finished} is counted down when every request is answered. Any
     * thread.
     */
    public static void start(
            BenchClient client, RequestSequence sequence, int depth, RequestStats stats, CountDownLatch finished) {
        ClosedLoop pump = new ClosedLoop(client, sequence, stats.forLoopOf(client.transport()), finished);
        client.execute(() -> pump.fill(depth));
    }

    private void fill(int depth) {
        underWay = 1;
        for (int i = 0; i < depth; i++) {
            sendNext(System.nanoTime());
        }
        underWay--;
        finishIfDone();
    }

    @Override
    public void onReply(BenchClient requester, long timedFromNs, byte[] reply) {
        long nowNs = System.nanoTime();
        loopStats.recordReply(nowNs - timedFromNs, reply);
        underWay--;
        sendNext(nowNs);
        finishIfDone();
    }

    private void sendNext(long nowNs) {
        byte[] request = sequence.next(nowNs);
        if (request != null && client.request(request, nowNs, this)) {
            underWay++;
        }
    }

    private void finishIfDone() {
        if (underWay == 0) {
            finished.countDown();
        }
    }
}
