// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.config;

import com.google.protobuf.UnsafeByteOperations;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigListener;
import io.roster.proto.v1.ExportConfigsRequest;
import io.roster.proto.v1.ExportConfigsResponse;
import io.roster.proto.v1.ImportConfigsRequest;
import io.roster.proto.v1.ImportConfigsResponse;
import io.roster.proto.v1.ImportedConfig;
import io.roster.proto.v1.ListConfigListenersResponse;
import io.roster.proto.v1.ListConfigQuotasResponse;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.admin.configs.ConfigOperations;
import io.roster.server.admin.configs.ConfigTransfers;
import io.roster.server.cluster.member.Answers;
import io.roster.server.config.ConfigArchive;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigQuota;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.GrayRule;
import io.roster.server.config.ListeningClient;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.Caller;
import io.roster.server.security.Role;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The calls of operators about many configurations, or about their clients. Thread: any that may work for long. */
record ConfigTransferCalls(ConfigOperations configs, NativeDecoder decoder) {

    private static final String IMPORT = "Config.Import";

    void addTo(UnaryMethods methods) {
        methods.slow(ConfigGrpc.getListListenersMethod(), configs.searches(), (request, caller) -> {
            ConfigKey key = ConfigCalls.key(request.getKey(), decoder);
            configs.authorize(caller, Role.OPERATE, key, "Config.ListListeners");
            GrayRule rule = request.hasRule() ? ConfigCalls.rule("tried", request.getRule()) : null;
            return configs.listening(key)
                    .thenApply(all -> listeners(
                            all, client -> rule != null && rule.matches(key, client.hosts(), client.labels())));
        });
        methods.slow(ConfigGrpc.getExportMethod(), configs.searches(), this::export);
        methods.slow(ConfigGrpc.getImportMethod(), configs.transfers().imports(), this::importAll);
        methods.now(ConfigGrpc.getListQuotasMethod(), (request, caller) -> listQuotas(caller));
        methods.empty(ConfigGrpc.getSetQuotaMethod(), (request, caller) -> {
            String namespace = decoder.limits().namespace(request.getNamespace());
            var quota = new ConfigQuota(namespace, request.getGroup(), request.getConfigs(), request.getContentBytes());
            return configs.setQuota(caller, "Config.SetQuota", quota);
        });
    }

    private static ListConfigListenersResponse listeners(
            Answers<List<ListeningClient>> answers, Predicate<ListeningClient> isReached) {
        List<ConfigListener> all = new ArrayList<>();
        answers.byServer()
                .forEach((server, clients) -> clients.forEach(each -> all.add(ConfigListener.newBuilder()
                        .setAddress(each.hosts().trusted())
                        .setReportedIp(each.hosts().reported())
                        .setProcess(each.process())
                        .setApp(each.app())
                        .setRevision(each.revision())
                        .setCurrent(each.isCurrent())
                        .setGray(each.gray())
                        .setServer(server)
                        .setPort(each.port())
                        .setReached(isReached.test(each))
                        .build())));
        all.sort(Comparator.comparing(ConfigListener::getCurrent)
                .thenComparing(ConfigListener::getAddress)
                .thenComparing(ConfigListener::getReportedIp));
        return ListConfigListenersResponse.newBuilder()
                .addAllListeners(all)
                .setProblem(answers.problem())
                .setBehind((int) all.stream().filter(each -> !each.getCurrent()).count())
                .build();
    }

    private ListConfigQuotasResponse listQuotas(Caller caller) {
        ListConfigQuotasResponse.Builder response = ListConfigQuotasResponse.newBuilder();
        configs.quotas(caller, "Config.ListQuotas")
                .forEach(quota -> response.addQuotasBuilder()
                        .setNamespace(quota.namespace())
                        .setGroup(quota.group())
                        .setConfigs(quota.configs())
                        .setContentBytes(quota.contentBytes())
                        .setUsed(configs.all().count(quota.namespace(), quota.group())));
        return response.build();
    }

    private CompletableFuture<ExportConfigsResponse> export(ExportConfigsRequest request, Caller caller) {
        String namespace = decoder.limits().namespace(request.getNamespace());
        List<ConfigEntry> entries = configs.readable(caller, namespace)
                .filter(entry ->
                        request.getGroup().isEmpty() || entry.key().group().equals(request.getGroup()))
                .filter(entry -> entry.key().dataId().startsWith(request.getDataIdPrefix()))
                .toList();
        if (entries.isEmpty()) {
            return CompletableFuture.completedFuture(ExportConfigsResponse.getDefaultInstance());
        }
        return configs.transfers()
                .archive(entries, false)
                .thenApply(archive -> ExportConfigsResponse.newBuilder()
                        .setConfigs(entries.size())
                        .setArchive(UnsafeByteOperations.unsafeWrap(archive))
                        .build());
    }

    private CompletableFuture<ImportConfigsResponse> importAll(ImportConfigsRequest request, Caller caller) {
        String namespace = decoder.limits().namespace(request.getNamespace());
        configs.authorizeSome(caller, Role.WRITE, namespace, IMPORT);
        ConfigTransfers.Existing existing = switch (request.getExisting()) {
            case EXISTING_CONFIGS_SKIP -> ConfigTransfers.Existing.SKIP;
            case EXISTING_CONFIGS_REPLACE -> ConfigTransfers.Existing.REPLACE;
            default -> ConfigTransfers.Existing.REFUSE;
        };
        ConfigChange change = configs.change(caller, ConfigRules.message(request.getMessage()));
        ConfigArchive.Content content = ConfigArchive.read(request.getArchive().toByteArray());
        List<ConfigArchive.Item> items = content.items();
        List<String> mistakes =
                request.getForce() ? Collections.nCopies(items.size(), "") : ConfigTransfers.syntaxProblems(items);
        if (!request.getCheckOnly()) {
            refuseMistakes(items, mistakes);
        }
        return configs.transfers()
                .publish(caller, namespace, items, existing, request.getCheckOnly(), change, IMPORT)
                .thenApply(done -> response(done, existing, mistakes)
                        .addAllLeftOut(
                                content.leftOut().stream().map(Object::toString).toList())
                        .build());
    }

    private static void refuseMistakes(List<ConfigArchive.Item> items, List<String> mistakes) {
        for (int i = 0; i < items.size(); i++) {
            if (!mistakes.get(i).isEmpty()) {
                throw RegistryException.invalid(
                        "archive",
                        items.get(i).group() + '/' + items.get(i).dataId() + ": " + mistakes.get(i),
                        "the syntax of its type, or force to publish it nevertheless");
            }
        }
    }

    private static ImportConfigsResponse.Builder response(
            ConfigTransfers.Import done, ConfigTransfers.Existing existing, List<String> mistakes) {
        ImportConfigsResponse.Builder response =
                ImportConfigsResponse.newBuilder().setRevision(done.revision());
        List<ConfigTransfers.Imported> effects = done.configurations();
        for (ConfigTransfers.Imported each : effects) {
            response.addConfigsBuilder()
                    .setProblem(mistakes.get(response.getConfigsCount() - 1))
                    .setKey(ConfigEncoder.key(each.key()))
                    .setEffect(ImportedConfig.Effect.valueOf("EFFECT_" + each.effect()));
        }
        return response.setRefused(existing == ConfigTransfers.Existing.REFUSE
                && effects.stream().anyMatch(each -> each.effect() == ConfigTransfers.Effect.SKIPPED));
    }
}
