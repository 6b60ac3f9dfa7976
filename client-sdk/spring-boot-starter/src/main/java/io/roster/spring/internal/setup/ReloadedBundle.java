// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.setup;

import java.util.function.Supplier;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.ssl.JksSslBundleProperties;
import org.springframework.boot.autoconfigure.ssl.PemSslBundleProperties;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslManagerBundle;
import org.springframework.core.NestedExceptionUtils;

/**
 * The last usable version of one of Spring's SSL bundles. Its files are read here, so that the client's event loop never
 * does that. Thread: any; the monitor guards the first load.
 */
final class ReloadedBundle {

    private static final Logger log = LoggerFactory.getLogger(ReloadedBundle.class);

    private final String name;
    private final Supplier<SslBundles> bundles;
    private volatile @Nullable SslBundle current;

    private record Managers(KeyManagerFactory getKeyManagerFactory, TrustManagerFactory getTrustManagerFactory)
            implements SslManagerBundle {}

    ReloadedBundle(String name, Supplier<SslBundles> bundles) {
        this.name = name;
        this.bundles = bundles;
    }

    /** For imports, which are read before Spring has made its bundles. */
    static SslBundles define(String name, Binder binder) {
        SslProperties.Bundles defined =
                binder.bindOrCreate("spring.ssl", SslProperties.class).getBundle();
        PemSslBundleProperties pem = defined.getPem().get(name);
        JksSslBundleProperties jks = defined.getJks().get(name);
        DefaultSslBundleRegistry registry = new DefaultSslBundleRegistry();
        if (pem != null) {
            registry.registerBundle(name, PropertiesSslBundle.get(pem));
        } else if (jks != null) {
            registry.registerBundle(name, PropertiesSslBundle.get(jks));
        }
        return registry;
    }

    synchronized SslBundle current() {
        SslBundle known = current;
        if (known != null) {
            return known;
        }
        try {
            SslBundles all = bundles.get();
            SslBundle first = load(all.getBundle(name));
            current = first;
            all.addBundleUpdateHandler(name, this::onUpdate);
            if (first.getOptions().isSpecified()) {
                log.warn("Roster ignores the ciphers and protocols of the SSL bundle {}", name);
            }
            return first;
        } catch (NoSuchSslBundleException missing) {
            throw new SetupException(
                    "roster.ssl.bundle: " + name + " (expected: the name of an SSL bundle)",
                    "Define the bundle below spring.ssl.bundle.pem or spring.ssl.bundle.jks. A bundle"
                            + " that is registered in code"
                            + " does not exist yet when required imports are read.");
        } catch (RuntimeException unusable) {
            throw new SetupException(
                    "the SSL bundle " + name + " cannot be used: " + reason(unusable),
                    "Check its files and passwords below spring.ssl.bundle.");
        }
    }

    private void onUpdate(SslBundle updated) {
        try {
            current = load(updated);
            log.info("new connections to Roster use the updated SSL bundle {}", name);
        } catch (RuntimeException unusable) {
            log.warn(
                    "the updated SSL bundle {} cannot be used, so connections to Roster keep using the"
                            + " previous certificates: {}",
                    name,
                    reason(unusable));
        }
    }

    private static SslBundle load(SslBundle bundle) {
        SslManagerBundle managers = bundle.getManagers();
        return SslBundle.of(
                bundle.getStores(),
                bundle.getKey(),
                bundle.getOptions(),
                bundle.getProtocol(),
                new Managers(managers.getKeyManagerFactory(), managers.getTrustManagerFactory()));
    }

    private static String reason(RuntimeException failure) {
        return NestedExceptionUtils.getMostSpecificCause(failure).toString();
    }
}
