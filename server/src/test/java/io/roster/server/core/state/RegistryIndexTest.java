// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.command.DurableCommand.SetOverride;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.SearchWord;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.TestNode;
import io.roster.server.outcome.Ack;
import io.roster.server.text.Host;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RegistryIndexTest {
    private final TestNode node = TestNode.withLoops(2);
    private final RegistryIndex index = node.registry().index();

    @Test
    void itFindsWhatAScanFindsAfterEachChange() {
        Random random = new Random(1);
        List<StreamClient> clients = List.of(node.provider("one"), node.provider("other"));
        for (int step = 0; step < 1_000; step++) {
            StreamClient client = clients.get(random.nextInt(2));
            String service = "s" + random.nextInt(5);
            String address = "10.0.0." + (1 + random.nextInt(3)) + ":80";
            switch (random.nextInt(5)) {
                case 0 -> client.registers(service, address);
                case 1 -> node.beater("beater").registers(service, address);
                case 2 -> node.advance(random.nextInt(70_000));
                default -> client.deregistersAll(service);
            }
            node.settle();
            String ip = "10.0.0." + (1 + random.nextInt(3));
            BiConsumer<ScannedService, Consumer<Registration>> visitor =
                    (each, found) -> at(each, ip).forEach(found);

            List<Registration> scanned = result(ScannedService.scan(node.registry(), visitor));

            assertThat(result(index.at(Set.of(Host.of(ip)), Set.of(), visitor)))
                    .containsExactlyInAnyOrderElementsOf(scanned);
            assertThat(result(index.matching(ip, each -> !at(each, ip).isEmpty(), visitor)))
                    .containsExactlyInAnyOrderElementsOf(scanned);
        }
    }

    @Test
    void aClientThatReturnsFromAnotherHostIsFoundThere() {
        StreamClient shop = node.provider("shop", 5_000);
        shop.registers("orders", "10.0.0.1:80");
        node.settle();
        assertThat(servicesAt("10.0.0.7")).isEmpty();

        shop.returnsFrom("10.0.0.7");
        node.settle();

        assertThat(servicesAt("10.0.0.7")).containsExactly("orders");
    }

    @Test
    void filtersAreForgottenWhenTheyAreUnusedOrTooMany() {
        node.provider("shop").registers("orders", "10.0.0.1:80");
        node.settle();
        assertThat(visitsOf(0)).isPositive();
        assertThat(visitsOf(0)).isZero();

        node.advance(60_000);
        assertThat(visitsOf(0)).isPositive();

        IntStream.range(1, 20).forEach(this::visitsOf);
        assertThat(visitsOf(19)).isZero();
        assertThat(visitsOf(0)).isPositive();
    }

    @Test
    void aSearchFindsADisabledInstanceByItsOverriddenMetadata() {
        Instance instance = Instance.of("10.0.0.1", 80);
        node.provider("shop").registers("orders", instance);
        node.commands()
                .write(
                        new SetOverride(
                                InstanceText.service("orders"),
                                instance.key(),
                                new InstanceOverride(false, null, Map.of("v", "blue")),
                                SetOverride.Condition.ALWAYS),
                        Ack.ignored());
        node.settle();

        var search = new ServiceSearch(any -> true, any -> true, List.of(new SearchWord("v=blue")), false, null, 10);

        assertThat(result(search.in(node.registry())).total()).isOne();
    }

    private long visitsOf(int filter) {
        long before = index.visits();
        result(index.matching(filter, service -> false, (service, found) -> {}));
        return index.visits() - before;
    }

    private List<String> servicesAt(String ip) {
        return result(index.at(
                Set.of(Host.of(ip)),
                Set.of(),
                (service, found) -> found.accept(service.name().name())));
    }

    private static List<Registration> at(ScannedService service, String ip) {
        return service.claims().stream()
                .filter(each -> each.instance().key().ip().equals(ip))
                .toList();
    }

    private <T> T result(CompletableFuture<T> lookup) {
        node.settle();
        assertThat(lookup).isDone();
        return lookup.join();
    }
}
