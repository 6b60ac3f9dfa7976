// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol;

import io.roster.server.admin.configs.ConfigOperations;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.ContentStore;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Reads contents for responses. A response must be encoded on the thread that delivers its content: in the queue of another
 * thread, any number of contents could pile up. Stateless; thread: any.
 */
public final class ContentReads {

    private ContentReads() {}

    /** Reads a content for a response that does not copy it on the heap. A large one is read in its turn. */
    public static CompletableFuture<byte[]> read(ConfigOperations configs, ConfigVersion version) {
        return ContentStore.isLarge(version.digest().length())
                ? inTurn(configs, version, new CompletableFuture<>())
                : configs.content(version);
    }

    /**
     * The same for a response that copies it: the steps for a large content never run on the caller's thread.
     *
     * @param respond called before a large read starts, to add the steps that encode and send the response
     */
    public static void read(
            ConfigOperations configs, ConfigVersion version, Consumer<CompletableFuture<byte[]>> respond) {
        if (!ContentStore.isLarge(version.digest().length())) {
            respond.accept(configs.content(version));
            return;
        }
        CompletableFuture<byte[]> content = new CompletableFuture<>();
        respond.accept(content);
        var unused = inTurn(configs, version, content);
    }

    private static CompletableFuture<byte[]> inTurn(
            ConfigOperations configs, ConfigVersion version, CompletableFuture<byte[]> content) {
        return content.completeAsync(
                () -> configs.content(version).join(),
                configs.all().contents().executorFor(version.digest().length()));
    }
}
