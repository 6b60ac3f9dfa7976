// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.security.OidcProvider;
import io.roster.it.fixture.security.SignOnBrowser;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Single sign-on, sealed values and the audit log together. */
@OnReferenceDeployment
class SecretScenarios {

    private static final String USER = OidcProvider.NAME + "#developer";
    private static final String PASSWORD = "onlyForApplications42";
    private static final String KEY = "{namespace: 'test', dataId: '%s'}".formatted(ApplicationProgram.CONFIG);

    /** At about four rounds of calls a second, longer than the 5 s after which Nacos clients compare MD5s. */
    private static final int QUIET_WAITS = 15;

    @Test
    void aUserOfTheProviderPublishesAPasswordThatOnlyApplicationsSee(ReferenceDeployment site) throws Exception {
        Api user = signIn(site);
        String sealed = user.call(
                        "Secrets/Seal",
                        "{namespace: 'test', config: 'DEFAULT_GROUP/%s', value: '%s'}"
                                .formatted(ApplicationProgram.CONFIG, PASSWORD))
                .path("sealed")
                .asText();
        double readsBefore = reads(site);
        user.call("Config/Publish", "{key: %s, content: 'password=%s'}".formatted(KEY, sealed));

        site.test().awaitConfig("password=" + PASSWORD);
        double reads = reads(site);
        for (int i = 0; i < QUIET_WAITS; i++) {
            site.test().awaitCalls();
        }
        assertThat(reads).as("reads after the delivery").isGreaterThan(readsBefore);
        assertThat(reads(site) - reads)
                .as("further reads; a client may repeat its first")
                .isLessThan(site.test().applications().size());

        restartAllServers(site);

        assertThat(site.test().applications())
                .allSatisfy(each -> assertThat(each.configs())
                        .endsWith("password=" + PASSWORD)
                        .noneMatch(content -> content.contains(sealed)));
        assertThat(user.call("Config/Get", "{key: %s, decrypt: true}".formatted(KEY))
                        .toString())
                .contains(sealed)
                .doesNotContain(PASSWORD);
        assertThat(site.servers().filesWith(sealed)).isNotEmpty();
        assertThat(site.servers().filesWith(PASSWORD)).isEmpty();
        assertThat(actionsOf(site, USER)).containsSubsequence("Config.Publish", "Secrets.Seal", "login");
        assertThat(actionsOf(site, "test")).contains("Secrets.Decrypt");
        assertThat(site.roster("audit", "--caller", USER)).contains(ApplicationProgram.CONFIG);
        site.servers().setIssuers();
    }

    /** Logs in through the proxy. The provider is down afterwards. */
    private static Api signIn(ReferenceDeployment site) throws IOException {
        String console = site.api().url() + "/ui/";
        try (OidcProvider provider = new OidcProvider(console);
                SignOnBrowser browser = new SignOnBrowser()) {
            site.servers().setIssuers(provider.usersFileEntry());
            SignOnBrowser.Page page = browser.logIn(console, "developer");
            assertThat(page.user()).as(page.error()).isEqualTo(USER);
            return site.api().as(page.token());
        }
    }

    private static double reads(ReferenceDeployment site) throws IOException {
        double reads = 0;
        for (int server : site.servers().running()) {
            reads += site.servers().api(server).metric("roster_config_reads_total");
        }
        return reads;
    }

    private static void restartAllServers(ReferenceDeployment site) throws InterruptedException, IOException {
        // Server 0 is last, so that its Python clients, which take 30 s for it, move only once.
        for (int server : List.of(2, 1, 0)) {
            site.servers().stop(server);
            site.servers().start(server);
            site.prod().awaitConnected();
            site.test().awaitConnected();
        }
    }

    /** The successful actions in the audit logs of all members, the newest first. */
    private static List<String> actionsOf(ReferenceDeployment site, String caller) {
        return site
                .api()
                .list("Operator/ListAuditEvents", "{allServers: true, caller: '%s'}".formatted(caller), "events")
                .stream()
                .filter(event -> event.path("outcome").asText().equals("OK"))
                .map(event -> event.path("action").asText())
                .toList();
    }
}
