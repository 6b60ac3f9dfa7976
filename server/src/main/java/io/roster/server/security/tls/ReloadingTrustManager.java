// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.tls;

import io.roster.server.security.files.UnusableFileException;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A trust manager whose certificate authorities can be replaced. It checks clients and other servers of the cluster. Thread: any.
 */
final class ReloadingTrustManager extends X509ExtendedTrustManager {

    private static final X509Certificate[] NO_ISSUERS = {};

    private volatile X509ExtendedTrustManager current;

    private ReloadingTrustManager(X509ExtendedTrustManager first) {
        this.current = first;
    }

    static ReloadingTrustManager read(PemFile authorities) throws UnusableFileException {
        return new ReloadingTrustManager(manager(authorities));
    }

    /** Creates a trust manager for the authorities in a file. */
    static X509ExtendedTrustManager manager(PemFile authorities) throws UnusableFileException {
        for (TrustManager manager : authorities.trust().getTrustManagers()) {
            if (manager instanceof X509ExtendedTrustManager trust) {
                return trust;
            }
        }
        throw authorities.unusable("cannot be used: this JDK has no trust manager for X.509", "CA certificates");
    }

    List<X509Certificate> authorities() {
        return List.of(current.getAcceptedIssuers());
    }

    void replace(X509ExtendedTrustManager next) {
        current = next;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
            throws CertificateException {
        try {
            current.checkClientTrusted(chain, authType, engine);
        } catch (CertificateException rejection) {
            throw new RejectedCertificateException(chain[0], rejection);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
            throws CertificateException {
        current.checkClientTrusted(chain, authType, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        current.checkClientTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
            throws CertificateException {
        current.checkServerTrusted(chain, authType, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
            throws CertificateException {
        current.checkServerTrusted(chain, authType, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        current.checkServerTrusted(chain, authType);
    }

    /**
     * The server sends clients no list of accepted authorities: some TLS implementations read the list only once and
     * would send an outdated one.
     */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return NO_ISSUERS;
    }
}
