// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import com.google.common.base.CharMatcher;
import io.roster.server.settings.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Recovers arguments that the JVM could not decode. In the C locale, as under cron, it replaces each byte that is not
 * ASCII. Linux still has the bytes, which are then read as UTF-8.
 */
final class ProcessArguments {

    private static final String REPLACEMENT = "\uFFFD";
    private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

    private ProcessArguments() {}

    /** The arguments as they were typed. Throws a {@link ConfigException} if characters are lost. */
    static List<String> recover(List<String> decoded) {
        if (decoded.stream().noneMatch(each -> each.contains(REPLACEMENT))) {
            return decoded;
        }
        List<String> all = ofProcess();
        List<String> typed = all.subList(Math.max(0, all.size() - decoded.size()), all.size());
        // They differ if the launcher has read them from a file.
        if (!asciiOf(typed).equals(asciiOf(decoded))) {
            throw new ConfigException(
                    "An argument cannot be decoded. Pass it in UTF-8, and set a UTF-8 locale such as LC_ALL=C.UTF-8.");
        }
        return typed;
    }

    private static List<String> ofProcess() {
        try {
            List<String> terminated = List.of(Files.readString(COMMAND_LINE).split("\0", -1));
            return terminated.subList(0, terminated.size() - 1);
        } catch (IOException missingOrNotUtf8) {
            return List.of();
        }
    }

    private static List<String> asciiOf(List<String> arguments) {
        return arguments.stream().map(CharMatcher.ascii()::retainFrom).toList();
    }
}
