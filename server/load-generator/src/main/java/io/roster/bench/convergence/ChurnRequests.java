// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.convergence;

import io.roster.bench.load.RequestSequence;
import io.roster.bench.wire.Address;
import io.roster.bench.wire.Listed;
import io.roster.bench.wire.WireProtocol;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one publisher. Most change an instance's metadata; some deregister an instance or register it again.
 * The version of each registration is the time at which it was due, so that subscribers can compute its age. Confined
 * to the client's loop.
 */
public final class ChurnRequests implements RequestSequence {

    /** One of this many changes deregisters an instance. */
    private static final int REMOVAL_EVERY = 8;

    private final WireProtocol wire;
    private final ExpectedLists expected;
    private final List<Place> places;
    private final boolean[] gone;
    private final SplittableRandom random;
    private final long untilNs;

    /** An instance that this publisher owns. */
    public record Place(String service, Address address) {}

    public ChurnRequests(
            WireProtocol wire,
            ExpectedLists expected,
            List<Place> places,
            boolean[] gone,
            SplittableRandom random,
            long untilNs) {
        this.wire = wire;
        this.expected = expected;
        this.places = places;
        this.gone = gone;
        this.random = random;
        this.untilNs = untilNs;
    }

    @Override
    public byte @Nullable [] next(long nowNs) {
        if (nowNs - untilNs >= 0) {
            return null;
        }
        int at = random.nextInt(places.size());
        Place place = places.get(at);
        if (!gone[at] && random.nextInt(REMOVAL_EVERY) == 0) {
            gone[at] = true;
            expected.times().add(place.address(), nowNs, true);
            expected.remove(place.service(), place.address());
            return wire.deregister(place.service(), place.address());
        }
        gone[at] = false;
        expected.times().add(place.address(), nowNs, false);
        String version = "t" + nowNs;
        expected.put(place.service(), Listed.of(place.address(), version));
        return wire.register(place.service(), place.address(), version);
    }

    /** The time at which a version was due, or {@code Long.MIN_VALUE} if it does not come from this workload. */
    public static long dueNs(String version) {
        return version.startsWith("t") ? Long.parseLong(version, 1, version.length(), 10) : Long.MIN_VALUE;
    }
}
