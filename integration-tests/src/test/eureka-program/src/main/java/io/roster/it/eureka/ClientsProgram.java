// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.eureka;

import com.netflix.appinfo.InstanceInfo;
import com.netflix.appinfo.InstanceInfo.PortType;
import com.netflix.discovery.EurekaClient;
import com.netflix.discovery.shared.Application;
import com.netflix.discovery.shared.Applications;
import com.netflix.discovery.shared.resolver.DefaultEndpoint;
import com.netflix.discovery.shared.transport.EurekaHttpClient;
import com.netflix.discovery.shared.transport.EurekaHttpResponse;
import com.netflix.discovery.shared.transport.TransportClientFactory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.netflix.eureka.EurekaClientConfigBean;
import org.springframework.cloud.netflix.eureka.serviceregistry.EurekaRegistration;
import org.springframework.cloud.netflix.eureka.serviceregistry.EurekaServiceRegistry;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Runs several Spring applications with Eureka's client in one process, which saves their start. EurekaProgram.java
 * describes its argument and its commands.
 */
public final class ClientsProgram {

    private static final Map<String, String> PROPERTIES = Map.of(
            "url", "eureka.client.service-url.defaultZone",
            "ip", "eureka.instance.ip-address",
            "host", "eureka.instance.hostname",
            "port", "server.port",
            "secure", "eureka.instance.secure-port",
            "vip", "eureka.instance.virtual-host-name",
            "beat", "eureka.instance.lease-renewal-interval-in-seconds",
            "lease", "eureka.instance.lease-expiration-duration-in-seconds");

    private final String url;
    private final Map<String, ConfigurableApplicationContext> providers = new HashMap<>();
    private final DiscoveryClient discovery;
    private final EurekaClient cache;
    private final EurekaHttpClient requests;
    private Applications lastList;

    @EnableAutoConfiguration
    static class Plain {}

    private ClientsProgram(String url) {
        this.url = url;
        ConfigurableApplicationContext consumer = run(Map.of("eureka.client.register-with-eureka", "false"));
        discovery = consumer.getBean(DiscoveryClient.class);
        cache = consumer.getBean(EurekaRegistration.class).getEurekaClient();
        // Hoxton has no bean for the transport.
        var transport = (TransportClientFactory)
                new DirectFieldAccessor(cache).getPropertyValue("eurekaTransport.transportClientFactory");
        requests = transport.newClient(new DefaultEndpoint(url));
    }

