// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The web console: its files, its login and its live events. Its pages use the native protocol over HTTP.
 *
 * <p>The console is static files in {@code resources/ui}, with no build step. It uses only the public API
 * ({@code HttpCalls}), and refetches when {@code LiveEvents} signals a change. The commands in {@code cli.command} use
 * the same API.
 *
 * <p>The URL's hash holds the namespace, filters and open tab ({@code route.js}). {@code app.js} mounts a page anew
 * when its path or namespace changes, which discards previews and selections. {@code libraries.js} loads large
 * libraries on demand; its Trusted Types policy accepts only file names of the console's directory.
 *
 * <p>A draft stores its base revision and content, so the browser merges without the history.
 */
@NullMarked
package io.roster.server.admin.console;

import org.jspecify.annotations.NullMarked;
