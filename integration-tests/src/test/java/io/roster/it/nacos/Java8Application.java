// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.nacos;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.NamingEvent;

/** Prints what a Nacos client receives. {@link Java8IT} compiles this file on its own, so it may use only Java 8. */
public final class Java8Application {

    private Java8Application() {}

    /** Takes the address of the server, and runs until it is killed. */
    public static void main(String[] arguments) throws NacosException, InterruptedException {
        System.out.println("Java " + System.getProperty("java.specification.version"));
        NamingService naming = NacosFactory.createNamingService(arguments[0]);
        ConfigService configs = NacosFactory.createConfigService(arguments[0]);

        naming.subscribe(
                "billing",
                event -> ((NamingEvent) event)
                        .getInstances()
                        .forEach(instance -> System.out.println("billing at " + instance.toInetAddr())));
        configs.addListener("orders.yaml", "DEFAULT_GROUP", new AbstractListener() {
            @Override
            public void receiveConfigInfo(String content) {
                System.out.println(content);
            }
        });
        naming.registerInstance("orders", "127.0.0.1", 1);
        System.out.println("registered");
        Thread.currentThread().join();
    }
}
