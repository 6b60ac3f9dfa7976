// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.roster.it.reference.Application.Spec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.assertj.core.api.InstanceOfAssertFactories;

/** The applications and the configuration of {@code prod} or {@code test}. Used by one thread. */
final class Namespace {

    /** Each service has an instance in each zone, and each library occurs once. */
    private static final List<Spec> STANDARD = List.of(
            new Spec("orders", "orders", Zone.A, Library.SDK),
            new Spec("orders", "orders", Zone.B, Library.GO),
            new Spec("billing", "billing", Zone.A, Library.PYTHON),
            new Spec("billing", "billing", Zone.B, Library.NACOS_JAVA));

    private final String name;
    private final String network;
    private final Path folder;
    private final Servers servers;
    private final LoadBalancer loadBalancer;
    private final Api api;

    /** The standard applications, then those of the scenario. */
    private final List<Application> applications = new ArrayList<>();

    private int hosts;

    /**
     * Starts nothing yet.
     *
     * @param network the first two numbers of the IP addresses of its applications
     */
    Namespace(String name, String network, Path folder, Servers servers, LoadBalancer loadBalancer, Api api) {
        this.name = name;
        this.network = network;
        this.folder = folder;
        this.servers = servers;
        this.loadBalancer = loadBalancer;
        this.api = api;
        STANDARD.forEach(this::add);
    }

    String name() {
        return name;
    }

    /** The running applications. */
    List<Application> applications() {
        return applications.stream().filter(Application::isRunning).toList();
    }

    List<Application> applications(Zone zone) {
        return applications().stream().filter(each -> each.zone() == zone).toList();
    }

    List<Application> providers(String service) {
        return applications().stream()
                .filter(each -> each.service().equals(service))
                .toList();
    }

    /** The standard application with this library. */
    Application application(Library library) {
        return applications.stream()
                .filter(each -> each.library() == library)
                .findFirst()
                .orElseThrow();
    }

    /** Adds an application for this scenario, at an address of its own. Pass it to {@link #start}. */
    Application add(String application, String service, Zone zone, Library library) {
        return add(new Spec(application, service, zone, library));
    }

    private Application add(Spec spec) {
        String ip = network + (spec.zone() == Zone.A ? ".1." : ".2.") + ++hosts;
        Application added =
                new Application(spec, name, ip, loadBalancer.address(spec.zone()), folder.resolve(name + '-' + ip));
        applications.add(added);
        return added;
    }

    /** Starts applications together, and waits until they have registered and subscribed. */
    void start(List<Application> starting) throws IOException {
        for (Application each : starting) {
            each.launch();
        }
        starting.forEach(Application::awaitStart);
    }

    /** A graceful shutdown: the applications deregister, finish the calls that are under way, and exit. */
    void stop(List<Application> stopping) throws InterruptedException, IOException {
        stopping.forEach(Application::deregister);
        awaitRounds(1);
        for (Application each : stopping) {
            each.exit();
        }
    }

    /** Publishes the configuration that all applications listen to, through the HTTP proxy. */
    void publish(String content) {
        api.call("Config/Publish", "{key: %s, content: %s}".formatted(configKey(), new TextNode(content)));
    }

    /** A service of this namespace, for the JSON of a request. */
    String service(String service) {
        return "{namespace: '%s', name: '%s'}".formatted(name, service);
    }

    /** The calls that have failed in this scenario, each with its consumer. */
    List<String> failedCalls() {
        return applications.stream()
                .flatMap(each -> each.failedCalls().stream().map(call -> call + ", called by " + each))
                .toList();
    }

    /** Waits for the calls that are under way, and counts failed calls from zero again. */
    void forgetFailedCalls() {
        awaitRounds(1);
        applications.forEach(Application::forgetFailedCalls);
    }

    /** Waits until each consumer has begun and finished a call of each service. */
    void awaitCalls() {
        awaitRounds(2);
    }

