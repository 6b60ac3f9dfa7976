// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.DeleteConfigRequest;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.GetServiceRequest;
import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.ListNamespacesRequest;
import io.roster.proto.v1.Namespace;
import io.roster.proto.v1.ServiceSummary;
import io.roster.proto.v1.SetHealthRequest;
import io.roster.proto.v1.SetNamespaceRequest;
import io.roster.proto.v1.SetOverrideRequest;
import io.roster.proto.v1.SetServiceRequest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Each kind of durable data that a mirror writes to its source. A value has a level: 0 if it is absent, else 1 or 2. Another
 * field of it can be marked, with a call that does not name the level.
 */
enum MirroredData {
    CONTENT {
        @Override
        void set(Site site, String name, int level) {
            if (level == 0) {
                site.delete(name);
            } else {
                site.publish(name, "level " + level);
            }
        }

        @Override
        String read(Site site, String name) {
            return GRAY_VERSION.read(site, name);
        }

        @Override
        void mark(Site site, String name) {
            GRAY_VERSION.set(site, name, 1);
        }
    },
    ATTRIBUTES {
        @Override
        void set(Site site, String name, int level) {
            site.configs()
                    .publish(Site.publication(name, "plain")
                            .setDescription("level " + level)
                            .build());
        }

        @Override
        String read(Site site, String name) {
            Configuration found = site.configs()
                    .get(GetConfigRequest.newBuilder().setKey(Site.config(name)).build());
            return found.getContent() + " " + found.getDescription();
        }

        @Override
        void mark(Site site, String name) {
            site.publish(name, "marked");
        }
    },
    GRAY_VERSION {
        @Override
        void prepare(Site site, String name) {
            site.publish(name, "plain");
        }

        @Override
        void set(Site site, String name, int level) {
            if (level == 0) {
                site.configs()
                        .delete(DeleteConfigRequest.newBuilder()
                                .setKey(Site.config(name))
                                .setGray("beta")
                                .build());
            } else {
                site.configs()
                        .publish(Site.publication(name, "trial")
                                .setGray("beta")
                                .setRule(GrayRule.newBuilder().setAddresses("127.0.1." + level))
                                .build());
            }
        }

        @Override
        String read(Site site, String name) {
            return site.content(name)
                    + site.history(name).getGraysList().stream()
                            .map(each -> each.getRule().getAddresses())
                            .toList();
        }

        @Override
        void mark(Site site, String name) {
            site.publish(name, "marked");
        }
    },
    INSTANCE {
        @Override
        void set(Site site, String name, int level) {
            if (level == 0) {
                site.deregister(name, 2, false);
            } else {
                site.register(name, Site.persistent(2).setWeight(level));
            }
        }
    },
    OVERRIDE {
        @Override
        void set(Site site, String name, int level) {
            site.operator()
                    .setOverride(SetOverrideRequest.newBuilder()
                            .setService(Site.service(name))
                            .setInstance(Site.key(1))
                            .setWeight(1 + level)
                            .build());
        }
    },
    HEALTH {
        @Override
        void set(Site site, String name, int level) {
            site.operator()
                    .setHealth(SetHealthRequest.newBuilder()
                            .setService(Site.service(name))
                            .setInstance(Site.key(1))
                            .setHealthy(level != 2)
                            .build());
        }

        /** A list without a healthy instance would be protected. */
        @Override
        void prepare(Site site, String name) {
            super.prepare(site, name);
            site.register(name, Site.persistent(2));
        }

        /** Registering it again would set its health. */
        @Override
        void mark(Site site, String name) {
            if (site.list(name).isEmpty()) {
                super.prepare(site, name);
            }
            OVERRIDE.set(site, name, 1);
        }
    },
    SETTINGS {
        @Override
        void set(Site site, String name, int level) {
            site.operator()
                    .setService(SetServiceRequest.newBuilder()
                            .setService(Site.service(name))
                            .setProtectionThreshold(level / 4.0)
                            .build());
        }

        @Override
        String read(Site site, String name) {
            ServiceSummary found = site.registry()
                    .getService(GetServiceRequest.newBuilder()
                            .setService(Site.service(name))
                            .build());
            return found.getProtectionThreshold() + " " + found.getDeclaration().getMetadataMap();
        }

        @Override
        void mark(Site site, String name) {
            site.rule(name, "marked", "yes");
        }
    },
    /** Only the API of Nacos has them. */
    CLUSTER_SETTINGS {
        @Override
        void set(Site site, String name, int level) {
            http(
                    site,
                    "PUT",
                    "cluster?clusterName=DEFAULT&useInstancePort4Check=true&healthChecker=%7B%22type%22:%22TCP%22%7D"
                            + "&checkPort=80" + (level == 0 ? "" : "&metadata=rack%3Dlevel" + level) + "&serviceName="
                            + name);
        }

        @Override
        String read(Site site, String name) {
            if (site.list(name).isEmpty()) {
                return "missing";
            }
            Matcher level =
                    Pattern.compile("level\\d").matcher(http(site, "GET", "catalog/service?serviceName=" + name));
            return (level.find() ? level.group() : "default") + " " + SETTINGS.read(site, name);
        }

        @Override
        void mark(Site site, String name) {
            SETTINGS.mark(site, name);
        }
    },
    NAMESPACE {
        @Override
        void set(Site site, String name, int level) {
            put(site, find(site, name).setDescription("x".repeat(level)));
        }

        @Override
        String read(Site site, String name) {
            Namespace.Builder found = find(site, name);
            return found.getName() + " " + found.getDescription();
        }

        @Override
        void mark(Site site, String name) {
            put(site, find(site, name).setName("marked"));
        }

        private Namespace.Builder find(Site site, String name) {
            return site
                    .operator()
                    .listNamespaces(ListNamespacesRequest.getDefaultInstance())
                    .getNamespacesList()
                    .stream()
                    .filter(each -> each.getId().equals(name))
                    .findAny()
                    .map(Namespace::toBuilder)
                    .orElse(Namespace.newBuilder().setId(name));
        }

        private void put(Site site, Namespace.Builder namespace) {
            site.operator()
                    .setNamespace(SetNamespaceRequest.newBuilder()
                            .setNamespace(namespace)
                            .build());
        }
    };

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Creates what the value belongs to. */
    void prepare(Site site, String name) {
        if (this != CONTENT && this != ATTRIBUTES && this != NAMESPACE) {
            site.register(name, Site.persistent(1));
        }
    }

    abstract void set(Site site, String name, int level);

    /** Shows the level and the mark. */
    String read(Site site, String name) {
        return site.list(name).stream()
                .map(each -> each.getPort() + " " + each.getWeight() + " " + each.getHealthy() + " "
                        + each.containsMetadata("marked"))
                .toList()
                .toString();
    }

    void mark(Site site, String name) {
        site.register(name, Site.persistent(1).putMetadata("marked", "yes"));
    }

    /** Like {@link #read}, also if what it belongs to is missing. */
    final String show(Site site, String name) {
        try {
            return read(site, name);
        } catch (StatusRuntimeException refusal) {
            assertThat(refusal.getStatus().getCode()).isEqualTo(Status.Code.NOT_FOUND);
            return "missing";
        }
    }

    private static String http(Site site, String method, String path) {
        HttpResponse<String> response = HTTP.sendAsync(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + site.port() + "/nacos/v1/ns/" + path))
                                .method(method, HttpRequest.BodyPublishers.noBody())
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .join();
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }
}
