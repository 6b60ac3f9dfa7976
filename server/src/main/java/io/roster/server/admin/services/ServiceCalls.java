// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.services;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.roster.proto.v1.ListClaimsRequest;
import io.roster.proto.v1.ListClaimsResponse;
import io.roster.proto.v1.ListOverridesResponse;
import io.roster.proto.v1.ListSubscribersResponse;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.OverrideValues;
import io.roster.proto.v1.ServiceDeclaration;
import io.roster.proto.v1.SetOverrideRequest;
import io.roster.proto.v1.SetServiceRequest;
import io.roster.server.admin.api.ClientEncoder;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.ServiceEncoder;
import io.roster.server.admin.api.ServiceSummaries;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.admin.diagnosis.InstanceStates;
import io.roster.server.core.command.DurableCommand.ConfigureService;
import io.roster.server.core.command.DurableCommand.RemoveOverride;
import io.roster.server.core.command.DurableCommand.RemoveService;
import io.roster.server.core.command.DurableCommand.SetOverride;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.model.AddressRules;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.MetadataView;
import io.roster.server.core.model.NacosSelectors;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.TrafficPolicy;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AuthorizedRegistry;
import io.roster.server.security.principal.Caller;
import io.roster.server.storage.raft.DurableDrains;
import io.roster.server.text.ErrorText;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The calls of the Operator service about one service and its instances. Thread: any. */
public final class ServiceCalls {

    private final Registry registry;
    private final AuthorizedRegistry commands;
    private final OverrideOperations overrides;
    private final NativeDecoder decoder;
    private final ServiceOperations services;
    private final InstanceStates states;

    public ServiceCalls(
            Registry registry,
            AuthorizedRegistry commands,
            DurableDrains drains,
            NativeDecoder decoder,
            ServiceOperations services,
            InstanceStates states) {
        this.registry = registry;
        this.commands = commands;
        this.overrides = new OverrideOperations(registry, commands, drains);
        this.decoder = decoder;
        this.services = services;
        this.states = states;
    }

    public void addTo(UnaryMethods methods) {
        addLists(methods);
        methods.later(OperatorGrpc.getSetOverrideMethod(), (request, caller) -> {
            OverrideRequest edit = edit(request);
            return overrides
                    .set(caller, edit)
                    .thenCompose(done -> overrides.inEffect(
                            edit.command().service(), edit.command().key()))
                    .thenApply(ServiceEncoder::override);
        });
        methods.empty(OperatorGrpc.getRemoveOverrideMethod(), (request, caller) -> {
            RemoveOverride command = new RemoveOverride(
                    decoder.service(request.getService()), decoder.instanceKey(request.getInstance()));
            return overrides.remove(caller, command, request.hasExpected() ? values(request.getExpected()) : null);
        });
        methods.later(OperatorGrpc.getSetServiceMethod(), (request, caller) -> {
            ConfigureService command = configuration(request);
            commands.authorize(caller, ConfigureService.class, command.service());
            NacosSelectors.check(
                    command.selector(), registry.settings(command.service()).selector());
            return execute(caller, command).thenApply(done -> ServiceSummaries.of(registry, command.service()));
        });
        methods.empty(OperatorGrpc.getDeleteServiceMethod(), (request, caller) -> {
            Long expected = request.hasExpectedRevision() ? (Long) request.getExpectedRevision() : null;
            return execute(caller, new RemoveService(decoder.service(request.getService()), expected));
        });
    }

    private void addLists(UnaryMethods methods) {
        methods.later(OperatorGrpc.getListSubscribersMethod(), (request, caller) -> {
            ServiceName service = decoder.service(request.getService());
            return services.subscriptionsTo(caller, service)
                    .thenApply(all -> ListSubscribersResponse.newBuilder()
                            .setRevision(registry.snapshot(service).revision())
                            .addAllSubscribers(
                                    Iterables.transform(Iterables.concat(all.values()), ClientEncoder::subscriber))
                            .setProblem(all.problem())
                            .build());
        });
        methods.later(OperatorGrpc.getListClaimsMethod(), this::listClaims);
        methods.later(
                OperatorGrpc.getListOverridesMethod(),
                (request, caller) -> services.overrides(
                                caller, request.hasService() ? decoder.service(request.getService()) : null)
                        .thenApply(all -> ListOverridesResponse.newBuilder()
                                .addAllOverrides(Lists.transform(all, ServiceEncoder::override))
                                .build()));
    }

