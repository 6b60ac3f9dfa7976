// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Configurations and their versions, independent of the registry.
 *
 * <p>{@code ConfigState} holds the versions that each {@code ConfigCommand} produces, and {@code ContentStore} keeps
 * contents on disk. Readers use the same objects, so they see acknowledged writes. Listeners of all protocols wait in
 * {@code ListeningClients}, indexed by key; only prefix watches are checked on every change.
 *
 * <p>{@code ConfigState.resolve} gives a client's version on every protocol. From the nearest namespace, it takes a gray
 * version, else the rollout's, else the stable one. {@code ConfigCheck} derives types and checks syntax.
 */
@NullMarked
package io.roster.server.config;

import org.jspecify.annotations.NullMarked;
