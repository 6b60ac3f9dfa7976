// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.secrets;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.config.secret.SecretKeys;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretKeyFileTest {

    /** The keys unlock stored data, so a file that was readable once must stay so. */
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void invisibleSpacesDoNotCount(String charset, @TempDir Path folder) throws IOException {
        String first = SecretKeys.newKey();
        String second = SecretKeys.newKey();
        String text = "\uFEFF\u00A0" + first + "\u3000# 新\r\n\u200B\r\n\uFEFF"
                + new StringBuilder(second).insert(9, '\u200B');
        Path file = Files.writeString(folder.resolve("keys"), text, Charset.forName(charset));

        assertThat(SecretKeyFile.open(file, folder.resolve("data")).keys().ids())
                .containsExactly(SecretKeys.idOf(first), SecretKeys.idOf(second));
    }
}
