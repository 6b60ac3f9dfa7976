// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A key manager whose certificate can be replaced. New connections use the current certificate; a running TLS handshake
 * finishes with the certificate that it started with. Thread: any; calls of {@link #replace} must not overlap.
 */
final class ReloadingKeyManager extends X509ExtendedKeyManager {

    private volatile ServerCertificate current;
    private volatile ServerCertificate previous;

    ReloadingKeyManager(ServerCertificate first) {
        this.current = first;
        this.previous = first;
    }

    void replace(ServerCertificate next) {
        previous = current;
        current = next;
    }

    /** See {@link ServerTls#problem}. */
    String problem() {
        return current.problem();
    }

    private X509ExtendedKeyManager byAlias(String alias) {
        ServerCertificate last = previous;
        return alias.equalsIgnoreCase(last.alias()) ? last.keys() : current.keys();
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return current.keys().chooseEngineServerAlias(keyType, issuers, engine);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return current.keys().chooseServerAlias(keyType, issuers, socket);
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return current.keys().getServerAliases(keyType, issuers);
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        return byAlias(alias).getCertificateChain(alias);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        return byAlias(alias).getPrivateKey(alias);
    }

    /** A server is the client of the other servers of its cluster. */
    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return current.keys().chooseEngineClientAlias(keyTypes, issuers, engine);
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return current.keys().getClientAliases(keyType, issuers);
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return current.keys().chooseClientAlias(keyTypes, issuers, socket);
    }
}
