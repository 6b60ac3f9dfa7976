// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.roster.client.RosterException.Code;
import io.roster.proto.v1.WatchServicesResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** What a listener of {@code watchServices} gets from the responses of a server. */
final class ServiceNamesWatchTest {
    @AutoClose
    private final TestNetwork network = new TestNetwork();

    private final FakeServer server = network.server("a:1");
    private final List<Runnable> heldTasks = new ArrayList<>();
    private boolean isListenerSlow;
    private final RosterClient client = network.client(
            builder -> builder.listenerExecutor(task -> {
                if (isListenerSlow) {
                    heldTasks.add(task);
                } else {
                    task.run();
                }
            }),
            "a:1");
    private final List<ServiceNamesEvent> events = new ArrayList<>();

    @Test
    void theFirstEventComesEvenWithoutServices() {
        watch();

        assertThat(texts()).containsExactly("+[] -[] =[]");
    }

    @Test
    void theWatchOpensWithTheLastPartOfTheFirstList() {
        CompletableFuture<Subscription> opening = open();
        send(added("c", "a").setMore(true));
        assertThat(events).isEmpty();
        assertThat(opening).isNotDone();

        send(added("b").setComplete(true));

        network.answer(opening);
        assertThat(texts()).containsExactly("+[a, b, c] -[] =[a, b, c]");
        assertThat(events.get(0).services()).startsWith(ServiceName.of("public", "DEFAULT_GROUP", "a"));
    }

    @Test
    void afterAReconnectTheListenerGetsOnlyTheDifferences() {
        watch("a", "b");

        reconnect();
        send(added("b").setMore(true));
        send(added("c").setComplete(true));
        reconnect();
        send(added("b", "c").setComplete(true));

        assertThat(texts()).containsExactly("+[a, b] -[] =[a, b]", "+[c] -[a] =[b, c]");
    }

    @Test
    void anIncompleteListRemovesNothing() {
        watch("a", "b");

        reconnect();
        send(added("c"));
        send(added("b"));
        assertThat(texts()).last().isEqualTo("+[c] -[] =[a, b, c]");

        send(added().setComplete(true));
        assertThat(texts()).last().isEqualTo("+[] -[a] =[b, c]");
    }

    @Test
    void thePartsOfABrokenStreamAreDropped() {
        watch("a");
        send(added("b").addRemoved("a").setMore(true));

        reconnect();
        send(added("a").setComplete(true));

        assertThat(events).hasSize(1);
    }

    @Test
    void aSlowListenerGetsMergedChanges() {
        watch("a");
        isListenerSlow = true;
        send(added("b", "c"));
        send(added().addRemoved("a").addRemoved("b"));

        heldTasks.forEach(Runnable::run);

        assertThat(texts()).containsExactly("+[a] -[] =[a]", "+[c] -[a] =[c]");
    }

    @Test
    void theEventsOfRandomChangesAddUpToTheServersNames() {
        watch();
        Random random = new Random(1);
        Set<String> expected = new TreeSet<>();
        for (int i = 0; i < 300; i++) {
            WatchServicesResponse.Builder response = added();
            random.ints(5, 0, 30).distinct().mapToObj(number -> "s" + number).forEach(name -> {
                if (expected.add(name)) {
                    response.addAdded(name);
                } else {
                    expected.remove(name);
                    response.addRemoved(name);
                }
            });
            send(response);

            ServiceNamesEvent event = events.get(events.size() - 1);
            assertThat(names(event.services())).containsExactlyElementsOf(expected);
            assertThat(names(event.added())).containsExactlyInAnyOrderElementsOf(response.getAddedList());
            assertThat(names(event.removed())).containsExactlyInAnyOrderElementsOf(response.getRemovedList());
        }
    }

    @Test
    void aDenialRemovesAllNamesUntilThePermissionIsBack() {
        watch("a");

        call().onError(Status.PERMISSION_DENIED.asException());
        network.advance(1_000);
        send(added("a").setComplete(true));

        assertThat(texts()).containsExactly("+[a] -[] =[a]", "+[] -[a] =[]", "+[a] -[] =[a]");
    }

    @Test
    void anOlderServerFailsTheCallClearlyAndIsNotAskedAgain() {
        CompletableFuture<Subscription> opening = open();
        call().onError(Status.UNIMPLEMENTED.asException());

        RosterException failure = network.failureOf(opening, 30_000);

        assertThat(failure.code()).isEqualTo(Code.UNIMPLEMENTED);
        assertThat(failure).hasMessageContaining("older than 0.10");
        assertThat(server.serviceWatches).hasSize(1);
    }

    @Test
    void anOpenWatchKeepsItsNamesAtAnOlderServer() {
        watch("a");

        reconnect();
        call().onError(Status.UNIMPLEMENTED.asException());
        network.advance(1_000);
        send(added("a", "b").setComplete(true));

        assertThat(texts()).containsExactly("+[a] -[] =[a]", "+[b] -[] =[a, b]");
    }

    @Test
    void aWatchThatTimesOutOrIsCancelledEndsItsStream() {
        assertThat(network.failureOf(open(), TestNetwork.TIMEOUT_MS).code()).isEqualTo(Code.TIMEOUT);
        open().cancel(false);
        network.run();

        assertThat(server.serviceWatches).hasSize(2).allMatch(ServerCallStreamObserver::isCancelled);
    }

    @Test
    void withSubscribeOfflineTheWatchWaitsForAServer() {
        RosterClient early = network.client(RosterClientBuilder::subscribeOffline, "b:1");
        CompletableFuture<Subscription> opening = early.watchServicesAsync(events::add);
        network.advance(TestNetwork.TIMEOUT_MS);
        network.answer(opening);

        FakeServer late = network.server("b:1");
        network.advance(5_000);
        late.serviceWatches.get(0).onNext(added("a").setComplete(true).build());
        network.run();

        assertThat(texts()).containsExactly("+[a] -[] =[a]");
    }

    private void watch(String... names) {
        CompletableFuture<Subscription> opening = open();
        send(added(names).setComplete(true));
        network.answer(opening);
    }

    private CompletableFuture<Subscription> open() {
        CompletableFuture<Subscription> opening = client.watchServicesAsync(events::add);
        network.run();
        return opening;
    }

    private void reconnect() {
        int calls = server.serviceWatches.size();
        server.stream().drop();
        network.advance(5_000);
        assertThat(server.serviceWatches).hasSize(calls + 1);
    }

    private ServerCallStreamObserver<WatchServicesResponse> call() {
        return server.serviceWatches.get(server.serviceWatches.size() - 1);
    }

    private void send(WatchServicesResponse.Builder response) {
        call().onNext(response.build());
        network.run();
    }

    private static WatchServicesResponse.Builder added(String... names) {
        return WatchServicesResponse.newBuilder().addAllAdded(List.of(names));
    }

    private List<String> texts() {
        return events.stream()
                .map(event ->
                        "+" + names(event.added()) + " -" + names(event.removed()) + " =" + names(event.services()))
                .toList();
    }

    private static List<String> names(List<ServiceName> services) {
        return services.stream().map(ServiceName::name).toList();
    }
}
