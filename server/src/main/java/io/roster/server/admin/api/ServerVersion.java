// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.api;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** The version of this program. */
public final class ServerVersion {

    private static final String TEXT = read();

    private ServerVersion() {}

    /**
     * The version and the commit of the build, such as {@code 0.5.0+1a2b3c4d5e6f}. A build without Git has a digest of its
     * sources instead, as in {@code 0.5.0+without-git.1a2b3c4d5e6f}. It is {@code dev} when run from classes.
     */
    public static String text() {
        return TEXT;
    }

    private static String read() {
        String version = ServerVersion.class.getPackage().getImplementationVersion();
        if (version == null) {
            return "dev";
        }
        try (InputStream file = ServerVersion.class.getResourceAsStream("commit")) {
            String commit = file == null ? "" : new String(file.readAllBytes(), StandardCharsets.US_ASCII).trim();
            return version + '+' + (commit.isEmpty() ? "without-git" : commit);
        } catch (IOException damaged) {
            throw new UncheckedIOException(damaged);
        }
    }
}
