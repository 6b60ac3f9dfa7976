// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import at.favre.lib.crypto.bcrypt.BCrypt;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Writes users files for tests. */
public final class UsersText {

    /** The hash of {@code secret} with the lowest cost. */
    public static final String SECRET = new String(
            BCrypt.withDefaults().hash(4, "secret".getBytes(StandardCharsets.UTF_8)), StandardCharsets.US_ASCII);

    private final List<String> users = new ArrayList<>();
    private final List<String> tokens = new ArrayList<>();
    private final List<String> certificates = new ArrayList<>();
    private final List<String> issuers = new ArrayList<>();

    private String anonymous = "";

    public UsersText anonymous(String... grants) {
        anonymous = "\"anonymous\":{" + grants(grants) + "},";
        return this;
    }

    /** Adds a user whose password is {@code secret}. */
    public UsersText user(String name, String... grants) {
        users.add(entry(name, "password", SECRET, grants));
        return this;
    }

    public UsersText user(String name, String hash, List<String> grants) {
        users.add(entry(name, "password", hash, grants.toArray(new String[0])));
        return this;
    }

    public UsersText token(ApiToken token, String name, String... grants) {
        tokens.add(entry(name, "sha256", token.sha256(), grants));
        return this;
    }

    public UsersText certificate(String subject, String name, String... grants) {
        certificates.add(entry(name, "subject", subject, grants));
        return this;
    }

    /** Adds an issuer for applications. Nothing signs its tokens. */
    public UsersText issuer(String name, Path keysFile) throws IOException, JOSEException {
        Files.writeString(keysFile, new JWKSet(new ECKeyGenerator(Curve.P_256).generate()).toString());
        issuers.add("""
                {"name":"%s","issuer":"urn:test","audience":"roster","keysFile":"%s",
                 "rules":[{"claim":"sub","value":"job","roles":["ROLE_ADMIN"]}]}""".formatted(name, keysFile.getFileName()));
        return this;
    }

    private static String entry(String name, String key, String value, String... grants) {
        return "{\"name\":\"%s\",\"%s\":\"%s\",%s}".formatted(name, key, value, grants(grants));
    }

    /** Each grant has the form {@code role namespace [prefix] [+secrets]}; a prefix with a slash is one of configurations. */
    private static String grants(String... grants) {
        List<String> given = new ArrayList<>();
        for (String grant : grants) {
            String[] words = grant.replace(" +secrets", "").split(" ", -1);
            given.add("{\"role\":\"" + words[0] + "\",\"namespace\":\"" + words[1] + "\""
                    + (grant.endsWith(" +secrets") ? ",\"secrets\":true" : "")
                    + (words.length > 2 ? ",\"" + kind(words[2]) + "\":\"" + words[2] + "\"" : "") + "}");
        }
        return "\"grants\":[" + String.join(",", given) + "]";
    }

    private static String kind(String prefix) {
        return prefix.contains("/") ? "config" : "service";
    }

    @Override
    public String toString() {
        return "{" + anonymous + "\"users\":[" + String.join(",", users) + "],\"tokens\":[" + String.join(",", tokens)
                + "],\"certificates\":[" + String.join(",", certificates)
                + (issuers.isEmpty() ? "" : "],\"issuers\":[" + String.join(",", issuers)) + "]}";
    }

    public Path in(Path file) {
        try {
            return Files.writeString(file, toString());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
