// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.server.config.ConfigVersion;

/**
 * A content as one client gets it.
 *
 * @param holdsSecrets whether sealed values were decrypted; then neither the bytes nor their MD5 may be stored or logged
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record DeliveredContent(byte[] bytes, String md5, boolean holdsSecrets) {

    /** A content as it is stored. */
    public static DeliveredContent stored(ConfigVersion version, byte[] bytes) {
        return new DeliveredContent(bytes, version.digest().md5Text(), false);
    }

    @Override
    public String toString() {
        return bytes.length + " bytes";
    }
}
