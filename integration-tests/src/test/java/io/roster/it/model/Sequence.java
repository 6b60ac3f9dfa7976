// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** The steps that follow from one seed, each compared with the oracle. Used by one thread. */
final class Sequence implements AutoCloseable {
    private final Site site;
    private final Random random;
    private final Oracle oracle = new Oracle("test", "pr");
    private final Requests requests;
    private final ProviderSteps providers;
    private final OperatorSteps operator;
    private final DrainSteps drains;
    private final Diagnoses diagnoses;
    private final List<Readers> readers = new ArrayList<>();

    Sequence(Site site, long seed) {
        this.site = site;
        random = new Random(new SplittableRandom(seed).nextLong());
        requests = new Requests(site, oracle, random);
        providers = new ProviderSteps(site, oracle, requests, this::nacosIn);
        operator = new OperatorSteps(oracle, requests);
        drains = new DrainSteps(oracle, requests);
        diagnoses = new Diagnoses(oracle, site.clock);
    }

    /** Sets a few rules and instances up, and then takes every kind of step in a random order. */
    void run() throws InterruptedException {
        requests.call("Operator/SetNamespace", "namespace: {id: '" + oracle.parent + "'}");
        for (Consumer each : List.of(
                new Consumer(oracle.parent, "a", "", true, false),
                new Consumer(oracle.parent, "b", "x", false, false),
                new Consumer(oracle.child, "a", "x", true, false),
                new Consumer(oracle.child, "", "", false, false))) {
            readers.add(new Readers(site.server(readers.size()), each));
        }
        List<Runnable> steps = new ArrayList<>(Collections.nCopies(3, operator::changeRule));
        steps.addAll(Collections.nCopies(5, providers::register));
        steps.add(operator::changeParent);
        steps.addAll(shuffledSteps());
        for (Runnable step : steps) {
            int logged = requests.log.size();
            step.run();
            if (requests.log.size() > logged) {
                oracle.endStep();
                compare();
            }
        }
    }

    @Override
    public void close() {
        readers.forEach(Readers::close);
        providers.close();
    }

    @Override
    public String toString() {
        return String.join("\n", requests.log) + "\nThe oracle has:\n" + oracle;
    }

    private List<Runnable> shuffledSteps() {
        List<Runnable> steps = new ArrayList<>();
        // A step takes longer in a cluster, which gets half as many of each kind.
        boolean isCluster = site.servers.size() > 1;
        BiConsumer<Integer, Runnable> times =
                (count, step) -> steps.addAll(Collections.nCopies(isCluster ? (count + 1) / 2 : count, step));
        Supplier<Optional<Provider>> any = () -> requests.anyRegistered(each -> true);
        times.accept(11, providers::register);
        times.accept(5, () -> any.get().ifPresent(providers::deregister));
        times.accept(5, () -> any.get().ifPresent(providers::changeHealth));
        times.accept(6, () -> any.get().ifPresent(operator::override));
        times.accept(
                5, () -> requests.anyRegistered(oracle.overrides::containsKey).ifPresent(operator::removeOverride));
        times.accept(1, () -> requests.anyRegistered(this::isInherited).ifPresent(operator::overrideInherited));
        times.accept(2, () -> any.get().ifPresent(drains::drainOne));
        times.accept(4, () -> any.get().ifPresent(drains::drainAround));
        times.accept(10, drains::undrain);
        times.accept(6, operator::changeRule);
        times.accept(2, operator::changeThreshold);
        times.accept(1, () -> any.get().ifPresent(operator::updateServiceOverNacos));
        times.accept(2, operator::changeParent);
        times.accept(4, this::passHour);
        times.accept(1, this::restart);
        Collections.shuffle(steps, random);
        return steps;
    }

    private boolean isInherited(Provider provider) {
        return provider.namespace().equals(oracle.parent)
                && oracle.source(oracle.child).equals(oracle.parent);
    }

    private void passHour() {
        requests.log.add("an hour passes");
        site.clock.passHour();
        oracle.passHour();
        // No list shows that the drain or override of an absent instance has expired.
        List<Integer> ended = oracle.providers.stream()
                .filter(each -> !oracle.registered.containsKey(each) && !oracle.overrides.containsKey(each))
                .map(Provider::port)
                .toList();
        for (Server server : site.servers) {
            Site.eventually(() -> assertThat(
                            server.call("Operator/ListOverrides", "{}").json().path("overrides"))
                    .as("overrides that have expired")
                    .noneMatch(each -> ended.contains(each.at("/instance/port").asInt())));
        }
    }

    private void restart() {
        Server server = requests.any(site.servers);
        requests.log.add("server " + site.servers.indexOf(server) + " restarts");
        server.close();
        server.start();
        providers.awaitReturn();
        site.awaitReady();
        readers.stream().filter(each -> each.server.equals(server)).forEach(Readers::reconnect);
        diagnoses.onRestart();
    }

    private void compare() throws InterruptedException {
        for (Readers each : readers) {
            Site.eventually(() -> {
                each.assertPushed(oracle);
                each.assertPolled(oracle);
            });
        }
        Readers asking = requests.any(readers);
        Consumer consumer = asking.consumer;
        diagnoses.assertExplained(asking.channel(), consumer, random);
        diagnoses.assertWhy(requests.any(readers).channel(), requests.oneIn(2) ? consumer : consumer.overNacos(false));
    }

    private NacosSubscriber nacosIn(String namespace) {
        return requests.any(readers.stream()
                        .filter(each -> each.consumer.namespace().equals(namespace))
                        .toList())
                .nacos();
    }
}
