// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.NamingEvent;
import com.alibaba.nacos.api.naming.pojo.Instance;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An application with the Nacos client for Java. */
final class NacosApplicationProgram extends ApplicationProgram {

    private final NamingService naming;
    private final ConfigService configs;
    private final Instance own = new Instance();

    private NacosApplicationProgram(Arguments arguments) throws NacosException {
        super(arguments);
        System.setProperty("project.name", arguments.name());
        System.setProperty("com.alibaba.nacos.client.local.ip", arguments.ip());
        // The default of 3 s is too short for a busy machine.
        for (String timeout : List.of("timeout", "server.check.timeout", "health.timeout")) {
            System.setProperty("nacos.remote.client.grpc." + timeout, Integer.toString(TIMEOUT_MS));
        }
        Properties settings = new Properties();
        settings.setProperty("serverAddr", arguments.registry());
        settings.setProperty("namespace", arguments.namespace());
        settings.setProperty("username", arguments.namespace());
        settings.setProperty("password", arguments.password());
        settings.setProperty("namingRequestTimeout", Integer.toString(TIMEOUT_MS));
        naming = NacosFactory.createNamingService(settings);
        configs = NacosFactory.createConfigService(settings);
        own.setIp(arguments.ip());
        own.setPort(arguments.port());
        own.setWeight(WEIGHT);
        own.setMetadata(arguments.metadata());
    }

    public static void main(String[] words) {
        run(() -> new NacosApplicationProgram(Arguments.of(words)));
    }

    @Override
    void registerAndSubscribe() throws NacosException, InterruptedException {
        while (!naming.getServerStatus().equals("UP")) {
            Thread.sleep(CALL_INTERVAL_MS);
        }
        naming.registerInstance(arguments.service(), own);
        for (String service : SERVICES) {
            naming.subscribe(service, event -> printList(service, usable((NamingEvent) event)));
        }
        configs.addListener(CONFIG, "DEFAULT_GROUP", new AbstractListener() {
            @Override
            public void receiveConfigInfo(@Nullable String content) {
                printConfig(content == null ? "" : content);
            }
        });
    }

    @Override
    String select(String service) throws NacosException {
        return naming.selectOneHealthyInstance(service).toInetAddr();
    }

    @Override
    void deregister() throws NacosException {
        naming.deregisterInstance(arguments.service(), own);
    }

    @Override
    void closeClient() throws NacosException {
        naming.shutDown();
        configs.shutDown();
    }

    private static Stream<String> usable(NamingEvent event) {
        return event.getInstances().stream()
                .filter(each -> each.isHealthy() && each.isEnabled())
                .map(each -> each.toInetAddr() + '*' + each.getWeight());
    }
}
