// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import com.google.protobuf.UnsafeByteOperations;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ExportConfigsRequest;
import io.roster.proto.v1.ExportConfigsResponse;
import io.roster.proto.v1.ListConfigQuotasResponse;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigQuota;
import io.roster.server.config.ConfigStore;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Caller;
import io.roster.server.text.Text;
import io.roster.server.worker.Lane;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The calls of operators about many configurations. Thread: any that may work for long. */
public record ConfigTransferCalls(
        ConfigStore store,
        ConfigPermissions permissions,
        ConfigPublisher publisher,
        ConfigTransfers transfers,

        Lane searches,
        NativeDecoder decoder) {

    /** Names in one request. */
    private static final int MAX_NAMES = 100;

    public void addTo(UnaryMethods methods) {
        methods.slow(ConfigGrpc.getExportMethod(), searches, this::export);
        methods.now(ConfigGrpc.getListQuotasMethod(), (request, caller) -> listQuotas(caller));
        methods.empty(ConfigGrpc.getSetQuotaMethod(), this::setQuota);
    }

    private CompletableFuture<?> setQuota(io.roster.proto.v1.ConfigQuota request, Caller caller) {
        return publisher.setQuota(
                caller,
                "Config.SetQuota",
                decoder.limits().namespace(request.getNamespace()),
                request.getGroup(),
                request.hasConfigs() ? (Integer) request.getConfigs() : null,
                request.hasContentBytes() ? (Integer) request.getContentBytes() : null);
    }

    private ListConfigQuotasResponse listQuotas(Caller caller) {
        ListConfigQuotasResponse.Builder response = ListConfigQuotasResponse.newBuilder();
        for (ConfigQuota quota : permissions.quotas(caller, "Config.ListQuotas")) {
            var listed = response.addQuotasBuilder()
                    .setNamespace(quota.namespace())
                    .setGroup(quota.group())
                    .setUsed(store.configs().count(quota.namespace(), quota.group()));
            if (quota.configs() != 0) {
                listed.setConfigs(quota.configs());
            }
            if (quota.contentBytes() != 0) {
                listed.setContentBytes(quota.contentBytes());
            }
        }
        return response.build();
    }

    private CompletableFuture<ExportConfigsResponse> export(ExportConfigsRequest request, Caller caller) {
        String namespace = decoder.limits().namespace(request.getNamespace());
        if (request.getNamesCount() > MAX_NAMES) {
            throw RegistryException.invalid("names", request.getNamesCount(), "at most " + MAX_NAMES);
        }
        Set<String> names = new LinkedHashSet<>(request.getNamesList());
        List<ConfigEntry> entries = permissions
                .readable(caller, namespace, "Config.Export")
                .filter(entry ->
                        request.getGroup().isEmpty() || entry.key().group().equals(request.getGroup()))
                .filter(entry -> entry.key().dataId().startsWith(request.getDataIdPrefix()))
                .filter(entry -> names.isEmpty() || names.contains(name(entry)))
                .toList();
        entries.forEach(entry -> names.remove(name(entry)));
        if (!names.isEmpty()) {
            throw RegistryException.notFound("configuration " + namespace + '/'
                    + Text.shown(names.iterator().next()) + " does not exist");
        }
        if (entries.isEmpty()) {
            return CompletableFuture.completedFuture(ExportConfigsResponse.getDefaultInstance());
        }
        return transfers
                .archive(caller, "Config.Export", entries, false)
                .thenApply(archive -> ExportConfigsResponse.newBuilder()
                        .setConfigs(entries.size())
                        .setArchive(UnsafeByteOperations.unsafeWrap(archive))
                        .build());
    }

    private static String name(ConfigEntry entry) {
        return entry.key().group() + '/' + entry.key().dataId();
    }
}
