// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.library;

import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingFactory;
import com.alibaba.nacos.api.naming.NamingService;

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

    @Override
    public int choose(String service) throws NacosException {
        return client.selectOneHealthyInstance(service).getPort();
    }
}
