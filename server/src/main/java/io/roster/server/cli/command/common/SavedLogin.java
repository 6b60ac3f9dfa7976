// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import io.roster.server.files.PrivateFiles;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;

/**
 * What {@code roster login} has saved for later commands. All is empty if there is nothing.
 *
 * @param server the URLs of one or several servers, separated by commas
 * @param authorities the file with the certificates to trust
 * @param certificate the file of {@code --cert}
 * @param key the file of {@code --key}
 */
public record SavedLogin(String server, String authorities, String certificate, String key, String token) {

    public static Path file() {
        String folder = Objects.requireNonNullElse(System.getenv("XDG_CONFIG_HOME"), "");
        return (folder.isEmpty() ? Path.of(System.getProperty("user.home"), ".config") : Path.of(folder))
                .resolve("roster/login");
    }

    /** Reads the file; throws a {@link CommandException} if it is unreadable. */
    public static SavedLogin read() {
        Properties saved = new Properties();
        try {
            if (Files.exists(file())) {
                saved.load(new StringReader(Files.readString(file())));
            }
        } catch (IOException | IllegalArgumentException unreadable) {
            throw new CommandException(
                    file() + " cannot be read. To replace it, run roster logout and then roster login.");
        }
        return new SavedLogin(
                saved.getProperty("server", ""),
                saved.getProperty("ca", ""),
                saved.getProperty("cert", ""),
                saved.getProperty("key", ""),
                saved.getProperty("token", ""));
    }

    List<String> servers() {
        return List.of(server.split(",", -1));
    }

    /** Only its owner can read the file. */
    public void save() throws IOException {
        Properties saved = new Properties();
        saved.putAll(Map.of("server", server, "ca", authorities, "cert", certificate, "key", key, "token", token));
        StringWriter text = new StringWriter();
        saved.store(text, "Written by roster login");
        PrivateFiles.createDirectories(Objects.requireNonNull(file().getParent()));
        Files.deleteIfExists(file());
        PrivateFiles.write(file(), text.toString().getBytes(StandardCharsets.UTF_8));
    }
}
