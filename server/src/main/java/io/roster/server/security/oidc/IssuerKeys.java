// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.oidc;

import com.google.common.collect.EvictingQueue;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import io.roster.server.loop.Threads;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Text;
import java.io.IOException;
import java.text.ParseException;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The public keys of an issuer. The last ones stay in use while it is down. This object's lock guards the fields that
 * are not volatile. Thread: any.
 */
public final class IssuerKeys {

    private static final Logger log = LoggerFactory.getLogger(IssuerKeys.class);

    /** How long a key that the issuer has removed is still accepted. */
    private static final long REFRESH_MS = 300_000;

    /** The least time between two fetches, since anyone can send a token with an unknown key. */
    private static final long RETRY_MS = 5_000;

    private static final int MAX_UNKNOWN_KEYS = 100;

    private final LongSupplier nowMs;
    private final IssuerClock clock;

    /** The ids of the unknown keys that tokens have named. */
    private final Queue<String> wanted = EvictingQueue.create(MAX_UNKNOWN_KEYS);

    /** Those that were wanted when the last successful fetch began. A retry with one of them is pointless. */
    private Set<String> searched = Set.of();

    private volatile Issuer issuer;
    private volatile JWKSet keys = new JWKSet();
    private String problem = "";
    private boolean isFetching;
    private boolean isOutdated = true;
    private long fetchedMs;

    /**
     * @param nowMs a monotonic clock
     */
    public IssuerKeys(Issuer issuer, LongSupplier nowMs) {
        this.issuer = issuer;
        this.nowMs = nowMs;
        this.clock = new IssuerClock(nowMs);
        this.fetchedMs = nowMs.getAsLong() - RETRY_MS;
    }

    /** Uses new settings of the same issuer. */
    public synchronized void use(Issuer next) {
        issuer = next;
        isOutdated = true;
    }

    /** Whether the last attempt to load the keys has failed. */
    public synchronized boolean isFailing() {
        return !problem.isEmpty();
    }

    /** Whether the issuer still has a key. */
    public boolean contains(JWK key) {
        return keys.getKeys().contains(key);
    }

    /** The time of day at the issuer; see {@link IssuerClock#nowMs}. */
    public long issuerTimeMs(long wallMs) {
        return clock.nowMs(wallMs);
    }

    /** A token with this time of issue was signed with a key. */
    synchronized void onVerified(JWK key, long issuedMs) {
        if (contains(key)) {
            clock.onToken(key, issuedMs);
        }
    }

    /** Reads the keys file, or starts a fetch if one is due. May wait for the disk, but not for the network. */
    public void refresh() {
        if (issuer.keysFile() == null) {
            fetchIfDue();
        } else {
            load();
        }
    }

    /** The known keys that can have signed a token. */
    List<JWK> find(JWSHeader header) {
        return new JWKSelector(JWKMatcher.forJWSHeader(new JWSHeader.Builder(header.getAlgorithm())
                        .keyID(header.getKeyID())
                        .build()))
                .select(keys);
    }

    /** Asks for new keys without blocking, and returns the error for the token that needs them. */
    synchronized RegistryException onUnknown(JWSHeader header) {
        String id = Text.shown(String.valueOf(header.getKeyID()));
        if (!wanted.contains(id)) {
            wanted.add(id);
        }
        fetchSoon();
        if (searched.contains(id)) {
            return IssuedToken.invalid("kid", id, "a key of " + issuer.name() + " for " + header.getAlgorithm());
        }
        return RegistryException.unavailable("the key " + id + " of " + issuer.name() + " is not known yet; try again"
                        + (problem.isEmpty() ? "" : " (the server's log says why the keys cannot be loaded)"))
                .retryAfter(1_000);
    }

    /** Asks for new keys without blocking. */
    synchronized void fetchSoon() {
        isOutdated = true;
        fetchIfDue();
    }

    private synchronized void fetchIfDue() {
        long waitMs = isOutdated || !problem.isEmpty() ? RETRY_MS : REFRESH_MS;
        if (issuer.keysFile() == null && !isFetching && nowMs.getAsLong() - fetchedMs >= waitMs) {
            Threads.oneEach("roster-sso-keys").execute(this::fetch);
            isFetching = true;
            isOutdated = false;
            fetchedMs = nowMs.getAsLong();
        }
    }

    private void fetch() {
        try {
            load();
        } finally {
            synchronized (this) {
                isFetching = false;
            }
        }
    }

    /** Loads the keys now, and logs a failure. Blocks. */
    void load() {
        Set<String> before;
        synchronized (this) {
            before = Set.copyOf(wanted);
        }
        try {
            onLoaded(read(issuer), before);
        } catch (IOException | ParseException | RuntimeException failure) {
            onFailure(Text.shortened(failure.toString()));
        }
    }

    private JWKSet read(Issuer issuer) throws IOException, ParseException {
        Issuer.KeysFile file = issuer.keysFile();
        if (file != null) {
            return file.read();
        }
        Endpoints endpoints = Endpoints.discover(issuer);
        clock.onResponse(endpoints.dateMs());
        return JWKSet.parse(endpoints.get(endpoints.url("jwks_uri")));
    }

    private synchronized void onLoaded(JWKSet next, Set<String> wantedBefore) {
        if (!problem.isEmpty() || !next.equals(keys)) {
            keys = next;
            log.info("loaded {} keys of the issuer {}", next.size(), issuer.name());
        }
        clock.onKeys(keys.getKeys());
        searched = wantedBefore;
        problem = "";
    }

    private synchronized void onFailure(String reason) {
        if (!reason.equals(problem)) {
            log.warn(
                    "cannot load the keys of the issuer {} (known keys that stay in use: {}): {}",
                    issuer.name(),
                    keys.size(),
                    reason);
        }
        problem = reason;
    }
}
