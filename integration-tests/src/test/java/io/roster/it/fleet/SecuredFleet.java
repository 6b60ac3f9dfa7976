// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Closer;
import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.manual.DocumentedProxy;
import io.roster.it.reference.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;

/**
 * Applications that reach a {@link SecuredCluster} only through HAProxy, and the steps that events are made of. Each
 * application provides and calls the service, and listens to the configuration. Used by one thread.
 */
final class SecuredFleet {

    /** From this size on, self-preservation could hide a wrong removal. */
    private static final int PROTECTED_SIZE = 10;

    /** After a reconnect, the Python client takes up to 30 s to register and subscribe again. */
    private static final Duration STEP = Duration.ofSeconds(60);

    /** The time for a consumer that has just chosen an instance to connect to it. */
    static final Duration CALLS_IN_FLIGHT = Duration.ofMillis(250);

    record Application(Access access, CallingClient client, Oracle.View view, Provider provider) {}

    final Firewall firewall;
    final SecuredCluster cluster;
    final DocumentedProxy proxy;
    final CallCounts calls = new CallCounts();

    private final Oracle oracle = new Oracle(Firewall.LOCAL_PROVIDERS);
    private final Expectations expectations;
    private final SecuredClients clients;
    private final Path folder;
    private final Arrivals arrivals;
    private final List<Application> applications = new ArrayList<>();

    /** A starter application and a Nacos client go through all events. The others last for one. */
    private final List<Application> residents;

    private long content;
    private @Nullable Polling memberWatch;

    /** Registers each part with the closer as it starts, so that a failed start leaves nothing behind. */
    SecuredFleet(Path folder, Closer closer) throws Exception {
        this.folder = folder;
        firewall = closer.register(new Firewall());
        expectations = closer.register(new Expectations(oracle, folder));
        cluster = closer.register(new SecuredCluster(folder, firewall));
        clients = new SecuredClients(cluster, folder, closer);
        cluster.start(Members.ALL);
        proxy = cluster.startProxy("haproxy", text -> text);
        closer.register(() -> Files.write(folder.resolve("haproxy.log"), proxy.log()));
        closer.register(proxy::close);

        closer.register(oracle::closeProviders);
        closer.register(() -> applications.forEach(each -> each.client().close()));
        expect("the first write", () -> publish(cluster.atHttpsPort(proxy)));
        arrivals = closer.register(new Arrivals(clients.sdkWithToken(proxy)));
        residents = start(proxy, Access.STARTER, Access.NACOS_JAVA);
    }

    /** Begins an event with an SDK application at each member. Returns these, in the order of the members. */
    List<Application> begin() throws IOException {
        List<Application> started = new ArrayList<>();
        for (int member : Members.ALL) {
            started.addAll(startAt(member, member == 0 ? Access.SDK_WITH_PASSWORD : Access.SDK_WITH_TOKEN));
        }
        expectNews();
        return started;
    }

    /** Returns when the applications have registered and have a list. */
    List<Application> start(DocumentedProxy through, Access... accesses) throws IOException {
        assertThat(applications.size() + accesses.length).isLessThan(PROTECTED_SIZE);
        List<Application> started = new ArrayList<>();
        for (Access access : accesses) {
            Provider provider = oracle.newProvider(access.toString());
            Oracle.View view = oracle.newView(provider.toString(), access.kind);
            started.add(new Application(access, clients.start(access, through, provider, view), view, provider));
        }
        applications.addAll(started);
        for (Application each : started) {
            Wait.until("the first list of " + each.view(), each.view()::hasList);
            each.client().countCalls(calls.newCounter(each.access(), each.view()));
        }
        return started;
    }

    /** Starts applications that the proxy connects to one member. All members must be running. */
    List<Application> startAt(int member, Access... accesses) throws IOException {
        firewall.steerTo(cluster.ip(member));
        try {
            List<Application> started = start(proxy, accesses);
            expect(
                    "the new providers at " + member,
                    () -> assertThat(applicationsAt(List.of(member))).containsAll(started));
            return started;
        } finally {
            firewall.endSteering();
        }
    }

    /** Providers in pods that are going to die, watched by a subscriber at each of these members. */
    DyingProviders dyingProviders(List<Integer> observers) throws IOException {
        return new DyingProviders(this, clients, observers, Files.createTempDirectory(folder, "pods-"));
    }

    /** The environment of a process whose C library speaks Chinese. */
    Map<String, String> chineseLocale() throws IOException {
        String name = "zh_CN.UTF-8";
        String locale = folder.resolve(name).toString();
        Commands.outputOf(new ProcessBuilder(DebianProgram.find("localedef"), "-i", "zh_CN", "-f", "UTF-8", locale));
        Map<String, String> variables = Map.of("LOCPATH", folder.toString(), "LC_ALL", name, "LANGUAGE", "zh_CN");
        ProcessBuilder failing = new ProcessBuilder("sh", "-c", "! cat missing");
        failing.environment().putAll(variables);
        assertThat(Commands.outputOf(failing)).as("an error of the C library").containsPattern("\\p{IsHan}");
        return variables;
    }

