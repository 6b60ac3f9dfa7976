// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.property;

import org.junit.jupiter.api.Test;

/**
 * Runs random actions in random order on one to three loops. All lists equal those of a simple model. Each visible
 * change increases the revision by one, and nothing else does. Acknowledged registrations are visible. The lists of the
 * subscribers, built from the received messages, equal those of the server, including their digests. After all clients
 * have gone, no state is left.
 */
class InterleavingTest {

    @Test
    void theServerEqualsTheModelForRandomActions() {
        Property.check(100, values -> {
            ModelComparison comparison = new ModelComparison(values.show(values.nextInt(1, 4)), values.nextLong());
            Actions actions = new Actions(values);
            for (int left = values.nextInt(1, 81); left > 0; left--) {
                values.show(actions.next()).on(comparison);
            }
            comparison.end();
        });
    }
}
