// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.api;

import io.roster.server.outcome.RegistryException;

/** Checks the {@code page_size} of a request. */
public final class PageSize {

    private static final int DEFAULT_SIZE = 100;
    private static final int MAX_SIZE = 1_000;

    private PageSize() {}

    public static int of(int requested) {
        if (requested < 0 || requested > MAX_SIZE) {
            throw RegistryException.invalid("page_size", requested, "1 to " + MAX_SIZE + ", or 0 for " + DEFAULT_SIZE);
        }
        return requested == 0 ? DEFAULT_SIZE : requested;
    }
}
