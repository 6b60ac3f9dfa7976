// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.metrics;

import java.util.concurrent.atomic.LongAdder;

/** How many lists were returned to clients that asked for them once, by protocol, since the start. Thread: any. */
public record QueryCounts(LongAdder overRoster, LongAdder overNacosGrpc, LongAdder overHttp, LongAdder overDns) {

    public QueryCounts() {
        this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
    }
}
