// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Stalls a leader while it stops its appender for a watched follower, as a busy machine may. Ratis has no hook there but a
 * call of its logger. Thread: any.
 */
final class SlowAppenderStop extends TurboFilter implements AutoCloseable {

    private static final Duration STALL = Duration.ofMillis(500);

    private final LoggerContext logs = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final Set<String> appenderNames = ConcurrentHashMap.newKeySet();
    private volatile boolean hasStalled;

    SlowAppenderStop() {
        logs.addTurboFilter(this);
    }

    void watch(RaftPeerId follower) {
        appenderNames.add("->" + follower + '-' + FollowerAppender.class.getSimpleName());
    }

    boolean hasStalled() {
        return hasStalled;
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            @Nullable Object @Nullable [] arguments,
            @Nullable Throwable failure) {
        // The arguments of a transition are a name, the old state and the new one.
        if (arguments != null
                && arguments.length == 3
                && arguments[2] == LifeCycle.State.CLOSING
                && appenderNames.stream().anyMatch(String.valueOf(arguments[0])::contains)) {
            hasStalled = true;
            Uninterruptibles.sleepUninterruptibly(STALL);
        }
        return FilterReply.NEUTRAL;
    }

    @Override
    public void close() {
        logs.getTurboFilterList().remove(this);
    }
}
