// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.core.model.ServiceName;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * A set of services, by the digests of their names, so that long names take no more space. It may contain too many
 * services, but never too few. Immutable.
 *
 * @param isAll whether it contains every service; it then has no digests
 */
public record ServiceDigests(Set<Integer> digests, boolean isAll) {

    /** A larger set contains every service. This many digests take 40 KB in the file and in each beacon. */
    public static final int MAX = 10_000;

    public static final ServiceDigests NONE = new ServiceDigests(Set.of(), false);
    public static final ServiceDigests ALL = new ServiceDigests(Set.of(), true);

    public static ServiceDigests of(Collection<Integer> digests) {
        return digests.size() > MAX ? ALL : new ServiceDigests(Set.copyOf(digests), false);
    }

    /** Servers store and exchange this value, so it must not change. */
    static int digest(ServiceName service) {
        CRC32C crc = new CRC32C();
        crc.update(service.toString().getBytes(StandardCharsets.UTF_8));
        return (int) crc.getValue();
    }

    boolean contains(ServiceName service) {
        return isAll || digests.contains(digest(service));
    }

    ServiceDigests union(ServiceDigests other) {
        Set<Integer> both = new HashSet<>(digests);
        both.addAll(other.digests);
        return isAll || other.isAll ? ALL : of(both);
    }
}
