// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.probe;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Collection;
import javax.net.ssl.SNIMatcher;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.StandardConstants;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A key manager without keys, which notes the connections whose instance has asked for a client certificate. The alert
 * alone is not enough: in TLS 1.2 it is often a general one, and in TLS 1.3 it follows the handshake, so that a failed
 * write can close the connection before it is read. Thread: any.
 */
final class CertificateRequests extends X509ExtendedKeyManager {

    /**
     * The note for one connection. It is an SNI matcher, which clients ignore, because that is an object that an engine
     * keeps for its owner. The engine itself cannot be a key: Netty may wrap the one that the key manager gets.
     */
    static final class Note extends SNIMatcher {

        private volatile boolean isRequested;

        Note() {
            super(StandardConstants.SNI_HOST_NAME);
        }

        boolean isRequested() {
            return isRequested;
        }

        @Override
        public boolean matches(SNIServerName name) {
            return true;
        }
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        Collection<SNIMatcher> matchers = engine.getSSLParameters().getSNIMatchers();
        if (matchers != null) {
            for (SNIMatcher matcher : matchers) {
                if (matcher instanceof Note note) {
                    note.isRequested = true;
                }
            }
        }
        return null;
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return null;
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return null;
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal[] issuers) {
        return null;
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal[] issuers) {
        return null;
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        return null;
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        return null;
    }
}
