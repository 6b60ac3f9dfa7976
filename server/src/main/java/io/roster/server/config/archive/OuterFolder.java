// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import com.google.common.primitives.Booleans;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The folder around all entries of a zip file, if it is no group. People pack the folder of an export or a repository,
 * not what it contains.
 *
 * @param prefix with its slash; empty if there is no such folder
 * @param isRepository whether it is the top of a repository, whose own files are in the default group
 */
record OuterFolder(String prefix, boolean isRepository) {
    static final OuterFolder NONE = new OuterFolder("", false);

    private static final Pattern ONLY_AT_THE_TOP = Pattern.compile(
            "(?s)\\.git(ignore|attributes|modules|lab-ci\\.yml|/.*|hub/.*)|" + Pattern.quote(FileFilter.IGNORE_FILE));

    /** GitHub and GitLab append the branch, the tag or the commit to the name of the repository. */
    private static final Pattern DOWNLOAD =
            Pattern.compile(".+-(main|master|develop|dev|v?[0-9]+\\.[0-9.]+|[0-9a-f]{7,40})/");

    private static final Pattern GROUP = Pattern.compile("[A-Z0-9_-]+/");

    /** The folder as Nacos sees it: only that of an export. */
    static OuterFolder ofExport(List<String> paths) {
        String folder = common(paths);
        return !folder.isEmpty() && (isExport(paths, folder) || areInGroups(paths, folder))
                ? new OuterFolder(folder, false)
                : NONE;
    }

    /**
     * The folder of any files. A group looks much like a repository, so that needs a file such as .gitignore, or two of
     * three weaker signs: Git has packed it, its name, and a README or a subdirectory.
     *
     * @param paths those of the configurations, and of the files that are skipped
     * @param isFromGit whether git archive has written the zip file
     */
    static OuterFolder of(List<String> paths, boolean isFromGit) {
        String folder = common(paths);
        if (folder.isEmpty() || isExport(paths, folder)) {
            return ofExport(paths);
        }
        FileFilter filter = new FileFilter("");
        List<String> inner =
                paths.stream().map(path -> path.substring(folder.length())).toList();
        List<String> wanted = inner.stream()
                .filter(path -> filter.of(path, false) == FileFilter.Verdict.CONFIGURATION)
                .toList();
        boolean hasMore = wanted.size() < inner.size() || wanted.stream().anyMatch(path -> path.contains("/"));
        boolean isRepository = !GROUP.matcher(folder).matches()
                && (inner.stream().anyMatch(ONLY_AT_THE_TOP.asMatchPredicate())
                        || Booleans.countTrue(
                                        isFromGit, DOWNLOAD.matcher(folder).matches(), hasMore)
                                >= 2);
        return isRepository || areInGroups(wanted, "") ? new OuterFolder(folder, isRepository) : NONE;
    }

    /** The common folder with its slash; empty if there is none. */
    static String common(List<String> paths) {
        String first = paths.isEmpty() ? "" : paths.get(0);
        String folder = first.substring(0, first.indexOf('/') + 1);
        return paths.stream().allMatch(path -> path.startsWith(folder)) ? folder : "";
    }

    private static boolean isExport(List<String> paths, String folder) {
        return paths.contains(folder + ConfigArchive.METADATA) || paths.contains(folder + ConfigArchive.APPS);
    }

    private static boolean areInGroups(List<String> paths, String folder) {
        return !paths.isEmpty() && paths.stream().allMatch(path -> path.indexOf('/', folder.length()) > 0);
    }
}
