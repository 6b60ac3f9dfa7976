// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fixture.Ports;
import io.roster.server.fixture.TestCertificates;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.outcome.Problem;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class CertificateLifetimeTest extends Sites {

    /** Certificates of the tests are valid from an hour ago. */
    private static final Duration NEARLY_OVER = Duration.ofMinutes(66);

    private final TestCertificates lasting = new TestCertificates("CA");
    private final TestCertificates ending = new TestCertificates("CA", NEARLY_OVER);

    @ParameterizedTest
    @CsvSource({
        "P365D,P37D,0",
        "P365D,P36D,1",
        "P3650D,P91D,0",
        "P3650D,P89D,1",
        "PT1H,PT7M,0",
        "PT1H,PT5M,1",
        "PT1H,-P1D,1",
        "PT1H,PT2H,1"
    })
    void theWarningBeginsWithTheLastTenth(Duration lifetime, Duration left, int problems) {
        Instant end = Instant.EPOCH.plus(lifetime);
        assertThat(new CertificateLifetime("tls-cert", folder, "CN=a", Instant.EPOCH, end).problems(end.minus(left)))
                .hasSize(problems);
    }

    @Test
    void aStandaloneServerWarnsUntilItsCertificateIsRenewed() throws IOException {
        Site site = site("data", install(lasting.issue("CN=server", NEARLY_OVER)));
        assertThat(site.roster("status"))
                .contains("has an expiring or invalid certificate", "tls-cert: CN=server", "renew it");
        assertThat(metric(site, "roster_problem{kind=\"certificate\"}")).isOne();
        assertThat(metric(site, "roster_certificate_expiry_timestamp_seconds{setting=\"tls-cert\"}")
                        - Instant.now().getEpochSecond())
                .isBetween(0.0, 360.0);

        install(lasting.issue("CN=server"));

        Site.eventually(() -> assertThat(site.problems()).isEmpty());
    }

    @ParameterizedTest
    @EnumSource(names = {"CLUSTER_CA", "TLS_CLIENT_CA"})
    void anOldCaCountsUntilTheServerHasACertificateOfItsSuccessor(Setting setting) throws IOException {
        Path bundle = folder.resolve("ca.pem");
        Files.writeString(
                bundle,
                Files.readString(ending.certificateIn(bundle)) + Files.readString(lasting.certificateIn(bundle)));
        Map<Setting, Object> settings = new HashMap<>(install(ending.issue("CN=server")));
        settings.remove(Setting.ALLOW_PLAIN_TEXT);
        settings.put(setting, bundle);
        int port = Ports.free();
        Site site = opened(member(port, List.of(port), settings));
        assertThat(reasons(site)).singleElement().asString().startsWith(setting.key() + ": CN=CA in " + bundle);

        install(lasting.issue("CN=server"));

        Site.eventually(() -> assertThat(reasons(site)).isEmpty());
    }

    private Map<Setting, Object> install(TestCertificates.Issued issued) {
        return Map.of(
                Setting.TLS_CERT,
                issued.certificateIn(folder.resolve("server.pem")),
                Setting.TLS_KEY,
                issued.keyIn(folder.resolve("server.key")),
                Setting.ALLOW_PLAIN_TEXT,
                true);
    }

    private static List<String> reasons(Site site) {
        return site.problems().stream()
                .filter(each -> each.kind() == Problem.Kind.CERTIFICATE)
                .map(Problem::reason)
                .toList();
    }

    private static double metric(Site site, String series) throws IOException {
        try (InputStream body = URI.create("http://127.0.0.1:" + site.port() + "/metrics")
                .toURL()
                .openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(series))
                    .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                    .findAny()
                    .orElseThrow();
        }
    }
}
