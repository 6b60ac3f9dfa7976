// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the parts of a directory that Git knows and has not checked out. Their files are missing, but nobody has deleted
 * them. An empty directory alone proves nothing: its last file may just have been deleted. Used once, by one thread.
 */
final class CheckoutGaps {
    private static final Pattern SUBMODULE_PATH = Pattern.compile("(?im)^\\s*path\\s*=\\s*\"?([^\"\\r\\n]+)");

    /** Enough for a message. */
    private static final int MAX_GAPS = 5;

    private final ConfigDirectory files;
    private final List<String> gaps = new ArrayList<>();

    private CheckoutGaps(ConfigDirectory files) {
        this.files = files;
    }

    /** The first gaps, each with its cure. Empty if the directory is complete. */
    static List<String> of(ConfigDirectory files) throws IOException {
        CheckoutGaps finder = new CheckoutGaps(files);
        Set<Path> seen = new HashSet<>();
        for (Path directory : files.directories()) {
            // A checkout around the innermost one has no files in it.
            for (Path each = directory; each != null && seen.add(each); each = each.getParent()) {
                if (finder.inspect(each)) {
                    break;
                }
            }
        }
        return finder.gaps;
    }

    /** Returns whether the directory is the top of a checkout. */
    private boolean inspect(Path directory) throws IOException {
        boolean isCheckout = Files.exists(directory.resolve(".git"));
        if (!isCheckout || !readIndex(directory)) {
            // A copy without .git, as from git archive, still lists its submodules.
            Matcher listed = SUBMODULE_PATH.matcher(GitCheckout.text(directory.resolve(".gitmodules")));
            while (listed.find()) {
                check(directory, new GitIndex.Entry(listed.group(1).strip(), true));
            }
        }
        return isCheckout;
    }

    private boolean readIndex(Path root) {
        try {
            return GitIndex.read(new GitCheckout(root), entry -> check(root, entry));
        } catch (IOException unreadable) {
            add("the Git index of " + root + " cannot be read (clone the repository again)");
            return true;
        }
    }

    private void check(Path root, GitIndex.Entry entry) {
        Path path = resolve(root, entry.path());
        boolean isDirectory = entry.isSubmodule() || entry.path().endsWith("/");
        if (gaps.size() == MAX_GAPS || !files.wouldRead(path, isDirectory)) {
            return;
        }
        if (entry.isSubmodule() && !isCheckedOut(root, path)) {
            add(path + " is a submodule that is not checked out (run git submodule update --init --recursive)");
        } else if (!entry.isSubmodule() && (isDirectory || !Files.exists(path, LinkOption.NOFOLLOW_LINKS))) {
            add(path + " is omitted by a sparse checkout (run git sparse-checkout disable)");
        }
    }

    /** The locale may be unable to spell a name. No configuration has such a name, so any other will do. */
    private static Path resolve(Path root, String path) {
        try {
            return root.resolve(path).normalize();
        } catch (InvalidPathException otherEncoding) {
            return root.resolve(path.replaceAll("[^\\w./-]", "_")).normalize();
        }
    }

    /** Files in it prove nothing in a checkout, since anything may have left them there. A copy has no other sign. */
    private static boolean isCheckedOut(Path root, Path submodule) {
        try (Stream<Path> children = Files.list(submodule)) {
            return Files.exists(root.resolve(".git"))
                    ? Files.exists(new GitCheckout(submodule).gitDirectory().resolve("index"))
                    : children.anyMatch(child -> !child.getFileName().toString().startsWith("."));
        } catch (IOException missing) {
            return false;
        }
    }

    private void add(String gap) {
        if (gaps.size() < MAX_GAPS && !gaps.contains(gap)) {
            gaps.add(gap);
        }
    }
}
