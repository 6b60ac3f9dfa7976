// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fixture.TestCertificates;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateFilesTest {

    @Test
    void aCommandThatReconnectsUsesARenewedCertificateOnceItsKeyIsThere(@TempDir Path folder) {
        TestCertificates authority = new TestCertificates("Roster tests");
        TestCertificates.Issued first = authority.issue("CN=gateway");
        TestCertificates.Issued renewed = authority.issue("CN=gateway");
        CertificateFiles files = new CertificateFiles(
                new InputFile(first.certificateIn(folder.resolve("a.pem")).toString()),
                new InputFile(first.keyIn(folder.resolve("a.key")).toString()));
        assertThat(files.current().chain()).containsExactly(first.certificate());

        renewed.certificateIn(files.certificate().path());
        assertThat(files.current().chain()).containsExactly(first.certificate());

        renewed.keyIn(files.key().path());
        assertThat(files.current().chain()).containsExactly(renewed.certificate());
    }
}
