// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * The 64-bit checksum with which client and server compare their lists. The digest of a list is the sum of the digests
 * of its instances, so it does not depend on their order, and a change of one instance updates it without a new pass
 * over the list. The message {@code Instance} in registry.proto defines the algorithm.
 */
public final class Digest {

    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private Digest() {}

    static long of(Instance instance) {
        long hash = addTerminated(FNV_OFFSET, instance.key().ip());
        hash = addTerminated(hash, Integer.toString(instance.key().port()));
        hash = addTerminated(hash, instance.key().cluster());
        long weight = Double.doubleToLongBits(instance.weight());
        for (int shift = 56; shift >= 0; shift -= 8) {
            hash = addByte(hash, (int) (weight >>> shift) & 0xff);
        }
        hash = addByte(hash, instance.isHealthy() ? 1 : 0);
        for (Map.Entry<String, String> entry : instance.metadata().entrySet()) {
            hash += mix(add(addTerminated(FNV_OFFSET, entry.getKey()), entry.getValue()));
        }
        return mix(hash);
    }

    /** The digest of any string. */
    public static long ofText(String text) {
        return mix(add(FNV_OFFSET, text));
    }

    private static long addTerminated(long hash, String text) {
        return addByte(add(hash, text), 0);
    }

    private static long add(long hash, String text) {
        long folded = hash;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= 0x80) {
                return addBytes(hash, text.getBytes(StandardCharsets.UTF_8));
            }
            folded = addByte(folded, c);
        }
        return folded;
    }

    private static long addBytes(long hash, byte[] bytes) {
        long folded = hash;
        for (byte b : bytes) {
            folded = addByte(folded, b & 0xff);
        }
        return folded;
    }

    private static long addByte(long hash, int value) {
        return (hash ^ value) * FNV_PRIME;
    }

    /** Spreads the bits of a number, so that sums of different numbers are different. */
    public static long mix(long hash) {
        long h = hash;
        h ^= h >>> 33;
        h *= 0xff51afd7ed558ccdL;
        h ^= h >>> 33;
        h *= 0xc4ceb9fe1a85ec53L;
        return h ^ h >>> 33;
    }
}
