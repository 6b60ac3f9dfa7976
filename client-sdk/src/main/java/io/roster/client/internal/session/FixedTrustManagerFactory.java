// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import java.security.KeyStore;
import javax.net.ssl.ManagerFactoryParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.TrustManagerFactorySpi;
import javax.net.ssl.X509TrustManager;

/**
 * Passes a trust manager through Netty to the JDK as it is. The JDK checks the server's name for a plain manager, and
 * leaves that to an extended one. The factories of older Netty versions wrap a plain manager as an extended one that
 * checks no name. Any thread.
 */
final class FixedTrustManagerFactory extends TrustManagerFactory {

    FixedTrustManagerFactory(X509TrustManager manager) {
        super(
                new TrustManagerFactorySpi() {
                    @Override
                    protected void engineInit(KeyStore unused) {}

                    @Override
                    protected void engineInit(ManagerFactoryParameters unused) {}

                    @Override
                    protected TrustManager[] engineGetTrustManagers() {
                        return new TrustManager[] {manager};
                    }
                },
                /* provider= */ null,
                "fixed");
    }
}
