// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.primitives.Longs;
import io.roster.server.security.authentication.VerifiedCredential.Anonymous;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Principal;
import io.roster.server.text.Text;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives the anonymous grants to clients without credentials, and knows which hosts rely on them. Thread: any.
 *
 * <p>A server without authentication accepts any password, and gives Nacos clients a placeholder token. A server with
 * authentication treats that as no token. It usually expires after 10 s, but lasts five hours if Nacos has issued it,
 * or if the client is the gRPC client for Python. That client, and Java clients before 2.5, keep even a rejected token.
 */
public final class AnonymousClients {

    /** Enough to work through. Further hosts appear when these have credentials. */
    public static final int MAX_HOSTS = 1_000;

    private static final long SHOWN_MS = 300_000;

    /** The lifetime of a placeholder token, and the 5 s after which a client looks at it, with a reserve. */
    private static final long MIN_LOGIN_WAIT_MS = 20_000;

    private static final long MAX_LOGIN_WAIT_MS = 600_000;

    private final Supplier<UserDirectory> directory;
    private final LongSupplier nowMs;
    private final long startMs;
    private final Multiset<Host> openCalls = ConcurrentHashMultiset.create();
    private final Cache<Host, Long> lastUseMs =
            CacheBuilder.newBuilder().maximumSize(MAX_HOSTS).build();

    /** The clients at one address that send the placeholder token, or those that send none. */
    public record Host(String address, boolean hasPlaceholder) {}

    /** @param nowMs a monotonic clock */
    public AnonymousClients(Supplier<UserDirectory> directory, LongSupplier nowMs) {
        this.directory = directory;
        this.nowMs = nowMs;
        this.startMs = nowMs.getAsLong();
    }

    /** Whether the users file has anonymous grants. */
    public boolean haveGrants() {
        return directory.get().anonymous() != null;
    }

    /**
     * The principal of a request without credentials; null if there are no anonymous grants. Only for client routes.
     *
     * @param token what the request has in place of a token
     * @param from the address, {@code ip:port}
     */
    public @Nullable Principal admit(@Nullable String token, String from) {
        Principal granted = directory.get().anonymous();
        if (granted == null) {
            return null;
        }
        Principal principal =
                granted.provenBy(Credentials.PLACEHOLDER.equals(token) ? Anonymous.PLACEHOLDER : Anonymous.NO_TOKEN);
        lastUseMs.put(host(principal, from), nowMs.getAsLong());
        return principal;
    }

    /** The hosts of the last five minutes, each with the time since its last use of the grants: 0 during an open call. */
    public Map<Host, Long> idleMs() {
        Map<Host, Long> all = new HashMap<>();
        if (haveGrants()) {
            lastUseMs.asMap().forEach((host, atMs) -> all.put(host, nowMs.getAsLong() - atMs));
            all.values().removeIf(idleMs -> idleMs >= SHOWN_MS);
            openCalls.elementSet().stream().limit(MAX_HOSTS).forEach(host -> all.put(host, 0L));
        }
        return all;
    }

    /**
     * After this time, a client with a placeholder token may have logged in. It grows with the age of this server,
     * because the tokens that remain are those that were issued for five hours.
     */
    public long loginWaitMs() {
        return Longs.constrainToRange((nowMs.getAsLong() - startMs) / 4, MIN_LOGIN_WAIT_MS, MAX_LOGIN_WAIT_MS);
    }

    void onOpen(Caller caller) {
        if (caller.principal().isAnonymous()) {
            openCalls.add(host(caller.principal(), caller.from()));
        }
    }

    void onEnd(Caller caller) {
        if (caller.principal().isAnonymous()) {
            Host host = host(caller.principal(), caller.from());
            lastUseMs.put(host, nowMs.getAsLong());
            openCalls.remove(host);
        }
    }

    private static Host host(Principal principal, String from) {
        return new Host(Text.host(from), principal.credential() == Anonymous.PLACEHOLDER);
    }
}
