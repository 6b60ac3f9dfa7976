// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.core.model.Limits;
import io.roster.server.settings.Setting;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** A text that is too long is rejected with the name of the setting that allows more, on both kinds of protocol. */
class LengthSettingsTest {

    private static final String LONG = "x".repeat(20_000);

    private final Limits limits = Limits.DEFAULT;
    private final NacosDecoder nacos = new NacosDecoder(limits);

    @Test
    void eachLengthNamesItsSetting() {
        Map<Setting, List<ThrowingCallable>> requests = Map.of(
                Setting.MAX_NAMESPACE_LENGTH,
                List.of(() -> limits.namespace(LONG), () -> nacos.namespace(LONG), () -> nacos.service(LONG, "", "a")),
                Setting.MAX_GROUP_LENGTH,
                List.of(
                        () -> limits.group(LONG),
                        () -> nacos.group(LONG),
                        () -> nacos.service("", LONG, "a"),
                        () -> limits.namespace("a", LONG, "")),
                Setting.MAX_NAME_LENGTH,
                List.of(
                        () -> limits.service("", "", LONG),
                        () -> nacos.service("", "", LONG),
                        () -> limits.namespace("a", "", LONG)),
                Setting.MAX_CLUSTER_LENGTH,
                List.of(() -> limits.cluster(LONG), () -> nacos.cluster(LONG), () -> nacos.key("10.0.0.1", 1, LONG)),
                Setting.MAX_METADATA_LENGTH,
                List.of(
                        () -> limits.metadata(Map.of("k", LONG)),
                        () -> nacos.metadata("k=" + LONG),
                        () -> nacos.metadata("k=" + LONG + LONG)));

        assertThat(requests)
                .containsOnlyKeys(Stream.of(Setting.values())
                        .filter(each -> each.key().endsWith("-length"))
                        .toList());
        requests.forEach((setting, all) ->
                all.forEach(request -> assertThatThrownBy(request).hasMessageContaining("--" + setting.key())));
    }

    @Test
    void whatNoSettingCuresNamesNone() {
        assertThatThrownBy(() -> nacos.metadata("k=\0"))
                .hasMessageContaining("illegal characters")
                .hasMessageNotContaining("--max");
        assertThatThrownBy(() -> nacos.key(LONG, 1, "")).hasMessageEndingWith("should not exceed 128.");
    }
}
