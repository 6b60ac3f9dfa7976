// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.metrics;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * How many lists were returned to clients that asked for them once, by protocol, since the start. Thread: any.
 *
 * @param others by the name of each optional protocol that is on
 */
public record QueryCounts(
        LongAdder overRoster,
        LongAdder overNacosGrpc,
        LongAdder overHttp,
        LongAdder overDns,
        Map<String, LongAdder> others) {

    public QueryCounts() {
        this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder(), new ConcurrentSkipListMap<>());
    }

    /** The counter of an optional protocol. */
    public LongAdder over(String protocol) {
        return others.computeIfAbsent(protocol, first -> new LongAdder());
    }
}
