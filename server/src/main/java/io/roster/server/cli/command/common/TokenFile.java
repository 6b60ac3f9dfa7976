// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import io.roster.server.security.files.SettingFiles;
import java.io.IOException;

/** The file of {@code --token-file}. Another process may renew its token while a command runs. Thread: any. */
final class TokenFile {

    /** No server accepts a larger header. */
    private static final int MAX_BYTES = 64 << 10;

    private final InputFile file;
    private volatile String token;

    TokenFile(InputFile file) throws IOException {
        this.file = file;
        token = read(file);
    }

    /** Reads the token again. The previous one stays in use while the file has none. */
    String current() {
        try {
            String renewed = read(file);
            if (!renewed.isEmpty()) {
                token = renewed;
            }
            return token;
        } catch (IOException | CommandException beingReplaced) {
            return token;
        }
    }

    private static String read(InputFile file) throws IOException {
        byte[] bytes = file.read(MAX_BYTES, "one token, for --token-file");
        return Connection.checkedToken(SettingFiles.decode("--token-file", file.path(), bytes, "one token")
                .strip());
    }
}
