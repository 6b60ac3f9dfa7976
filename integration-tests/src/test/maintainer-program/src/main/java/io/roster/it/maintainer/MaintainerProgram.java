// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.maintainer;

import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.pojo.Instance;
import com.alibaba.nacos.api.naming.pojo.Service;
import com.alibaba.nacos.api.naming.pojo.healthcheck.AbstractHealthChecker;
import com.alibaba.nacos.api.naming.pojo.healthcheck.impl.Tcp;
import com.alibaba.nacos.api.naming.pojo.maintainer.ClusterInfo;
import com.alibaba.nacos.api.naming.pojo.maintainer.ServiceDetailInfo;
import com.alibaba.nacos.maintainer.client.naming.NamingMaintainerFactory;
import com.alibaba.nacos.maintainer.client.naming.NamingMaintainerService;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;

/**
 * Creates a namespace, a service and persistent instances, changes them and removes everything. It prints {@code PASSED} at
 * the end. Argument: the address of the server.
 */
public final class MaintainerProgram {

    private static final String NAMESPACE = "dev";

    private final NamingMaintainerService server;
    private final Service service = new Service();

    private MaintainerProgram(NamingMaintainerService server) {
        this.server = server;
        service.setNamespaceId(NAMESPACE);
        service.setGroupName("DEFAULT_GROUP");
        service.setName("database");
        service.setEphemeral(false);
        service.setProtectThreshold(0.5f);
        service.setMetadata(Map.of("team", "storage"));
    }

    public static void main(String[] arguments) throws NacosException {
        Properties properties = new Properties();
        properties.setProperty("serverAddr", arguments[0]);
        MaintainerProgram program =
                new MaintainerProgram(NamingMaintainerFactory.createNamingMaintainerService(properties));
        program.checkServer();
        program.checkNamespace();
        program.checkService();
        program.checkInstances();
        program.checkRemoval();
        System.out.println("PASSED");
        System.exit(0);
    }

    private static void check(String what, Object actual, Object expected) {
        if (!expected.equals(actual)) {
            throw new AssertionError(what + ": " + actual + " (expected: " + expected + ")");
        }
    }

    @FunctionalInterface
    private interface Request {
        void send() throws NacosException;
    }

    private static void checkRefused(Request request, String reason) {
        try {
            request.send();
        } catch (NacosException refusal) {
            check("the refusal contains the reason: " + refusal, refusal.getErrMsg().contains(reason), true);
            return;
        }
        throw new AssertionError("the server accepted a request (expected: " + reason + ")");
    }

    private static Instance instance(String ip) {
        Instance instance = new Instance();
        instance.setIp(ip);
        instance.setPort(3306);
        instance.setClusterName("DEFAULT");
        instance.setEphemeral(false);
        return instance;
    }

    private void checkServer() throws NacosException {
        check("liveness", server.liveness(), true);
        check("readiness", server.readiness(), true);
        check("mode", server.getServerState().get("startup_mode"), "standalone");
    }

    private void checkNamespace() throws NacosException {
        check("created", server.createNamespace(NAMESPACE, "Development", "for tests"), true);
        check("exists", server.checkNamespaceIdExist(NAMESPACE), true);
        check("updated", server.updateNamespace(NAMESPACE, "Dev", "for developers"), true);
        check("name", server.getNamespace(NAMESPACE).getNamespaceShowName(), "Dev");
        check("namespaces", server.getNamespaceList().size(), 2);
    }

    private void checkService() throws NacosException {
        server.createService(service);
        checkRefused(() -> server.createService(service), "already exists");
        service.setProtectThreshold(0.25f);
        server.updateService(service);

        ClusterInfo cluster = new ClusterInfo();
        cluster.setClusterName("DEFAULT");
        cluster.setHealthChecker(new Tcp());
        cluster.setHealthyCheckPort(3307);
        cluster.setUseInstancePortForCheck(false);
        cluster.setMetadata(Map.of("rack", "1"));
        server.updateCluster(service, cluster);

        ServiceDetailInfo detail = server.getServiceDetail(service);
        check("threshold", detail.getProtectThreshold(), 0.25f);
        check("metadata", detail.getMetadata(), Map.of("team", "storage"));
        check("check port", detail.getClusterMap().get("DEFAULT").getHealthyCheckPort(), 3307);
    }

    private void checkInstances() throws NacosException {
        server.registerInstance(service, instance("10.0.0.1"));
        server.registerInstance(service, instance("10.0.0.2"));
        check("instances", server.listInstances(service, "DEFAULT", false).size(), 2);
        check(
                "in the list of services",
                server.listServices(NAMESPACE, "", "", false, 1, 10)
                        .getPageItems()
                        .get(0)
                        .getIpCount(),
                2);

        Instance disabled = instance("10.0.0.1");
        disabled.setEnabled(false);
        server.partialUpdateInstance(service, disabled);
        check(
                "changed metadata",
                server.batchUpdateInstanceMetadata(service, List.of(disabled), Map.of("role", "replica"))
                        .getUpdated(),
                List.of("10.0.0.1:3306:unknown:DEFAULT:persist"));
        Instance detail = server.getInstanceDetail(service, instance("10.0.0.1"));
        check("enabled", detail.isEnabled(), false);
        check("ephemeral", detail.isEphemeral(), false);
        check("metadata", detail.getMetadata(), Map.of("role", "replica"));

        Instance unhealthy = instance("10.0.0.2");
        unhealthy.setHealthy(false);
        server.updateInstanceHealthStatus(service, unhealthy);
        check("healthy", server.getInstanceDetail(service, unhealthy).isHealthy(), false);
        checkRules();
    }

    /** The server connects to this machine, where no program listens at the check port of the cluster. */
    private void checkRules() throws NacosException {
        Instance checked = instance("127.0.0.1");
        server.registerInstance(service, checked);
        while (server.getInstanceDetail(service, checked).isHealthy()) {
            pause();
        }
        checkRefused(() -> server.updateInstanceHealthStatus(service, checked), "health check is still working");
        ClusterInfo cluster = new ClusterInfo();
        cluster.setClusterName("DEFAULT");
        cluster.setHealthChecker(new AbstractHealthChecker.None());
        cluster.setUseInstancePortForCheck(true);
        server.updateCluster(service, cluster);
        server.updateInstanceHealthStatus(service, checked);
        check("healthy again", server.getInstanceDetail(service, checked).isHealthy(), true);
        server.deregisterInstance(service, checked);
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(100);
        } catch (InterruptedException interruption) {
            throw new IllegalStateException(interruption);
        }
    }

    private void checkRemoval() throws NacosException {
        checkRefused(() -> server.removeService(service), "not empty");
        checkRefused(() -> server.deleteNamespace(NAMESPACE), "database");
        server.deregisterInstance(service, instance("10.0.0.1"));
        server.deregisterInstance(service, instance("10.0.0.2"));
        server.removeService(service);
        check("removed", server.deleteNamespace(NAMESPACE), true);
        check("namespaces", server.getNamespaceList().size(), 1);
    }
}
