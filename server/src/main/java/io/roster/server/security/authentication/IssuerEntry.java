// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import static com.google.common.base.Strings.nullToEmpty;

import com.nimbusds.jose.jwk.JWKSet;
import io.roster.server.security.files.SettingFiles;
import io.roster.server.security.files.UnusableFileException;
import io.roster.server.security.oidc.Issuer;
import io.roster.server.security.oidc.ProviderClient;
import io.roster.server.security.oidc.ProviderClient.SecretIn;
import io.roster.server.text.Text;
import java.net.URI;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An issuer as the users file has it. */
record IssuerEntry(
        @Nullable String name,
        @Nullable String issuer,
        @Nullable String audience,
        @Nullable String keysFile,
        @Nullable String caFile,
        @Nullable String clientId,
        @Nullable String clientSecret,
        @Nullable String deviceClientId,
        @Nullable String deviceClientSecret,
        @Nullable List<@Nullable String> scopes,
        @Nullable List<@Nullable String> redirectUris,
        @Nullable List<@Nullable ClaimRule> rules) {

    private static final int MAX_KEYS_BYTES = 1 << 20;
    private static final String KEYS = "a JSON Web Key Set with public keys";

    record ClaimRule(
            @Nullable String claim,
            @Nullable String value,
            @Nullable List<UsersFile.@Nullable GrantEntry> grants,
            @Nullable List<@Nullable String> roles)
            implements ProviderReader.RuleEntry {}

    /** Checks this entry and adds it to the reader's directory. */
    void addTo(ProviderReader reader) throws UnusableFileException {
        UsersFile file = reader.file();
        String id = nullToEmpty(issuer).strip();
        IdentityProvider provider = reader.add(name, id, file.present(rules));
        Issuer.Client client = client(file);
        String wanted = nullToEmpty(audience).strip();
        if (wanted.isEmpty() && !client.exists()) {
            throw file.unusable(
                    "has neither clientId nor audience for the issuer " + name,
                    "clientId for people, audience for applications, or both");
        }
        // An issuer that is never called can have any name.
        if (id.isEmpty() || keysFile == null || client.exists()) {
            checkUrl(file, "issuer", id);
        }
        Issuer settings = new Issuer(
                provider.name(),
                id,
                wanted,
                keysFile == null ? null : checkedKeys(reader.path(keysFile)),
                caFile == null ? null : checkedCa(reader, caFile),
                client);
        if (!reader.directory().addIssuer(new TrustedIssuer(settings, provider))) {
            throw file.unusable(
                    "has the issuer and audience of " + name + " twice", "a different audience for each entry");
        }
    }

    private Issuer.Client client(UsersFile file) throws UnusableFileException {
        String id = nullToEmpty(clientId).strip();
        if (id.isEmpty()
                && (clientSecret != null || deviceClientId != null || scopes != null || redirectUris != null)) {
            throw file.unusable(
                    "has no clientId for " + name,
                    "a clientId, which clientSecret, deviceClientId, scopes and redirectUris require");
        }
        List<String> consoles =
                file.present(redirectUris).stream().map(String::strip).toList();
        for (String console : consoles) {
            checkUrl(file, "redirect URI", console);
            if (!console.endsWith("/ui/")) {
                throw file.unusable(
                        "has the redirect URI " + Text.shown(console) + " for " + name,
                        "the console's URL, ending in /ui/");
            }
        }
        // In the body, Dex 2.45 would pass this secret on to anyone who starts a device login: verifyUserCode in its
        // server/deviceflowhandlers.go. Other providers accept only the method that the client is registered with.
        ProviderClient console =
                new ProviderClient(id, nullToEmpty(clientSecret).strip(), SecretIn.HEADER);
        return new Issuer.Client(
                console,
                deviceClient(file, console),
                scopes == null ? List.of("profile", "email") : file.present(scopes),
                consoles);
    }

    private ProviderClient deviceClient(UsersFile file, ProviderClient console) throws UnusableFileException {
        String id = nullToEmpty(deviceClientId).strip();
        if (id.isEmpty() && deviceClientSecret != null) {
            throw file.unusable(
                    "has no deviceClientId for " + name, "a deviceClientId, which deviceClientSecret requires");
        }
        return id.isEmpty()
                ? console
                : new ProviderClient(id, nullToEmpty(deviceClientSecret).strip(), SecretIn.BODY);
    }

    private void checkUrl(UsersFile file, String what, String text) throws UnusableFileException {
        URI url = Issuer.secureUrl(text);
        if (url == null || url.getQuery() != null || url.getFragment() != null) {
            throw file.unusable("has no valid " + what + " for " + name, Issuer.SECURE_URLS + "; no query");
        }
    }

    private static Issuer.CaFile checkedCa(ProviderReader reader, String name) throws UnusableFileException {
        var unused = reader.sockets(name);
        return () -> reader.sockets(name);
    }

    private static Issuer.KeysFile checkedKeys(Path path) throws UnusableFileException {
        var unused = keys(path);
        return () -> keys(path);
    }

    private static JWKSet keys(Path path) throws UnusableFileException {
        JWKSet keys;
        try {
            keys = JWKSet.parse(SettingFiles.text("keysFile", path, MAX_KEYS_BYTES, KEYS))
                    .toPublicJWKSet();
        } catch (ParseException | RuntimeException malformed) {
            throw new UnusableFileException("keysFile", path, "is not a valid key set", KEYS);
        }
        if (keys.isEmpty()) {
            throw new UnusableFileException("keysFile", path, "contains no public key", KEYS);
        }
        return keys;
    }

    @Override
    public String toString() {
        return "the issuer " + name;
    }
}
