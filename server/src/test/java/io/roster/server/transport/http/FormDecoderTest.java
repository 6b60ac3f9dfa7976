// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URLEncoder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FormDecoderTest {

    @Test
    void queryAndFormAreDecodedInTheSameWay() {
        Parameters parameters = decode("a=1&b=x%20y+z&c", "d=%E4%BD%A0&a=1".getBytes(StandardCharsets.UTF_8));

        assertThat(parameters.find("a")).isEqualTo("1");
        assertThat(parameters.find("b")).isEqualTo("x y z");
        assertThat(parameters.find("c")).as("parameter without a value").isNull();
        assertThat(parameters.find("d")).isEqualTo("你");
    }

    @Test
    void theEncodingParameterSetsTheCharsetOfAllValues() {
        String chinese = URLEncoder.encode("region=华东", Charset.forName("GBK"));

        assertThat(decode("metadata=" + chinese + "&encoding=GBK", null).find("metadata"))
                .isEqualTo("region=华东");
    }

    @Test
    void onlyTheSelectedParametersAreReadAndTheFormStaysAsItIs() {
        byte[] form = "ip=%zz&password=a%3Db&pass=x&content=%FF".getBytes(StandardCharsets.UTF_8);
        byte[] before = form.clone();

        Parameters selected = FormDecoder.select(Set.of("username", "password"), "username=li%20&x=%", form);

        assertThat(selected.values()).isEqualTo(Map.of("username", "li ", "password", "a=b"));
        assertThat(form).isEqualTo(before);
        assertThatThrownBy(() -> FormDecoder.select(
                        Set.of("password"), null, ("password=" + "x".repeat(20_000)).getBytes(StandardCharsets.UTF_8)))
                .hasMessage("Param 'password' is illegal, it is too long.");
    }

    /** Java writes it in place of malformed bytes. */
    @Test
    void theReplacementCharacterItselfIsAccepted() {
        assertThat(decode("a=%EF%BF%BD", null).find("a")).isEqualTo("\uFFFD");
    }

    @Test
    void malformedTextIsRefused() {
        assertThatThrownBy(() -> decode("ip=%C3%28", null))
                .isInstanceOf(HttpError.class)
                .hasMessage("Param 'ip' is illegal, it is not encoded in UTF-8.");
        assertThatThrownBy(() -> decode("ip=%FF&encoding=GBK", null))
                .hasMessage("Param 'ip' is illegal, it is not encoded in GBK.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a=%", "a=%4", "a=%zz", "%=1"})
    void aPercentWithoutTwoDigitsIsRefused(String query) {
        assertThatThrownBy(() -> decode(query, null)).hasMessageContaining("hex digits");
    }

    @Test
    void aRepeatedParameterMustHaveTheSameValue() {
        assertThat(decode("ip=1.1.1.1&ip=1.1.1.1", null).find("ip")).isEqualTo("1.1.1.1");
        assertThatThrownBy(() -> decode("ip=1.1.1.1&ip=2.2.2.2", null))
                .hasMessage("Param 'ip' is illegal, it is given twice with different values.");
    }

    @Test
    void anUnknownCharsetIsRefused() {
        assertThatThrownBy(() -> decode("encoding=klingon", null)).hasMessageContaining("'encoding'");
    }

    @Test
    void tooManyParametersAreRefused() {
        String query = IntStream.range(0, 65).mapToObj(i -> "p" + i + "=1").collect(Collectors.joining("&"));

        assertThatThrownBy(() -> decode(query, null)).hasMessageContaining("at most 64");
    }

    private static Parameters decode(@Nullable String query, byte @Nullable [] form) {
        return FormDecoder.decode(query, form, List.of(), true, FormDecoder.Repeated.REFUSED);
    }
}
