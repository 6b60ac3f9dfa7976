// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.watch;

import io.roster.client.internal.session.Call;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A watch that is being opened.
 *
 * @param opened completes when the watch is in effect; if it fails or is withdrawn, the watch ends
 * @param end ends the watch; any thread
 */
public record Watch(Call<Void> opened, Supplier<CompletableFuture<Void>> end) {}
