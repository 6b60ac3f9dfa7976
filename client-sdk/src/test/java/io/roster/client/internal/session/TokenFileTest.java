// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.client.RosterClient;
import io.roster.client.RosterException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Token files as people and other processes write them. */
final class TokenFileTest {
    private final Path file;

    TokenFileTest(@TempDir Path directory) {
        file = directory.resolve("token");
    }

    @Test
    void thePreviousTokenStaysInUseUntilTheFileHasAnother() throws IOException {
        TokenFile token = new TokenFile(Files.writeString(file, "first\n"));
        Files.delete(file);
        assertThat(token.current()).isEqualTo("first");
        Files.writeString(file, "");
        assertThat(token.current()).isEqualTo("first");
        Files.writeString(file, "second");
        assertThat(token.current()).isEqualTo("second");
    }

    @Test
    void aFileFromWindowsIsRead() throws IOException {
        Files.writeString(file, "\uFEFFfirst \r\n");
        assertThat(new TokenFile(file).current()).isEqualTo("first");
    }

    @Test
    void theErrorForUtf16NamesTheFileAndTheCause() throws IOException {
        Files.writeString(file, "first", StandardCharsets.UTF_16);
        assertThatThrownBy(() -> new TokenFile(file)).hasMessageStartingWith(file + " is not UTF-8");
    }

    @Test
    void theBuilderRejectsAFileWithoutATokenAndDoesNotQuoteIt() throws IOException {
        assertThatThrownBy(() -> RosterClient.builder().tokenFile(file)).hasMessageContaining(file + " is missing");
        for (String content : List.of("", "\n", "Bearer hidden", "hidden\nhidden", "hidden".repeat(20_000))) {
            Files.writeString(file, content);
            assertThatThrownBy(() -> RosterClient.builder().tokenFile(file))
                    .isInstanceOf(RosterException.class)
                    .hasMessageContaining("tokenFile: " + file)
                    .hasMessageNotContaining("hidden");
        }
    }

    /** The owner selects the local cache. */
    @Test
    void aRenewedJwtHasTheSameOwner() throws IOException {
        assertThat(owner("{'iss':'a','sub':'orders','exp':1}"))
                .isEqualTo(owner("{'exp':2,'sub':'orders','iss':'a'}"))
                .isNotEqualTo(owner("{'iss':'a','sub':'billing','exp':1}"))
                .isNotEqualTo(owner("{'iss':'b','sub':'orders','exp':1}"));
    }

    private String owner(String claims) throws IOException {
        byte[] json = claims.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        Files.writeString(file, "header." + Base64.getUrlEncoder().encodeToString(json) + ".signature");
        return new TokenFile(file).owner();
    }
}
