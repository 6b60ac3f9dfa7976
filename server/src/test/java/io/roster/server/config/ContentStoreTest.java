// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.loop.Threads;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContentStoreTest {

    /** The other thread stands for the delayed write, which may run while the server stops. */
    @Test
    void noFileIsBeingWrittenOnceTheStoreIsClosed(@TempDir Path directory) {
        ContentStore store = new ContentStore(directory);
        for (int round = 0; round < 5; round++) {
            String name = store.put(new byte[(4 << 20) + round]).sha256Text();
            Supplier<String[]> filesAfterClosing = () -> {
                store.close();
                return directory.resolve(name.substring(0, 2)).toFile().list((parent, file) -> file.startsWith(name));
            };

            CompletableFuture<String[]> other =
                    CompletableFuture.supplyAsync(filesAfterClosing, Threads.oneEach("other"));

            assertThat(filesAfterClosing.get()).containsExactly(name);
            assertThat(other.join()).containsExactly(name);
        }
    }
}
