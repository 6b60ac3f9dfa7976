// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.SearchConfigsRequest;
import io.roster.proto.v1.SearchConfigsResponse;
import io.roster.server.fixture.server.SecretSites;
import io.roster.server.fixture.server.Site;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Config.Search, called by a user who may decrypt. */
@Tag("server")
@Tag("gate")
class ConfigSearchTest extends SecretSites {

    @Test
    void findsPartsOfNamesAndTheFirstMatchingLine() {
        site.publish("crlf", "a\r\n\r\n  Pool: 1\r\npool: 2");
        site.publish("long", "a\rb\n" + "订".repeat(99) + "pool" + "单".repeat(99));
        site.publish("my-POOLS", "none");
        site.publish("removed", "pool: 3");
        site.delete("removed");

        assertThat(found(request("pOOl")))
                .containsExactly(
                        "crlf:3:Pool: 1", "long:3:…" + "订".repeat(26) + "pool" + "单".repeat(27) + "…", "my-POOLS:0:");
        assertThat(found(request("订pool单"))).hasSize(1);
        assertThat(found(request("p*l"))).isEmpty();
        assertThat(found(request("pool").setNamesOnly(true))).containsExactly("my-POOLS:0:");
        assertThat(found(request("pool").setDeleted(true))).containsExactly("removed:1:pool: 3");
        assertThatThrownBy(() -> search(request("x".repeat(257)))).hasMessageContaining("expected: 1 to 256");
    }

    @Test
    void findsNoSecretsAndNothingThatTheUserMayNotRead() {
        site.publish("prod/password", "password=1");
        site.configs()
                .publish(Site.publication("cipher-a", "password")
                        .setEncryptedDataKey("key")
                        .build());

        assertThat(found(request("password"))).containsExactly(NAME + ":1:password=roster-sealed.v1...");
        assertThat(search(request("password")).getSkippedContents()).isOne();
        assertThat(found(request(PASSWORD))).isEmpty();
        assertThat(found(request(stored.substring(stored.length() - 10)))).isEmpty();
    }

    @Test
    void aPageEndsAtItsSizeOrAfterTooManyBytes() {
        for (int i = 0; i < 4; i++) {
            site.publish("large-" + i, "x".repeat(8 << 20));
        }
        site.publish("small-1", "pool");
        site.publish("small-2", "pool");
        SearchConfigsRequest.Builder request = request("pool");
        request.getScopeBuilder().setPageSize(1);

        for (List<String> page : List.of(List.<String>of(), List.of("small-1:1:pool"), List.of("small-2:1:pool"))) {
            assertThat(found(request)).isEqualTo(page);
            request.getScopeBuilder().setPageToken(search(request).getNextPageToken());
        }
        assertThat(request.getScope().getPageToken()).isEmpty();
    }

    private static SearchConfigsRequest.Builder request(String text) {
        return SearchConfigsRequest.newBuilder().setText(text);
    }

    private SearchConfigsResponse search(SearchConfigsRequest.Builder request) {
        return configs(application).search(request.build());
    }

    private List<String> found(SearchConfigsRequest.Builder request) {
        return search(request).getMatchesList().stream()
                .map(each -> each.getConfig().getKey().getDataId() + ':' + each.getLineNumber() + ':' + each.getLine())
                .toList();
    }
}
