// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.roster.server.budget.TokenBucket;
import io.roster.server.security.audit.AuditLog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Limits the log lines of each kind and client network: {@value #WARNINGS} warnings and errors or {@value #EVENTS} lines
 * of the level INFO at once, then one per second. Clients cause most lines; without a limit they could fill the disk. The log reports the
 * number of suppressed lines. Changes by operators are never suppressed, nor are lines below INFO, which an operator has
 * enabled for a purpose. Thread: any.
 */
final class FloodFilter extends TurboFilter {

    static final int WARNINGS = 10;

    /** Enough for the clients that normally come and go at the same time. */
    static final int EVENTS = 100;

    private static final long REFILL_MS = 1_000;

    /** Further networks share the limits of lines without a network. */
    private static final int MAX_WITH_NETWORK = 1_000;

    /** More kinds than these share one limit. */
    private static final int MAX_KINDS = MAX_WITH_NETWORK + 200;

    private static final Kind OTHERS = new Kind("other loggers", "", "");

    private final LongSupplier nowMs;
    private final Map<Kind, TokenBucket> budgets = new HashMap<>();

    /** The number of lines since the last report, for those kinds in {@link #budgets} that have lost some. */
    private final Map<Kind, Long> suppressed = new HashMap<>();

    /**
     * Lines that are limited together.
     *
     * @param message the pattern without its values; empty for libraries, which may log text of a client as the pattern
     * @param network the network of the client that caused the line, from its marker; empty if it has none
     */
    private record Kind(String logger, String message, String network) {

        Kind ofAllNetworks() {
            return new Kind(logger, message, "");
        }
    }

    /**
     * @param nowMs a monotonic clock
     */
    FloodFilter(LongSupplier nowMs) {
        this.nowMs = nowMs;
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] values,
            @Nullable Throwable failure) {
        // Without a format, the caller only asks whether the level is enabled.
        if (format == null
                || !level.isGreaterOrEqual(Level.INFO)
                || !level.isGreaterOrEqual(logger.getEffectiveLevel())
                || (level == Level.INFO && logger.getName().equals(AuditLog.LOGGER))) {
            return FilterReply.NEUTRAL;
        }
        String message = LogLine.isOwn(logger.getName()) ? format : "";
        Kind kind = new Kind(logger.getName(), message, marker == null ? "" : marker.getName());
        return isWithinBudget(kind, level == Level.INFO ? EVENTS : WARNINGS) ? FilterReply.NEUTRAL : FilterReply.DENY;
    }

    private synchronized boolean isWithinBudget(Kind kind, int burst) {
        Kind limited = limited(kind);
        TokenBucket budget = budgets.computeIfAbsent(limited, unused -> new TokenBucket(burst, REFILL_MS));
        if (budget.take(nowMs.getAsLong()) > 0) {
            suppressed.merge(limited, 1L, Long::sum);
            return false;
        }
        return true;
    }

    /** The kind whose limit applies, so that the number of limits has a bound. */
    private Kind limited(Kind kind) {
        if (budgets.containsKey(kind) || budgets.size() < MAX_WITH_NETWORK) {
            return kind;
        }
        Kind shared = kind.ofAllNetworks();
        return budgets.containsKey(shared) || budgets.size() < MAX_KINDS ? shared : OTHERS;
    }

    /** Describes the lines that were suppressed since the last report, and forgets kinds that are rare again. */
    synchronized List<String> report() {
        long now = nowMs.getAsLong();
        List<String> report = new ArrayList<>();
        suppressed.forEach((kind, lines) -> report.add(describe(kind, lines)));
        suppressed.clear();
        budgets.values().removeIf(budget -> budget.isFull(now));
        return report;
    }

    private static String describe(Kind kind, long suppressed) {
        String logger = kind.logger().substring(kind.logger().lastIndexOf('.') + 1);
        return suppressed + " more lines suppressed: " + logger
                + (kind.message().isEmpty() ? "" : " - " + kind.message())
                + (kind.network().isEmpty() ? "" : " (from " + kind.network() + ")");
    }
}
