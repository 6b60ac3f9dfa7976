// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.registration;

import io.roster.spring.internal.discovery.Instances;
import java.net.URI;
import java.util.Map;
import java.util.Objects;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.serviceregistry.Registration;

/** This application as Spring Cloud sees it. Thread: any. */
public final class RosterRegistration implements Registration {

    private final OwnDescription own;

    public RosterRegistration(OwnDescription own) {
        this.own = own;
    }

    @Override
    public String getInstanceId() {
        return Instances.id(getHost(), getPort(), own.cluster());
    }

    @Override
    public String getServiceId() {
        return own.name();
    }

    @Override
    public String getHost() {
        return Instances.host(own.ip());
    }

    /** -1 until the web server has started. */
    @Override
    public int getPort() {
        return Objects.requireNonNullElse(own.port(), -1);
    }

    @Override
    public boolean isSecure() {
        return Boolean.parseBoolean(getMetadata().get(Instances.SECURE));
    }

    @Override
    public URI getUri() {
        return new DefaultServiceInstance(getInstanceId(), getServiceId(), getHost(), getPort(), isSecure()).getUri();
    }

    @Override
    public Map<String, String> getMetadata() {
        return own.metadata();
    }
}
