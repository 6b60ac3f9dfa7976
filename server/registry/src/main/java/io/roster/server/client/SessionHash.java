// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * The SHA-256 of a session's id, in hexadecimal. The server does not keep the id itself: a stolen hash is not enough to
 * take the session over, and the time that a comparison takes reveals nothing about the id.
 */
public record SessionHash(String hex) {

    private static final int HEX_LENGTH = 64;

    public SessionHash {
        if (hex.length() != HEX_LENGTH) {
            throw new IllegalArgumentException("session hash: " + hex.length() + " characters (expected: 64)");
        }
    }

    /** The hash from its 32 bytes. */
    public static SessionHash ofBytes(byte[] hash) {
        return new SessionHash(HexFormat.of().formatHex(hash));
    }

    public byte[] bytes() {
        return HexFormat.of().parseHex(hex);
    }

    /** The hash of an id as the client sends it. */
    public static SessionHash of(byte[] id) {
        try {
            return ofBytes(MessageDigest.getInstance("SHA-256").digest(id));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java platform has SHA-256", impossible);
        }
    }
}
