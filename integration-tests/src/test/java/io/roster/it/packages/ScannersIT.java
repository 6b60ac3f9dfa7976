// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.packages;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.ProgramHome;
import io.roster.it.fixture.TestTools;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What Syft finds in the packages with its default settings. */
@Tag("packages")
@EnabledIfSystemProperty(named = Packages.BUILT, matches = "true")
class ScannersIT {

    private static final Path SYFT =
            ProgramHome.PROGRAMS.resolve("client-programs/syft").toAbsolutePath();

    private static final String SHADED = "$RELEASE/maven/io/roster/roster-client-shaded/*/*[0-9].jar";
    private static final String UNPACK_SHADED = "$JAVA_HOME/bin/jar xf " + SHADED + " META-INF";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({
        "tar xf $RELEASE/*.tar.gz, $RELEASE/*.tar.gz, roster-*/roster.cdx.json",
        "dpkg-deb -x $RELEASE/*.deb root, dir:root, root/usr/share/roster/roster.cdx.json",
        UNPACK_SHADED + ", " + SHADED + ", META-INF/sbom/roster-client-shaded.cdx.json"
    })
    void syftFindsEachJavaLibraryOfTheSbom(String unpack, String scanned, String sbom) throws Exception {
        TestTools.assumeFile(SYFT);
        Packages.run(folder, """
                        %s; cp %s sbom
                        SYFT_CHECK_FOR_APP_UPDATE=false %s -q %s -o cyclonedx-json=found
                        """.formatted(unpack, sbom, SYFT, scanned)).succeeded();

        assertThat(javaLibraries("found"))
                .containsAll(javaLibraries("sbom"))
                .anyMatch(library -> library.startsWith("pkg:maven/io.netty/netty-codec-http2@"))
                .anyMatch(library -> library.startsWith("pkg:maven/io.grpc/grpc-core@"))
                .anyMatch(library -> library.startsWith("pkg:maven/com.google.protobuf/protobuf-java@"));
    }

    @Test
    void theShadedSdkNamesOnlyWhatItContainsAndHasThoseLicenses() throws Exception {
        Packages.run(folder, UNPACK_SHADED + "; cmp META-INF/sbom/*.cdx.json $RELEASE/maven/*/*/*shaded/*/*.cdx.json")
                .succeeded();
        String sbom = "META-INF/sbom/roster-client-shaded.cdx.json";

        assertThat(javaLibraries(sbom)).noneMatch(library -> library.matches(".*(slf4j|boringssl|ratis).*"));
        assertThat(components(sbom)
                        .valueStream()
                        .filter(each -> !each.get("licenses").toString().contains("\"Apache-2.0\"")))
                .isNotEmpty()
                .allSatisfy(library -> assertThat(folder.resolve("META-INF/license/LICENSE."
                                + library.get("name").asText() + ".txt"))
                        .isNotEmptyFile());
        assertThat(folder.resolve("META-INF/LICENSE")).content().contains("Apache License");
    }

    private List<String> javaLibraries(String sbom) throws IOException {
        return components(sbom).findValuesAsText("purl").stream()
                .filter(url -> url.startsWith("pkg:maven/"))
                .map(url -> url.replace("?type=jar", ""))
                .toList();
    }

    private JsonNode components(String sbom) throws IOException {
        return new ObjectMapper().readTree(folder.resolve(sbom).toFile()).required("components");
    }
}
