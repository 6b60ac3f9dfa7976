// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** What can happen to a server of a cluster. */
enum ClusterFault {
    /** The process ends at once and is started again. */
    KILL,
    /**
     * The process ends at once and is started without its data, while thousands of instances are registered and change.
     */
    EMPTY_START,
    /** The process ends in order and is started again. */
    RESTART,
    /** The process does nothing for a moment. */
    SHORT_PAUSE,
    /** The process does nothing for so long that the other members count it as lost. */
    LONG_PAUSE,
    /** The server reaches its clients, but not the other servers. */
    PARTITION,
    /** Two servers do not reach each other, but both reach the third one. */
    BROKEN_LINK,
    /** What a server sends to another one does not arrive, but it receives everything. */
    ONE_WAY,
    /** Everything between a server and the others arrives late. */
    SLOW_LINK,
    /** The clock of the server is hours off. */
    WRONG_CLOCK,
    /** The disk of the server is full. */
    FULL_DISK;

    /** A regular expression for the kinds of faults that a run of the tests makes. */
    private static final String CHOSEN = System.getProperty("roster.cluster.kinds", ".*");

    /** The chosen ones of these kinds in a random order. The test is skipped if this machine does not allow one. */
    static List<ClusterFault> shuffled(Set<ClusterFault> candidates, Random random) throws Exception {
        List<ClusterFault> kinds = new ArrayList<>();
        for (ClusterFault kind : candidates) {
            if (kind.name().matches(CHOSEN)) {
                kind.assumePossible();
                kinds.add(kind);
            }
        }
        assumeTrue(!kinds.isEmpty(), "roster.cluster.kinds matches none of " + candidates);
        Collections.shuffle(kinds, random);
        return kinds;
    }

    private void assumePossible() throws Exception {
        assumeTrue(this != WRONG_CLOCK || WrongClock.isAvailable(), "faketime is not installed");
        assumeTrue(this != FULL_DISK || RosterProcess.canHaveDisk(), "this system allows no mount namespaces");
    }

    /**
     * How long the faults last.
     *
     * @param pause the time of a long pause
     * @param cut the time without a connection
     * @param notice a change reaches subscribers in this time, whatever another server does. On a busy machine, this
     *     includes the time in which the client gets the processor.
     */
    record Form(Duration pause, Duration cut, Duration notice) {

        /** For the gate and the suite. */
        static final Form SHORT = new Form(Duration.ofSeconds(10), Duration.ofSeconds(10), Duration.ofSeconds(5));

        static final Form LONG = new Form(Duration.ofSeconds(20), Duration.ofSeconds(60), Duration.ofSeconds(2));
    }
}
