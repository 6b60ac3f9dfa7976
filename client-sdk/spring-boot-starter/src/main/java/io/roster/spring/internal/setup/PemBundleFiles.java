// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.setup;

import io.roster.client.RosterClientBuilder;
import java.io.FileNotFoundException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.ssl.PemSslBundleProperties;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.util.ResourceUtils;

/**
 * The files of a PEM bundle that the SDK can follow by itself. Spring's own reloading takes a half-written chain for a
 * whole one, and before Spring Boot 3.5 it may miss the link that Kubernetes swaps. Immutable.
 */
record PemBundleFiles(
        Path authorities,
        @Nullable Path certificate,
        @Nullable Path key) {

    /** Returns null unless the bundle asks for reloading, and consists of files that need no password. */
    static @Nullable PemBundleFiles of(String name, Binder binder) {
        PemSslBundleProperties bundle = binder.bindOrCreate("spring.ssl", SslProperties.class)
                .getBundle()
                .getPem()
                .get(name);
        if (bundle == null || !bundle.isReloadOnUpdate() || bundle.getKeystore().getPrivateKeyPassword() != null) {
            return null;
        }
        Path authorities = file(bundle.getTruststore().getCertificate());
        Path certificate = file(bundle.getKeystore().getCertificate());
        Path key = file(bundle.getKeystore().getPrivateKey());
        boolean hasUsableKeys = bundle.getKeystore().getCertificate() == null || (certificate != null && key != null);
        return authorities != null && hasUsableKeys ? new PemBundleFiles(authorities, certificate, key) : null;
    }

    private static @Nullable Path file(@Nullable String location) {
        if (location == null || !(location.startsWith(ResourceUtils.FILE_URL_PREFIX) || location.startsWith("/"))) {
            return null;
        }
        try {
            return ResourceUtils.getFile(location).toPath();
        } catch (FileNotFoundException notAFile) {
            return null;
        }
    }

    void applyTo(RosterClientBuilder client) {
        if (certificate == null || key == null) {
            client.tls(authorities);
        } else {
            client.tls(certificate, key, authorities);
        }
    }
}
