// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.text.Sentence;

/**
 * What the query of a rollout says about the chosen instances.
 *
 * @param detail why it has not passed
 */
record Analysis(State state, Sentence detail) {

    /** Also for a rollout without a query. */
    static final Analysis PASSED = new Analysis(State.PASSED, Sentence.EMPTY);

    enum State {
        PASSED,
        /** There is no recent result for these instances yet. The step cannot pass. */
        PENDING,
        /** The query has failed or timed out. The step's time stands still, and no more clients are chosen. */
        ERROR,
        /** The query has returned a result. */
        FAILED
    }
}
