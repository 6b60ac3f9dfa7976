// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.it.fixture.Timeouts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two sites that were paired with release 0.9 are upgraded in the order of upgrading.md. */
@Tag("upgrade")
class PairingUpgradeIT {

    private static final ReleasedState RELEASE = ReleasedState.of("0.9");

    @Test
    void whatEachSiteHasSetByHandIsHeldAndTheRestIsStillCopied(@TempDir Path folder) throws Exception {
        try (UpgradedServers a = site(folder.resolve("a"));
                UpgradedServers b = site(folder.resolve("b"))) {
            a.start(RELEASE, 1);
            b.start(RELEASE, 1);
            pair(a, b);
            publish(b, "db", "password=plain");
            await().atMost(Timeouts.PROCESS).until(() -> content(a, "db").equals("password=plain"));
            List<String> own = List.of(publishSealed(a, "db", "of a"), "password=plain");
            awaitCopies(a, b, "before");
            client(a).require("roster.v1.Operator/SetNamespace {namespace:{id:'feature',parent:'public'}}");
            await().atMost(Timeouts.PROCESS).until(() -> namespaces(b).contains("feature"));

            a.upgrade(0);
            awaitCopies(a, b, "between");
            awaitHeld(a, "its content", "the parent of namespace feature");

            b.upgrade(0);
            awaitCopies(a, b, "after");
            awaitHeld(a, "its content", "the parent of namespace feature");
            assertThat(client(b).require("roster.v1.Move/GetMove {}").toString())
                    .contains("it has started a pairing");
            assertThat(List.of(content(a, "db"), content(b, "db"))).isEqualTo(own);
            assertThat(namespaces(b)).doesNotContain("\"parent\":\"public\"");

            String later = publishSealed(a, "later", "of both");
            await().atMost(Timeouts.PROCESS).until(() -> content(b, "later").equals(later));
        }
    }

    private static UpgradedServers site(Path folder) {
        return new UpgradedServers(
                folder,
                "--startup-grace=0",
                "--users=" + RELEASE.folder().resolve(ReleasedState.USERS),
                "--secret-keys=" + RELEASE.folder().resolve(ReleasedState.KEYS));
    }

    private static void pair(UpgradedServers a, UpgradedServers b) throws Exception {
        client(a)
                .require("roster.v1.Move/CheckSource {source:'roster://127.0.0.1:%d',password:'%s'}"
                        .formatted(b.port(0), ReleasedState.TOKEN));
        await().atMost(Timeouts.PROCESS)
                .until(() -> client(a)
                        .call("roster.v1.Move/StartMove {reserve:true}")
                        .isSuccess());
    }

    private static void awaitCopies(UpgradedServers a, UpgradedServers b, String value) throws Exception {
        publish(a, "of-a", value);
        publish(b, "of-b", value);
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() -> assertThat(List.of(content(b, "of-a"), content(a, "of-b")))
                        .containsOnly(value));
    }

    private static void awaitHeld(UpgradedServers site, String... parts) {
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() -> assertThat(client(site)
                                .require("roster.v1.Move/ListHeldChanges {}")
                                .findValuesAsText("part"))
                        .containsExactlyInAnyOrder(parts));
    }

    /** Returns the content. */
    private static String publishSealed(UpgradedServers site, String name, String password) throws Exception {
        JsonNode response = client(site)
                .require("roster.v1.Secrets/Seal {config:'DEFAULT_GROUP/%s',value:'%s'}".formatted(name, password));
        String content = "password=" + response.required("sealed").asText();
        publish(site, name, content);
        return content;
    }

    private static void publish(UpgradedServers site, String name, String content) throws Exception {
        client(site).require("roster.v1.Config/Publish {key:{dataId:'%s'},content:'%s'}".formatted(name, content));
    }

    /** Empty if there is none. */
    private static String content(UpgradedServers site, String name) throws Exception {
        return client(site)
                .call("roster.v1.Config/Get {key:{dataId:'%s'}}".formatted(name))
                .body()
                .findPath("content")
                .asText();
    }

    private static String namespaces(UpgradedServers site) throws Exception {
        return client(site).require("roster.v1.Operator/ListNamespaces {}").toString();
    }

    private static TextClient client(UpgradedServers site) {
        TextClient client = site.client(0);
        client.useToken(ReleasedState.TOKEN);
        return client;
    }
}