    /** Shuts applications down gracefully, all at the same time. Each closes its port afterwards. */
    void stop(List<Application> group) {
        group.forEach(this::release);
        group.stream()
                .map(each -> CompletableFuture.runAsync(() -> shutDown(each), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** Kills the processes of applications, so that they cannot deregister. */
    void kill(List<Application> group) {
        assertThat(group).map(Application::client).hasOnlyElementsOfType(ApplicationProcess.class);
        group.forEach(this::release);
        group.forEach(each -> each.client().close());
    }

    List<Application> applicationsAt(List<Integer> members) throws IOException {
        List<String> ips = new ArrayList<>();
        for (int member : members) {
            ips.addAll(cluster.providersAt(member));
        }
        return applications.stream()
                .filter(each -> ips.contains(each.provider().ip))
                .toList();
    }

    void publish(Workstation through) throws IOException {
        content++;
        through.call("Config/Publish", "{'key': {'dataId': '%s'}, 'content': '%d'}".formatted(Client.CONFIG, content));
    }

    /** Repeats an assertion until it holds. If it never does, the event goes on and fails at its end. */
    void expect(String what, ThrowingCallable assertion) {
        expectations.expect(what, STEP, assertion);
    }

    void expectAllProvidersAt(List<Integer> members) {
        expect("all providers at " + members, () -> {
            List<Application> connected = applicationsAt(members);
            assertThat(applications)
                    .filteredOn(each -> !connected.contains(each))
                    .map(Application::provider)
                    .isEmpty();
        });
    }

    /**
     * Until the event ends, each member must list the present providers. This shows removals that no consumer is connected
     * to see.
     */
    void watchMembers() {
        List<Provider> living = applications.stream().map(Application::provider).toList();
        memberWatch = new Polling(() -> Members.ALL.forEach(member -> expect("the list of member " + member, () -> {
            List<String> listed = cluster.listAt(member);
            living.stream()
                    .filter(each -> each.state == Provider.State.LISTED && !listed.contains(each.ip))
                    .forEach(each -> oracle.report("member " + member + " lacks " + each + ", which is running"));
        })));
    }

    /** Prints when the last of some subscribers has dropped a dead provider, which must have been within a time. */
    void expectDropped(Provider dead, List<Application> subscribers, Instant missingSince, Duration within) {
        Instant last = subscribers.stream()
                .map(each -> each.view().droppedAt(dead).orElseGet(Instant::now))
                .max(Comparator.naturalOrder())
                .orElseThrow();
        expectWithin(dead + " was listed after it went missing", Duration.between(missingSince, last), within);
    }

    /** Prints a measured time, which must not exceed a limit. */
    void expectWithin(String what, Duration taken, Duration within) {
        String result = "%6d ms, at most %d s: %s".formatted(taken.toMillis(), within.toSeconds(), what);
        expectations.print(result);
        if (taken.compareTo(within) > 0) {
            oracle.report(result);
        }
    }

    /** The event goes on, and fails at its end. */
    void report(String violation) {
        oracle.report(violation);
    }

    /** A new application must work through a proxy. All others must get its instance, and new content. */
    Provider expectNewcomerServed(Access access, DocumentedProxy through) throws IOException {
        List<Application> newcomer = start(through, access);
        expectNews();
        stop(newcomer);
        return newcomer.get(0).provider();
    }

    /** Ends an event whose fault has ended, prints its counts, and returns all that went wrong in it. */
    List<String> end(String event) throws IOException {
        for (int member : Members.ALL) {
            expect("the quorum of member " + member, () -> cluster.at(member).get("/health/quorum"));
        }
        expectAllProvidersAt(Members.ALL);
        expectNewcomerServed(Access.SDK_WITH_TOKEN, proxy);
        expect(
                "calls of all kinds",
                () -> assertThat(applications).map(Application::access).allMatch(calls::hasCalls));
        expect("a new client", () -> assertThat(arrivals.hasAny()).isTrue());
        Optional.ofNullable(memberWatch).ifPresent(Polling::close);
        calls.forbidFailures();
        stop(applications.stream().filter(each -> !residents.contains(each)).toList());
        calls.take().forEach(line -> expectations.print(event + ": " + line));
        expectations.print(event + ": " + arrivals.take());
        return oracle.takeViolations();
    }

    /** All consumers must get the present list and new content. From then on, none may lose them. */
    void expectNews() {
        expectations.expectNews(STEP, content + 1, () -> publish(cluster.atHttpsPort(proxy)));
        oracle.settle();
    }

    private void release(Application application) {
        applications.remove(application);
        application.view().end();
        application.provider().state = Provider.State.LEAVING;
    }

    private void shutDown(Application application) {
        expect("the shutdown of " + application.provider(), () -> {
            application.client().shutDown();
            Thread.sleep(CALLS_IN_FLIGHT.toMillis());
            application.provider().close();
        });
        application.client().close();
    }
}
