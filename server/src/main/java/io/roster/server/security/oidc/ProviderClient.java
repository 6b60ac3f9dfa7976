// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.oidc;

import com.nimbusds.common.contenttype.ContentType;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One of Roster's clients at a provider, which sends forms with its credentials. Immutable; requests block.
 *
 * @param secret empty for a public client
 * @param preferred where the secret goes, unless the provider does not offer that
 */
public record ProviderClient(String id, String secret, SecretIn preferred) {

    /** The two methods of RFC 6749, section 2.3.1. */
    public enum SecretIn {
        HEADER("client_secret_basic"),
        BODY("client_secret_post");

        private final String method;

        SecretIn(String method) {
            this.method = method;
        }
    }

    /** Whether ID and secret go into the header {@code Authorization}. */
    boolean usesHeader(Endpoints endpoints) {
        boolean isOffered =
                !(endpoints.metadata().get("token_endpoint_auth_methods_supported") instanceof List<?> methods)
                        || methods.contains(preferred.method);
        return !secret.isEmpty() && isOffered == (preferred == SecretIn.HEADER);
    }

    /** Posts a form to the endpoint that has this name in the discovery document. */
    HTTPResponse post(Endpoints endpoints, String endpoint, Map<String, String> form) throws IOException {
        HTTPRequest request = new HTTPRequest(HTTPRequest.Method.POST, endpoints.url(endpoint));
        Map<String, List<String>> body = new TreeMap<>();
        form.forEach((name, value) -> body.put(name, List.of(value)));
        if (usesHeader(endpoints)) {
            new ClientSecretBasic(new ClientID(id), new Secret(secret)).applyTo(request);
        } else {
            body.put("client_id", List.of(id));
            if (!secret.isEmpty()) {
                body.put("client_secret", List.of(secret));
            }
        }
        request.setEntityContentType(ContentType.APPLICATION_URLENCODED);
        request.setBody(URLUtils.serializeParameters(body));
        return endpoints.send(request);
    }

    /** Without the secret. */
    @Override
    public String toString() {
        return id;
    }
}
