// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.lookup;

import io.roster.client.ServiceName;
import io.roster.client.internal.loop.EventLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs once that an application asks the server for lists so often that it should subscribe. Loop only. */
final class LookupHint {

    private static final Logger log = LoggerFactory.getLogger(LookupHint.class);

    static final int MANY = 1_000;
    static final long PERIOD_MS = 10_000;

    private final EventLoop loop;
    private int lookups;
    private boolean isLogged;

    LookupHint(EventLoop loop) {
        this.loop = loop;
    }

    void onLookup(ServiceName service) {
        if (isLogged) {
            return;
        }
        if (lookups++ == 0) {
            loop.schedule(PERIOD_MS, () -> lookups = 0);
        }
        if (lookups == MANY) {
            isLogged = true;
            log.info(
                    "this client has asked the server for {} instance lists within {} s, the last time for {};"
                            + " subscribe to such a service, so that its list is read from memory",
                    MANY,
                    PERIOD_MS / 1_000,
                    service);
        }
    }
}
