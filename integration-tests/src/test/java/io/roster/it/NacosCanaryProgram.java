// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingService;
import java.io.IOException;
import java.util.List;
import java.util.Properties;

/** A {@link CanaryProgram} with the Nacos client for Java. */
final class NacosCanaryProgram extends CanaryProgram {

    private static final String GROUP = "DEFAULT_GROUP";

    private final NamingService naming;
    private final ConfigService configs;

    private NacosCanaryProgram(String[] arguments) throws IOException, NacosException, InterruptedException {
        super(arguments);
        System.setProperty("project.name", application);
        System.setProperty("com.alibaba.nacos.client.local.ip", ip);
        // The argument names the gRPC port, which may be that of a proxy.
        System.setProperty("nacos.server.grpc.port.offset", "0");
        // The default of 3 s is too short for a busy machine.
        for (String timeout : List.of("timeout", "server.check.timeout", "health.timeout")) {
            System.setProperty("nacos.remote.client.grpc." + timeout, Integer.toString(TIMEOUT_MS));
        }
        Properties settings = new Properties();
        settings.setProperty("serverAddr", arguments[0]);
        settings.setProperty("namingRequestTimeout", Integer.toString(TIMEOUT_MS));
        naming = NacosFactory.createNamingService(settings);
        configs = NacosFactory.createConfigService(settings);
        while (!naming.getServerStatus().equals("UP")
                || !configs.getServerStatus().equals("UP")) {
            Thread.sleep(100);
        }
    }

    public static void main(String[] arguments) {
        run(() -> new NacosCanaryProgram(arguments));
    }

    @Override
    String read() throws NacosException {
        return configs.getConfig(application, GROUP, TIMEOUT_MS);
    }

    @Override
    void listen() throws NacosException {
        configs.addListener(application, GROUP, new AbstractListener() {
            @Override
            public void receiveConfigInfo(String content) {
                onReload(content);
            }
        });
    }

    @Override
    void register() throws NacosException {
        naming.registerInstance(application, ip, port());
    }

    @Override
    void deregister() throws NacosException {
        naming.deregisterInstance(application, ip, port());
    }

    @Override
    void closeClient() throws NacosException, InterruptedException {
        naming.shutDown();
        configs.shutDown();
        // Daemon threads send the goodbye after shutDown() has returned. They end when the connections are closed.
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().contains("-worker-ELG-")) {
                thread.join(TIMEOUT_MS);
            }
        }
    }
}
