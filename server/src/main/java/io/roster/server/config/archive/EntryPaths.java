// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import java.util.regex.Pattern;

/**
 * The paths of configurations in an archive. A group or name that would lead out of the directory into which the archive
 * is unpacked, or that an import would take for a file of the system, is percent-encoded. No configuration has a percent
 * sign in its name, so this can be undone. Stateless.
 */
final class EntryPaths {

    /** What systems and their packers add by themselves. */
    private static final Pattern JUNK =
            Pattern.compile("(?is)(.*/)?(__MACOSX/.*|\\.git/.*|\\.DS_Store|\\._[^/]*|desktop\\.ini|Thumbs\\.db)");

    private EntryPaths() {}

    static String of(String group, String dataId) {
        // On Windows, a letter and a colon at the start of a path are a drive.
        String directory = group.matches("[a-zA-Z]:.*") ? group.replace(":", "%3A") : encoded(group);
        String path = directory + '/' + encoded(dataId);
        return isJunk(path) ? path.replace(".", "%2E").replace("_", "%5F") : path;
    }

    /** Whether a path that is not decoded yet belongs to the system that has packed the archive. */
    static boolean isJunk(String path) {
        return JUNK.matcher(path).matches();
    }

    /** The path with the real group and name. */
    static String decoded(String path) {
        return path.replace("%2E", ".").replace("%3A", ":").replace("%5F", "_");
    }

    private static String encoded(String name) {
        return name.equals(".") || name.equals("..") ? name.replace(".", "%2E") : name;
    }
}
