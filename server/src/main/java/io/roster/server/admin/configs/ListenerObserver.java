// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.roster.proto.cluster.v1.ObservedListeners;
import io.roster.proto.storage.v1.StoredConfigKey;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.Encoding;
import io.roster.server.cluster.member.Members;
import io.roster.server.cluster.member.Question;
import io.roster.server.cluster.rpc.ListenerMapper;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ListenerEndings;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ListeningClients;
import io.roster.server.config.ReadIndex;
import io.roster.server.core.model.Budget;
import io.roster.server.storage.format.ConfigMapper;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Finds what the listeners of a configuration have, on all members and in all namespaces that inherit it. Rollouts
 * decide by it, so it does not share the lane of searches. Thread: any; no method blocks.
 */
public final class ListenerObserver {

    /** Each member asks once for each running rollout, and then waits for the answers. */
    private static final Purpose OBSERVATIONS = new Purpose("listener-observations", "searches", 2, 1_000);

    private final ConfigStore store;
    private final ListeningClients clients;
    private final ListenerEndings endings;
    private final ReadIndex readIndex;
    private final BooleanSupplier hasAllClients;
    private final Question<StoredConfigKey, ObservedListeners> question;

    /** @param hasAllClients false while this server starts or stops */
    public ListenerObserver(
            ConfigStore store,
            ListeningClients clients,
            ListenerEndings endings,
            Members members,
            BooleanSupplier hasAllClients,
            Workers workers) {
        this.store = store;
        this.clients = clients;
        this.endings = endings;
        this.readIndex = members.readIndex();
        this.hasAllClients = hasAllClients;
        Lane lane = workers.open(OBSERVATIONS);
        this.question = new Question<>(
                members.others(),
                "ObserveListeners",
                Encoding.of(StoredConfigKey.parser()),
                Encoding.of(ObservedListeners.parser()),
                key -> lane.submit(Budget.namespace(key.getNamespace()), () -> observeHere(ConfigMapper.key(key))));
    }

    /** Asks all members at the same time, so that their answers describe the same moment. */
    public CompletableFuture<Answers<ObservedListeners>> askAll(ConfigKey key) {
        return askOthers(key).thenCombine(question.askHere(ConfigMapper.stored(key)), Answers::withOwn);
    }

    /** The listeners of all members, without absent ones that have returned. Not for an event loop. */
    public static ListMultimap<String, ListeningClient> byNamespace(Answers<ObservedListeners> answers) {
        ListMultimap<String, ListeningClient> found = ArrayListMultimap.create();
        answers.values().stream()
                .flatMap(answer -> answer.getListenersList().stream())
                .forEach(each -> found.put(each.getNamespace(), ListenerMapper.listener(each.getClient())));
        found.asMap()
                .values()
                .forEach(all ->
                        all.removeIf(ListeningClient.notReplacedIn(all.stream()).negate()));
        return found;
    }

    public CompletableFuture<Answers<ObservedListeners>> askOthers(ConfigKey key) {
        return question.askOthers(ConfigMapper.stored(key));
    }

    /** The present listeners of this server. Not for an event loop. */
    public ObservedListeners.Builder listenersHere(ConfigKey key) {
        ObservedListeners.Builder found = ObservedListeners.newBuilder().setComplete(hasAllClients.getAsBoolean());
        for (ConfigKey used :
                Stream.concat(Stream.of(key), store.configs().heirs(key)).toList()) {
            for (ListeningClient each : clients.of(used)) {
                found.addListenersBuilder().setNamespace(used.namespace()).setClient(ListenerMapper.message(each));
            }
        }
        return found;
    }

    private ObservedListeners observeHere(ConfigKey key) {
        boolean wasComplete = isComplete();
        ObservedListeners.Builder found = listenersHere(key);
        // Read last, so that a listener that is missing above has its ending here.
        endings.of(key).forEach(each -> found.addEndings(ListenerMapper.message(each)));
        return found.setComplete(wasComplete && isComplete()).build();
    }

    private boolean isComplete() {
        return hasAllClients.getAsBoolean() && !readIndex.mayBeStale();
    }
}
