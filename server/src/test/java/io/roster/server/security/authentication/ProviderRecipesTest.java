// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.security.TestAccess;
import io.roster.server.security.authentication.MockProvider.Request;
import io.roster.server.security.oidc.LoginFlows.DeviceLogin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The manual's entry for each provider, against a mock with that provider's rules. A device login starts at one member and
 * ends at another one, which shares only the users file.
 */
class ProviderRecipesTest {

    private static final String HOST = "127.0.0.1";
    private static final String CONSOLE = "https://roster.example.com/ui/";
    private static final String DEVICE_CLIENT = "\"deviceClient\\w+\": \"[^\"]*\",";

    private final MockProvider provider = new MockProvider();
    private final TestAccess first;
    private final TestAccess second;

    ProviderRecipesTest(@TempDir Path one, @TempDir Path other) throws IOException {
        first = new TestAccess(one, new UsersText());
        second = new TestAccess(other, new UsersText());
        provider.claims =
                Map.of("groups", List.of("platform", "/platform"), "roles", List.of("platform"), "hd", "example.com");
    }

    @AfterEach
    void close() {
        first.close();
        second.close();
        provider.close();
    }

    @Test
    void keycloakGetsPkceInTheDeviceFlow() throws IOException {
        provider.rules = ProviderRecipesTest::keycloak;
        use(recipe("keycloak"));

        assertThat(logInByDevice()).isEqualTo(logInAtConsole()).isEqualTo("keycloak#alice");
    }

    /** Dex reads the client of a device login only from the body: server/deviceflowhandlers.go of 2.45.1. */
    @Test
    void dexFindsItsPublicClientInTheBody() throws IOException {
        use(recipe("dex"));

        assertThat(logInByDevice()).isEqualTo(logInAtConsole()).isEqualTo("dex#alice");
        assertThat(provider.requests.get(0))
                .isEqualTo(new Request(true, "", Map.of("client_id", "roster-cli", "scope", "openid email groups")));
    }

    @Test
    void dexGetsNoSecretOfTheConsoleThatItWouldShowToAnyone() throws IOException {
        use(recipe("dex").replaceAll(DEVICE_CLIENT, ""));

        start();

        assertThat(provider.requests.get(0).form())
                .containsEntry("client_id", "roster")
                .doesNotContainValue("SECRET");
    }

    /** Google's guide "OAuth 2.0 for TV and Limited-Input Device Applications". */
    @Test
    void googleGetsItsTvClientInTheBodyAndNoPkce() throws IOException {
        actAsGoogle();
        use(recipe("google"));

        assertThat(logInByDevice()).isEqualTo(logInAtConsole()).isEqualTo("google#alice");
        assertThat(provider.requests.get(1).form())
                .isEqualTo(Map.of(
                        "client_id", "TV.apps.googleusercontent.com",
                        "client_secret", "TV-SECRET",
                        "device_code", MockProvider.CODE,
                        "grant_type", "urn:ietf:params:oauth:grant-type:device_code"));
    }

    @Test
    void googleWorksWithOnlyATvClient() throws IOException {
        actAsGoogle();
        use(recipe("google").replaceAll(DEVICE_CLIENT, "").replace("WEB.", "TV."));

        assertThat(logInByDevice()).isEqualTo("google#alice");
    }

    @Test
    void entraGetsTheSecretOnlyFromTheConsole() throws IOException {
        provider.rules = request -> unless(
                request.credentials().equals(request.isOfDevice() ? "APPLICATION-ID:" : "APPLICATION-ID:SECRET"),
                "invalid_client: AADSTS700025");
        use(recipe("entra"));

        assertThat(logInByDevice()).isEqualTo(logInAtConsole()).isEqualTo("entra#alice");
    }

    @Test
    void aGroupOverageIsNamed() throws IOException {
        provider.claims = Map.of("_claim_names", Map.of("groups", "src1"));
        use(recipe("keycloak"));

        assertThatThrownBy(this::logInAtConsole).hasMessageContainingAll("the claim groups", "overage", "app roles");
    }

    @Test
    void oktaGetsItsNativeApplication() throws IOException {
        provider.rules = request -> unless(
                request.credentials().equals(request.isOfDevice() ? "NATIVE-ID:" : "WEB-ID:SECRET"),
                "unauthorized_client: not for this grant type");
        use(recipe("okta"));

        assertThat(logInByDevice()).isEqualTo(logInAtConsole()).isEqualTo("okta#alice");
    }

    @Test
    void oktaWorksWithOneApplicationThoughItRejectsAnIdBesideTheHeader() throws IOException {
        provider.rules = request -> unless(
                request.basic().isEmpty() || request.get("client_id").isEmpty(),
                "invalid_request: Cannot supply multiple client credentials");
        use(recipe("okta").replaceAll(DEVICE_CLIENT, ""));

        assertThat(logInByDevice()).isEqualTo(logInAtConsole()).isEqualTo("okta#alice");
    }

    @ParameterizedTest
    @ValueSource(strings = {"client_secret_basic", "client_secret_post"})
    void bothClientsUseTheOnlyMethodThatAProviderOffers(String method) throws IOException {
        provider.methods = List.of(method);
        provider.rules = request -> unless(
                request.credentials().endsWith("SECRET") && request.basic().isEmpty() == method.endsWith("post"),
                "invalid_client: wrong method");
        use(recipe("google"));

        assertThat(logInByDevice()).isEqualTo(logInAtConsole());
    }

