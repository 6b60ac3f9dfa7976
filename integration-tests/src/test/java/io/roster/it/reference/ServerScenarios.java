// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Servers that crash, stop and return while the applications call each other. */
@OnReferenceDeployment
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ServerScenarios {

    @Test
    void clientsRegisterSubscribeAndGetPushesWhileTheirServerIsKilled(ReferenceDeployment site) throws Exception {
        Namespace test = site.test();
        int server = Zone.A.nearestServer();
        Set<Library> elsewhere = EnumSet.allOf(Library.class);
        elsewhere.removeAll(librariesAt(server, test));
        startInZoneA(test, elsewhere);
        test.awaitLists();
        test.awaitConfig("environment=test");
        assertThat(librariesAt(server, test)).contains(Library.values());
        List<Runnable> listChecks = checksThatNoInstanceLeaves(test);

        site.servers().kill(server);
        // Unlike on a real site, starting processes would take the CPU from the SDK clients during their grace period.
        for (Namespace each : List.of(site.prod(), test)) {
            each.awaitRegistered(each.application(Library.SDK));
        }
        List<Application> newcomers = startInZoneA(test, EnumSet.allOf(Library.class));
        test.awaitLists();
        test.awaitConnected();
        test.publish("servers=2");
        test.awaitConfig("servers=2");

        site.servers().start(server);
        startInZoneA(test, Set.of(Library.GO));
        assertThat(librariesAt(server, test)).contains(Library.GO);
        test.stop(newcomers);
        test.awaitLists();
        test.publish("servers=3");
        test.awaitConfig("servers=3");

        test.awaitCalls();
        assertThat(test.failedCalls()).isEmpty();
        listChecks.forEach(Runnable::run);
    }

    @Test
    @Order(1) // Saves up to 30 s: no Python client has moved to this server yet.
    void aRestartOfAServerRemovesNoInstance(ReferenceDeployment site) throws Exception {
        Namespace test = site.test();
        int server = test.serverOf(test.application(Library.NACOS_JAVA)).orElseThrow();
        List<Runnable> listChecks = checksThatNoInstanceLeaves(test);

        site.servers().stop(server);
        site.servers().start(server);

        test.awaitConnected();
        test.awaitCalls();
        assertThat(test.failedCalls()).isEmpty();
        listChecks.forEach(Runnable::run);
    }

    private static List<Library> librariesAt(int server, Namespace namespace) {
        return namespace.applications().stream()
                .filter(each -> namespace.serverOf(each).equals(Optional.of(server)))
                .map(Application::library)
                .toList();
    }

    private static List<Application> startInZoneA(Namespace namespace, Set<Library> libraries) throws IOException {
        List<Application> added = libraries.stream()
                .map(library -> namespace.add("orders", "orders", Zone.A, library))
                .toList();
        namespace.start(added);
        return added;
    }

    /** Checks for later: each list that a consumer receives from now on has all instances of its present list. */
    private static List<Runnable> checksThatNoInstanceLeaves(Namespace namespace) {
        List<Runnable> checks = new ArrayList<>();
        for (Application consumer : namespace.applications()) {
            for (String service : ApplicationProgram.SERVICES) {
                List<Map<String, Double>> before = consumer.lists(service);
                Map<String, Double> present = before.get(before.size() - 1);
                checks.add(() -> assertThat(consumer.lists(service).stream().skip(before.size()))
                        .as("the lists of %s in %s", service, consumer)
                        .allSatisfy(list -> assertThat(list).containsAllEntriesOf(present)));
            }
        }
        return checks;
    }
}
