// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.oidc;

import com.google.common.base.CharMatcher;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import io.roster.server.text.Text;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Why a provider has rejected a request (RFC 6749, section 5.2). Immutable.
 *
 * @param description empty if there is none
 */
public record ProviderError(String code, String description) {

    /** The error in a response. Its description loses the secrets of the request, because some providers repeat them. */
    static ProviderError of(HTTPResponse response, ProviderClient client, Map<String, String> form) {
        Map<String, Object> json = json(response);
        String description = Objects.toString(json.get("error_description"), "");
        for (String secret : Stream.of(
                        form.get("code"), form.get("device_code"), form.get("code_verifier"), client.secret())
                .filter(each -> each != null && !each.isEmpty())
                .toList()) {
            description = description.replace(secret, "...");
        }
        return new ProviderError(
                Objects.toString(json.get("error"), "status " + response.getStatusCode()), description);
    }

    private static Map<String, Object> json(HTTPResponse response) {
        try {
            return response.getBodyAsJSONObject();
        } catch (ParseException notJson) {
            return Map.of();
        }
    }

    /** One line of bounded length, for people. */
    String shown() {
        String reason = CharMatcher.whitespace().trimAndCollapseFrom(description, ' ');
        return reason.isEmpty() ? Text.shown(code) : Text.shown(code) + " (" + Text.shown(reason) + ')';
    }
}
