// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.MemberLinks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;

/**
 * Clients of all kinds on all members, and the steps that events are made of. A step that misses its expectation
 * reports that to the {@link Oracle} and returns, so that the event still ends its fault. Used by one thread.
 */
final class Fleet {

    /** Members compare their numbers of clients only when they have been connected for 10 s. */
    private static final Duration BALANCED_AFTER = Duration.ofSeconds(13);

    private static final Duration WRITE = Duration.ofSeconds(15);
    private static final Duration STATUS = Duration.ofSeconds(30);

    /** After a long outage, gRPC's xDS client waits up to two minutes before it connects again. */
    private static final Duration NEWS = Duration.ofSeconds(150);

    /** It needs several results, so that a member that has forgotten them lists the instance for some seconds. */
    private static final String FAILING_CHECK = "http:/failing;interval=2s;fall=3";

    final Members members;
    final Oracle oracle = new Oracle();

    private final Path folder;
    private final Clients clients;

    /** Those that go through all events, those of the present event, and those of these that leave during it. */
    private final List<Application> residents = new ArrayList<>();

    private final List<Application> guests = new ArrayList<>();
    private final List<Application> leavers = new ArrayList<>();

    private final List<Oracle.View> newcomers = new ArrayList<>();
    private final List<Provider> failing = new ArrayList<>();

    private final Expectations expectations;

    private long content;

    private record Application(
            Client client, Oracle.View view, @Nullable Provider provider) {}

    Fleet(Path folder, Path jar) throws IOException {
        expectations = new Expectations(oracle, folder);
        this.folder = folder;
        members = new Members(folder, jar);
        clients = new Clients(members);
    }

    void populate() throws Exception {
        expect("the first write", Timeouts.EVENT, () -> publish(0, Client.CONFIG));
        for (int member : Members.ALL) {
            startAllKinds("resident", member, residents);
        }
        Provider drained = addResident("drained", ClientKind.EUREKA, 0, "");
        Provider heavy = addResident("heavy", ClientKind.NACOS_2, 1, "");
        awaitNews();
        heavy.weight = 3;
        members.api(0)
                .call(
                        "Operator/SetOverride",
                        "{service: {name: '%s'}, instance: {ip: '%s', port: %d}, weight: 3}"
                                .formatted(Provider.SERVICE, heavy.ip, heavy.port));
        drain(drained);
        addFailingInstances();
    }

    private void drain(Provider provider) {
        provider.state = Provider.State.LEAVING;
        members.api(0).call("Drains/Drain", "{selector: {ip: '%s'}, timeoutMs: 1}".formatted(provider.ip));
    }

    private void addFailingInstances() throws Exception {
        addResident("failing", ClientKind.SDK, 2, FAILING_CHECK);
        addResident("failing", ClientKind.NACOS_1, 0, FAILING_CHECK);
        addResident("failing", ClientKind.NACOS_2, 0, FAILING_CHECK);
        addResident("failing", ClientKind.EUREKA, 1, FAILING_CHECK);
        Provider persistent = oracle.newProvider("failing persistent instance");
        persistent.state = Provider.State.LEAVING;
        failing.add(persistent);
        members.api(0)
                .call(
                        "Registry/RegisterInstance",
                        ("{service: {name: '%s'}, instance: {ip: '%s', port: %d, ephemeral: false,"
                                        + " metadata: {'roster.check': '%s'}}}")
                                .formatted(Provider.SERVICE, persistent.ip, persistent.port, FAILING_CHECK));
    }

    /** Begins an event. Earlier ones have moved the residents, so the member that it hits gets clients of its own. */
    void begin(int member) throws Exception {
        startAllKinds("guest", member, guests);
        for (ClientKind kind : ClientKind.providers()) {
            leavers.add(start("leaver", kind, member, ""));
        }
        expect(
                "the failing checks",
                Timeouts.EVENT,
                () -> assertThat(members.api(member)
                                .list(
                                        "Registry/ListInstances",
                                        "{service: {name: '%s'}}".formatted(Provider.SERVICE),
                                        "instances"))
                        .filteredOn(each -> !each.path("healthy").asBoolean())
                        .extracting(each -> each.path("ip").asText())
                        .containsAll(failing.stream().map(each -> each.ip).toList()));
        awaitNews();
        oracle.settle();
    }

    /** On a busy disk, a member needs up to 30 s to save the registrations of the others. */
    void awaitSaved() {
        // The replica of a client that has just moved is not saved yet.
        AtomicLong rebalancings = new AtomicLong(members.rebalancings());
        await("the end of the rebalancing")
                .atMost(Timeouts.PROCESS)
                .during(BALANCED_AFTER)
                .until(() -> rebalancings.getAndSet(members.rebalancings()) == rebalancings.get());
        List<String> ips = Stream.concat(guests.stream(), leavers.stream())
                .flatMap(each -> Stream.ofNullable(each.provider()))
                .map(provider -> provider.ip)
                .toList();
        for (int member : Members.ALL) {
            expect(
                    "the saved state of member " + member,
                    Timeouts.EVENT,
                    () -> assertThat(ips).allMatch(members.savedRegistrations(member)::contains));
        }
    }

