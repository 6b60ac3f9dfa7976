// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.roster.proto.v1.ClientVersion;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientVersionsTest {

    @ParameterizedTest
    @CsvSource({
        "Nacos-Java-Client:v1.4.8,Java,''",
        "Nacos-Java-Client:v2.0.1,Java,2.0.2 2.0.3",
        "Nacos-Java-Client:v2.2.0,Java,2.2.1",
        "Nacos-Java-Client:v2.2.1-RC,Java,''",
        "Nacos-Java-Client:v2.10.0,Java,''",
        "Nacos-Go-Client:v2.2.7,Go,2.3.0",
        "Nacos-Python-Client:v2.0.1,Python,''",
        "roster-java 0.1.0,Java,''",
        "curl/8.0,'',''"
    })
    void aVersionHasTheFaultsOfItsLanguageUntilTheyAreFixed(String library, String language, String fixedIn) {
        ClientVersion.Builder version = ClientVersions.version(library);

        assertThat(version.getLanguage()).isEqualTo(language);
        assertThat(String.join(" ", Lists.transform(version.getFaultsList(), ClientVersion.Fault::getFixedIn)))
                .isEqualTo(fixedIn);
    }
}
