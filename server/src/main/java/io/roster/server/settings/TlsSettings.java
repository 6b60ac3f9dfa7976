// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.settings;

import io.roster.server.security.tls.TlsFiles;
import org.jspecify.annotations.Nullable;

/** The settings of TLS: which files a server uses for its clients, and which for the other servers of its cluster. */
record TlsSettings(SettingValues values) {

    /**
     * The files of certificates and keys; null if TLS is off.
     *
     * @throws ConfigException if the TLS settings contradict each other
     */
    @Nullable
    TlsFiles files() {
        String certificate = values.text(Setting.TLS_CERT);
        String key = values.text(Setting.TLS_KEY);
        String authority = values.text(Setting.TLS_CLIENT_CA);
        TlsFiles.ClientAuth clientAuth = clientAuth();
        if (certificate.isEmpty()) {
            mustBeEmpty(Setting.TLS_KEY, "only together with --tls-cert");
            mustBeEmpty(Setting.TLS_CLIENT_CA, "only together with --tls-cert and --tls-key");
        } else if (key.isEmpty()) {
            throw ConfigException.of(Setting.TLS_CERT, certificate, "only together with --tls-key");
        }
        if (authority.isEmpty() != (clientAuth == TlsFiles.ClientAuth.NONE)) {
            throw ConfigException.of(
                    Setting.TLS_CLIENT_AUTH,
                    values.text(Setting.TLS_CLIENT_AUTH),
                    authority.isEmpty()
                            ? "only together with --tls-client-ca"
                            : "optional or required, because --tls-client-ca is set");
        }
        if (values.flag(Setting.ALLOW_PLAIN_TEXT) && clientAuth == TlsFiles.ClientAuth.REQUIRED) {
            throw ConfigException.of(
                    Setting.ALLOW_PLAIN_TEXT,
                    "true",
                    "false, or --tls-client-auth optional: plaintext clients cannot present a certificate");
        }
        return certificate.isEmpty()
                ? null
                : new TlsFiles(
                        values.path(Setting.TLS_CERT),
                        values.path(Setting.TLS_KEY),
                        authority.isEmpty() ? null : values.path(Setting.TLS_CLIENT_CA),
                        clientAuth);
    }

    /**
     * The files of certificates and keys for the connections between the servers of the cluster; null if they are not
     * encrypted.
     *
     * @throws ConfigException if this server has no certificate of its own
     */
    @Nullable
    TlsFiles clusterFiles() {
        if (values.text(Setting.CLUSTER_CA).isEmpty()) {
            return null;
        }
        TlsFiles own = files();
        if (own == null) {
            throw ConfigException.of(
                    Setting.CLUSTER_CA, values.text(Setting.CLUSTER_CA), "only together with --tls-cert and --tls-key");
        }
        return new TlsFiles(
                own.certificate(), own.key(), values.path(Setting.CLUSTER_CA), TlsFiles.ClientAuth.REQUIRED);
    }

    /**
     * Whether clients need certificates.
     *
     * @throws ConfigException if the value is none of the range
     */
    TlsFiles.ClientAuth clientAuth() {
        String mode = values.word(Setting.TLS_CLIENT_AUTH);
        return switch (mode) {
            case "none" -> TlsFiles.ClientAuth.NONE;
            case "optional" -> TlsFiles.ClientAuth.OPTIONAL;
            case "required" -> TlsFiles.ClientAuth.REQUIRED;
            case "" ->
                values.text(Setting.TLS_CLIENT_CA).isEmpty() ? TlsFiles.ClientAuth.NONE : TlsFiles.ClientAuth.REQUIRED;
            default -> throw ConfigException.of(Setting.TLS_CLIENT_AUTH, mode, Setting.TLS_CLIENT_AUTH.range());
        };
    }

    private void mustBeEmpty(Setting setting, String expected) {
        if (!values.text(setting).isEmpty()) {
            throw ConfigException.of(setting, values.text(setting), expected);
        }
    }
}
