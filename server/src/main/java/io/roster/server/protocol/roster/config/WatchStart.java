// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.config;

import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.server.config.RevisionRanges;

/**
 * What the caller of a watch says it has.
 *
 * @param revision the highest one that it has seen; 0 if it has nothing
 * @param wantsResync whether it gets everything again, because equal revisions do not prove equal contents
 */
record WatchStart(long revision, boolean wantsResync, Contents contents) {

    static final WatchStart NOTHING = new WatchStart(0, false, Contents.NONE);

    /** Whether it holds any of the selected configurations. */
    enum Contents {
        NONE,
        SOME,
        UNKNOWN
    }

    static WatchStart of(WatchConfigsRequest request) {
        long revision = Math.max(request.getAfterRevision(), request.getResyncRevision());
        if (request.hasResyncRevision()) {
            return new WatchStart(revision, true, request.getResyncRevision() == 0 ? Contents.NONE : Contents.SOME);
        }
        return revision == 0 ? NOTHING : new WatchStart(revision, false, Contents.UNKNOWN);
    }

    /** Whether it comes from another history than that of a server with this revision, which must not be lagging. */
    boolean isForeignTo(long serverRevision) {
        return revision > serverRevision || (revision > 0 && RevisionRanges.differ(revision, serverRevision));
    }
}
