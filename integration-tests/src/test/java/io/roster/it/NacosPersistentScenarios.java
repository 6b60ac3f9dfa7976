// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.pojo.Instance;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What a client does with persistent instances in a {@link NacosScenario}. */
final class NacosPersistentScenarios {

    private static final String SERVICE = "database";

    private final NacosScenario scenario;
    private final NamingService naming;

    NacosPersistentScenarios(NacosScenario scenario) {
        this.scenario = scenario;
        this.naming = scenario.naming();
    }

    static Instance instance(String ip) {
        Instance instance = new Instance();
        instance.setIp(ip);
        instance.setPort(3306);
        instance.setEphemeral(false);
        instance.setMetadata(Map.of("role", "primary"));
        return instance;
    }

    private List<Instance> list() throws Exception {
        return naming.getAllInstances(SERVICE, false);
    }

    void persistent() throws Exception {
        NacosScenario.LastList received = new NacosScenario.LastList();
        naming.subscribe(SERVICE, received);
        NamingService provider = scenario.connect();
        provider.registerInstance(SERVICE, instance("10.0.0.1"));
        provider.registerInstance(SERVICE, instance("10.0.0.2"));
        received.await(Set.of("10.0.0.1", "10.0.0.2"));
        provider.shutDown();
        NacosScenario.check("both outlive their client", list().size() == 2);
        Instance first = list().get(0);
        NacosScenario.check("persistent", !first.isEphemeral() && first.isHealthy());
        NacosScenario.check("metadata", "primary".equals(first.getMetadata().get("role")));
        if (!scenario.hasPassword()) {
            overHttp(received);
        }
        // No program listens there, and the server looks.
        naming.registerInstance(SERVICE, instance("127.0.0.1"));
        NacosScenario.await(
                "unhealthy",
                () -> list().stream().anyMatch(each -> each.getIp().equals("127.0.0.1") && !each.isHealthy()));
        naming.deregisterInstance(SERVICE, instance("127.0.0.1"));
        received.await(Set.of("10.0.0.1", "10.0.0.2"));
        naming.deregisterInstance(SERVICE, instance("10.0.0.1"));
        received.await(Set.of("10.0.0.2"));
        naming.deregisterInstance(SERVICE, instance("10.0.0.2"));
        NacosScenario.await("none left", () -> list().isEmpty());
    }

    /** Programs that use HTTP and this client see each other's instances. */
    private void overHttp(NacosScenario.LastList received) throws Exception {
        String instance = "?serviceName=" + SERVICE + "&ip=10.0.0.3&port=3306&ephemeral=false";
        http("POST", instance);
        received.await(Set.of("10.0.0.1", "10.0.0.2", "10.0.0.3"));
        NacosScenario.check(
                "listed over HTTP", http("GET", "/list?serviceName=" + SERVICE).contains("10.0.0.1"));
        http("DELETE", instance);
        received.await(Set.of("10.0.0.1", "10.0.0.2"));
    }

    private String http(String method, String path) throws Exception {
        URI uri = URI.create("http://" + scenario.address() + "/nacos/v1/ns/instance" + path);
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(uri)
                                .method(method, HttpRequest.BodyPublishers.noBody())
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
