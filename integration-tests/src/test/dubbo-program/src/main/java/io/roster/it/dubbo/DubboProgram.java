// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.dubbo;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import org.apache.dubbo.common.URL;
import org.apache.dubbo.common.config.configcenter.DynamicConfiguration;
import org.apache.dubbo.common.config.configcenter.DynamicConfigurationFactory;
import org.apache.dubbo.config.ApplicationConfig;
import org.apache.dubbo.config.ProtocolConfig;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.RegistryConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;
import org.apache.dubbo.rpc.RpcException;
import org.apache.dubbo.rpc.model.ApplicationModel;

/**
 * A provider of {@link Greeter}, or a consumer that calls it with each line of its input and prints the result.
 *
 * <p>Arguments: {@code provider} or {@code consumer}, the registry, and the provider's port. With {@code config}, it
 * reads from the configuration centre at this address; the third argument is the group.
 */
public final class DubboProgram {

    private DubboProgram() {}

    public static void main(String[] arguments) throws IOException {
        // Without this, Dubbo 3.3.5 on JDK 25 fails on a missing JSON library while it looks for the installed one.
        System.setProperty("dubbo.json-framework.prefer", "fastjson2");
        if (arguments[0].equals("config")) {
            readRules(arguments[1], arguments[2]);
            return;
        }
        DubboBootstrap program = DubboBootstrap.getInstance()
                .application(application(arguments[0]))
                .registry(new RegistryConfig(arguments[1]));
        if (arguments[0].equals("provider")) {
            ServiceConfig<Greeter> service = new ServiceConfig<>();
            service.setInterface(Greeter.class);
            service.setRef(name -> "Hello " + name + ", from " + ProcessHandle.current().pid());
            program.protocol(new ProtocolConfig("dubbo", Integer.parseInt(arguments[2])))
                    .service(service)
                    .start();
            System.out.println("STARTED");
            program.await();
        } else {
            ReferenceConfig<Greeter> reference = new ReferenceConfig<>();
            reference.setInterface(Greeter.class);
            reference.setCheck(false);
            program.reference(reference).start();
            System.out.println("STARTED");
            call(reference.get());
        }
    }

    private static void readRules(String address, String group) throws IOException {
        DynamicConfiguration centre = ApplicationModel.defaultModel()
                .getExtensionLoader(DynamicConfigurationFactory.class)
                .getExtension("nacos")
                .getDynamicConfiguration(URL.valueOf(address));
        System.out.println("STARTED");
        BufferedReader names = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String name = names.readLine(); name != null; name = names.readLine()) {
            centre.addListener(name, group, event -> System.out.println("changed: " + event.getContent()));
            System.out.println(name + ": " + centre.getConfig(name, group, 60_000));
        }
    }

    private static ApplicationConfig application(String name) {
        ApplicationConfig application = new ApplicationConfig(name);
        application.setQosEnable(false);
        return application;
    }

    private static void call(Greeter greeter) throws IOException {
        BufferedReader names = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String name = names.readLine(); name != null; name = names.readLine()) {
            try {
                System.out.println(greeter.greet(name));
            } catch (RpcException failure) {
                System.out.println("FAILED " + failure.getMessage());
            }
        }
    }
}
