// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fuzz.FuzzTarget;
import io.roster.server.transport.http.FormDecoder.Repeated;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A form is accepted exactly if a naive decoder on top of the JDK's accepts it, and has the same values. */
public final class FormTarget implements FuzzTarget {

    private static final int MAX_PAIRS = 64;

    /** The JDK's decoder would accept a sign. */
    private static final Pattern BAD_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");

    @Override
    public List<byte[]> seeds() {
        return FuzzTarget.utf8(
                "dataId=a.yaml&group=DEFAULT_GROUP&content=a%3A+%E9%99%90&accessToken=t",
                "encoding=GBK&content=%CF%DE", "a=1&a=&a=2&&b&=c&%EF%BF%BD=\uFFFD");
    }

    @Override
    public void check(byte[] input) {
        for (Repeated repeated : Repeated.values()) {
            Map<String, String> read;
            try {
                read = FormDecoder.decode(null, input.clone(), List.of(), true, repeated)
                        .values();
            } catch (HttpError rejection) {
                read = null;
            }
            assertThat(read).as("%s", repeated).isEqualTo(expected(input, repeated));
        }
        byte[] form = input.clone();
        try {
            Parameters credentials = FormDecoder.select(Set.of("accessToken"), null, form);
            assertThat(credentials.values().keySet()).isSubsetOf("accessToken");
        } catch (HttpError rejection) {
            assertThat(rejection.status()).isEqualTo(400);
        }
        assertThat(form).as("the form is decoded later").isEqualTo(input);
    }

    /** Null for a form that must be rejected. */
    private static @Nullable Map<String, String> expected(byte[] form, Repeated repeated) {
        try {
            Map<String, List<String>> raw = pairs(new String(form, ISO_8859_1), repeated);
            String encoding = raw.getOrDefault("encoding", List.of("")).get(0).strip();
            Charset charset = encoding.isEmpty() ? UTF_8 : Charset.forName(encoding);
            Map<String, String> values = new HashMap<>();
            raw.forEach((name, all) -> values.put(
                    name,
                    String.join(
                            ",", all.stream().map(value -> text(value, charset)).toList())));
            return raw.values().stream().mapToInt(List::size).sum() > MAX_PAIRS ? null : values;
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    /** Each character of a value is one byte. */
    private static Map<String, List<String>> pairs(String form, Repeated repeated) {
        if (BAD_ESCAPE.matcher(form).find()) {
            throw new IllegalArgumentException("a bad escape");
        }
        Map<String, List<String>> pairs = new LinkedHashMap<>();
        for (String pair :
                Stream.of(form.split("&", -1)).filter(each -> !each.isEmpty()).toList()) {
            String[] parts = pair.split("=", 2);
            String value = parts.length == 1 ? "" : URLDecoder.decode(parts[1], ISO_8859_1);
            List<String> all = pairs.computeIfAbsent(
                    text(URLDecoder.decode(parts[0], ISO_8859_1), UTF_8), name -> new ArrayList<>(List.of("")));
            boolean differs = !value.isEmpty() && !value.equals(all.get(0));
            if (all.get(0).isEmpty()) {
                all.set(0, value);
            } else if (differs && repeated == Repeated.JOINED) {
                all.add(value);
            } else if (differs && repeated == Repeated.REFUSED) {
                throw new IllegalArgumentException("two values");
            }
        }
        return pairs;
    }

    private static String text(String bytes, Charset charset) {
        try {
            return charset.newDecoder()
                    .decode(ByteBuffer.wrap(bytes.getBytes(ISO_8859_1)))
                    .toString();
        } catch (CharacterCodingException malformed) {
            throw new IllegalArgumentException(malformed);
        }
    }
}
