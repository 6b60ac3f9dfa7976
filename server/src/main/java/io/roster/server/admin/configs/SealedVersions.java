// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.roster.server.budget.Work;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.ContentDigest;
import io.roster.server.config.secret.SealedValues;
import io.roster.server.core.model.Budget;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Finds and caches whether versions have a sealed value outside comments. It needs no key. Thread: any. */
final class SealedVersions {

    /** All who ask about one version share a task, and a task that waits holds no content. */
    private static final Purpose SEARCHES = new Purpose("secret-searches", "reads", 1, 10_000);

    /** Searching this much for the prefix of sealed values takes some microseconds, so an event loop may do it. */
    private static final int MAX_INLINE_BYTES = 64 << 10;

    /** The memory of a cache entry, by estimate. */
    private static final int ENTRY_BYTES = 100;

    private static final long CACHE_BYTES =
            Math.min(32L << 20, Runtime.getRuntime().maxMemory() / 64);

    private final ConfigStore store;
    private final ContentReads contentReads;
    private final Lane searches;

    private final Cache<Input, Boolean> results =
            CacheBuilder.newBuilder().maximumSize(CACHE_BYTES / ENTRY_BYTES).build();

    /** Bounded by the lane. */
    private final Map<Input, CompletableFuture<Boolean>> pending = new ConcurrentHashMap<>();

    /** All that the result depends on. The type and the data id decide what a comment is. */
    private record Input(ContentDigest digest, String type, String dataId) {}

    SealedVersions(ConfigStore store, ContentReads contentReads, Workers workers) {
        this.store = store;
        this.contentReads = contentReads;
        this.searches = workers.open(SEARCHES);
    }

    /** Whether a content has a sealed value outside comments. Not for an event loop. */
    static boolean isSealed(ConfigKey key, String type, byte[] content) {
        return SecretChecks.hasSealedValue(content)
                && Work.runOnStored(() -> Work.runOr(
                        () -> !SealedValues.find(Work.decode(content), type, key.dataId())
                                .isEmpty(),
                        tooCostly -> true));
    }

    /**
     * The same for a stored version, without blocking. It is complete at once if the result is cached, or if the content
     * is small, in memory and without any sealed value. Fails if the content cannot be read, or the lane is full.
     */
    CompletableFuture<Boolean> isSealed(ConfigKey key, ConfigVersion version) {
        Input input = new Input(version.digest(), version.attributes().type(), key.dataId());
        Boolean known = results.getIfPresent(input);
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        if (isPlainInMemory(input.digest())) {
            results.put(input, false);
            return CompletableFuture.completedFuture(false);
        }
        return pending.computeIfAbsent(
                        input,
                        same -> searches.submit(Budget.namespace(key.namespace()), () -> search(input, key, version)))
                .whenComplete((isSealed, failure) -> pending.remove(input));
    }

    private boolean isPlainInMemory(ContentDigest digest) {
        if (digest.length() > MAX_INLINE_BYTES) {
            return false;
        }
        byte[] content = store.configs().contents().cached(digest);
        return content != null && !SecretChecks.hasSealedValue(content);
    }

    private boolean search(Input input, ConfigKey key, ConfigVersion version) {
        boolean isSealed = isSealed(key, input.type(), contentReads.read(version));
        results.put(input, isSealed);
        return isSealed;
    }
}
