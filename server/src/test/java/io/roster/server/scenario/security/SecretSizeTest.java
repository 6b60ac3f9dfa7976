// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.SealRequest;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigRules;
import io.roster.server.fixture.server.SecretSites;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The limit of a content also applies after decryption, where a tab in YAML has six characters. */
@Tag("security")
class SecretSizeTest extends SecretSites {

    private static final String YAML = "a.yaml";
    private static final int TOO_MANY_TABS = ConfigRules.MAX_CONTENT_BYTES / 6 + 1;

    @Test
    void aContentThatIsTooLongAfterDecryptionIsRejected() {
        assertThatThrownBy(() -> site.publish(YAML, content(TOO_MANY_TABS)))
                .hasMessageContainingAll("INVALID_ARGUMENT", "more than 10485760 bytes after decryption");

        site.publish(YAML, content(TOO_MANY_TABS - 10));
        assertThat(deliveredLength()).isBetween(ConfigRules.MAX_CONTENT_BYTES - 60, ConfigRules.MAX_CONTENT_BYTES);
    }

    @Test
    void oneThatIsStoredAlreadyIsDeliveredAndCanBeEditedButNotGrow() {
        site.parts()
                .configs()
                .store
                .execute(new ConfigCommand.Publish(
                        new ConfigKey("public", "DEFAULT_GROUP", YAML),
                        "",
                        null,
                        content(TOO_MANY_TABS + 1).getBytes(UTF_8),
                        ConfigAttributes.Patch.NONE,
                        ConfigCommand.Condition.NONE,
                        new ConfigChange("", "", "stored without the check", 1)))
                .join();
        int length = deliveredLength();
        assertThat(length).isGreaterThan(ConfigRules.MAX_CONTENT_BYTES);

        site.publish(YAML, content(TOO_MANY_TABS));
        assertThat(deliveredLength()).isEqualTo(length - 6);
        assertThatThrownBy(() -> site.publish(YAML, content(TOO_MANY_TABS + 1)))
                .hasMessageContaining("bytes after decryption");
    }

    private String content(int tabs) {
        SealRequest request = SealRequest.newBuilder()
                .setConfig("DEFAULT_GROUP/" + YAML)
                .setValue(PASSWORD)
                .build();
        return "a: |\n " + secrets().seal(request).getSealed() + "\t".repeat(tabs) + "\n";
    }

    private int deliveredLength() {
        return configs(application)
                .withMaxInboundMessageSize(2 * ConfigRules.MAX_CONTENT_BYTES)
                .get(decrypting(YAML).build())
                .getContent()
                .length();
    }
}
