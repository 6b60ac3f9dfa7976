// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.client.common;

import io.roster.server.security.files.UnusableFileException;
import io.roster.server.security.tls.ClientCertificate;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The files of {@code --cert} and {@code --key}. Another process may renew them while a command runs. Used by one thread. */
final class CertificateFiles {

    private final Path certificate;
    private final Path key;
    private @Nullable ClientCertificate known;

    CertificateFiles(Path certificate, Path key) {
        this.certificate = certificate;
        this.key = key;
    }

    /** Reads the files. The previous certificate stays in use while they are being replaced, and if one is a pipe. */
    ClientCertificate current() {
        try {
            if (known == null || canBeReadAgain()) {
                known = ClientCertificate.read(certificate, key);
            }
            return known;
        } catch (UnusableFileException unusable) {
            if (known == null) {
                throw new CommandException(String.valueOf(unusable.getMessage()));
            }
            return known;
        }
    }

    boolean canBeReadAgain() {
        return Files.isRegularFile(certificate) && Files.isRegularFile(key);
    }

    Path certificate() {
        return certificate;
    }

    Path key() {
        return key;
    }
}
