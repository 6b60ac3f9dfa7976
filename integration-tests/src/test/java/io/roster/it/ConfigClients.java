// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.awaitility.Awaitility.await;

import io.roster.client.Config;
import io.roster.client.Configs;
import io.roster.client.RosterClient;
import io.roster.client.RosterClientBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Clients of all kinds that work with configurations at the same time. All of them listen to one configuration that
 * holds the property {@code limit}. Closing this object ends them. Used by one thread.
 */
final class ConfigClients implements AutoCloseable {

    /** The configuration that all clients listen to. */
    static final String SHARED = "shop.properties";

    /** The commands of the npm and the Rust client. */
    static final Path PROGRAM = Path.of("src", "test", "js", "configs.mjs");

    private final String servers;
    private final List<String> options = new ArrayList<>();
    private final List<String> credentials = new ArrayList<>();
    private final Map<String, ConfigClient> clients = new LinkedHashMap<>();

    /** The content that each listener has received last. */
    private final Map<String, Supplier<String>> received = new LinkedHashMap<>();

    /** What ends each client. */
    private final List<Runnable> ends = new ArrayList<>();

    private ConfigClients(String servers) {
        TestTools.assumeNodePackage("nacos");
        TestTools.assumeJavaPrograms("maintainer-program", "spring-program", "dubbo-program");
        this.servers = servers;
        // Otherwise a Nacos client sends only five equal requests in a second.
        options.add("-DlimitTime=100000");
    }

