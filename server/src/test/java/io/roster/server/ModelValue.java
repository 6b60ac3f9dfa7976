// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.GetServiceRequest;
import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.SetServiceRequest;

/** A durable value of {@link MoveModelTest}. It holds the number of the change that has set it; 0 stands for absent. */
record ModelValue(Kind kind, int index) {
    enum Kind {
        CONFIGURATION,
        GRAY_VERSION,
        INSTANCE,
        SETTINGS
    }

    void set(Site site, int change) {
        switch (kind) {
            case CONFIGURATION -> site.publish(name(), "" + change);
            case GRAY_VERSION -> {
                if (site.content(name()).isEmpty()) {
                    site.publish(name(), "plain");
                }
                site.configs()
                        .publish(Site.publication(name(), "" + change)
                                .setGray("beta")
                                .setRule(GrayRule.newBuilder().setAddresses("127.0.1.1"))
                                .build());
            }
            case INSTANCE -> site.register(name(), Site.persistent(1 + index).setWeight(change));
            case SETTINGS -> {
                // Settings reach only a service that exists.
                site.register(name(), Site.persistent(1));
                setThreshold(site, change);
            }
        }
    }

    void delete(Site site) {
        try {
            switch (kind) {
                case CONFIGURATION -> site.delete(name());
                case GRAY_VERSION -> MirroredData.GRAY_VERSION.set(site, name(), 0);
                case INSTANCE -> site.deregister(name(), 1 + index, false);
                case SETTINGS -> setThreshold(site, 0);
            }
        } catch (StatusRuntimeException rejection) {
            assertNotFound(rejection);
        }
    }

    int read(Site site) {
        try {
            return switch (kind) {
                case CONFIGURATION -> content(site, 0);
                case GRAY_VERSION ->
                    site.history(name()).getGraysList().stream()
                            .mapToInt(each -> content(site, each.getRevision()))
                            .sum();
                case INSTANCE ->
                    site.list(name()).stream()
                            .filter(each -> each.getPort() == 1 + index)
                            .mapToInt(each -> (int) each.getWeight())
                            .sum();
                case SETTINGS ->
                    (int) Math.round(1_000
                            * site.registry()
                                    .getService(GetServiceRequest.newBuilder()
                                            .setService(Site.service(name()))
                                            .build())
                                    .getProtectionThreshold());
            };
        } catch (StatusRuntimeException rejection) {
            assertNotFound(rejection);
            return 0;
        }
    }

    /** A gray version without a main version is in no list of configurations. */
    boolean isUnlisted(Site site) {
        return kind == Kind.GRAY_VERSION && site.content(name()).isEmpty();
    }

    /** Two instances share each service. */
    String name() {
        return kind + "-" + (kind == Kind.INSTANCE ? index / 2 : index);
    }

    private void setThreshold(Site site, int change) {
        site.operator()
                .setService(SetServiceRequest.newBuilder()
                        .setService(Site.service(name()))
                        .setProtectionThreshold(change / 1_000.0)
                        .build());
    }

    private int content(Site site, long revision) {
        return Integer.parseInt(site.configs()
                .get(GetConfigRequest.newBuilder()
                        .setKey(Site.config(name()))
                        .setRevision(revision)
                        .build())
                .getContent());
    }

    private static void assertNotFound(StatusRuntimeException rejection) {
        assertThat(rejection.getStatus().getCode()).as("%s", rejection).isEqualTo(Status.Code.NOT_FOUND);
    }

    @Override
    public String toString() {
        return kind == Kind.INSTANCE ? name() + ":" + (1 + index) : name();
    }
}
