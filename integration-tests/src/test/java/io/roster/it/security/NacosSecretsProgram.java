// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.exception.NacosException;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.List;
import java.util.Properties;

/**
 * Listens to the configurations {@code plain} and {@code secret} with a Nacos client, and prints what it gets. It reads
 * each configuration that a line of its input names. Arguments: the server, and the directory of its snapshots.
 */
final class NacosSecretsProgram {

    static final String USER = "nacos-orders";
    static final String PASSWORD = "first";

    private static final String GROUP = "DEFAULT_GROUP";
    private static final long TIMEOUT_MS = 10_000;

    private NacosSecretsProgram() {}

    public static void main(String[] arguments) throws Exception {
        System.setProperty("JM.SNAPSHOT.PATH", arguments[1]);
        Properties properties = new Properties();
        properties.setProperty("serverAddr", arguments[0]);
        properties.setProperty("username", USER);
        properties.setProperty("password", PASSWORD);
        ConfigService configs = NacosFactory.createConfigService(properties);
        for (String name : List.of("plain", "secret")) {
            configs.addListener(name, GROUP, new AbstractListener() {
                @Override
                public void receiveConfigInfo(String content) {
                    System.out.println(name + ": " + content);
                }
            });
        }

        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String name = input.readLine(); name != null; name = input.readLine()) {
            try {
                System.out.println("read " + configs.getConfig(name, GROUP, TIMEOUT_MS));
            } catch (NacosException failure) {
                System.out.println("read error " + failure.getErrCode() + ": " + failure.getErrMsg());
            }
        }
        System.exit(0);
    }
}
