// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.migration;

import static io.roster.server.fixture.server.Site.config;
import static io.roster.server.fixture.server.Site.eventually;
import static io.roster.server.fixture.server.Site.publication;
import static io.roster.server.fixture.server.Site.service;
import static io.roster.server.fixture.server.Site.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.DeleteConfigRequest;
import io.roster.proto.v1.FinishMoveRequest;
import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.SendClientsRequest;
import io.roster.proto.v1.SetServiceRequest;
import io.roster.proto.v1.StartMoveRequest;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.fixture.migration.SourceProxy;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Data of a Nacos that decides what clients get, but that a migration cannot copy. */
@Tag("migration")
class MoveLeftOutTest extends Sites {
    private static final String GRAY = "flags: gray version tag_blue is not copied";
    private static final String SELECTOR = "orders: its label selector is not copied";
    private static final String LABEL =
            "\"selector\":{\"type\":\"label\",\"expression\":\"CONSUMER.label.a = PROVIDER.label.a\"}";

    /** Nacos 2.5 lists the names of gray versions in the history, and Nacos 3 has them only in the details. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aGrayVersionByTagBlocksTheCutOverUntilTheSourceDeletesIt(boolean listsNames) throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.publish("flags", "on");
        publishGray(there);
        SourceProxy proxy = opened(new SourceProxy(there.port()));
        proxy.edit((uri, body) ->
                listsNames || uri.contains("nid=") ? body : body.replaceAll("\"grayName\":\"\\w*\",", ""));

        assertThat(texts(here.check(proxy.address()).getFindingsList()))
                .anyMatch(each -> each.startsWith("KIND_DIFFERENCE") && each.contains(GRAY));
        here.move().startMove(StartMoveRequest.getDefaultInstance());
        here.awaitContent("flags", "on");
        awaitBlocked(here, GRAY);

        there.configs()
                .delete(DeleteConfigRequest.newBuilder()
                        .setKey(config("flags"))
                        .setGray("tag_blue")
                        .build());
        here.awaitEqual();
    }

    @Test
    void aGrayVersionThatIsCreatedAgainInRosterBlocksNothing() throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.publish("flags", "on");
        here.mirror(Site.Api.NACOS_3.at(there.port()));
        here.awaitEqual();

        // Nacos announces no such change, so only the final comparison finds it in time.
        publishGray(there);
        assertThatThrownBy(() -> here.move().finishMove(FinishMoveRequest.getDefaultInstance()))
                .hasMessageContaining("the registries differ");
        awaitBlocked(here, GRAY);

        publishGray(here);
        here.awaitEqual();
    }

    @Test
    void aLabelSelectorStaysInTheSourceAndBlocksTheCutOver() throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.register("orders", 1);
        setThreshold(there, 0.5);
        SourceProxy proxy = opened(new SourceProxy(there.port()));
        proxy.edit((uri, body) -> body.replaceAll("\"selector\":\\{[^}]*}", LABEL));

        assertThat(texts(here.check(proxy.address()).getFindingsList()))
                .anyMatch(each -> each.startsWith("KIND_DIFFERENCE") && each.contains(SELECTOR));
        here.move().startMove(StartMoveRequest.getDefaultInstance());
        awaitBlocked(here, SELECTOR);
        assertThat(settings(here).protectionThreshold()).isEqualTo(0.5);
        assertThat(settings(here).selector()).isEmpty();

        proxy.edit((uri, body) -> body);
        here.awaitEqual();
    }

    @Test
    void aChangeOfOtherSettingsKeepsTheSelectorOfTheSource() throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.register("orders", 1);
        SourceProxy proxy = opened(new SourceProxy(there.port()));
        proxy.edit((uri, body) -> body.replaceAll("\"selector\":\\{[^}]*}", LABEL));
        here.check(proxy.address());
        here.move().startMove(StartMoveRequest.getDefaultInstance());
        awaitBlocked(here, SELECTOR);

        setThreshold(here, 0.25);

        eventually(() -> assertThat(proxy.forms())
                .filteredOn(each -> each.contains("protectThreshold=0.25"))
                .isNotEmpty()
                .allMatch(each -> each.contains("CONSUMER.label.a")));
    }

    private static void awaitBlocked(Site here, String difference) {
        eventually(() ->
                assertThat(texts(here.status().getDifferencesList())).anyMatch(each -> each.contains(difference)));
        assertThatThrownBy(() -> here.move().sendClients(SendClientsRequest.getDefaultInstance()))
                .hasMessageContaining("the registries differ");
    }

    private static void publishGray(Site site) {
        site.configs()
                .publish(publication("flags", "off")
                        .setGray("tag_blue")
                        .setRule(GrayRule.newBuilder().setTag("blue"))
                        .build());
    }

    private static void setThreshold(Site site, double threshold) {
        site.operator()
                .setService(SetServiceRequest.newBuilder()
                        .setService(service("orders"))
                        .setProtectionThreshold(threshold)
                        .build());
    }

    private static ServiceSettings settings(Site site) {
        return site.parts().registry().settings(new ServiceName("public", ServiceName.DEFAULT_GROUP, "orders"));
    }
}