    /**
     * Starts clients of all kinds but that for Rust, which can hang in a burst of changes. {@link OtherClientsIT} has it.
     *
     * @param ports the main ports of all servers
     */
    static ConfigClients of(List<Integer> ports) {
        ConfigClients all = new ConfigClients(
                ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",")));
        for (NacosVersion version : NacosVersion.representatives()) {
            all.addNacos(version, all.servers);
        }
        all.addNode("npm");
        all.addMaintainer(all.servers);
        all.addSdk(RosterClient.builder()
                .servers(ports.stream()
                        .map(port -> "127.0.0.1:" + (port + 1_000))
                        .toArray(String[]::new)));
        return all.complete(all.servers);
    }

    /** Starts all clients that support TLS, with a password. */
    static ConfigClients overTls(int port, Secured secured) {
        ConfigClients all = withPassword(port);
        all.options.addAll(secured.nacosTls());
        String address = "https://" + all.servers;
        for (NacosVersion version : NacosVersion.representatives()) {
            if (version.speaksTls()) {
                all.addNacos(version, address);
            }
        }
        all.addNode("npm", "tls");
        all.addMaintainer(address);
        all.addSdk(RosterClient.builder()
                .servers("127.0.0.1:" + (port + 1_000))
                .tls(secured.authority())
                .credentials("deployer", Secured.PASSWORD));
        return all.complete(address);
    }

    /** Adds the applications and waits for all listeners. After a failure, no program is left running. */
    private ConfigClients complete(String address) {
        try {
            addApplications(address);
            listen();
            return this;
        } catch (RuntimeException | AssertionError failure) {
            close();
            throw failure;
        }
    }

    private static ConfigClients withPassword(int port) {
        ConfigClients all = new ConfigClients("127.0.0.1:" + port);
        all.options.addAll(List.of("-Droster.user=deployer", "-Droster.password=" + Secured.PASSWORD));
        all.credentials.addAll(List.of("deployer", Secured.PASSWORD));
        return all;
    }

    private String[] arguments(String first, String... last) {
        List<String> all = new ArrayList<>(List.of(first));
        all.addAll(credentials);
        all.addAll(List.of(last));
        return all.toArray(new String[0]);
    }

    private ExternalProgram started(ExternalProgram program) {
        ends.add(program::close);
        return program;
    }

    private void addNacos(NacosVersion version, String address) {
        addProgram(
                "nacos-client " + version,
                ExternalProgram.java(
                        options, "test-classes", version.jars(), NacosConfigProgram.class.getName(), address));
    }

    private void addNode(String kind, String... more) {
        List<String> arguments = new ArrayList<>(List.of(kind));
        arguments.addAll(List.of(arguments(servers, more)));
        addProgram(kind, ExternalProgram.node(PROGRAM, arguments.toArray(new String[0])));
    }

    private void addProgram(String name, ExternalProgram program) {
        clients.put(name, new ConfigClient.Program(started(program)));
        received.put(name, () -> last(program, "received " + SHARED + '='));
    }

    /** The rest of the last line that begins with this text. */
    private static String last(ExternalProgram program, String beginning) {
        return program.output().stream()
                .filter(line -> line.startsWith(beginning))
                .reduce("", (earlier, later) -> later)
                .replace(beginning, "");
    }

    /** The maintainer client cannot listen. */
    private void addMaintainer(String address) {
        ExternalProgram program = ExternalProgram.java(
                options,
                "maintainer-program/classes",
                "maintainer-program/libs",
                "io.roster.it.maintainer.ConfigCommands",
                arguments(address));
        clients.put("maintainer", new ConfigClient.Program(started(program)));
    }

    private void addSdk(RosterClientBuilder builder) {
        RosterClient client = builder.timeout(Timeouts.EVENT).build();
        ends.add(client::close);
        Configs configs = client.configs();
        AtomicReference<String> last = new AtomicReference<>("");
        configs.subscribe(SHARED, config -> last.set(config.map(Config::content).orElse("")));
        clients.put("sdk", new ConfigClient.Sdk(configs));
        received.put("sdk", last::get);
    }

    /** Spring Cloud and Dubbo only listen. */
    private void addApplications(String address) {
        List<String> settings = new ArrayList<>(List.of(
                "--server.port=0",
                "--spring.cloud.nacos.discovery.register-enabled=false",
                "--spring.cloud.nacos.config.server-addr=" + address,
                "--spring.config.import=nacos:" + SHARED + "?refreshEnabled=true,optional:nacos:missing.yaml"));
        String dubboUser = "";
        if (!credentials.isEmpty()) {
            settings.add("--spring.cloud.nacos.username=" + credentials.get(0));
            settings.add("--spring.cloud.nacos.password=" + credentials.get(1));
            dubboUser = "&username=" + credentials.get(0) + "&password=" + credentials.get(1);
        }
        ExternalProgram spring =
                started(SpringCloudIT.application(options, address, "shop", settings.toArray(new String[0])));
        // Dubbo accepts neither several addresses nor a scheme here, but passes other parameters on to its Nacos
        // client.
        ExternalProgram dubbo = started(DubboIT.dubbo(
                "config",
                options,
                "nacos://" + servers.split(",", -1)[0] + "?serverAddr=" + address + dubboUser,
                "DEFAULT_GROUP"));
        received.put("spring", () -> "limit=" + spring.ask("property limit", "limit="));
        received.put("dubbo", () -> last(dubbo, "changed: "));
        await().atMost(Timeouts.PROCESS).until(() -> spring.hasPrinted("STARTED") && dubbo.hasPrinted("STARTED"));
        String unused = dubbo.ask(SHARED, SHARED + ": ");
    }

    /**
     * Returns when each listener has received a change. Before that, some clients take the next content for the one
     * they had.
     */
    private void listen() {
        for (Map.Entry<String, ConfigClient> each : clients.entrySet()) {
            if (each.getValue() instanceof ConfigClient.Program client && received.containsKey(each.getKey())) {
                String unused = client.program().ask("listen " + SHARED, "listening " + SHARED);
            }
        }
        awaitWritable();
        AtomicInteger number = new AtomicInteger();
        await().atMost(Timeouts.PROCESS)
                .pollInterval(Duration.ofSeconds(1))
                .until(
                        () -> {
                            publish("limit=first-" + number.incrementAndGet());
                            return others(content -> content.startsWith("limit=first-"));
                        },
                        Map::isEmpty);
    }

    /** The clients by their names. */
    Map<String, ConfigClient> clients() {
        return clients;
    }

    /** Publishes the shared configuration, once. */
    void publish(String content) {
        publisher().publish(SHARED, content);
    }

    /** Waits for the end of the outage that follows the start or the crash of a server. */
    void awaitWritable() {
        await("the publisher is connected, and the Raft log has a leader")
                .atMost(Timeouts.PROCESS)
                .ignoreException(IllegalStateException.class)
                .untilAsserted(() -> publisher().publish("probe", Long.toString(System.nanoTime())));
    }

    private ConfigClient publisher() {
        return clients.values().iterator().next();
    }

    /** Waits until this is the last content that each listener has received. */
    void awaitContent(String content) {
        await().atMost(Timeouts.PROCESS).until(() -> others(content::equals), Map::isEmpty);
    }

    /** The last contents of all listeners that have another one. */
    private Map<String, String> others(Predicate<String> expected) {
        Map<String, String> others = new LinkedHashMap<>();
        received.forEach((name, last) -> {
            String content = last.get();
            if (!expected.test(content)) {
                others.put(name, content);
            }
        });
        return others;
    }

    @Override
    public void close() {
        ends.forEach(Runnable::run);
    }
}
