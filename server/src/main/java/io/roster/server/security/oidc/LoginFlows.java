// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.oidc;

import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationSuccessResponse;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.token.AccessToken;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.UserInfoRequest;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import java.io.IOException;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The requests of the code flow with PKCE and of the device flow (RFC 8628). It keeps nothing about a login, so another
 * member can take the next step. Methods throw UNAUTHENTICATED if the provider rejects the login or its token is
 * invalid, and UNAVAILABLE if it cannot be used. Thread: any; blocks.
 */
public final class LoginFlows {

    private static final String DEVICE_ENDPOINT = "device_authorization_endpoint";
    private static final String TOKEN_ENDPOINT = "token_endpoint";
    private static final String USER_ENDPOINT = "userinfo_endpoint";

    private final Issuer issuer;
    private final IssuerKeys keys;
    private final List<String> neededClaims;
    private final ProviderClient console;
    private final ProviderClient device;
    private final Scope scope;

    /** Fetched again when a login starts, so that users are not sent to a provider that is down. */
    private volatile @Nullable Endpoints discovered;

    /** The values that tie the end of a code flow to its start. */
    public record CodeLogin(String redirectUri, String state, String nonce, String verifier) {
        /** A new login with random values. */
        public static CodeLogin random(String redirectUri) {
            return new CodeLogin(
                    redirectUri, new State().getValue(), new Nonce().getValue(), new CodeVerifier().getValue());
        }
    }

    /** What a user needs to confirm a device login, and what the command needs to poll. */
    public record DeviceLogin(String url, String userCode, String deviceCode, long intervalS, long lifetimeS) {}

    /**
     * The state of a device login.
     *
     * @param claims null while the user has not confirmed it
     */
    public record Poll(@Nullable TokenClaims claims, boolean isTooFrequent) {}

    private interface Step<T> {
        T run(Endpoints endpoints) throws IOException, ParseException;
    }

    /**
     * @param neededClaims are looked up at the user info endpoint if the ID token lacks them
     */
    public LoginFlows(Issuer issuer, IssuerKeys keys, List<String> neededClaims) {
        this.issuer = issuer;
        this.keys = keys;
        this.neededClaims = neededClaims;
        this.console = issuer.client().console();
        this.device = issuer.client().device();
        this.scope = Scope.parse("openid " + String.join(" ", issuer.client().scopes()));
    }

    /** Returns the provider's page that the browser must open. */
    public URI startCode(CodeLogin login) {
        return run(
                null,
                endpoints -> new AuthenticationRequest.Builder(
                                ResponseType.CODE, scope, new ClientID(console.id()), URI.create(login.redirectUri()))
                        .endpointURI(endpoints.url("authorization_endpoint"))
                        .state(new State(login.state()))
                        .nonce(new Nonce(login.nonce()))
                        .codeChallenge(new CodeVerifier(login.verifier()), CodeChallengeMethod.S256)
                        .build()
                        .toURI());
    }

    /** Redeems a code. The provider accepts each code once. */
    public TokenClaims finishCode(CodeLogin login, String code) {
        Map<String, String> form = Map.of(
                "grant_type",
                "authorization_code",
                "code",
                code,
                "redirect_uri",
                login.redirectUri(),
                "code_verifier",
                login.verifier());
        return run(discovered, endpoints -> {
            HTTPResponse response = console.post(endpoints, TOKEN_ENDPOINT, form);
            if (!response.indicatesSuccess()) {
                throw rejected(List.of(ProviderError.of(response, console, form)));
            }
            return claims(endpoints, response, console.id(), login.nonce());
        });
    }

    /** Starts a device login; FAILED_PRECONDITION if the provider has none. */
    public DeviceLogin startDevice() {
        return run(null, endpoints -> {
            if (!endpoints.has(DEVICE_ENDPOINT)) {
                throw RegistryException.precondition(
                        issuer.name() + " has no device flow: its discovery document lacks " + DEVICE_ENDPOINT
                                + ". Enable the device flow at the provider");
            }
            List<ProviderError> errors = new ArrayList<>();
            for (DeviceRequests.Start start : DeviceRequests.starts(device, endpoints, scope.toString())) {
                HTTPResponse response = device.post(endpoints, DEVICE_ENDPOINT, start.form());
                if (response.indicatesSuccess()) {
                    return started(response, start.codePrefix());
                }
                ProviderError error = ProviderError.of(response, device, start.form());
                if (!error.code().equals("invalid_request")) {
                    throw rejected(List.of(error));
                }
                errors.add(error);
            }
            throw rejected(errors);
        });
    }

