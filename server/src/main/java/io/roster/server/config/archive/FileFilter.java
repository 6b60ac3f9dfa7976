// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Decides which files of a directory or a zip file are configurations. Paths start below the top directory and have
 * slashes. Used by one thread.
 */
public final class FileFilter {

    /** The file in the top directory with the user's own patterns. */
    public static final String IGNORE_FILE = ".rosterignore";

    /** Documentation, and what editors, merges and file managers leave behind. No release has applied these. */
    private static final Pattern LEFTOVER = Pattern.compile(
            "(?is)readme(\\.(md|txt|adoc|rst))?|thumbs\\.db|desktop\\.ini|__MACOSX|lost\\+found|#.*#|.*~|.*\\.(orig|rej)");

    private static final String DOCUMENTS = "(README|LICENSE|LICENCE|COPYING|NOTICE|AUTHORS|MAINTAINERS|CHANGELOG"
            + "|CONTRIBUTING|CODE_OF_CONDUCT|CODEOWNERS)";

    /** Without an extension, only capitals count: an application may well have a configuration "license". */
    private static final Pattern USUAL = Pattern.compile(String.join(
            "|",
            DOCUMENTS,
            "(?i:" + DOCUMENTS + "([-_.][\\w.-]*)?\\.(md|adoc|rst))",
            DOCUMENTS + "([-_.][\\w.-]*)?\\.txt",
            "LICENSE-(MIT|APACHE)|SECURITY\\.md",
            "Jenkinsfile|Dockerfile|Makefile|(mvnw|gradlew)(\\.cmd|\\.bat)?",
            "(?i:.*\\.(bak|swp))",
            // The copies of git mergetool.
            ".*_(BACKUP|BASE|LOCAL|REMOTE)_[0-9]{3,7}\\.\\w+"));

    private final IgnorePatterns patterns;

    /** What a file is. */
    public enum Verdict {
        CONFIGURATION,
        /** Its name, or that of a directory above it, starts with a dot. */
        HIDDEN,
        /** A README, or what a program has left behind. */
        LEFTOVER,
        /** Another file that repositories usually have. An earlier apply may have published it. */
        USUAL,
        /** The user has excluded it. */
        EXCLUDED;

        /** Why such a file is skipped. */
        public String reason() {
            return this == EXCLUDED ? "excluded by " + IGNORE_FILE : "not a configuration";
        }
    }

    /**
     * Creates a filter. It throws a RegistryException with INVALID_ARGUMENT if the patterns are unsupported, or later
     * if they take too long.
     *
     * @param ignoreFile the content of {@link #IGNORE_FILE}; empty if there is none
     */
    public FileFilter(String ignoreFile) {
        this.patterns = new IgnorePatterns(ignoreFile);
    }

    /** Judges a file, or whether a directory can have configurations. */
    public Verdict of(String path, boolean isDirectory) {
        List<String> names = List.of(path.split("/", -1));
        if (names.stream().anyMatch(name -> name.startsWith(".") && !name.equals("..") && !name.equals("."))) {
            return Verdict.HIDDEN;
        }
        for (int depth = 1; depth <= names.size(); depth++) {
            Verdict verdict = ofLast(names.subList(0, depth), isDirectory || depth < names.size());
            if (verdict != Verdict.CONFIGURATION) {
                return verdict;
            }
        }
        return Verdict.CONFIGURATION;
    }

    private Verdict ofLast(List<String> names, boolean isDirectory) {
        String name = names.get(names.size() - 1);
        return switch (patterns.match(names, isDirectory)) {
            case EXCLUDED -> Verdict.EXCLUDED;
            case INCLUDED -> Verdict.CONFIGURATION;
            case NONE ->
                LEFTOVER.matcher(name).matches()
                        ? Verdict.LEFTOVER
                        : !isDirectory && USUAL.matcher(name).matches() ? Verdict.USUAL : Verdict.CONFIGURATION;
        };
    }
}
