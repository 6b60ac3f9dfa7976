// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.EventListener;
import com.alibaba.nacos.api.naming.listener.NamingEvent;
import com.alibaba.nacos.api.naming.pojo.Instance;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * A program that uses the Nacos client. It runs in a process of its own, once for each version of the client. It is
 * compiled against 3.x; calls that older versions lack are in separate classes.
 *
 * <p>Arguments: the server's address and the names of the scenarios. They run one after the other, each with new
 * clients. The program prints {@code PASSED} at the end.
 */
final class NacosScenario {

    /** A restored instance can stay until the startup grace period ends, which each client that returns late extends. */
    private static final long PATIENCE_MS = 150_000;

    private final String address;
    private final NamingService naming;

    private NacosScenario(String address) throws NacosException {
        this.address = address;
        this.naming = connect();
    }

    public static void main(String[] arguments) throws Exception {
        for (String name : List.of(arguments).subList(1, arguments.length)) {
            System.out.println("scenario: " + name);
            NacosScenario scenario = new NacosScenario(arguments[0]);
            scenario.play(name);
            scenario.naming.shutDown();
        }
        System.out.println("PASSED");
        System.exit(0);
    }

    private void play(String name) throws Exception {
        switch (name) {
            case "publishing" -> new NacosPublishScenarios(this).publishing();
            case "batches" -> new NacosPublishScenarios(this).batches();
            case "batch-parts" -> new NacosPublishScenarios(this).batchParts();
            case "reading" -> new NacosSubscribeScenarios(this).reading();
            case "subscribing" -> new NacosSubscribeScenarios(this).subscribing();
            case "selectors" -> new NacosSubscribeScenarios(this).selectors();
            case "fuzzy" -> NacosFuzzyWatchScenario.run(this);
            case "over-http" -> new NacosSubscribeScenarios(this).overHttp();
            case "heartbeats" -> new NacosSubscribeScenarios(this).heartbeats();
            case "many" -> new NacosSubscribeScenarios(this).many();
            case "granted" -> new NacosPublishScenarios(this).granted();
            case "wrong-password" -> new NacosPublishScenarios(this).wrongPassword();
            case "living" -> {
                naming.registerInstance("orders", System.getProperty("roster.ip"), 80);
                var unused = System.in.read();
            }
            case "restart" -> new NacosRestartScenario(this, true).run();
            case "restart-over-http" -> new NacosRestartScenario(this, false).run();
            case "fleet" -> new NacosFleetScenario(this).run();
            case "persistent" -> new NacosPersistentScenarios(this).persistent();
            case "configs" -> new NacosConfigScenarios(this).configs();
            case "configs-cas" -> new NacosConfigScenarios(this).compareAndSet();
            case "configs-fuzzy" -> NacosConfigWatchScenario.run(this);
            case "configs-many" -> new NacosConfigScenarios(this).manyListeners();
            case "configs-cipher" -> NacosEncryptionScenario.run(this);

            default -> throw new IllegalArgumentException(name);
        }
    }

    /** The address of the server, {@code host:port}. */
    String address() {
        return address;
    }

    /** Whether the server requires a password. */
    boolean hasPassword() {
        return System.getProperty("roster.user") != null;
    }

    NamingService naming() {
        return naming;
    }

    /** Creates another client. */
    NamingService connect() throws NacosException {
        return NacosFactory.createNamingService(properties(address));
    }

    /** Creates a client for configurations. */
    ConfigService configs() throws NacosException {
        return NacosFactory.createConfigService(properties(address));
    }

    /** The settings of a client: the addresses of its servers, and its user if there is one. */
    static Properties properties(String address) {
        Properties properties = new Properties();
        properties.setProperty("serverAddr", address);
        String user = System.getProperty("roster.user");
        if (user != null) {
            properties.setProperty("username", user);
            properties.setProperty("password", System.getProperty("roster.password"));
        }
        return properties;
    }

    static Instance full(String ip, int port) {
        Instance instance = new Instance();
        instance.setIp(ip);
        instance.setPort(port);
        instance.setWeight(2.5);
        instance.setClusterName("blue");
        instance.addMetadata("zone", "züri");
        return instance;
    }

    /** A listener that keeps the last list it received. */
    static final class LastList implements EventListener {

        volatile Set<String> ips = Set.of();
        volatile int events;

        /** The length of the shortest list since the test last set this field. */
        volatile int fewest = Integer.MAX_VALUE;

        @Override
        public synchronized void onEvent(com.alibaba.nacos.api.naming.listener.Event event) {
            Set<String> received = new TreeSet<>();
            ((NamingEvent) event).getInstances().forEach(instance -> received.add(instance.getIp()));
            ips = received;
            events++;
            if (received.size() < fewest) {
                System.out.println(Instant.now() + " received " + received);
            }
            fewest = Math.min(fewest, received.size());
        }

        void await(Set<String> expected) throws Exception {
            NacosScenario.await("received " + expected, () -> ips.equals(expected));
        }
    }

    static void check(String claim, boolean holds) {
        if (!holds) {
            throw new AssertionError(claim);
        }
        System.out.println("ok: " + claim);
    }

    static void await(String claim, Callable<Boolean> holds) throws Exception {
        long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MS);
        while (!holds.call()) {
            if (System.nanoTime() > until) {
                throw new AssertionError("not within " + PATIENCE_MS + " ms: " + claim);
            }
            TimeUnit.MILLISECONDS.sleep(10);
        }
        System.out.println("ok: " + claim);
    }
}
