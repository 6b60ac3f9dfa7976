// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import io.roster.server.security.tls.ClientCertificate;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Presents a command's certificate to one server, and notes whether that server asks for one. Thread: any.
 *
 * <p>The JDK's key managers hold back a certificate whose CA the server does not name. The command would then go on as
 * anonymous, and fail for a reason that does not mention the certificate.
 */
final class ClientKeys extends X509ExtendedKeyManager {

    private static final String ALIAS = "command";

    private final @Nullable ClientCertificate certificate;
    private volatile boolean isAsked;

    /** @param certificate null if the command has none */
    ClientKeys(@Nullable ClientCertificate certificate) {
        this.certificate = certificate;
    }

    /**
     * What to do if the server has ended the connection; null if it has not asked for a certificate. With TLS 1.3, a
     * server rejects a client after the handshake, and a reset of the connection may overtake its reason.
     */
    @Nullable
    String advice() {
        if (!isAsked) {
            return null;
        }
        return certificate == null
                ? "it asks for a client certificate; give one with --cert and --key"
                : "it closed the connection after receiving the client certificate " + certificate
                        + "; check that the server's --tls-client-ca contains the CA of this certificate, and that the "
                        + "certificate allows client authentication";
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
        isAsked = true;
        return certificate == null ? null : ALIAS;
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return chooseClientAlias(keyTypes, issuers, null);
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return certificate == null ? null : new String[] {ALIAS};
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        return certificate == null ? null : certificate.chain().toArray(new X509Certificate[0]);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        return certificate == null ? null : certificate.key();
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return null;
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return null;
    }
}
