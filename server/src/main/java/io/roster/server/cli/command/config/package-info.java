// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The commands {@code config}, {@code rollout} and {@code secret}, and the directories of files that they read and write. */
@NullMarked
package io.roster.server.cli.command.config;

import org.jspecify.annotations.NullMarked;
