// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.setup;

import io.roster.spring.RosterConnectionDetails;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/** The connection that the properties describe. Thread: any. */
public final class PropertiesConnectionDetails implements RosterConnectionDetails {

    private final RosterProperties properties;
    private final @Nullable ReloadedBundle bundle;
    private final @Nullable PemBundleFiles bundleFiles;

    /** @param bundles the application's bean; without one, the bundle is read once from its properties */
    public PropertiesConnectionDetails(Binder binder, @Nullable SslBundles bundles) {
        properties = RosterProperties.of(binder);
        String name = properties.ssl().bundle();
        bundleFiles = name == null ? null : PemBundleFiles.of(name, binder);
        if (name == null) {
            bundle = null;
        } else {
            bundle = new ReloadedBundle(name, () -> bundles == null ? ReloadedBundle.define(name, binder) : bundles);
        }
    }

    @Override
    public List<String> getServers() {
        return properties.server();
    }

    @Override
    public @Nullable String getUser() {
        return properties.user();
    }

    @Override
    public String getPassword() {
        return properties.password();
    }

    @Override
    public @Nullable String getToken() {
        return properties.token();
    }

    @Override
    public @Nullable Path getTokenFile() {
        String file = properties.tokenFile();
        return file == null ? null : Path.of(file);
    }

    @Override
    public @Nullable Path getTlsCa() {
        return properties.tlsCa() == null ? null : Path.of(properties.tlsCa());
    }

    @Override
    public @Nullable SslBundle getSslBundle() {
        return bundle == null ? null : bundle.current();
    }

    /** The files of the SSL bundle, if the SDK reads them itself. */
    @Nullable
    PemBundleFiles bundleFiles() {
        return bundleFiles;
    }
}
