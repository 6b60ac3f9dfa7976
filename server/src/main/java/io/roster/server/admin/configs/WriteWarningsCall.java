// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigWrite;
import io.roster.proto.v1.GetWriteWarningsRequest;
import io.roster.proto.v1.GetWriteWarningsResponse;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.Sentences;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.Ownership;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Caller;
import io.roster.server.text.ConfigText;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Sentence;
import io.roster.server.worker.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The call {@code Config.GetWriteWarnings}. It is separate from the writes, so that it can neither delay nor fail them.
 * Thread: any.
 */
public record WriteWarningsCall(
        ConfigStore store,
        ConfigPermissions permissions,
        RejectedVersions rejected,
        Lane searches,
        NativeDecoder decoder) {

    public static final int MAX_WRITES = 100;

    /** Each new name is compared with all configurations. */
    private static final int MAX_NEW_NAMES = 20;

    private static final String ACTION = "Config.GetWriteWarnings";

    public void addTo(UnaryMethods methods) {
        methods.slow(ConfigGrpc.getGetWriteWarningsMethod(), searches, this::get);
    }

    private record Findings(List<String> similar, Optional<EarlierContent> earlier, String owner) {

        GetWriteWarningsResponse.Entry encode(List<Long> rejectedRevisions) {
            List<Sentence> warnings = new ArrayList<>();
            if (!similar.isEmpty()) {
                warnings.add(ConfigText.SIMILAR_CONFIG.of(String.join(", ", similar)));
            }
            earlier.ifPresent(content -> warnings.addAll(content.warnings(rejectedRevisions)));
            return GetWriteWarningsResponse.Entry.newBuilder()
                    .addAllWarnings(Sentences.texts(warnings))
                    .addAllCodedWarnings(Sentences.encodeAll(warnings))
                    .setOwner(owner)
                    .build();
        }
    }

    private CompletableFuture<GetWriteWarningsResponse> get(GetWriteWarningsRequest request, Caller caller) {
        if (request.getWritesCount() == 0 || request.getWritesCount() > MAX_WRITES) {
            throw RegistryException.invalid("writes", request.getWritesCount(), ErrorText.RANGE.of(1, MAX_WRITES));
        }
        List<ConfigKey> keys = request.getWritesList().stream()
                .map(each -> decoder.configKey(each.getKey()))
                .toList();
        List<Findings> all = new ArrayList<>();
        int newNames = 0;
        for (int i = 0; i < keys.size(); i++) {
            ConfigWrite write = request.getWrites(i);
            ConfigEntry entry = permissions.find(caller, keys.get(i), ACTION);
            long written = writtenRevision(entry, request.getRevision());
            boolean comparesName = write.getCreates() && newNames++ < MAX_NEW_NAMES;
            Ownership ownership = entry == null ? null : entry.ownership();
            all.add(new Findings(
                    comparesName ? similar(caller, keys.get(i), Set.copyOf(keys), written) : List.of(),
                    EarlierContent.find(entry, write, written),
                    ownership == null ? "" : ownership.owner()));
        }
        List<Long> revisions = all.stream()
                .flatMap(each -> each.earlier().stream())
                .map(each -> each.version().revision())
                .toList();
        return rejected.among(revisions)
                .thenApply(found -> GetWriteWarningsResponse.newBuilder()
                        .addAllEntries(
                                all.stream().map(each -> each.encode(found)).toList())
                        .build());
    }

    /** A write of several configurations returns only its last revision. One that is not here yet comes after all. */
    private long writtenRevision(@Nullable ConfigEntry entry, long returned) {
        if (entry == null || returned > store.configs().revision()) {
            return Long.MAX_VALUE;
        }
        return entry.history().stream()
                .mapToLong(ConfigVersion::revision)
                .filter(each -> each <= returned)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    private List<String> similar(Caller caller, ConfigKey key, Set<ConfigKey> named, long written) {
        Predicate<ConfigKey> readable = permissions.readable(caller);
        SimilarConfigs similar = new SimilarConfigs(
                store.configs(),
                each -> each.created() < written && !named.contains(each.key()) && readable.test(each.key()));
        // A user who names it in two places, as for a copy, knows that it exists elsewhere.
        boolean isKnownElsewhere = named.stream()
                .anyMatch(each -> !each.equals(key) && each.dataId().equals(key.dataId()));
        return Stream.concat(
                        similar.beside(key).stream(),
                        isKnownElsewhere ? Stream.<ConfigKey>empty() : similar.elsewhere(key))
                .map(ConfigKey::toString)
                .toList();
    }
}
