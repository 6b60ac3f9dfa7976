// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.library;

import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingFactory;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.NamingEvent;
import com.alibaba.nacos.api.naming.pojo.ServiceInfo;
import com.alibaba.nacos.client.naming.core.Balancer;
import com.alibaba.nacos.client.naming.selector.NamingSelectorFactory;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/** Nacos's Java client with its default settings. Thread: any. */
record NacosLibrary(NamingService client) implements Library {

    static Library connect(String server) throws NacosException {
        return new NacosLibrary(NamingFactory.createNamingService(server));
    }

    @Override
    public void register(String service, String ip, int port) throws NacosException {
        client.registerInstance(service, ip, port);
    }

    @Override
    public void subscribe(String service, Runnable onList) throws NacosException {
        client.subscribe(service, event -> onList.run());
    }

    /** A selector applies only to listeners, so the application keeps their list, and uses the library's balancer. */
    @Override
    public Choice subscribe(String service, Map<String, String> metadata, Runnable onList) throws NacosException {
        AtomicReference<ServiceInfo> selected = new AtomicReference<>();
        client.subscribe(service, NamingSelectorFactory.newMetadataSelector(metadata), event -> {
            ServiceInfo list = new ServiceInfo();
            list.setHosts(((NamingEvent) event).getInstances());
            selected.set(list);
            onList.run();
        });
        return () -> Balancer.RandomByWeight.selectHost(selected.get()).getPort();
    }

    @Override
    public int choose(String service) throws NacosException {
        return client.selectOneHealthyInstance(service).getPort();
    }
}
