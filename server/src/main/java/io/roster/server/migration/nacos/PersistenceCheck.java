// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.nacos;

import static io.roster.server.migration.nacos.NacosHttp.text;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Streams;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.RegistryException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the persistent instances that Nacos lists as ephemeral. Thread: any that may wait.
 *
 * <p>Nacos 2 and 3 take an instance's flag from its service (InstanceUtil.parseToApiInstance). A server that restarts can
 * create the service as ephemeral from its stored settings, before it has loaded the instances. Their client IDs still
 * tell the truth. So one instance of each service is verified, and all of them if that one's flag is wrong.
 */
final class PersistenceCheck {
    private static final String PERSISTENT_CLIENT = "#false";
    private static final int MAX_SERVICES = 200_000;

    private final NacosHttp http;

    /** Whether a server has flagged a service wrongly. Each service is asked about once, unless it is flagged wrongly. */
    private final Cache<ServiceName, Boolean> mislabeled =
            CacheBuilder.newBuilder().maximumSize(MAX_SERVICES).build();

    private volatile String refusal = "";

    PersistenceCheck(NacosHttp http) {
        this.http = http;
    }

    /** The same instances, each with its true kind as far as Nacos reveals it. */
    List<Instance> corrected(ServiceName service, List<Instance> listed) throws IOException {
        List<Instance> all = new ArrayList<>(listed.size());
        for (Instance each : listed) {
            boolean isDoubtful = !each.isPersistent() && !MigrationMarks.isCopy(each) && needsVerifying(service);
            all.add(isDoubtful && isPersistent(service, each) ? each.asPersistent() : each);
        }
        return all;
    }

    boolean isMislabeled(ServiceName service) {
        return Boolean.TRUE.equals(mislabeled.getIfPresent(service));
    }

    /** Why flags could not be verified; empty if all were, or if this version does not have the fault. */
    String problem() {
        return http.api() == 2 && http.isBefore(2, 2, 0) ? "it does not list the clients of a service" : refusal;
    }

    private boolean needsVerifying(ServiceName service) {
        return !Boolean.FALSE.equals(mislabeled.getIfPresent(service))
                && http.api() > 1
                && http.isNacos()
                && !http.isBefore(2, 2, 0);
    }

    private boolean isPersistent(ServiceName service, Instance instance) throws IOException {
        List<String> clients;
        try {
            clients = clientsOf(service, instance);
        } catch (RegistryException failure) {
            if (isMislabeled(service)) {
                // Trusting the flag now would look like a deregistration.
                throw failure;
            }
            refusal = failure.text();
            mislabeled.asMap().putIfAbsent(service, false);
            return false;
        }
        if (clients.isEmpty()) {
            // It has just left, which says nothing about its service.
            return isMislabeled(service);
        }
        boolean isPersistent = clients.stream().anyMatch(id -> id.endsWith(PERSISTENT_CLIENT));
        mislabeled.asMap().merge(service, isPersistent, Boolean::logicalOr);
        return isPersistent;
    }

    private List<String> clientsOf(ServiceName service, Instance instance) throws IOException {
        String path = http.of("/v2", "/v3/admin") + "/ns/client/service/publisher/list";
        List<Object> name = List.of(
                "namespaceId", service.namespace(), "groupName", service.group(), "serviceName", service.name());
        return Streams.stream(NacosHttp.list(
                        http.change(
                                "GET",
                                path,
                                name,
                                "ip",
                                instance.key().ip(),
                                "port",
                                instance.key().port()),
                        path))
                .map(row -> text(row, "clientId"))
                .toList();
    }
}
