// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.api;

import java.util.Locale;

/** Whether the server accepts requests. */
public enum ServerState {
    /** Not yet. */
    STARTING,
    READY,
    /** An event loop hangs or has died: many requests would not be answered. */
    UNRESPONSIVE,
    /** It is no member of its cluster, and sends its clients away. */
    REMOVED,
    /** Not any more. */
    STOPPING;

    /** The state in answers. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
