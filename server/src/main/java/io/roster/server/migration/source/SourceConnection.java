// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.source;

import io.roster.server.admin.api.Sentences;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connection to the source of a running migration. It is replaced when it breaks. Thread: any; one calls {@link #poll}. */
public final class SourceConnection implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SourceConnection.class);

    private static final long RETRY_MS = 1_000;
    private static final Sentence CONNECTING = MigrationText.MIRROR_CONNECTING.of();

    /** The pauses after rejected logins; the last one repeats. A directory locks an account after a few failures. */
    private static final List<Long> LOGIN_RETRY_MS = List.of(10_000L, 60_000L, 600_000L, 1_800_000L);

    private final Callable<Source> opener;
    private final LongSupplier clockMs;
    private final Runnable onConnected;

    private volatile @Nullable Source source;
    private volatile Sentence problem = CONNECTING;
    private volatile long connectedMs;
    private volatile boolean hasFailed;
    private volatile boolean isUnreachable;
    private volatile boolean isClosed;
    private volatile boolean isOutdated;
    private long nextAttemptMs = Long.MIN_VALUE;
    private volatile int rejections;

    public SourceConnection(Callable<Source> opener, LongSupplier clockMs, Runnable onConnected) {
        this.opener = opener;
        this.clockMs = clockMs;
        this.onConnected = onConnected;
    }

    /** Null while there is none. */
    @Nullable
    public Source source() {
        return isOutdated ? null : source;
    }

    /** Why there is none; empty if there is one. */
    public Sentence problem() {
        if (isOutdated) {
            return CONNECTING;
        }
        return source == null ? problem : Sentence.EMPTY;
    }

    /** Whether the last attempt to connect got no response. */
    public boolean isUnreachable() {
        return isUnreachable;
    }

    /** Whether the source is connected, or has rejected the last login. */
    public boolean responds() {
        return source != null || (rejections > 0 && !isUnreachable);
    }

    public long connectedMs() {
        return connectedMs;
    }

    /** Whether the source was unreachable at any time, so that it may have restarted. */
    public boolean hasFailed() {
        return hasFailed;
    }

    /** The opener has another account or other permissions now. The present connection is not given out again. */
    public void replace() {
        isOutdated = true;
    }

    public void poll() {
        if (isOutdated) {
            problem = CONNECTING;
            disconnect();
            nextAttemptMs = Long.MIN_VALUE;
            isOutdated = false;
        }
        Source present = source;
        try {
            if (present != null) {
                present.reader().poll();
            } else if (clockMs.getAsLong() >= nextAttemptMs) {
                connect();
            }
        } catch (Exception failure) {
            Sentence text = Sentences.of(failure).shown();
            long pauseMs = RETRY_MS;
            if (failure instanceof RegistryException refusal
                    && refusal.code() == RegistryException.Code.PERMISSION_DENIED) {
                int earlier = rejections;
                rejections = earlier + 1;
                pauseMs = LOGIN_RETRY_MS.get(Math.min(earlier, LOGIN_RETRY_MS.size() - 1));
                text = MigrationText.MIRROR_RETRY.of(text, pauseMs / 1_000);
            }
            if (!isClosed && (present != null || !text.equals(problem))) {
                log.warn("the migration cannot reach the source registry, and keeps all replicas: {}", text);
            }
            problem = text;
            hasFailed = true;
            isUnreachable = present == null && failure instanceof IOException;
            nextAttemptMs = clockMs.getAsLong() + pauseMs;
            disconnect();
        }
    }

    private void connect() throws Exception {
        Source opened = opener.call();
        rejections = 0;
        isUnreachable = false;
        connectedMs = clockMs.getAsLong();
        source = opened;
        if (isClosed) {
            disconnect();
        } else {
            log.info("the migration is connected to {}", opened.reader().product());
            onConnected.run();
        }
    }

    private void disconnect() {
        Source former = source;
        source = null;
        if (former != null) {
            former.close();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        disconnect();
    }
}
