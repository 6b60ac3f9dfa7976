// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import com.google.common.hash.Hashing;
import io.roster.server.admin.configs.ConfigApply;
import io.roster.server.cli.command.common.CommandException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The default owner of a directory's configurations. Two directories must never share one, or each would prune the
 * other's. Servers store the result, so it must stay the same in later releases. Git need not be installed.
 */
final class DirectoryOwner {

    private static final Pattern ORIGIN =
            Pattern.compile("(?m)^\\s*\\[remote \"origin\"][^\\[]*?^\\s*url\\s*=\\s*\"?([^\"\\r\\n]+)");

    /** Leaves out what differs between clones, credentials above all. */
    private static final Pattern URL = Pattern.compile("[\\w+]+://(?:.*@)?([^/]*?)(?::[0-9]+)?/([^?#]*).*");

    private static final Pattern SCP_ADDRESS = Pattern.compile("(?:[^/]*@)?([^/:]+):/?(.*)");

    private DirectoryOwner() {}

    /**
     * The repository and the path within it, else the host and the absolute path.
     *
     * @param group the option that puts all files in one group, or empty
     */
    static String of(Path directory, String group) throws IOException {
        String owner = location(directory) + (group.isEmpty() ? "" : '#' + group);
        if (owner.length() <= ConfigApply.MAX_OWNER) {
            return owner;
        }
        return Hashing.sha256().hashString(owner, StandardCharsets.UTF_8).toString();
    }

    private static String location(Path directory) throws IOException {
        Path real = directory.toRealPath();
        GitCheckout checkout = GitCheckout.around(real);
        String origin = checkout == null ? null : origin(checkout);
        if (checkout != null && origin != null) {
            return origin + ":/" + checkout.root().relativize(real).toString().replace('\\', '/');
        }
        try {
            // Not the real path: a link such as "current" leads to another directory after each deployment.
            return InetAddress.getLocalHost().getHostName()
                    + ':'
                    + directory.toAbsolutePath().normalize();
        } catch (UnknownHostException unnamed) {
            throw new CommandException("--owner is needed: the directory has no Git origin, and this host has no name");
        }
    }

    private static @Nullable String origin(GitCheckout checkout) throws IOException {
        Matcher origin = ORIGIN.matcher(checkout.config());
        return origin.find() ? repository(origin.group(1).strip()) : null;
    }

    private static String repository(String url) {
        Matcher parts = (url.contains("://") ? URL : SCP_ADDRESS).matcher(url);
        String name = parts.matches()
                ? parts.group(1).toLowerCase(Locale.ROOT) + '/' + parts.group(2)
                : url.replaceFirst("://.*@", "://");
        return name.replaceFirst("/?(\\.git)?/*$", "");
    }
}
