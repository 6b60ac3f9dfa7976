// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.diagnosis;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Instance;
import io.roster.server.fixture.client.Program;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a deregistration says if it removes nothing. */
class DeregistrationErrorTest extends Sites {

    @Test
    void itSaysWhyAndDoesNotAdviseARegistration() throws IOException {
        Site site = site("one", Map.of(Setting.DURABLE, false));
        opened(new Program(site, "127.0.0.1", Hello.newBuilder()))
                .registers("orders", Instance.newBuilder().setIp("127.0.0.1").setPort(80));

        assertThatThrownBy(() -> deregister(site, 80)).hasMessageContaining("Another client keeps this instance");
        assertThatThrownBy(() -> deregister(site, 81))
                .hasMessageContaining("not registered")
                .hasMessageNotContainingAny("register again", "Another client");
    }

    private static void deregister(Site site, int port) {
        String request = "{'service':{'name':'orders'},'instance':{'ip':'127.0.0.1','port':" + port + "}}";
        site.roster("call", "Registry/DeregisterInstance", request.replace('\'', '"'));
    }
}