    private CompletableFuture<ListClaimsResponse> listClaims(ListClaimsRequest request, Caller caller) {
        ServiceName service = decoder.service(request.getService());
        return services.claims(caller, service)
                .thenCompose(all -> request.getWithStates()
                        ? states.encode(service, all)
                        : CompletableFuture.completedFuture(
                                Lists.transform(all, claim -> ServiceEncoder.claim(claim, registry.snapshot(service)))))
                .thenApply(
                        all -> ListClaimsResponse.newBuilder().addAllClaims(all).build());
    }

    /** The outcome is recorded in the audit log. */
    private <T extends @Nullable Object> CompletableFuture<Outcome<T>> execute(
            Caller caller, RegistryCommand<T> command) {
        return Futures.applied(ack -> commands.executeIfAuthorized(caller, command, ack));
    }

    private OverrideRequest edit(SetOverrideRequest request) {
        ServiceName service = decoder.service(request.getService());
        InstanceKey key = decoder.instanceKey(request.getInstance());
        return new OverrideRequest(
                new SetOverride(service, key, patch(request), SetOverride.Condition.LASTING),
                decoder.metadata(request.getAddedMetadataMap()),
                removedKeys(request.getRemovedMetadataList()),
                request.getClearEnabled(),
                request.hasExpected() ? values(request.getExpected()) : null);
    }

    /** Only a drain and its end change the keys that describe it. */
    private Set<String> removedKeys(Collection<String> keys) {
        for (String key : keys) {
            if (MetadataView.isMark(key)) {
                throw RegistryException.invalid("removed_metadata", key, ErrorText.UNRESERVED_KEY.of());
            }
        }
        return decoder.limits().metadata(Maps.toMap(keys, key -> "")).keySet();
    }

    private static InstanceOverride values(OverrideValues sent) {
        return new InstanceOverride(
                sent.hasEnabled() ? (Boolean) sent.getEnabled() : null,
                sent.hasWeight() ? (Double) sent.getWeight() : null,
                sent.getMetadataMap());
    }

    private InstanceOverride patch(SetOverrideRequest request) {
        boolean isAdding = request.getAddedMetadataCount() > 0;
        if (isAdding && request.getMetadataCount() > 0) {
            throw RegistryException.invalid("added_metadata", "set", "metadata or added_metadata");
        }
        if (request.hasEnabled() && request.getClearEnabled()) {
            throw RegistryException.invalid("clear_enabled", "set", "enabled or clear_enabled");
        }
        boolean namesEnabled = request.hasEnabled() || request.getClearEnabled();
        if (!namesEnabled
                && !request.hasWeight()
                && request.getMetadataCount() == 0
                && !isAdding
                && request.getRemovedMetadataCount() == 0) {
            throw RegistryException.invalid("enabled", "none", "enabled, weight or metadata");
        }
        return new InstanceOverride(
                request.hasEnabled() ? request.getEnabled() : null,
                request.hasWeight() ? decoder.limits().weight(request.getWeight()) : null,
                request.getMetadataCount() > 0 ? decoder.metadata(request.getMetadataMap()) : null);
    }

    private ConfigureService configuration(SetServiceRequest request) {
        if (request.hasDeclaration() && request.getRulesCount() > 0) {
            throw RegistryException.invalid("rules", "set", "declaration or rules");
        }
        ServiceDeclaration declaration = request.getDeclaration();
        Map<String, String> declared = AddressRules.canonical(declaration.getMetadataMap());
        return new ConfigureService(
                decoder.service(request.getService()),
                request.hasProtectionThreshold()
                        ? (Double) decoder.limits().threshold(request.getProtectionThreshold())
                        : null,
                request.hasHealthCheck() ? (Boolean) request.getHealthCheck() : null,
                request.hasDeclaration() ? MetadataView.withoutRules(metadata("metadata", declared)) : null,
                metadata("selector", declaration.getSelectorMap()),
                // Clients turn a rule off by leaving its key out.
                request.hasDeclaration() ? MetadataView.allRulesIn(declared) : rules(request),
                request.hasExpectedRevision() ? (Long) request.getExpectedRevision() : null);
    }

    private Map<TrafficPolicy.Rule, String> rules(SetServiceRequest request) {
        Map<String, String> named = AddressRules.canonical(request.getRulesMap());
        Set<String> unknown = MetadataView.withoutRules(named).keySet();
        if (!unknown.isEmpty()) {
            throw RegistryException.invalid(
                    "rules", unknown.iterator().next(), "roster.slow-start, roster.same-zone or roster.addresses");
        }
        Map<String, String> switchedOn = Maps.filterValues(named, value -> !value.equals(MetadataView.OFF));
        var unused = NativeDecoder.within("rules", () -> decoder.metadata(switchedOn));
        return MetadataView.rulesIn(named);
    }

    private Map<String, String> metadata(String field, Map<String, String> entries) {
        return NativeDecoder.within("declaration." + field, () -> decoder.metadata(entries));
    }
}
