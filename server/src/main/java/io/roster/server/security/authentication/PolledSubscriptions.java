// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import com.google.common.base.Ticker;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashFunction;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.roster.server.core.model.Budget;
import io.roster.server.security.principal.Caller;
import io.roster.server.text.Text;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * What users subscribe to by polling this server, and from which hosts. It takes the place of a stream: an outdated login
 * may continue these subscriptions, and begin no other. Grants are not checked here. Thread: any.
 */
public final class PolledSubscriptions {

    /** Long enough for a client that polls the members of a cluster in turns. */
    static final Duration LIFETIME = Duration.ofMinutes(10);

    /** An entry takes about 100 bytes. A current login that has no room for one tries again with its next poll. */
    private static final long MAX_ENTRIES = Runtime.getRuntime().maxMemory() / 4_096;

    private final Function<Caller, Standing> standing;
    private final HashFunction digest;

    private final Budget room;

    /** The users, by digests, so that long names take no more memory. */
    private final Cache<Long, String> polled;

    /** @param nowMs a monotonic clock */
    public PolledSubscriptions(Function<Caller, Standing> standing, LongSupplier nowMs) {
        this(standing, nowMs, MAX_ENTRIES);
    }

    PolledSubscriptions(Function<Caller, Standing> standing, LongSupplier nowMs, long maxEntries) {
        SecureRandom keys = new SecureRandom();
        this.standing = standing;
        this.digest = Hashing.sipHash24(keys.nextLong(), keys.nextLong());
        Budget entries = new Budget("polled subscriptions", maxEntries, Budget.MOST, "poll for less");
        this.room = entries;
        this.polled = CacheBuilder.newBuilder()
                .<Long, String>removalListener(removed -> entries.count(Objects.requireNonNull(removed.getValue()), -1))
                .expireAfterWrite(LIFETIME)
                .ticker(new Ticker() {
                    @Override
                    public long read() {
                        return TimeUnit.MILLISECONDS.toNanos(nowMs.getAsLong());
                    }
                })
                .build();
    }

    /**
     * A caller polls. Returns false if its login is outdated and this is not one of its subscriptions.
     *
     * @param name the kind of the subscription, and the parts of its name
     */
    public boolean onPoll(Caller caller, String... name) {
        if (!(caller.principal().credential() instanceof VerifiedCredential.Login)) {
            return true;
        }
        long key = key(caller, name);
        boolean isKnown = polled.getIfPresent(key) != null;
        if (!isKnown && standing.apply(caller) != Standing.CURRENT) {
            return false;
        }
        String user = caller.principal().name();
        if (isKnown || hasRoom(user)) {
            // An entry that this one replaces is subtracted as removed.
            room.count(user, 1);
            polled.put(key, user);
        }
        return true;
    }

    private boolean hasRoom(String user) {
        if (!room.fits(user, 1)) {
            polled.cleanUp();
        }
        return room.fits(user, 1);
    }

    /** Whether the caller's user has polled for this from the caller's host. */
    public boolean has(Caller caller, String... name) {
        return polled.getIfPresent(key(caller, name)) != null;
    }

    private long key(Caller caller, String... name) {
        Hasher all = digest.newHasher();
        add(all, caller.principal().name());
        add(all, Text.host(caller.from()));
        for (String part : name) {
            add(all, part);
        }
        return all.hash().asLong();
    }

    private static void add(Hasher all, String part) {
        all.putInt(part.length()).putUnencodedChars(part);
    }
}
