// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.tls;

import io.roster.server.outcome.Problem;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The period in which a certificate that the server depends on is valid. Immutable.
 *
 * @param setting the setting that names its file
 */
public record CertificateLifetime(String setting, Path file, String subject, Instant start, Instant end) {

    /** Otherwise a CA for ten years would be a problem for a whole year. */
    private static final Duration LONGEST_WARNING = Duration.ofDays(90);

    @SuppressWarnings("JavaUtilDate") // The type of the JDK's certificates.
    static CertificateLifetime of(PemFile file, X509Certificate certificate) {
        return new CertificateLifetime(
                file.setting(),
                file.path(),
                certificate.getSubjectX500Principal().getName(),
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    /**
     * The CAs of a bundle, without those that have been replaced. Among CAs with the same name, the one that has signed
     * the server's chain counts, or else the one that lasts longest.
     */
    static Stream<CertificateLifetime> ofAuthorities(
            PemFile file, List<X509Certificate> bundle, List<X509Certificate> chain) {
        Comparator<X509Certificate> importance = Comparator.<X509Certificate, Boolean>comparing(
                        authority -> chain.stream().anyMatch(each -> hasSigned(authority, each)))
                .thenComparing(X509Certificate::getNotAfter);
        return bundle.stream()
                .collect(Collectors.toMap(
                        X509Certificate::getSubjectX500Principal, each -> each, BinaryOperator.maxBy(importance)))
                .values()
                .stream()
                .map(each -> of(file, each));
    }

    private static boolean hasSigned(X509Certificate authority, X509Certificate certificate) {
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException signedByAnother) {
            return false;
        }
    }

    /** A problem before the period, and from its last tenth on. Tools that renew certificates do so earlier. */
    public Stream<Problem> problems(Instant now) {
        String name = setting + ": " + subject + " in " + file;
        if (now.isBefore(start)) {
            return Problem.Kind.CERTIFICATE.because(
                    name + " is not valid before " + start, "put the previous certificate back, or correct the clock");
        }
        Duration warning = Collections.min(List.of(Duration.between(start, end).dividedBy(10), LONGEST_WARNING));
        if (now.isBefore(end.minus(warning))) {
            return Stream.empty();
        }
        return Problem.Kind.CERTIFICATE.because(name + (now.isAfter(end) ? " has expired at " : " expires at ") + end);
    }
}
