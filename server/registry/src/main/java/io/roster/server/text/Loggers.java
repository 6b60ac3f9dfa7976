// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The names of loggers. Users' logging settings and scripts contain them, so a package that has moved still logs under
 * its released name. Stateless.
 */
public final class Loggers {
    private static final String ROOT = "io.roster.server.";

    /** The logger of each package that has moved. */
    private static final Map<String, String> MOVED = Map.of(
            ROOT + "cluster.replication", ROOT + "cluster.copy",
            ROOT + "cluster.rpc", ROOT + "cluster.ask",
            ROOT + "storage.raft", ROOT + "durable",
            ROOT + "storage.warmstart", ROOT + "snapshot");

    private Loggers() {}

    /** The logger of a class. The classes of a moved package must get theirs here. */
    public static Logger of(Class<?> type) {
        return LoggerFactory.getLogger(nameOf(type.getName()));
    }

    /** The name of the logger of a package or a class. Any other name is returned unchanged. */
    public static String nameOf(String source) {
        for (Map.Entry<String, String> moved : MOVED.entrySet()) {
            if (isWithin(source, moved.getKey())) {
                return moved.getValue() + source.substring(moved.getKey().length());
            }
        }
        return source;
    }

    /** The loggers of those subpackages of a package that do not inherit its level, because they have moved into it. */
    public static List<String> movedInto(String parent) {
        return MOVED.entrySet().stream()
                .filter(moved -> moved.getKey().startsWith(parent + '.') && !isWithin(moved.getValue(), parent))
                .map(Map.Entry::getValue)
                .toList();
    }

    private static boolean isWithin(String name, String parent) {
        return name.equals(parent) || name.startsWith(parent + '.');
    }
}
