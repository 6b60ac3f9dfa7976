// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import com.google.common.collect.Iterables;
import io.roster.proto.cluster.v1.MissingGrantsRequest;
import io.roster.proto.cluster.v1.MissingGrantsResult;
import io.roster.proto.v1.MissingGrant;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.Encoding;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.config.ConfigClient;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.GrayRule;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ListeningClients;
import io.roster.server.config.ResolvedConfig;
import io.roster.server.outcome.Futures;
import io.roster.server.storage.format.ConfigMapper;
import io.roster.server.text.Text;
import io.roster.server.worker.Lane;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the listeners that lack the secrets grant, on any member and in any namespace that inherits a configuration. It
 * also answers that question of the other members. Checks no permission. Thread: any; does not block.
 */
public final class MissingGrants {

    /** These two bound a message. */
    private static final int MAX_CONFIGS = 200;

    private static final int MAX_LISTENERS = 20;

    private final ConfigStore store;
    private final ListeningClients listeningClients;
    private final ConfigDelivery delivery;
    private final OtherServers others;
    private final Question<MissingGrantsRequest, MissingGrantsResult> question;

    /**
     * The listeners that lack the grant for sealed content.
     *
     * @param silentMembers those whose listeners are missing
     */
    public record Denied(List<MissingGrant> configs, List<String> silentMembers) {}

    public MissingGrants(
            ConfigStore store,
            ListeningClients listeningClients,
            ConfigDelivery delivery,
            OtherServers others,
            Lane searches) {
        this.store = store;
        this.listeningClients = listeningClients;
        this.delivery = delivery;
        this.others = others;
        this.question = new Question<>(
                others,
                "MissingGrants",
                Encoding.of(MissingGrantsRequest.parser()),
                Encoding.of(MissingGrantsResult.parser()),
                request -> searches.submit(() -> findHere(request)));
    }

    /** The listeners that are denied their version now. */
    public CompletableFuture<Denied> denied() {
        return question.askAll(MissingGrantsRequest.getDefaultInstance())
                .thenApply(answers -> new Denied(merged(configs(answers)), answers.silent()));
    }

    /**
     * The listeners that would be denied a sealed value in these configurations. Those of a silent member are left out.
     *
     * @param keys at least one
     * @param rule that of a gray version; null for a version for all
     */
    CompletableFuture<List<MissingGrant>> ifSealed(Collection<ConfigKey> keys, @Nullable GrayRule rule) {
        MissingGrantsRequest.Builder request = MissingGrantsRequest.newBuilder()
                .addAllKeys(keys.stream().map(ConfigMapper::stored).toList());
        if (rule != null) {
            request.setRule(ConfigEncoder.rule(rule));
        }
        return question.askAll(request.build())
                .thenCompose(answers -> onOldMembers(answers.failed(), keys, rule)
                        .thenApply(old -> merged(Stream.concat(configs(answers), old.stream()))));
    }

    private MissingGrantsResult findHere(MissingGrantsRequest request) {
        GrayRule rule = request.hasRule() ? ConfigDecoder.rule(request.getRule()) : null;
        Stream<MissingGrant> found = request.getKeysCount() == 0
                ? store.configs().all().stream()
                        .map(ConfigEntry::key)
                        .map(stored -> findHere(stored, (read, client) -> isDenied(stored, read, client)))
                : request.getKeysList().stream()
                        .map(ConfigMapper::key)
                        .map(stored -> findHere(stored, (read, client) -> selects(rule, stored, client)));
        return MissingGrantsResult.newBuilder().addAllConfigs(merged(found)).build();
    }

    /** @param counts gets the key under which a client reads the configuration */
    private MissingGrant findHere(ConfigKey stored, BiPredicate<ConfigKey, ConfigClient> counts) {
        List<MissingGrant.Listener> found = Stream.concat(
                        Stream.of(stored), store.configs().heirs(stored))
                .flatMap(read -> listeningClients.withoutSecretsGrant(read, stored).stream()
                        .map(ListeningClient::client)
                        .filter(client -> counts.test(read, client))
                        .map(client -> listener(read, client)))
                .toList();
        return message(stored, found);
    }

    /** Waits for the disk. */
    private boolean isDenied(ConfigKey stored, ConfigKey read, ConfigClient client) {
        ResolvedConfig wanted = store.configs().resolve(read, client);
        ConfigEntry entry = wanted.entry();
        return entry != null
                && entry.key().equals(stored)
                && delivery.needsGrant(wanted).join();
    }

    private static boolean selects(@Nullable GrayRule rule, ConfigKey stored, ConfigClient client) {
        return rule == null || rule.matches(stored, client.hosts(), client.labels());
    }

    /**
     * A member of 0.9 rejects the question. Its list of listeners has the same fact, but only for a configuration that
     * exists already.
     */
    private CompletableFuture<List<MissingGrant>> onOldMembers(
            List<String> members, Collection<ConfigKey> keys, @Nullable GrayRule rule) {
        if (members.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return Futures.all(keys.stream()
                .filter(this::exists)
                .limit(MAX_CONFIGS)
                .map(key -> others.listening(key)
                        .exceptionally(silent -> Answers.none())
                        .thenApply(answers -> message(key, withoutSecrets(answers, members, key, rule))))
                .toList());
    }

    private boolean exists(ConfigKey key) {
        ConfigEntry entry = store.configs().find(key);
        return entry != null && entry.current() != null;
    }

    private static List<MissingGrant.Listener> withoutSecrets(
            Answers<List<ListeningClient>> answers, List<String> members, ConfigKey key, @Nullable GrayRule rule) {
        return members.stream()
                .flatMap(member -> answers.byServer().getOrDefault(member, List.of()).stream())
                .filter(each -> each.isWithoutSecrets() && selects(rule, key, each.client()))
                .map(each -> listener(key, each.client()))
                .toList();
    }

    private static MissingGrant.Listener listener(ConfigKey read, ConfigClient client) {
        return MissingGrant.Listener.newBuilder()
                .setNamespace(read.namespace())
                .setUser(client.user())
                .setApp(Text.shortened(client.identity(read.namespace()).app()))
                .setAddress(client.hosts().own())
                .build();
    }

    private static MissingGrant message(ConfigKey stored, List<MissingGrant.Listener> listeners) {
        return MissingGrant.newBuilder()
                .setKey(ConfigEncoder.key(stored))
                .addAllListeners(Iterables.limit(listeners, MAX_LISTENERS))
                .setTotal(listeners.size())
                .build();
    }

    private static Stream<MissingGrant> configs(Answers<MissingGrantsResult> answers) {
        return answers.values().stream().flatMap(answer -> answer.getConfigsList().stream());
    }

    /** One message for each configuration that has such listeners. */
    private static List<MissingGrant> merged(Stream<MissingGrant> parts) {
        Map<io.roster.proto.v1.ConfigKey, MissingGrant> byKey = new LinkedHashMap<>();
        parts.filter(part -> part.getTotal() > 0).forEach(part -> byKey.merge(part.getKey(), part, MissingGrants::sum));
        return byKey.values().stream().limit(MAX_CONFIGS).toList();
    }

    private static MissingGrant sum(MissingGrant one, MissingGrant other) {
        return one.toBuilder()
                .addAllListeners(Iterables.limit(other.getListenersList(), MAX_LISTENERS - one.getListenersCount()))
                .setTotal(one.getTotal() + other.getTotal())
                .build();
    }
}
