// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.source;

import io.roster.server.core.model.Instance;
import io.roster.server.core.model.ServiceName;
import io.roster.server.text.Sentence;
import java.util.List;
import java.util.Map;

/** Reads each server of a source, with the rules of {@link SourceReader}. The defaults are those of a single server. */
public interface ServerReader {
    ServerReader SINGLE = new ServerReader() {};

    /** Finds out again which servers there are, and which of them respond. */
    default void refresh() {}

    /** What each reachable server gives the consumers of a service, by its address. Empty if there are not several. */
    default Map<String, List<Instance>> lists(ServiceName service) {
        return Map.of();
    }

    /** Which servers are left out, and why. Does not block. */
    default List<Sentence> warnings() {
        return List.of();
    }
}
