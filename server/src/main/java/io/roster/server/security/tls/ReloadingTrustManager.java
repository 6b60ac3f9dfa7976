// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.tls;

import io.roster.server.security.files.UnusableFileException;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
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
        List<X509Certificate> certificates = authorities.certificates();
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (int i = 0; i < certificates.size(); i++) {
                store.setCertificateEntry("authority-" + i, certificates.get(i));
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            for (TrustManager manager : factory.getTrustManagers()) {
                if (manager instanceof X509ExtendedTrustManager trust) {
                    return trust;
                }
            }
            throw new GeneralSecurityException("this JDK has no trust manager for X.509");
        } catch (GeneralSecurityException | IOException failure) {
            throw authorities.unusable("cannot be used: " + failure.getMessage(), "CA certificates");
        }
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
