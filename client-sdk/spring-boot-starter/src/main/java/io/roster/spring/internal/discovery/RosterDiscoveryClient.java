// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.discovery;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClient;

/** The healthy instances of services, for callers that may wait. Thread: any. */
public record RosterDiscoveryClient(ServiceLists lists, ServiceNames names, ObjectProvider<DiscoveryClient> clients)
        implements DiscoveryClient {

    /** Long, because every application with a health endpoint lists the services. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(30);

    /** The instances of the first other discovery client that has any. */
    static List<ServiceInstance> ofOthers(ObjectProvider<DiscoveryClient> clients, String service) {
        return clients.orderedStream()
                .filter(each -> !(each instanceof RosterDiscoveryClient || each instanceof CompositeDiscoveryClient))
                .map(each -> each.getInstances(service))
                .filter(found -> found != null && !found.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    @Override
    public String description() {
        return "Roster";
    }

    /** Spring's composite client ends at the first exception, so this fails only if no other client has instances. */
    @Override
    public List<ServiceInstance> getInstances(String service) {
        if (lists.isUnreachable(service) && !ofOthers(clients, service).isEmpty()) {
            return List.of();
        }
        try {
            return lists.instances(service).join().all();
        } catch (CompletionException failure) {
            if (ofOthers(clients, service).isEmpty()) {
                throw failure;
            }
            return List.of();
        }
    }

    @Override
    public List<String> getServices() {
        List<String> found = names.lookUp(POLL_INTERVAL).join();
        names.checkAccepted();
        return found;
    }

    /** The same without waiting: the names of the last response. */
    List<String> knownServices() {
        var unused = names.lookUp(POLL_INTERVAL);
        names.checkAccepted();
        return names.names();
    }
}
