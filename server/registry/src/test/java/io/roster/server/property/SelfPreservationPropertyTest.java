// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.property;

import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Instances connect, disconnect, deregister and miss heartbeats at random. Instances with a live client are listed.
 * Instances without one are listed only while their removal is held, and the list is then marked. Simultaneous disconnects
 * never remove more than half of the instances. After all clients have gone, no state is left.
 */
class SelfPreservationPropertyTest {

    private static final List<String> ACTIONS = List.of(
            "connect",
            "disconnect",
            "close",
            "register with heartbeats",
            "send heartbeats",
            "seconds pass",
            "an operator keeps held instances",
            "an operator removes held instances");

    @Test
    void removalsAreHeldAndNoStateIsLeft() {
        Property.check(50, values -> {
            SelfPreservationScenario scenario = new SelfPreservationScenario();
            for (int left = values.nextInt(1, 41); left > 0; left--) {
                act(scenario, values);
                scenario.check();
            }
            scenario.end();
        });
    }

    private static void act(SelfPreservationScenario scenario, Generator values) {
        int action = values.weighted(10, 10, 4, 4, 4, 8, 1, 1);
        int count = values.nextInt(1, SelfPreservationScenario.SIZE + 1);
        long seed = values.nextLong();
        values.show(ACTIONS.get(action) + ": " + count);
        switch (action) {
            case 0 -> scenario.connect(count, seed);
            case 1 -> scenario.disconnect(count, seed);
            case 2 -> scenario.close(count, seed);
            case 3 -> scenario.registerWithHeartbeats(count, seed);
            case 4 -> scenario.sendHeartbeats(count, seed);
            case 5 -> scenario.advance(count * 1_000L);
            default -> scenario.resolve(action == 6);
        }
    }
}
