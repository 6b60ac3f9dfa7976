// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.NamingEvent;
import com.alibaba.nacos.api.naming.pojo.Instance;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs Nacos clients of version 1.4 or 2.x in the namespace of its argument. It uses only the JDK. Each command prints
 * "done" and its result. SERVERS has the settings that name the servers, as a query string.
 *
 * <pre>
 * provide ID SERVERS IP PORT LANE   registers an instance, or registers it again
 * consume ID SERVERS                prints "list ID SERVER IP*WEIGHT*LANE*HEALTHY,..." and "config ID CONTENT"
 * locate ID                         returns the server of the discovery connection, or "unknown"
 * close ID
 * </pre>
 */
final class MigratingClientsProgram {

    private final String namespace;
    private final String id;
    private final String servers;
    private final NamingService naming;
    private @Nullable ConfigService configs;
    private @Nullable Instance registered;

    private MigratingClientsProgram(String namespace, String id, String servers) throws NacosException {
        this.namespace = namespace;
        this.id = id;
        this.servers = servers;
        naming = NacosFactory.createNamingService(settings("naming"));
    }

    public static void main(String[] arguments) throws IOException {
        Map<String, MigratingClientsProgram> clients = new HashMap<>();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ", -1);
            try {
                if (!clients.containsKey(words[1])) {
                    clients.put(words[1], new MigratingClientsProgram(arguments[0], words[1], words[2]));
                }
                System.out.println("done " + clients.get(words[1]).execute(words));
                if (words[0].equals("close")) {
                    clients.remove(words[1]);
                }
            } catch (NacosException failure) {
                System.out.println("failed " + line + ": " + failure);
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private Properties settings(String module) {
        Properties settings = new Properties();
        Stream.of(servers.split("&", -1))
                .map(each -> each.split("=", 2))
                .forEach(each -> settings.setProperty(each[0], each[1]));
        settings.setProperty("namespace", namespace);
        settings.setProperty("endpointQueryParams", "client=" + id + module);
        settings.setProperty("endpointRefreshIntervalSeconds", "4");
        return settings;
    }

    private String execute(String[] words) throws NacosException {
        switch (words[0]) {
            case "provide" -> provide(words[3], Integer.parseInt(words[4]), words[5]);
            case "consume" -> consume();
            case "close" -> close();
            default -> {
                return server();
            }
        }
        return "";
    }

    private void provide(String ip, int port, String lane) throws NacosException {
        Instance own = new Instance();
        own.setIp(ip);
        own.setPort(port);
        own.addMetadata("lane", lane);
        naming.registerInstance(Provider.SERVICE, own);
        registered = own;
    }

    private void close() throws NacosException {
        if (registered != null) {
            naming.deregisterInstance(Provider.SERVICE, registered);
        }
        naming.shutDown();
        if (configs != null) {
            configs.shutDown();
        }
    }

    private void consume() throws NacosException {
        naming.subscribe(
                Provider.SERVICE,
                event -> System.out.println("list " + id + ' ' + server() + ' '
                        + ((NamingEvent) event)
                                .getInstances().stream()
                                        .filter(Instance::isEnabled)
                                        .map(each -> each.getIp()
                                                + '*'
                                                + each.getWeight()
                                                + '*'
                                                + each.getMetadata().get("lane")
                                                + '*'
                                                + each.isHealthy())
                                        .collect(Collectors.joining(","))));
        configs = NacosFactory.createConfigService(settings("config"));
        configs.addListener(Client.CONFIG, "DEFAULT_GROUP", new AbstractListener() {
            @Override
            public void receiveConfigInfo(@Nullable String content) {
                System.out.println("config " + id + ' ' + content);
            }
        });
    }

    private String server() {
        try {
            Object value = naming;
            for (String name : List.of("clientProxy", "grpcClientProxy", "rpcClient")) {
                Field field = value.getClass().getDeclaredField(name);
                field.setAccessible(true);
                value = field.get(value);
            }
            Object server = value.getClass().getMethod("getCurrentServer").invoke(value);
            return server == null
                    ? "unknown"
                    : (String) server.getClass().getMethod("getAddress").invoke(server);
        } catch (ReflectiveOperationException version1) {
            return "unknown";
        }
    }
}
