// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

/**
 * One version of a configuration, which is a named text file such as {@code orders.yaml}. Immutable.
 *
 * @param name the name of the configuration, with its namespace
 * @param content the content, in which sealed values are decrypted if the client may read secrets
 * @param revision the number of this version. All configurations share one counter, so the revisions of one
 *     configuration are not consecutive
 * @param md5 the MD5 digest of the content in UTF-8, in hexadecimal
 * @param type the format of the content, such as {@code yaml}
 */
public record Config(ConfigName name, String content, long revision, String md5, String type) {}
