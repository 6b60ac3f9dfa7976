// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.secret;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fuzz.FuzzTarget;
import io.roster.server.outcome.RegistryException;
import java.security.GeneralSecurityException;
import java.util.List;

/** A changed value is rejected or still has its plain text. The input is tried as a value, and as the header of one. */
public final class SealedValueTarget implements FuzzTarget {

    private static final String PLAIN = "pässword";

    @Override
    public List<byte[]> seeds() throws GeneralSecurityException {
        return FuzzTarget.utf8(
                FixedSeal.of(PLAIN),
                FixedSeal.HEADER,
                FixedSeal.HEADER.replace("alg", "x"),
                FixedSeal.HEADER.replace("\"prefix\":\"\"", "\"name\":\"DEFAULT_GROUP@@db\""),
                FixedSeal.HEADER.replace(
                        "{", "{\"zip\":\"DEF\",\"crit\":[\"ns\"],\"p2c\":1,\"epk\":{\"kty\":\"EC\"},"));
    }

    @Override
    public void check(byte[] input) throws GeneralSecurityException {
        for (String value : List.of(new String(input, UTF_8), FixedSeal.of(input, PLAIN))) {
            try {
                assertThat(FixedSeal.KEYS.decryptValue(FixedSeal.CONFIG, value)).isEqualTo(PLAIN);
                assertThat(SealedValue.parse(value).scope().contains(FixedSeal.CONFIG))
                        .isTrue();
            } catch (RegistryException rejection) {
                assertThat(rejection.code()).isEqualTo(RegistryException.Code.FAILED_PRECONDITION);
                assertThat(rejection.text()).doesNotContain(PLAIN);
            }
        }
    }
}
