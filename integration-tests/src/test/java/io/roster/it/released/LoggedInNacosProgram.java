// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.NamingEvent;
import com.alibaba.nacos.api.naming.pojo.Instance;
import java.util.List;
import java.util.Properties;

/** The same application as {@link LoggedInProgram} with a Nacos client. It prints what it gets. Argument: the server. */
final class LoggedInNacosProgram {

    /** After this time without a heartbeat, its instance is unhealthy. */
    static final long TIMEOUT_MS = 10_000;

    private LoggedInNacosProgram() {}

    public static void main(String[] arguments) throws Exception {
        Properties properties = new Properties();
        properties.setProperty("serverAddr", arguments[0]);
        properties.setProperty("username", "orders");
        properties.setProperty("password", "first");

        NamingService naming = NacosFactory.createNamingService(properties);
        Instance instance = new Instance();
        instance.setIp("127.0.0.1");
        instance.setPort(1);
        instance.addMetadata("preserved.heart.beat.interval", "1000");
        instance.addMetadata("preserved.heart.beat.timeout", String.valueOf(TIMEOUT_MS));
        naming.registerInstance("orders", instance);
        naming.subscribe(
                "payments",
                event -> System.out.println(
                        "payments: " + ((NamingEvent) event).getInstances().size()));

        ConfigService configs = NacosFactory.createConfigService(properties);
        for (String name : List.of("plain", "secret")) {
            configs.addListener(name, "DEFAULT_GROUP", new AbstractListener() {
                @Override
                public void receiveConfigInfo(String content) {
                    System.out.println(name + ": " + content);
                }
            });
        }
        var unused = System.in.read();
        System.exit(0);
    }
}
