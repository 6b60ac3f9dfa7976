// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.pojo.Instance;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The {@link ClientHost} of the Nacos client for Java. It uses only the JDK, and runs with versions 1.x and 2.x. */
final class NacosClientsProgram {

    /** The system property with the servers' host, which may have a scheme. */
    static final String HOST = "roster.host";

    private final String id;
    private final List<String> ports;
    private final boolean isPinned;
    private final Properties settings = new Properties();
    private final Instance own = new Instance();
    private final NamingService naming;
    private final ConfigService configs;

    /** Guarded by this. */
    private boolean hasList;

    private volatile boolean isClosed;

    private NacosClientsProgram(String[] words, Map<String, String> login) throws Exception {
        id = words[1];
        ports = List.of(words[2].split(",", -1));
        isPinned = Boolean.parseBoolean(words[3]);
        String host = System.getProperty(HOST, "127.0.0.1") + ':';
        settings.setProperty("serverAddr", host + String.join(',' + host, ports));
        settings.putAll(login);
        naming = connect();
        configs = NacosFactory.createConfigService(settings);
        if (words.length > 4) {
            own.setIp(words[4]);
            own.setPort(Integer.parseInt(words[5]));
            own.setMetadata(words.length > 6 ? Map.of("roster.check", words[6]) : Map.of());
        }
        while (!registerAndSubscribe()) {
            Thread.sleep(Client.POLL_MS);
        }
        configs.addListener(Client.CONFIG, "DEFAULT_GROUP", new AbstractListener() {
            @Override
            public void receiveConfigInfo(@Nullable String content) {
                System.out.println("config " + id + ' ' + content);
            }
        });
    }

    public static void main(String[] arguments) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        Map<String, Future<NacosClientsProgram>> clients = new HashMap<>();
        Map<String, String> nextLogin = Map.of();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ", -1);
            if (words[0].equals("login")) {
                nextLogin = Map.of("username", words[1], "password", words[2]);
                continue;
            }
            Map<String, String> login = nextLogin;
            Future<NacosClientsProgram> client = clients.computeIfAbsent(
                    words[1], id -> threads.submit(() -> new NacosClientsProgram(words, login)));
            if (clients.size() == 1) {
                // Nacos loads its plugins for the first client, which fails if another one starts meanwhile.
                client.get();
            }
            threads.execute(() -> {
                try {
                    client.get().execute(words[0]);
                } catch (ExecutionException | IllegalAccessException | InterruptedException | NacosException failure) {
                    System.out.println("failed " + String.join(" ", words) + ": " + failure);
                }
            });
        }
        Runtime.getRuntime().halt(0);
    }

    private void execute(String command) throws NacosException, IllegalAccessException, InterruptedException {
        if (command.equals("deregister")) {
            // Version 1.4 registers again, with any server, if a heartbeat is under way during the deregistration.
            if (field(naming, "beatReactor.executorService") instanceof ExecutorService heartbeats) {
                heartbeats.shutdownNow();
                heartbeats.awaitTermination(1, TimeUnit.MINUTES);
            }
            naming.deregisterInstance(Provider.SERVICE, own);
            System.out.println("deregistered " + id);
        } else if (command.equals("call")) {
            while (!isClosed) {
                System.out.println("called " + id + ' ' + failureOfCall());
                Thread.sleep(Call.PAUSE_MS);
            }
        } else if (command.equals("close")) {
            isClosed = true;
            naming.shutDown();
            configs.shutDown();
        }
    }

    private String failureOfCall() {
        try {
            Instance chosen = naming.selectOneHealthyInstance(Provider.SERVICE);
            return Call.failureOf(chosen.getIp(), chosen.getPort()).orElse("");
        } catch (NacosException | IllegalStateException noInstance) {
            return noInstance.toString();
        }
    }

    /** The client chooses a random member, so it is created again until it has chosen the first one. */
    private NamingService connect() throws NacosException, IllegalAccessException {
        while (true) {
            NamingService created = NacosFactory.createNamingService(settings);
            if (!isPinned || isAtFirstMember(created)) {
                return created;
            }
            created.shutDown();
        }
    }

    /** Version 1.4 chooses a member for each request. */
    private boolean isAtFirstMember(NamingService client) throws IllegalAccessException {
        Object port = field(client, "clientProxy.grpcClientProxy.rpcClient.currentConnection.serverInfo.serverPort");
        return field(client, "clientProxy") == null || String.valueOf(port).equals(ports.get(0));
    }

    /** Follows a path of private fields. Returns null if this version lacks one of them. */
    private static @Nullable Object field(Object owner, String path) throws IllegalAccessException {
        String[] names = path.split("\\.", 2);
        Field field = Stream.<Class<?>>iterate(owner.getClass(), type -> type != Object.class, Class::getSuperclass)
                .flatMap(type -> Stream.of(type.getDeclaredFields()))
                .filter(each -> each.getName().equals(names[0]))
                .findFirst()
                .orElse(null);
        if (field == null) {
            return null;
        }
        field.setAccessible(true);
        Object value = field.get(owner);
        return value == null || names.length == 1 ? value : field(value, names[1]);
    }

    private boolean registerAndSubscribe() {
        try {
            if (own.getIp() != null) {
                naming.registerInstance(Provider.SERVICE, own);
            }
            naming.subscribe(Provider.SERVICE, event -> printList());
            printList();
            return true;
        } catch (NacosException noServer) {
            return false;
        }
    }

    /** Reads the client's own cache, because in version 1.4 all clients of a process get each other's events. */
    private synchronized void printList() {
        try {
            List<Instance> usable = naming.selectInstances(Provider.SERVICE, true);
            // Version 1.4 returns an empty list until it has reached a server.
            hasList |= !usable.isEmpty();
            if (hasList) {
                System.out.println("list " + id + ' '
                        + usable.stream()
                                .map(each -> each.getIp() + '*' + each.getWeight())
                                .collect(Collectors.joining(",")));
            }
        } catch (NacosException failure) {
            System.out.println("failed to select at " + id + ": " + failure);
        }
    }
}
