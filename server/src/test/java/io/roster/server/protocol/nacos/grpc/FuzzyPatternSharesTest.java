// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.security.TestAccess;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The patterns of services that one server follows are shared among accounts. */
class FuzzyPatternSharesTest {

    private final ApiToken ann = ApiToken.random();
    private final ApiToken bob = ApiToken.random();
    private final ApiToken eve = ApiToken.random();

    @AutoClose
    private final TestAccess access;

    @AutoClose
    private final NacosWireServer server;

    FuzzyPatternSharesTest(@TempDir Path folder) throws IOException {
        UsersText users = new UsersText()
                .token(ann, "ann", "read *")
                .token(bob, "bob", "read *")
                .token(eve, "eve", "read *");
        access = new TestAccess(folder, users);
        server = new NacosWireServer(access.control());
    }

    @Test
    void twoAccountsCannotUseUpAllPatterns() {
        assertThat(watchAll(ann, "a")).isEqualTo(40);
        assertThat(watchAll(bob, "b")).isEqualTo(20);
        assertThat(watchAll(eve, "e")).isEqualTo(10);
    }

    @Test
    void aSharedPatternCountsForAnAccountThatStillWatchesIt() {
        NacosWireServer.Client first = server.client();
        assertThat(watch(first, ann, "shared")).isTrue();
        assertThat(watch(server.client(), bob, "shared")).isTrue();

        first.disconnect();

        assertThat(watchAll(bob, "b")).isEqualTo(39);
    }

    /** Returns how many patterns were accepted. */
    private int watchAll(ApiToken token, String prefix) {
        int count = 0;
        while (watch(server.client(), token, prefix + count)) {
            count++;
        }
        return count;
    }

    private static boolean watch(NacosWireServer.Client client, ApiToken token, String name) {
        String body = "{\"groupKeyPattern\":\"public>>g>>" + name + "\",\"watchType\":\"WATCH\"}";
        return client.ask(token, "NamingFuzzyWatchRequest", body).contains("\"success\":true");
    }
}
