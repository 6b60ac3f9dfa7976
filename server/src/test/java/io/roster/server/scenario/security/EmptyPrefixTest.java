// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.CreateTokenRequest;
import io.roster.proto.v1.Grant;
import io.roster.server.fixture.server.LoggedWarnings;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersFile;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.security.principal.Grant.Scope;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A prefix that is present and empty covers only its kind. */
class EmptyPrefixTest extends Sites {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            "service": ""                   | SERVICES | true
            "service": "", "secrets": true  | SERVICES | true
            "config": ""                    | CONFIGS  | true
            "service": "", "config": ""     | ALL      | true
            "service": "", "config": "G/"   | CONFIGS  | false
            "service": "*"                  | SERVICES | false
            "config": "*"                   | CONFIGS  | false
            """)
    void inTheUsersFile(String keys, Scope scope, boolean warns) throws IOException {
        Path file = Files.writeString(
                folder.resolve("users.json"),
                new UsersText().user("app", "write public").toString().replace("\"public\"", "\"public\"," + keys));
        LoggedWarnings warnings = opened(new LoggedWarnings(folder));

        assertThat(new UsersFile(file).read().views().get(0).grants().get(0).scope())
                .isEqualTo(scope);
        assertThat(warnings.about(file).contains("has an empty prefix")).isEqualTo(warns);
    }

    @Test
    @Tag("security")
    void inCommandsAndTheApi() throws IOException {
        ApiToken admin = ApiToken.random();
        Path users = new UsersText().token(admin, "admin", "operate *").in(folder.resolve("users.json"));
        Site site = site("data", Map.of(Setting.USERS, users)).as(admin);
        String login = "--token-file=" + Files.writeString(folder.resolve("token"), admin.secret());
        Grant all = Grant.newBuilder()
                .setRole(Grant.Role.ROLE_WRITE)
                .setNamespace("public")
                .build();

        assertThat(site.roster("token", "create", "typed", "--grant=write:public:", login))
                .contains("has an empty prefix");
        assertThat(site.roster("token", "create", "whole", "--grant=write:public", login))
                .doesNotContain("prefix");
        create(site, "configs", all.toBuilder().setConfigPrefix(""));
        create(site, "form", all.toBuilder().setConfigPrefix("").setServicePrefix(""));
        ApiToken services = create(site, "services", all.toBuilder().setServicePrefix(""));

        assertThat(site.roster("user", "list", login).replaceAll(" +", " "))
                .contains(
                        "typed token write:public:* ",
                        "services token write:public:* ",
                        "configs token write:public (configurations *)",
                        "form token write:public no",
                        "whole token write:public no");
        site.as(services).register("orders", 1);
        assertThatThrownBy(() -> site.publish("payments.yaml", "a: 1")).hasMessageContaining("PERMISSION_DENIED");
    }

    private static ApiToken create(Site site, String name, Grant.Builder grant) {
        return new ApiToken(site.operator()
                .createToken(CreateTokenRequest.newBuilder()
                        .setName(name)
                        .addGrants(grant)
                        .build())
                .getToken());
    }
}
