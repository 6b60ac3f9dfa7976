// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.load.BenchException;
import io.roster.bench.wire.NacosProtocol;
import io.roster.bench.wire.WireProtocol;
import java.util.concurrent.TimeUnit;

/** Waits until a server has finished the work that follows the preparation of a workload. */
final class QuietPeriod {

    /** Longer than 500 ms: Nacos clients get the list once more 500 ms after they have subscribed. */
    private static final long MS = 1_000;

    private QuietPeriod() {}

    /** Waits for the first pushes of new subscriptions. Only the gRPC protocol of Nacos delays them. */
    static void awaitFirstPushes(WireProtocol wire) {
        if (wire instanceof NacosProtocol) {
            await();
        }
    }

    static void await() {
        try {
            TimeUnit.MILLISECONDS.sleep(MS);
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            throw new BenchException("interrupted", interruption);
        }
    }
}
