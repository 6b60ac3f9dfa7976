// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingService;
import com.sun.net.httpserver.HttpServer;
import io.roster.client.RosterClient;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Properties;

/**
 * A provider with a real client and a real port. It never deregisters. Its class path has either the SDK or Nacos.
 *
 * <pre>
 * arguments: sdk|nacos SERVICE SERVER CA USER PASSWORD
 * register IP     prints "registered IP"
 * </pre>
 */
final class PodProgram {

    /** All pods use the same port, as they often do in Kubernetes. */
    static final int PORT = 8080;

    private PodProgram() {}

    private interface Registrar {
        void register(String service, String ip) throws Exception;
    }

    public static void main(String[] arguments) throws Exception {
        String service = arguments[1];
        byte[] response = ("public/" + service).getBytes(StandardCharsets.UTF_8);
        HttpServer http = HttpServer.create(new InetSocketAddress(PORT), 0);
        http.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, response.length);
                exchange.getResponseBody().write(response);
            }
        });
        http.start();
        Registrar registrar = arguments[0].equals("sdk") ? new Sdk(arguments) : new Nacos(arguments);
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String ip = line.substring(line.indexOf(' ') + 1);
            try {
                registrar.register(service, ip);
                System.out.println("registered " + ip);
            } catch (Exception failure) {
                System.out.println("failed " + line + ": " + failure);
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private static final class Sdk implements Registrar {
        private final RosterClient client;

        Sdk(String[] arguments) {
            client = RosterClient.builder()
                    .servers(arguments[2])
                    .tls(Path.of(arguments[3]))
                    .credentials(arguments[4], arguments[5])
                    .build();
        }

        @Override
        public void register(String service, String ip) {
            client.registerInstance(service, ip, PORT);
        }
    }

    private static final class Nacos implements Registrar {
        private final NamingService naming;

        Nacos(String[] arguments) throws NacosException {
            Properties settings = new Properties();
            settings.setProperty("serverAddr", "https://" + arguments[2]);
            settings.setProperty("username", arguments[4]);
            settings.setProperty("password", arguments[5]);
            naming = NacosFactory.createNamingService(settings);
        }

        @Override
        public void register(String service, String ip) throws NacosException {
            naming.registerInstance(service, ip, PORT);
        }
    }
}
