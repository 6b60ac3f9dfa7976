// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.secret;

import com.nimbusds.jose.EncryptionMethod;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.JWEObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.DirectDecrypter;
import com.nimbusds.jose.crypto.DirectEncrypter;
import io.roster.server.outcome.RegistryException;
import java.text.ParseException;
import java.util.regex.Pattern;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * One encrypted value: a prefix and a compact JWE (RFC 7516). Its header names the key and the scope, which only
 * decryption authenticates. After a reseal, it also names the {@linkplain #origin origin}. Immutable.
 */
public record SealedValue(String text, String keyId, SecretScope scope) {

    /** The largest plain text. */
    public static final int MAX_BYTES = 16 << 10;

    private static final int MAX_HEADER = 4_096;
    private static final int MAX_LENGTH = MAX_HEADER + 2 * MAX_BYTES;
    private static final Pattern KEY_ID = Pattern.compile("[0-9a-f]{" + SecretKeys.ID_LENGTH + "}");
    private static final String NAMESPACE = "ns";
    private static final String NAME = "name";
    private static final String PREFIX = "prefix";
    private static final String ORIGIN = "origin";

    /** Reads the header; FAILED_PRECONDITION if the string is no sealed value. */
    public static SealedValue parse(String text) {
        JWEHeader header = jwe(text).getHeader();
        boolean isPrefix = header.getCustomParam(NAME) == null;
        if (JWEAlgorithm.DIR.equals(header.getAlgorithm())
                && EncryptionMethod.A256GCM.equals(header.getEncryptionMethod())
                && header.getCompressionAlgorithm() == null
                && KEY_ID.matcher(String.valueOf(header.getKeyID())).matches()
                && header.getCustomParam(NAMESPACE) instanceof String namespace
                && header.getCustomParam(isPrefix ? PREFIX : NAME) instanceof String name) {
            return new SealedValue(text, header.getKeyID(), new SecretScope(namespace, name, isPrefix));
        }
        throw damaged();
    }

    /**
     * Identifies the seal that has created this value, by its random initialization vector. Reseals keep it, so values
     * with the same origin have the same plain text. Comparing plain texts instead would let a writer test guesses.
     */
    public String origin() {
        JWEObject jwe = jwe(text);
        return jwe.getHeader().getCustomParam(ORIGIN) instanceof String first ? first : String.valueOf(jwe.getIV());
    }

    /** @param origin that of the value that is resealed; null for a new value */
    static SealedValue encrypt(String plain, SecretScope scope, @Nullable String origin, String keyId, SecretKey key) {
        JWEHeader.Builder header = new JWEHeader.Builder(JWEAlgorithm.DIR, EncryptionMethod.A256GCM)
                .keyID(keyId)
                .customParam(NAMESPACE, scope.namespace())
                .customParam(scope.isPrefix() ? PREFIX : NAME, scope.name());
        if (origin != null) {
            header.customParam(ORIGIN, origin);
        }
        JWEObject jwe = new JWEObject(header.build(), new Payload(plain));
        try {
            jwe.encrypt(new DirectEncrypter(key));
        } catch (JOSEException unsupported) {
            throw new IllegalStateException("this JDK cannot encrypt with AES-256-GCM", unsupported);
        }
        return new SealedValue(SealedValues.PREFIX + jwe.serialize(), keyId, scope);
    }

    String decrypt(SecretKey key) {
        JWEObject jwe = jwe(text);
        try {
            jwe.decrypt(new DirectDecrypter(key));
        } catch (JOSEException altered) {
            throw damaged();
        }
        return jwe.getPayload().toString();
    }

    private static JWEObject jwe(String text) {
        int start = SealedValues.PREFIX.length();
        if (!text.startsWith(SealedValues.PREFIX)
                || text.length() > MAX_LENGTH
                || text.indexOf('.', start) > MAX_HEADER) {
            throw damaged();
        }
        try {
            return JWEObject.parse(text.substring(start));
        } catch (ParseException | RuntimeException malformed) {
            // The library throws unchecked exceptions for some incomplete headers.
            throw damaged();
        }
    }

    private static RegistryException damaged() {
        return RegistryException.precondition(
                "a sealed value is damaged. Paste the whole output of roster secret seal");
    }
}
