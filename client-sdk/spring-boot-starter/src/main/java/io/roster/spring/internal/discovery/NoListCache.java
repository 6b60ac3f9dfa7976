// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.discovery;

import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;

/**
 * Stores nothing. In the context of one service it hides Spring's cache of instance lists, with which calls would go to
 * stopped instances for 35 s. The other services keep that cache for the lists of other discovery clients. Thread: any.
 */
final class NoListCache extends NoOpCacheManager implements LoadBalancerCacheManager {}
