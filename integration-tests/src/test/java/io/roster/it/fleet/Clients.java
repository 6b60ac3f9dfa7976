// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import io.grpc.xds.EndpointWatch;
import io.grpc.xds.client.XdsInitializationException;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.nacos.NacosVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;

/** Starts clients of all kinds. Used by one thread. */
final class Clients {

    private final Map<ClientKind, ClientHost> hosts = new EnumMap<>(ClientKind.class);
    private final Members members;

    Clients(Members members) {
        this.members = members;
    }

    Client start(ClientKind kind, Client.Task task) throws XdsInitializationException {
        return switch (kind) {
            case SDK -> new SdkClient(task, true);
            case SDK_WITHOUT_SUBSCRIPTION -> new SdkClient(task, false);
            case NACOS_1 -> host(kind, () -> nacos(NacosVersion.V1_4_8)).start(task);
            case NACOS_2 -> host(kind, () -> nacos(NacosVersion.V2_5_1)).start(task);
            case EUREKA ->
                host(kind, () -> eureka("eureka-program", "FleetProgram")).start(task);
            case EUREKA_JERSEY ->
                host(kind, () -> eureka("eureka-hoxton-program", "JerseyFleetProgram"))
                        .start(task);
            case DNS -> new Polling(() -> resolve(task));
            case XDS -> new EndpointWatch(task.ports(), Provider.SERVICE, ips -> show(task, ips))::close;
        };
    }

    private ClientHost host(ClientKind kind, Supplier<ExternalProgram> program) {
        return hosts.computeIfAbsent(kind, first -> new ClientHost(program.get()));
    }

    private static ExternalProgram nacos(NacosVersion version) {
        return nacosWith(version.jars());
    }

    /** @param jars a directory, relative to the build directory */
    static ExternalProgram nacosWith(String jars, String... jvmOptions) {
        List<String> options = new ArrayList<>(List.of(jvmOptions));
        options.add("-Dcom.alibaba.nacos.client.naming.local.ip=127.0.0.1");
        options.add("-Dcom.alibaba.nacos.client.local.ip=127.0.0.1");
        return ExternalProgram.java(options, "test-classes", jars, NacosClientsProgram.class.getName());
    }

    private static ExternalProgram eureka(String program, String mainClass) {
        return ExternalProgram.java(
                List.of("-Xmx512m"), program + "/classes", program + "/libs", "io.roster.it.eureka." + mainClass);
    }

    /** The JDK's resolver. It asks the next member after a timeout or SERVFAIL, and has no cache. */
    @SuppressWarnings("BanJNDI") // It only reads address records from the members.
    private void resolve(Client.Task task) {
        Properties settings = new Properties();
        settings.setProperty(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        settings.setProperty("com.sun.jndi.dns.timeout.retries", "2");
        settings.setProperty(
                Context.PROVIDER_URL,
                task.ports().stream()
                        .map(port -> "dns://127.0.0.1:" + members.dnsPort(port))
                        .collect(Collectors.joining(" ")));
        boolean wasServed = members.isAnyRunning();
        try {
            InitialDirContext resolver = new InitialDirContext(settings);
            try {
                Attribute found = resolver.getAttributes(Provider.SERVICE + ".svc.roster", new String[] {"A"})
                        .get("A");
                show(task, found == null ? List.of() : Collections.list(found.getAll()));
            } finally {
                resolver.close();
            }
        } catch (NameNotFoundException unknown) {
            show(task, List.of());
        } catch (NamingException failure) {
            if (wasServed && members.isAnyRunning()) {
                task.view().onError(failure.toString());
            }
        }
    }

    private static void show(Client.Task task, List<?> ips) {
        task.view().onList(ips.stream().collect(Collectors.toMap(Object::toString, ip -> Oracle.NO_WEIGHT)));
    }

    /** Ends the processes, and saves their output. */
    void close(Path folder) throws IOException {
        hosts.values().forEach(ClientHost::close);
        for (Map.Entry<ClientKind, ClientHost> host : hosts.entrySet()) {
            Files.write(folder.resolve(host.getKey() + ".log"), host.getValue().output());
        }
    }
}
