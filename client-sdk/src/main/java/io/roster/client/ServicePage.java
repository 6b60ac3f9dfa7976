// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of the services of a namespace, sorted by group and name.
 *
 * @param services the names, with their namespace
 * @param nextPageToken the token for the next page; null on the last page
 */
public record ServicePage(
        List<ServiceName> services, @Nullable String nextPageToken) {
    /** Creates a page with an immutable copy of the names. */
    public ServicePage {
        services = List.copyOf(services);
    }
}