    /** Starts a consumer of each kind, which tries this member first. */
    void startConsumers(int member) throws Exception {
        for (ClientKind kind : ClientKind.values()) {
            Oracle.View view = oracle.newView("new " + kind + " consumer", kind);
            newcomers.add(view);
            guests.add(new Application(
                    clients.start(kind, new Client.Task(members.portsFrom(member), false, null, "", view)),
                    view,
                    null));
        }
    }

    void expectNewConsumersServed(Predicate<ClientKind> kinds) {
        expect(
                "lists for the new consumers",
                STATUS,
                () -> assertThat(newcomers)
                        .filteredOn(view -> kinds.test(view.kind))
                        .allMatch(Oracle.View::hasList));
    }

    /** A provider of each kind starts at this member, and one of each of some kinds deregisters. */
    void replaceProviders(int member, Predicate<ClientKind> kinds) throws Exception {
        for (ClientKind kind : ClientKind.providers()) {
            guests.add(start("joiner", kind, member, ""));
        }
        List<Application> leaving =
                leavers.stream().filter(each -> kinds.test(each.view().kind)).toList();
        leavers.removeAll(leaving);
        stop(leaving);
    }

    /** A write through each of these members must succeed within 15 s from now. */
    void expectWrites(List<Integer> sound) {
        content++;
        expect("writes through " + sound, WRITE, () -> sound.forEach(member -> publish(member, Client.CONFIG)));
    }

    /** A write through a member that cannot make it must end, and must not report a success. */
    void expectRejectedWrite(int member) {
        expect(
                "the rejection of a write through " + member,
                WRITE,
                () -> assertThatThrownBy(() -> publish(member, "doomed")).hasMessageContaining("but was: 503"));
    }

    /** The status at each sound member must have a problem of this kind that names the faulty one. */
    void expectProblem(List<Integer> sound, String kind, int faulty) {
        expect(
                kind + " of member " + faulty,
                STATUS,
                () -> sound.forEach(member -> assertThat(members.problems(member))
                        .anyMatch(each -> each.path("kind").asText().equals(kind)
                                && each.toString().contains(MemberLinks.name(faulty))
                                && each.has("remedy"))));
    }

    /** Ends an event whose fault has just ended, and returns all that went wrong in it. */
    List<String> end() {
        // Before any write, which could clear a problem that is only remembered.
        expect("a clean status", STATUS, () -> {
            for (int member : Members.ALL) {
                assertThat(members.problems(member)).isEmpty();
                assertThat(members.log(member).path("problem").asText()).isEmpty();
                assertThat(members.api(member).metric("roster_durable_writable"))
                        .isOne();
                assertThat(members.api(member).serves("/health/quorum")).isTrue();
            }
        });
        expectWrites(Members.ALL);
        awaitNews();
        oracle.settle();
        newcomers.clear();
        guests.addAll(leavers);
        leavers.clear();
        stop(guests);
        guests.clear();
        return oracle.takeViolations();
    }

    void expect(String what, Duration within, ThrowingCallable assertion) {
        expectations.expect(what, within, assertion);
    }

    void close() throws IOException {
        Stream.of(residents, guests, leavers)
                .flatMap(List::stream)
                .forEach(each -> each.client().close());
        clients.close(folder);
        members.close();
        oracle.closeProviders();
        expectations.close();
    }

    private void awaitNews() {
        expectations.expectNews(NEWS, content + 1, () -> {
            content++;
            publish(0, Client.CONFIG);
        });
    }

    private void publish(int member, String name) {
        members.api(member).call("Config/Publish", "{key: {dataId: '%s'}, content: '%d'}".formatted(name, content));
    }

    private void startAllKinds(String role, int member, List<Application> group) throws Exception {
        for (ClientKind kind : ClientKind.values()) {
            group.add(start(role, kind, member, ""));
        }
    }

    private Provider addResident(String role, ClientKind kind, int member, String check) throws Exception {
        Application started = start(role, kind, member, check);
        residents.add(started);
        return Objects.requireNonNull(started.provider());
    }

    private Application start(String role, ClientKind kind, int member, String check) throws Exception {
        String name = role + ' ' + kind + " of member " + member;
        Provider provider = ClientKind.providers().contains(kind) ? oracle.newProvider(name) : null;
        if (provider != null && !check.isEmpty()) {
            provider.state = Provider.State.LEAVING;
            failing.add(provider);
        }
        Oracle.View view = oracle.newView(name, kind);
        return new Application(
                clients.start(kind, new Client.Task(members.portsFrom(member), true, provider, check, view)),
                view,
                provider);
    }

    /** Their ports stay open, so that crash detection cannot make up for a lost deregistration. */
    private void stop(List<Application> group) {
        group.stream()
                .map(each -> CompletableFuture.runAsync(() -> stop(each), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void stop(Application application) {
        application.view().end();
        Provider provider = application.provider();
        if (provider != null) {
            provider.state = Provider.State.LEAVING;
            expect("the deregistration of " + provider, Timeouts.EVENT, application.client()::deregister);
        }
        application.client().close();
    }
}
