// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import io.roster.server.security.files.UnusableFileException;
import io.roster.server.security.tls.ClientCertificate;
import org.jspecify.annotations.Nullable;

/** The files of {@code --cert} and {@code --key}. Another process may renew them while a command runs. Used by one thread. */
final class CertificateFiles {

    private static final int MAX_BYTES = 1 << 20;

    private final InputFile certificate;
    private final InputFile key;
    private @Nullable ClientCertificate known;

    CertificateFiles(InputFile certificate, InputFile key) {
        this.certificate = certificate;
        // One stream may hold both.
        this.key = key.toString().equals(certificate.toString()) ? certificate : key;
    }

    /** Reads the files. The previous certificate stays in use while they are being replaced. */
    ClientCertificate current() {
        try {
            known = ClientCertificate.parse(
                    certificate.path(),
                    certificate.readSetting("--cert", MAX_BYTES, "certificates in PEM"),
                    key.path(),
                    key.readSetting("--key", MAX_BYTES, "a private key in PEM"));
            return known;
        } catch (UnusableFileException unusable) {
            if (known == null) {
                throw new CommandException(String.valueOf(unusable.getMessage()));
            }
            return known;
        }
    }

    InputFile certificate() {
        return certificate;
    }

    InputFile key() {
        return key;
    }
}
