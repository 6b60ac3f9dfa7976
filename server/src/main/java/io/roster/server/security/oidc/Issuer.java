// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.oidc;

import com.nimbusds.jose.jwk.JWKSet;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * The settings for one issuer of JWTs. Immutable.
 *
 * @param id the claim {@code iss} of its tokens
 * @param audience what the tokens of applications must name; empty if they are not accepted
 * @param keysFile null if the keys come from discovery
 * @param caFile null to trust the JDK's CAs
 */
public record Issuer(
        String name,
        String id,
        String audience,
        @Nullable KeysFile keysFile,
        @Nullable CaFile caFile,
        Client client) {

    /** What {@link #secureUrl} accepts, for errors. */
    public static final String SECURE_URLS = "an https URL; http only on loopback";

    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.[0-9]{1,3}){3}|\\[::1]");

    /** A file with a JSON Web Key Set. */
    @FunctionalInterface
    public interface KeysFile {
        /** Reads the present keys. */
        JWKSet read() throws IOException;
    }

    /** A file with the certificates of CAs. */
    @FunctionalInterface
    public interface CaFile {
        /** Reads the file, and makes sockets that trust only its CAs. */
        SSLSocketFactory sockets() throws IOException;
    }

    /**
     * Roster's registration at the provider.
     *
     * @param console for the code flow; its ID is empty if people cannot log in
     * @param device for the device flow; may be the same
     * @param redirectUris the URLs of the console
     */
    public record Client(
            ProviderClient console, ProviderClient device, List<String> scopes, List<String> redirectUris) {
        /** Whether people can log in. */
        public boolean exists() {
            return !console.id().isEmpty();
        }
    }

    /** Parses a URL; null unless it is safe for secrets. */
    public static @Nullable URI secureUrl(String text) {
        try {
            URI url = new URI(text);
            if (url.getHost() == null || url.getUserInfo() != null || url.getPort() > 65_535) {
                return null;
            }
            boolean isLocal = "http".equals(url.getScheme())
                    && LOOPBACK.matcher(url.getHost()).matches();
            return isLocal || "https".equals(url.getScheme()) ? url : null;
        } catch (URISyntaxException malformed) {
            return null;
        }
    }
}
