// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.proto.v1.ConfigDelivery;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.GetConfigDeliveryRequest;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.worker.Lane;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The call {@code Config.GetDelivery}. A publisher may learn what became of its change, but only an operator who the
 * clients are. Thread: any.
 */
public record DeliveryCall(
        ConfigStore store,
        ConfigPermissions permissions,
        AccessControl access,
        Lane searches,
        ListenerObserver listeners,
        ListenerInstances.Finder instances,
        NativeDecoder decoder) {

    private static final String ACTION = "Config.GetDelivery";

    public void addTo(UnaryMethods methods) {
        methods.later(ConfigGrpc.getGetDeliveryMethod(), this::get);
    }

    private CompletableFuture<ConfigDelivery> get(GetConfigDeliveryRequest request, Caller caller) {
        ConfigKey key = decoder.configKey(request.getKey());
        permissions.authorize(caller, Role.WRITE, key, ACTION);
        // This also checks that the server has the data.
        permissions.authorize(caller, Role.READ, key, ACTION);
        Predicate<String> showsReasons = namespace -> permissions.may(caller, Role.WRITE, key.in(namespace));
        Predicate<String> showsNames = namespace -> permissions.may(caller, Role.OPERATE, key.in(namespace));
        return listeners
                .askOthers(key)
                .thenComposeAsync(
                        others -> {
                            DeliverySummary summary =
                                    new DeliverySummary(store.configs(), key, request.getGray(), showsNames);
                            ConfigDelivery counts = summary.of(
                                    others.withOwn(listeners.listenersHere(key).build()), showsReasons);
                            return instances
                                    .find(summary.named())
                                    .thenApply(found -> summary.withNames(counts, found.only(access.readable(caller))));
                        },
                        searches.of(caller.budgetName()));
    }
}
