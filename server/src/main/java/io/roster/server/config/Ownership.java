// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

/**
 * Marks a configuration as managed from files. Other changes keep it, so the next apply can detect them.
 *
 * @param sha256 the digest of the content that was last applied, in hexadecimal
 */
public record Ownership(String owner, String sha256) {}
