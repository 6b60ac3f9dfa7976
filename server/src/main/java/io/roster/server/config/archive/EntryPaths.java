// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

/**
 * The paths of configurations in an archive. A group or name that would lead out of the directory into which the archive
 * is unpacked is percent-encoded. No configuration has a percent sign in its name, so this can be undone. Stateless.
 */
final class EntryPaths {
    private EntryPaths() {}

    static String of(String group, String dataId) {
        // On Windows, a letter and a colon at the start of a path are a drive.
        String directory = group.matches("[a-zA-Z]:.*") ? group.replace(":", "%3A") : encoded(group);
        return directory + '/' + encoded(dataId);
    }

    /** The path with the real group and name. */
    static String decoded(String path) {
        return path.replace("%2E", ".").replace("%3A", ":");
    }

    private static String encoded(String name) {
        return name.equals(".") || name.equals("..") ? name.replace(".", "%2E") : name;
    }
}