    public static void main(String[] arguments) throws IOException {
        ClientsProgram program = new ClientsProgram(arguments[0]);
        System.out.println("STARTED");
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            try {
                System.out.println("done " + line + '=' + program.execute(line.split(" ")));
            } catch (RuntimeException failure) {
                System.out.println("failed " + line + ": " + failure);
            }
        }
    }

    private String execute(String[] words) {
        switch (words[0]) {
            case "start" -> start(words[1], words[2], List.of(words).subList(3, words.length));
            case "stop" -> providers.remove(words[1]).close();
            case "discard" -> discard(providers.remove(words[1]));
            case "silence" -> silence(providers.remove(words[1]));
            case "override" -> setStatus(providers.get(words[1]), words[2]);
            case "restore" -> setStatus(providers.get(words[1]), "CANCEL_OVERRIDE");
            default -> {
                return read(words);
            }
        }
        return "";
    }

    private String read(String[] words) {
        return switch (words[0]) {
            case "cached" -> statuses(cached(words[1]));
            case "fields" ->
                cached(words[1])
                        .filter(each -> each.getId().equals(words[2]))
                        .map(ClientsProgram::fields)
                        .collect(Collectors.joining());
            case "calls" ->
                discovery.getInstances(words[1]).stream()
                        .map(each -> each.getUri().toString())
                        .sorted()
                        .collect(Collectors.joining(","));
            case "indexed" -> indexed(words[1]);
            case "reloaded" -> Boolean.toString(hasReloaded());
            case "application" -> found(requests.getApplication(words[1]), ClientsProgram::instances);
            case "instance" -> found(requests.getInstance(words[1], words[2]), Stream::of);
            case "id" -> found(requests.getInstance(words[1]), Stream::of);
            case "vip" -> found(requests.getVip(words[1]), ClientsProgram::allInstances);
            case "svip" -> found(requests.getSecureVip(words[1]), ClientsProgram::allInstances);
            default -> throw new IllegalArgumentException("unknown command");
        };
    }

    private void start(String id, String name, List<String> options) {
        Map<String, String> properties = new HashMap<>(Map.of(
                "eureka.instance.instance-id", id,
                "spring.application.name", name,
                "eureka.client.fetch-registry", "false"));
        for (String option : options) {
            String[] pair = option.split("=", 2);
            properties.put(PROPERTIES.getOrDefault(pair[0], "eureka.instance.metadata-map[" + pair[0] + ']'), pair[1]);
        }
        properties.put(
                "eureka.instance.secure-port-enabled",
                String.valueOf(properties.containsKey(PROPERTIES.get("secure"))));
        providers.put(id, run(properties));
    }

    private ConfigurableApplicationContext run(Map<String, String> own) {
        Map<String, Object> properties = new HashMap<>(Map.of(
                PROPERTIES.get("url"),
                url,
                PROPERTIES.get("ip"),
                "127.0.0.1",
                PROPERTIES.get("host"),
                "localhost",
                PROPERTIES.get("lease"),
                "3600",
                "eureka.client.registry-fetch-interval-seconds",
                "1",
                "eureka.client.cache-refresh-executor-exponential-back-off-bound",
                "2",
                "eureka.client.heartbeat-executor-exponential-back-off-bound",
                "2",
                "spring.main.lazy-initialization",
                "true",
                "spring.main.banner-mode",
                "off",
                "logging.level.root",
                "warn"));
        properties.put("spring.cloud.bootstrap.enabled", "false");
        properties.putAll(own);
        return new SpringApplicationBuilder(Plain.class)
                .web(WebApplicationType.NONE)
                .properties(properties)
                .run();
    }

    /** The client's shutdown waits 3 s for one of its threads. */
    private static void discard(ConfigurableApplicationContext provider) {
        new Thread(provider.getBean(EurekaRegistration.class).getEurekaClient()::shutdown).start();
    }

    private static void silence(ConfigurableApplicationContext provider) {
        provider.getBean(EurekaClientConfigBean.class).setShouldUnregisterOnShutdown(false);
        provider.getBean(EurekaRegistration.class).getEurekaClient().shutdown();
    }

    /** As the actuator's endpoint serviceregistry does. */
    private static void setStatus(ConfigurableApplicationContext provider, String status) {
        provider.getBean(EurekaServiceRegistry.class).setStatus(provider.getBean(EurekaRegistration.class), status);
    }

    private String indexed(String name) {
        Stream<InstanceInfo> byVipAddress =
                Stream.of(false, true).flatMap(isSecure -> cache.getInstancesByVipAddress(name, isSecure).stream());
        return Stream.concat(cached(name), byVipAddress)
                .map(InstanceInfo::getIPAddr)
                .distinct()
                .sorted()
                .collect(Collectors.joining(","));
    }

    /** A whole list replaces the object, and a delta changes it. */
    private boolean hasReloaded() {
        Applications before = lastList;
        lastList = cache.getApplications();
        return lastList != before;
    }

    private Stream<InstanceInfo> cached(String name) {
        return Stream.ofNullable(cache.getApplication(name)).flatMap(ClientsProgram::instances);
    }

    private static Stream<InstanceInfo> instances(Application application) {
        return application.getInstancesAsIsFromEureka().stream();
    }

    private static Stream<InstanceInfo> allInstances(Applications list) {
        return list.getRegisteredApplications().stream().flatMap(ClientsProgram::instances);
    }

    private static <T> String found(EurekaHttpResponse<T> response, Function<T, Stream<InstanceInfo>> instances) {
        return response.getStatusCode() == 200
                ? statuses(instances.apply(response.getEntity()))
                : Integer.toString(response.getStatusCode());
    }

    private static String statuses(Stream<InstanceInfo> instances) {
        return instances
                .map(each -> each.getId() + '=' + each.getStatus())
                .sorted()
                .collect(Collectors.joining(","));
    }

    private static String fields(InstanceInfo instance) {
        Stream<String> fields = Stream.of(
                "app=" + instance.getAppName(),
                "host=" + instance.getHostName(),
                "ip=" + instance.getIPAddr(),
                "port=" + instance.getPort() + '/' + instance.isPortEnabled(PortType.UNSECURE),
                "secure=" + instance.getSecurePort() + '/' + instance.isPortEnabled(PortType.SECURE),
                "vip=" + instance.getVIPAddress(),
                "svip=" + instance.getSecureVipAddress(),
                "override=" + instance.getOverriddenStatus(),
                "beat=" + instance.getLeaseInfo().getRenewalIntervalInSecs(),
                "lease=" + instance.getLeaseInfo().getDurationInSecs(),
                "hasLeaseTimes=" + (instance.getLeaseInfo().getRegistrationTimestamp() > 0),
                "dataCenter=" + instance.getDataCenterInfo().getName(),
                "home=" + instance.getHomePageUrl(),
                "statusPage=" + instance.getStatusPageUrl(),
                "health=" + instance.getHealthCheckUrl());
        Stream<String> metadata = instance.getMetadata().entrySet().stream().map(each -> "metadata." + each);
        return Stream.concat(fields, metadata).collect(Collectors.joining(" "));
    }
}
