// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.usage;

import com.google.common.collect.Iterables;
import io.roster.proto.v1.ListServiceConfigsResponse;
import io.roster.proto.v1.OverviewGrpc;
import io.roster.proto.v1.ServiceConfig;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.admin.configs.ConfigPermissions;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigStore;
import io.roster.server.core.model.ServiceName;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.worker.Lane;

/** The call {@code Overview.ListServiceConfigs}. Only a writer of a configuration sees its listeners. Thread: any. */
public record ServiceConfigsCall(
        ConfigStore store,
        ConfigPermissions permissions,
        AccessControl access,
        ServiceListeners listeners,
        Lane searches,
        NativeDecoder decoder) {

    private static final int MAX_LISTENERS = 100;

    public void addTo(UnaryMethods methods) {
        methods.later(OverviewGrpc.getListServiceConfigsMethod(), (request, caller) -> {
            ServiceName service = decoder.service(request.getService());
            access.authorize(caller, Role.READ, service, "Overview.ListServiceConfigs");
            return listeners
                    .find(caller, service, permissions.readable(caller))
                    .thenApplyAsync(found -> response(found, caller), searches.of(caller.budgetName()));
        });
    }

    private ListServiceConfigsResponse response(ServiceListeners.Found found, Caller caller) {
        ListServiceConfigsResponse.Builder response = ListServiceConfigsResponse.newBuilder()
                .addAllSilentMembers(found.silentMembers())
                .setTruncated(found.isTruncated());
        found.byConfig().forEach((key, all) -> {
            ServiceConfig.Builder config = response.addConfigsBuilder().setInstances(all.size());
            config.getKeyBuilder()
                    .setNamespace(key.namespace())
                    .setGroup(key.group())
                    .setDataId(key.dataId());
            ConfigEntry stored = store.configs().findOrInherit(key);
            if (stored != null && stored.current() != null) {
                config.setStableRevision(stored.currentRevision())
                        .setInheritedFrom(
                                stored.key().equals(key) ? "" : stored.key().namespace());
            }
            if (permissions.may(caller, Role.WRITE, key)) {
                config.addAllListeners(Iterables.limit(all, MAX_LISTENERS));
            }
        });
        return response.build();
    }
}