    private static DeviceLogin started(HTTPResponse response, String codePrefix) throws ParseException {
        var json = response.getBodyAsJSONObject();
        // Google has its own name for this field.
        json.computeIfAbsent("verification_uri", name -> json.get("verification_url"));
        var started = DeviceAuthorizationSuccessResponse.parse(json);
        URI page = Objects.requireNonNullElse(started.getVerificationURIComplete(), started.getVerificationURI());
        return new DeviceLogin(
                page.toString(),
                started.getUserCode().getValue(),
                codePrefix + started.getDeviceCode().getValue(),
                started.getInterval(),
                started.getLifetime());
    }

    /** Asks whether the user has confirmed a device login. */
    public Poll pollDevice(String deviceCode) {
        Map<String, String> form = DeviceRequests.poll(deviceCode);
        return run(discovered, endpoints -> {
            HTTPResponse response = device.post(endpoints, TOKEN_ENDPOINT, form);
            ProviderError error = ProviderError.of(response, device, form);
            if (error.code().equals("authorization_pending") || error.code().equals("slow_down")) {
                return new Poll(null, error.code().equals("slow_down"));
            }
            if (!response.indicatesSuccess()) {
                throw rejected(List.of(error));
            }
            return new Poll(claims(endpoints, response, device.id(), null), false);
        });
    }

    private <T> T run(@Nullable Endpoints known, Step<T> step) {
        try {
            Endpoints endpoints = known == null ? Endpoints.discover(issuer) : known;
            discovered = endpoints;
            return step.run(endpoints);
        } catch (IOException failure) {
            throw unavailable(
                    failure instanceof UnknownHostException ? "unknown host" : String.valueOf(failure.getMessage()));
        } catch (ParseException | java.text.ParseException | IllegalArgumentException malformed) {
            // The message could quote a token.
            throw unavailable("its response is not valid OpenID Connect");
        }
    }

    private RegistryException unavailable(String reason) {
        return RegistryException.unavailable(ErrorText.PROVIDER_UNAVAILABLE.of(issuer.name(), reason));
    }

    /** The exception for the provider's errors. */
    public RegistryException rejected(List<ProviderError> errors) {
        String reasons = errors.stream().map(ProviderError::shown).distinct().collect(Collectors.joining("; "));
        return RegistryException.of(
                RegistryException.Code.UNAUTHENTICATED, ErrorText.PROVIDER_REJECTED.of(issuer.name(), reasons));
    }

    private TokenClaims claims(Endpoints endpoints, HTTPResponse response, String clientId, @Nullable String nonce)
            throws IOException, ParseException {
        OIDCTokens tokens = OIDCTokenResponse.parse(response).getOIDCTokens();
        IssuedToken token = IssuedToken.parse(Objects.requireNonNullElse(tokens.getIDTokenString(), ""));
        if (token == null) {
            throw new IOException("id_token: missing or unreadable (expected: a signed JWT without encryption)");
        }
        // The code is used up, so the login cannot wait for a fetch in the background.
        if (token.signer(keys) == null) {
            keys.load();
        }
        var unused = token.verify(issuer.id(), clientId, keys);
        Map<String, Object> all = token.claims().toJSONObject();
        if (nonce != null && !nonce.equals(all.get("nonce"))) {
            throw IssuedToken.invalid("nonce", "wrong", "the value that this login has sent");
        }
        if (!clientId.equals(all.getOrDefault("azp", clientId))) {
            throw IssuedToken.invalid("azp", all.get("azp"), clientId);
        }
        TokenClaims claims = new TokenClaims(all);
        boolean isComplete =
                neededClaims.stream().noneMatch(name -> claims.values(name).isEmpty());
        return isComplete || !endpoints.has(USER_ENDPOINT)
                ? claims
                : withUserInfo(endpoints, claims, tokens.getAccessToken());
    }

    private static TokenClaims withUserInfo(Endpoints endpoints, TokenClaims claims, AccessToken token)
            throws IOException, ParseException {
        HTTPResponse response =
                endpoints.send(new UserInfoRequest(endpoints.url(USER_ENDPOINT), token).toHTTPRequest());
        if (!response.indicatesSuccess()) {
            // The client may not use this endpoint. Fewer claims give fewer grants.
            return claims;
        }
        Map<String, Object> all = new HashMap<>(response.getBodyAsJSONObject());
        if (!claims.subject().equals(all.get("sub"))) {
            throw IssuedToken.invalid("sub", claims.subject(), "the same in the user info");
        }
        all.putAll(claims.all());
        return new TokenClaims(all);
    }
}
