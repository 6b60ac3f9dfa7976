// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.tls;

import com.google.common.base.Throwables;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;

/** Names a client certificate that the server does not trust, and the reason. The client has chosen the names. */
public final class RejectedCertificateException extends CertificateException {

    private static final long serialVersionUID = 1;

    /** It has the same cause as the JDK's exception, because the cause selects the alert that the client gets. */
    RejectedCertificateException(X509Certificate certificate, CertificateException rejection) {
        super(
                reason(Throwables.getRootCause(rejection)) + "; subject: " + certificate.getSubjectX500Principal()
                        + "; issuer: " + certificate.getIssuerX500Principal(),
                rejection.getCause());
    }

    private static String reason(Throwable cause) {
        if (cause instanceof CertificateExpiredException) {
            return "it or its chain has expired (" + cause.getMessage() + ')';
        }
        if (cause instanceof CertificateNotYetValidException) {
            return "it or its chain is not valid yet (" + cause.getMessage() + ')';
        }
        return cause instanceof CertPathBuilderException
                ? "no trusted CA has signed it, or an intermediate certificate is missing"
                : String.valueOf(cause.getMessage());
    }
}
