// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import com.google.common.hash.Hashing;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Identifies the content of a configuration: its length, its SHA-256 digest, and the MD5 digest that Nacos clients compare.
 * Numbers instead of texts, because a server keeps one for each version. Immutable.
 */
public final class ContentDigest {

    /** Stands for a content that does not matter. */
    static final ContentDigest NONE = of(0, new byte[32], new byte[16]);

    private final int length;
    private final long sha0;
    private final long sha1;
    private final long sha2;
    private final long sha3;
    private final long md0;
    private final long md1;

    private ContentDigest(int length, ByteBuffer sha256, ByteBuffer md5) {
        this.length = length;
        this.sha0 = sha256.getLong();
        this.sha1 = sha256.getLong();
        this.sha2 = sha256.getLong();
        this.sha3 = sha256.getLong();
        this.md0 = md5.getLong();
        this.md1 = md5.getLong();
    }

    /** The digest of a content. */
    @SuppressWarnings("deprecation") // Nacos clients compare contents by MD5.
    public static ContentDigest of(byte[] content) {
        return of(
                content.length,
                Hashing.sha256().hashBytes(content).asBytes(),
                Hashing.md5().hashBytes(content).asBytes());
    }

    /** The digest whose parts were stored. */
    public static ContentDigest of(int length, byte[] sha256, byte[] md5) {
        return new ContentDigest(length, ByteBuffer.wrap(sha256), ByteBuffer.wrap(md5));
    }

    /** A key for looking up stored content. It lacks the MD5 digest, so it must not reach clients. */
    static ContentDigest ofSha256(int length, byte[] sha256) {
        return of(length, Arrays.copyOf(sha256, 32), new byte[16]);
    }

    /** Whether the bytes have this SHA-256 digest. */
    boolean matches(byte[] content) {
        return Arrays.equals(Hashing.sha256().hashBytes(content).asBytes(), sha256());
    }

    /** The length of the content in bytes. */
    public int length() {
        return length;
    }

    public byte[] sha256() {
        return ByteBuffer.allocate(32)
                .putLong(sha0)
                .putLong(sha1)
                .putLong(sha2)
                .putLong(sha3)
                .array();
    }

    public byte[] md5() {
        return ByteBuffer.allocate(16).putLong(md0).putLong(md1).array();
    }

    /** The MD5 digest in lower-case hexadecimal, as Nacos clients know it. */
    public String md5Text() {
        return HexFormat.of().formatHex(md5());
    }

    /** The SHA-256 digest in lower-case hexadecimal. */
    public String sha256Text() {
        return HexFormat.of().formatHex(sha256());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ContentDigest that
                && sha0 == that.sha0
                && sha1 == that.sha1
                && sha2 == that.sha2
                && sha3 == that.sha3;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(sha0);
    }

    @Override
    public String toString() {
        return length + " bytes " + md5Text();
    }
}
