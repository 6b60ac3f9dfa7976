// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.outcome;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Receives the outcome of one command, once. Called on the loop that owns the service, after every reader can see the
 * effect; if the command could not be queued, on the caller's thread. It must not block.
 *
 * @param <T> what the command returns
 */
@FunctionalInterface
public interface Ack<T extends @Nullable Object> {

    /** The command has ended. */
    public void done(Outcome<T> outcome);

    /** When the command is acknowledged. */
    enum Level {
        /** As the server is configured. */
        DEFAULT,
        /** When this server's lists have the change. */
        LOCAL,
        /** When the lists of all connected servers of the cluster have it. Persistent instances need a majority instead. */
        ALL
    }

    /** Which servers must have the change. */
    default Level level() {
        return Level.DEFAULT;
    }

    /** The same acknowledgement at a level. */
    static <T extends @Nullable Object> Ack<T> at(Level level, Ack<T> ack) {
        if (level == ack.level()) {
            return ack;
        }
        return new Ack<>() {
            @Override
            public Level level() {
                return level;
            }

            @Override
            public void done(Outcome<T> outcome) {
                ack.done(outcome);
            }
        };
    }

    /** Ignores the outcome. */
    static <T extends @Nullable Object> Ack<T> ignored() {
        return outcome -> {};
    }

    /** Like {@link #done}, for a caller that must go on if the receiver fails. */
    default void doneSafely(Outcome<T> outcome) {
        try {
            done(outcome);
        } catch (RuntimeException | Error failure) {
            LoggerFactory.getLogger(Ack.class).error("the receiver of an acknowledgement failed", failure);
        }
    }
}
