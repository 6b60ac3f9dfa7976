// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.core.model.Instance;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.protocol.nacos.model.NacosDecoder;
import io.roster.server.transport.http.FormDecoder;
import io.roster.server.transport.http.Parameters;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormReaderTest {

    private final FormReader reader = new FormReader(new NacosDecoder(Limits.DEFAULT));

    private static Parameters parse(String query) {
        return FormDecoder.decode(query, null, List.of(), true, FormDecoder.Repeated.REFUSED);
    }

    @ParameterizedTest
    @CsvSource({
        "serviceName=a,                            public, DEFAULT_GROUP",
        "serviceName=a&namespaceId=&groupName=,    public, DEFAULT_GROUP",
        "serviceName=a&namespaceId=n&groupName=g,  n,      g",
        "serviceName=g@@a&groupName=other,         public, g",
    })
    void aServiceNameMayContainItsGroup(String query, String namespace, String group) {
        assertThat(reader.service(parse(query))).isEqualTo(new ServiceName(namespace, group, "a"));
    }

    @Test
    void anInstanceHasTheDefaultsOfNacos() {
        Instance instance = reader.instance(parse("ip=10.0.0.1&port=8080"));

        assertThat(instance).isEqualTo(Instance.of("10.0.0.1", 8080));
    }

    @Test
    void metadataIsJsonOrPairs() {
        Map<String, String> expected = Map.of("a", "1", "b", "x=y");

        assertThat(reader.decoder().metadata("{\"a\":1,\"b\":\"x=y\"}")).isEqualTo(expected);
        assertThat(reader.decoder().metadata("a=1,b=x=y")).isEqualTo(expected);
    }

    @Test
    void enableIsAnAliasOfEnabled() {
        assertThat(reader.instance(parse("ip=a&port=1&enable=false")).isEnabled())
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "port=1                          | Param 'ip' is required.",
                "ip=a                            | Param 'port' is required.",
                "ip=a&port=65536                 | Param 'port' is illegal, the value should be between 0 and 65535.",
                "ip=a&port=http                  | Param 'port' is illegal, the value should be between 0 and 65535.",
                "ip=a%20b&port=1                 | Param 'ip' is illegal, illegal characters should not appear in the param.",
                "ip=a&port=1&clusterName=x@y     | Param 'cluster' is illegal, illegal characters should not appear in the param.",
                "ip=a&port=1&weight=10001        | Param 'weight' is illegal, the value should be between 0 and 10000.",
                "ip=a&port=1&weight=NaN          | Param 'weight' is illegal, the value should be between 0 and 10000.",
                "ip=a&port=1&weight=heavy        | Param 'weight' is illegal, the value should be between 0 and 10000.",
                "ip=a&port=1&healthy=perhaps     | Param 'healthy' is illegal, the value should be true or false.",
                "ip=a&port=1&metadata=bad        | metadata format incorrect:bad",
                "ip=a&port=1&metadata=%7B%22a%22 | metadata format incorrect:{\"a\"",
                "ip=a&port=1&metadata=%7B%22a%22:%7B%7D%7D | metadata format incorrect:{\"a\":{}}",
            })
    void errorsHaveTheTextsOfNacos(String query, String text) {
        assertThatThrownBy(() -> reader.instance(parse(query))).hasMessage(text);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "groupName=g                        | Param 'serviceName' is required.",
                "serviceName=a%20b                  | Param 'serviceName' is illegal, illegal characters should not appear in the param.",
                "serviceName=a&groupName=g%2Fh      | Param 'group' is illegal, illegal characters should not appear in the param.",
                "serviceName=a&namespaceId=n%20m    | Param 'namespaceId/tenant' is illegal, illegal characters should not appear in the param.",
                "serviceName=g@@@a                  | Param 'serviceName' is illegal, illegal characters should not appear in the param.",
            })
    void namesAreCheckedAsInNacos(String query, String text) {
        assertThatThrownBy(() -> reader.service(parse(query))).hasMessage(text);
    }

    @Test
    void namesOverTheirLimitAreRefused() {
        Parameters parameters = new Parameters(Map.of("serviceName", "a", "namespaceId", "n".repeat(65)));

        assertThatThrownBy(() -> reader.service(parameters))
                .hasMessageStartingWith(
                        "Param 'namespaceId/tenant' is illegal, the param length should not exceed 64.");
    }
}