    /** Waits until each consumer has exactly these instances of a service. */
    void awaitList(String service, List<Application> expected) {
        List<String> addresses = expected.stream().map(Application::address).toList();
        for (Application each : consumers()) {
            Wait.untilAsserted(
                    "the list of " + service + " in " + each,
                    () -> assertThat(each.lists(service))
                            .last(InstanceOfAssertFactories.MAP)
                            .containsOnlyKeys(addresses));
        }
    }

    /** Waits until each consumer has exactly the running applications in its lists. */
    void awaitLists() {
        ApplicationProgram.SERVICES.forEach(service -> awaitList(service, providers(service)));
    }

    /** Waits until each consumer has this content. */
    void awaitConfig(String content) {
        for (Application each : consumers()) {
            Wait.untilAsserted(
                    "the configuration of " + each,
                    () -> assertThat(each.configs()).endsWith(content));
        }
    }

    /** The running server at which an application has registered. Empty while it has not registered again. */
    Optional<Integer> serverOf(Application application) {
        String request = "{service: %s}".formatted(service(application.service()));
        return servers.running().stream()
                .filter(server -> servers.api(server).list("Operator/ListClaims", request, "claims").stream()
                        .anyMatch(claim -> isLocal(claim, application)))
                .findFirst();
    }

    void awaitRegistered(Application application) {
        Wait.until(
                "the registration of " + application,
                () -> serverOf(application).isPresent());
    }

    /**
     * Waits until all applications have registered and subscribed at running servers. After a lost connection the Python
     * client needs up to 30 s.
     */
    void awaitConnected() {
        applications().forEach(this::awaitRegistered);
        for (String service : ApplicationProgram.SERVICES) {
            awaitOneForEach("Operator/ListSubscribers", "{service: %s}".formatted(service(service)), "subscribers");
        }
        awaitOneForEach("Config/ListListeners", "{key: %s}".formatted(configKey()), "listeners");
    }

    /** Creates the namespace and its configuration, and starts the standard applications. */
    void create() throws IOException {
        // The first change opens the Raft log. On a busy machine that takes longer than a change may wait.
        Wait.untilAsserted(
                "a Raft log that accepts changes",
                () -> api.call("Operator/SetNamespace", "{namespace: {id: '%s'}}".formatted(name)));
        publish(standardConfig());
        start(applications);
    }

    /** Returns to the standard applications and configuration, with complete lists and no record of earlier events. */
    void restore() throws InterruptedException, IOException {
        for (Application each : applications()) {
            if (each.isFrozen()) {
                each.resume();
            }
        }
        start(applications.stream()
                .limit(STANDARD.size())
                .filter(each -> !each.isRunning())
                .toList());
        awaitConnected();
        List<Application> added = applications.subList(STANDARD.size(), applications.size());
        if (!added.isEmpty()) {
            stop(added.stream().filter(Application::isRunning).toList());
            added.clear();
        }
        publish(standardConfig());
        awaitConfig(standardConfig());
        awaitLists();
        forgetFailedCalls();
        applications.forEach(Application::forgetReceived);
    }

    void close() throws InterruptedException, IOException {
        for (Application each : applications()) {
            each.kill();
        }
    }

    private String standardConfig() {
        return "environment=" + name;
    }

    private String configKey() {
        return "{namespace: '%s', dataId: '%s'}".formatted(name, ApplicationProgram.CONFIG);
    }

    private List<Application> consumers() {
        return applications().stream().filter(each -> !each.isFrozen()).toList();
    }

    private void awaitRounds(int more) {
        Map<Application, Long> before =
                consumers().stream().collect(Collectors.toMap(each -> each, Application::rounds));
        before.forEach((each, rounds) -> Wait.until("calls of " + each, () -> each.rounds() >= rounds + more));
    }

    private void awaitOneForEach(String method, String request, String field) {
        Wait.untilAsserted(
                field + " of " + request,
                () -> assertThat(api.list(method, request, field)).hasSameSizeAs(applications()));
    }

    private static boolean isLocal(JsonNode claim, Application application) {
        String address = claim.at("/instance/ip").asText()
                + ':'
                + claim.at("/instance/port").asInt();
        return address.equals(application.address())
                && claim.path("member").asText().isEmpty()
                && !claim.path("restored").asBoolean();
    }
}