    @Test
    void aMemberOfTheLastReleaseCanPollUnlessPkceIsRequired() throws IOException {
        use(recipe("keycloak"));

        assertThat(start().deviceCode()).isEqualTo(MockProvider.CODE);
    }

    @Test
    void aTokenForTheOtherClientIsRejected() throws IOException {
        provider.claims = Map.of("aud", "roster");
        use(recipe("dex"));

        assertThatThrownBy(this::logInByDevice).hasMessageContaining("aud: [roster] (expected: roster-cli)");
    }

    @Test
    void aLoginSucceedsRightAfterANewKeyWithTheSameId() throws IOException {
        use(recipe("keycloak"));
        logInAtConsole();

        provider.replaceKey();

        assertThat(logInAtConsole()).isEqualTo("keycloak#alice");
    }

    @Test
    void aRejectedStartHasTheProvidersReason() throws IOException {
        provider.rules = request -> request.get("code_challenge").isEmpty()
                ? keycloak(request)
                : "invalid_scope: Invalid scopes:\r\ngroups";
        use(recipe("keycloak"));

        assertThatThrownBy(this::start)
                .hasMessageEndingWith("rejected the login: invalid_scope (Invalid scopes: groups)");
    }

    @Test
    void aStartThatIsInvalidInEachFormHasAllReasons() throws IOException {
        provider.rules =
                request -> request.get("code_challenge").isEmpty() ? keycloak(request) : "invalid_request: only plain";
        use(recipe("keycloak"));

        assertThatThrownBy(this::start)
                .hasMessageEndingWith(
                        "invalid_request (Missing parameter: code_challenge_method); invalid_request (only plain)");
        assertThat(provider.requests).hasSize(3);
    }

    @Test
    void theProvidersReasonLosesCodesAndSecrets() throws IOException {
        provider.rules = request -> request.isStart()
                ? keycloak(request)
                : "invalid_grant: no " + request.get("code") + request.get("device_code") + " with "
                        + request.get("code_verifier") + " for " + request.credentials();
        use(recipe("keycloak"));

        assertThatThrownBy(this::logInAtConsole).hasMessageEndingWith("invalid_grant (no ... with ... for roster:...)");
        assertThatThrownBy(this::logInByDevice).hasMessageEndingWith("invalid_grant (no ... with ... for roster:...)");
    }

    @Test
    void aCallbackWithAnErrorHasTheProvidersReason() throws IOException {
        use(recipe("keycloak"));
        SingleSignOn signOn = first.control().signOn();
        SingleSignOn.Redirect started = signOn.startCode("", CONSOLE, HOST).join();
        Map<String, String> callback = Map.of(
                "state", provider.logIn(started.url()).getOrDefault("state", ""),
                "error", "invalid_scope",
                "error_description", "Invalid scopes: groups");

        assertThatThrownBy(signOn.finishCode(started.ticket(), callback, HOST)::join)
                .hasMessageEndingWith("invalid_scope (Invalid scopes: groups)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pkce:", "pkce:short:the:code", "the:code"})
    void aDeviceCodeWithoutItsVerifierGivesNoLogin(String code) throws IOException {
        provider.rules = ProviderRecipesTest::keycloak;
        use(recipe("keycloak"));
        start();
        provider.confirmDevice();

        assertThatThrownBy(() -> poll(code)).hasMessageContaining("invalid_grant");
    }

    private static String keycloak(Request request) {
        return unless(
                !request.isStart() || request.get("code_challenge_method").equals("S256"),
                "invalid_request: Missing parameter: code_challenge_method");
    }

    private void actAsGoogle() {
        provider.pageField = "verification_url";
        provider.pendingStatus = 428;
        provider.rules = request -> unless(
                !request.isStart() || request.get("client_id").startsWith("TV."), "invalid_client: Invalid type");
    }

    private static String unless(boolean isRight, String error) {
        return isRight ? "" : error;
    }

    private String recipe(String name) throws IOException {
        return Pattern.compile("\\{\\s+\"name\": \"" + name + "\",[^`]+")
                .matcher(Files.readString(Path.of("docs/identity-providers.md")))
                .results()
                .findFirst()
                .orElseThrow()
                .group()
                .replaceFirst("\"issuer\": \"[^\"]+", "\"issuer\": \"" + provider.issuer());
    }

    private void use(String entry) throws IOException {
        first.becomes("{\"issuers\": [" + entry + "]}");
        second.becomes("{\"issuers\": [" + entry + "]}");
    }

    private DeviceLogin start() {
        return first.control().signOn().startDevice("", HOST).join();
    }

    private SingleSignOn.Poll poll(String code) {
        return second.control().signOn().pollDevice("", code, HOST).join();
    }

    private String logInByDevice() {
        DeviceLogin started = start();
        assertThat(started.url()).isEqualTo(provider.issuer() + "/page");
        assertThat(poll(started.deviceCode()).login()).isNull();
        provider.confirmDevice();
        return Objects.requireNonNull(poll(started.deviceCode()).login())
                .principal()
                .name();
    }

    /** At one member, because these two have not exchanged the keys that sign a ticket. */
    private String logInAtConsole() {
        SingleSignOn signOn = first.control().signOn();
        SingleSignOn.Redirect started = signOn.startCode("", CONSOLE, HOST).join();
        return signOn.finishCode(started.ticket(), provider.logIn(started.url()), HOST)
                .join()
                .principal()
                .name();
    }
}
