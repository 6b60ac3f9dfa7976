// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.eureka;

import com.netflix.appinfo.ApplicationInfoManager;
import com.netflix.appinfo.InstanceInfo.InstanceStatus;
import com.netflix.discovery.DiscoveryClient;
import java.io.IOException;
import java.util.Map;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.cloud.commons.util.InetUtilsProperties;
import org.springframework.cloud.netflix.eureka.EurekaClientConfigBean;
import org.springframework.cloud.netflix.eureka.EurekaInstanceConfigBean;
import org.springframework.cloud.netflix.eureka.InstanceInfoFactory;

/**
 * A {@link FleetProgram} with Netflix's client 1.10 and Jersey 1. The clients have Hoxton's settings but no application
 * context, whose start would lengthen each event.
 */
public final class JerseyFleetProgram {

    private JerseyFleetProgram() {}

    public static void main(String[] arguments) throws IOException {
        LoggingSystem.get(ClassLoader.getSystemClassLoader()).setLogLevel(LoggingSystem.ROOT_LOGGER_NAME, LogLevel.OFF);
        InetUtils network = new InetUtils(new InetUtilsProperties());
        FleetProgram.run(properties -> start(properties, network));
    }

    private static FleetProgram.Application start(Map<String, Object> properties, InetUtils network) {
        var instance = new EurekaInstanceConfigBean(network);
        var settings = new EurekaClientConfigBean();
        bind(properties, instance, settings);
        // A shutdown waits up to 3 s for the next run of this task.
        settings.setInstanceInfoReplicationIntervalSeconds(1);

        var manager = new ApplicationInfoManager(instance, new InstanceInfoFactory().create(instance));
        var client = new DiscoveryClient(manager, settings);
        manager.setInstanceStatus(InstanceStatus.UP);
        return new FleetProgram.Application(client, client::shutdown);
    }

    /** The binders of Spring Boot 2.3 share converters that are not thread-safe. */
    private static synchronized void bind(
            Map<String, Object> properties, EurekaInstanceConfigBean instance, EurekaClientConfigBean settings) {
        Binder binder = new Binder(new MapConfigurationPropertySource(properties));
        binder.bind("eureka.client", Bindable.ofInstance(settings));
        binder.bind("eureka.instance", Bindable.ofInstance(instance));
        binder.bind("server.port", Integer.class).ifBound(instance::setNonSecurePort);
        instance.setAppname(FleetProgram.SERVICE);
        instance.setVirtualHostName(FleetProgram.SERVICE);
        instance.setSecureVirtualHostName(FleetProgram.SERVICE);
    }
}
