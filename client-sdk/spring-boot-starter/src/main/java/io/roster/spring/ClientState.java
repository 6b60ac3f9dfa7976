// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import io.roster.client.InstanceList;
import io.roster.client.RosterClient;
import io.roster.client.ServiceName;
import io.roster.spring.internal.imports.ConfigImports;
import io.roster.spring.internal.imports.ImportedConfig;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What the application has from Roster now. Thread: any; nothing here waits for a server.
 *
 * @param configImports null in a context that SpringApplication has not started
 */
record ClientState(RosterClient client, @Nullable ConfigImports configImports) {

    /** Whether the application's client and that of each import have a connection. */
    boolean isConnected() {
        return client.metrics().isConnected() && imports().stream().allMatch(ImportedConfig.Status::isConnected);
    }

    List<ImportedConfig.Status> imports() {
        return configImports == null
                ? List.of()
                : configImports.all().stream().map(ImportedConfig::status).toList();
    }

    long rejections() {
        return configImports == null ? 0 : configImports.rejections();
    }

    /** The subscribed services, sorted, each with its list if the whole one has arrived. */
    Map<ServiceName, Optional<InstanceList>> subscriptions() {
        Map<ServiceName, Optional<InstanceList>> lists = new LinkedHashMap<>();
        client.getSubscribedServices().forEach(service -> lists.put(service, client.subscribedInstances(service)));
        return lists;
    }

    /** The age of the oldest import or list that is from the local cache; zero if none is. */
    Duration cacheAge() {
        return imports().stream()
                .flatMap(each -> each.cacheAge().stream())
                .reduce(client.metrics().listCacheAge(), BinaryOperator.maxBy(Comparator.naturalOrder()));
    }
}
