// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.DependenciesGrpc;
import io.roster.proto.v1.DependencyNode;
import io.roster.proto.v1.GetDependenciesRequest;
import io.roster.proto.v1.GetDependenciesResponse;
import io.roster.proto.v1.Hello;
import io.roster.server.fixture.Loopback;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.client.Program;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The dependency graph. All clients connect from one address, as behind a proxy. */
class DependenciesTest extends Sites {

    private static final String PROXY = "127.2.0.1";

    private final List<Runnable> polls = new ArrayList<>();

    @Test
    void aSubscriberBelongsToWhatItsConnectionHasRegistered() throws Exception {
        Site site = site("server");
        sdk(site, "order-app")
                .registers("orders", 1, "a")
                .subscribes("orders")
                .subscribes("stock")
                .subscribes("typo");
        sdk(site, "").registers("stock", 2, "a").subscribes("orders");
        sdk(site, "report").subscribes("orders").subscribes("shop");
        NacosPeer shop = new NacosPeer(opened(Peer.at(PROXY).grpc(site.port())).channel(), "127.1.0.1");
        shop.ask(
                "InstanceRequest",
                "{'type':'registerInstance','serviceName':'shop','groupName':'DEFAULT_GROUP',"
                        + "'instance':{'ip':'127.1.0.1','port':80}}");
        shop.subscribe("orders");

        awaitEdges(site, "orders", "from shop", "from stock", "consumer report", "to typo", "to stock");
        awaitEdges(site, "shop", "consumer report", "to orders");
        GetDependenciesResponse orders = graph(site, "orders");
        assertThat(orders.getDependenciesList())
                .extracting(DependencyNode::getMissing)
                .containsExactly(true, false);
        assertThat(orders.getDrainTargets().getAppsList()).containsExactly("order-app");

        shop.shutDown();
        awaitEdges(site, "orders", "from stock", "consumer report", "to typo", "to stock");
    }

    @Test
    void dubboDependsNeitherOnItsOwnInterfacesNorOnThoseThatNeverHadAnInstance() throws Exception {
        Site site = site("server");
        sdk(site, "stock")
                .registers("providers:A::", 1, "a")
                .registers("providers:B::", 1, "a")
                .subscribes("providers:A::")
                .subscribes("providers:B::");
        sdk(site, "shop")
                .registers("shop", 2, "a")
                .subscribes("shop")
                .subscribes("providers:Never::")
                .subscribes("providers:A::");

        awaitEdges(site, "providers:A::", "from shop");
        awaitEdges(site, "providers:B::");
        awaitEdges(site, "shop", "to providers:A::");
        assertThat(site.roster("callers", "providers:A::")).contains("shop").doesNotContain("stock");
        assertThat(site.roster("drain", "--app", "stock", "--force", "--json"))
                .contains("\"callers\":[\"shop\"]")
                .doesNotContain("stock");
        assertThat(site.roster("callers", "shop")).contains("shop");
    }

    @Test
    void anAddressCountsOnlyIfItPointsToOneApplication() throws Exception {
        Site site = site("server");
        register(site, "single", "127.1.0.1", 1, "");
        register(site, "test/single", "127.1.0.1", 2, "");
        register(site, "first", "127.1.0.2", 1, "");
        register(site, "second", "127.1.0.2", 2, "");
        register(site, "named", "127.1.0.2", 3, "&app=billing");
        register(site, "beside-proxy", PROXY, 1, "");
        subscribe(site, "orders", "127.1.0.1", "&app=unknown");
        subscribe(site, "orders", "127.1.0.1", "&app=report");
        subscribe(site, "orders", "127.1.0.2", "");
        subscribe(site, "orders", "127.1.0.2", "&app=billing");
        subscribe(site, "orders", "", "");

        awaitEdges(
                site,
                "orders",
                "from named?",
                "from single?",
                "consumer report",
                "consumer 127.1.0.2",
                "consumer " + PROXY);
        awaitEdges(site, "single", "to orders?");
        awaitEdges(site, "named", "to orders?");
        awaitEdges(site, "test/single");
        awaitEdges(site, "first", "ambiguous");
        awaitEdges(site, "beside-proxy", "ambiguous");
    }

    @Test
    void aSubscriberOfAnInheritedListDependsOnTheServiceThatHasTheInstances() throws Exception {
        Site site = site("server");
        site.inherit("test", "public");
        sdk(site, "").registers("orders", 1, "a").subscribes("stock");
        sdk(site, "").registers("test/shop", 2, "a").subscribes("test/orders");

        awaitEdges(site, "orders", "from test/shop", "to stock");
        awaitEdges(site, "test/orders", "from test/shop", "to stock");
        assertThat(graph(site, "test/shop").getDependencies(0).getInheritedFrom())
                .isEqualTo("public");
        assertThat(graph(site, "test/orders").getDrainTargets().getNamespace()).isEqualTo("public");

        site.register("test/orders", 3);
        awaitEdges(site, "orders", "to stock");
        awaitEdges(site, "test/orders", "from test/shop");
    }

    @Test
    void usersGetOnlyWhatTheyMayRead() throws Exception {
        ApiToken admin = ApiToken.random();
        ApiToken reader = ApiToken.random();
        ApiToken team = ApiToken.random();
        Path users = new UsersText()
                .token(admin, "admin", "operate *")
                .token(reader, "reader", "read public shop")
                .token(team, "team", "operate public shop")
                .in(folder.resolve("users.json"));
        Site site = site("server", Map.of(Setting.USERS, users)).as(admin);
        site.inherit("test", "public");
        String login = "&accessToken=" + admin.secret();
        register(site, "shop", "127.1.0.1", 1, login);
        register(site, "shop-web", "127.1.0.2", 1, login);
        register(site, "payroll", "127.1.0.3", 1, login);
        subscribe(site, "payroll", "127.1.0.1", login);
        subscribe(site, "shop", "127.1.0.2", login);
        subscribe(site, "shop", "127.1.0.3", login);
        subscribe(site, "shop", "127.1.0.4", login + "&app=report");
        subscribe(site, "test/shop", "127.1.0.5", login + "&app=trial");

        awaitEdges(site, "shop", "from payroll?", "from shop-web?", "consumer report", "consumer trial", "to payroll?");
        assertThat(edges(graph(site.as(team), "shop"))).containsExactly("from shop-web?", "consumer report");
        assertThat(edges(graph(site.as(reader), "shop"))).containsExactly("from shop-web?");
        assertThat(graph(site, "shop").hasDrainTargets()).isFalse();
        assertThatThrownBy(() -> graph(site, "payroll")).hasMessageStartingWith("PERMISSION_DENIED");
        assertThatThrownBy(() -> graph(site, "")).hasMessageStartingWith("INVALID_ARGUMENT");
    }

    @Test
    @Tag("server")
    @Tag("gate")
    void aCutListKeepsTheUnhealthyServices() throws Exception {
        Site site = site("server");
        for (int client = 0; client < 5; client++) {
            Program program = sdk(site, "").subscribes("orders");
            for (int i = 0; i < 500; i++) {
                program.registers("service-" + client + '-' + i, 1, "a");
            }
        }
        assertThat(graph(site, "orders").getTruncated()).isFalse();
        sdk(site, "").registers("worst", Site.instance(1).setHealthy(false)).subscribes("orders");

        GetDependenciesResponse orders = graph(site, "orders");
        assertThat(edges(orders)).hasSize(2_500).startsWith("from worst");
        assertThat(orders.getTruncated()).isTrue();
    }

    @Test
    @Tag("server")
    @Tag("gate")
    void eachMemberHasTheWholeGraphOrNamesTheSilentOnes() throws Exception {
        List<Integer> ports = List.of(Ports.free(), Ports.free());
        List<Site> members = cluster(ports, Map.of());
        sdk(members.get(1), "").registers("orders", 1, "a").subscribes("stock");
        register(members.get(0), "shop", "127.1.0.1", 1, "");
        members.get(1).awaitPorts("shop", 1);
        subscribe(members.get(1), "orders", "127.1.0.1", "");
        for (Site each : members) {
            sdk(each, "report").subscribes("orders");
        }

        for (Site each : members) {
            awaitEdges(each, "orders", "from shop?", "consumer report", "to stock");
            awaitEdges(each, "shop", "to orders?");
            assertThat(graph(each, "orders").getSilentMembersList()).isEmpty();
        }
        members.get(1).close();
        assertThat(graph(members.get(0), "orders").getSilentMembersList()).containsExactly("127.0.0.1:" + ports.get(1));
    }

    private Program sdk(Site site, String app) {
        return opened(new Program(site, PROXY, Hello.newBuilder().setApp(app)));
    }

    /** Registers as a Nacos 1.x client does. */
    private static void register(Site site, String service, String ip, int port, String more) {
        String longLease = "&metadata=preserved.heart.beat.timeout%3D3600000,preserved.ip.delete.timeout%3D3600000";
        assertThat(nacos(site, "POST /nacos/v1/ns/instance?ip=" + ip + "&port=" + port + longLease + more, service))
                .endsWith("ok");
    }

    /** Subscribes as a Nacos 1.x client does. {@link #awaitEdges} sends the polls. */
    private void subscribe(Site site, String service, String ip, String more) throws IOException {
        int port = opened(new DatagramSocket(new InetSocketAddress(Loopback.address(PROXY), 0)))
                .getLocalPort();
        polls.add(() -> assertThat(nacos(
                        site, "GET /nacos/v1/ns/instance/list?clientIP=" + ip + "&udpPort=" + port + more, service))
                .contains("hosts"));
    }

    private static String nacos(Site site, String request, String service) {
        var name = Site.service(service);
        return Peer.at(PROXY)
                .http(site.port(), request + "&namespaceId=" + name.getNamespace() + "&serviceName=" + name.getName());
    }

    private static GetDependenciesResponse graph(Site site, String service) {
        return DependenciesGrpc.newBlockingStub(site.registry().getChannel())
                .getDependencies(GetDependenciesRequest.newBuilder()
                        .setService(Site.service(service))
                        .build());
    }

    private void awaitEdges(Site site, String service, String... expected) {
        Site.eventually(() -> {
            polls.forEach(Runnable::run);
            assertThat(edges(graph(site, service))).containsExactly(expected);
        });
    }

    private static List<String> edges(GetDependenciesResponse graph) {
        List<String> edges = new ArrayList<>();
        graph.getSubscribersList().forEach(each -> edges.add("from " + text(each)));
        graph.getConsumersList().forEach(each -> edges.add("consumer " + each.getApp() + each.getHost()));
        graph.getDependenciesList().forEach(each -> edges.add("to " + text(each)));
        if (graph.getAmbiguous()) {
            edges.add("ambiguous");
        }
        return edges;
    }

    /** A question mark stands for a match by address. */
    private static String text(DependencyNode node) {
        return (node.getService().getNamespace() + '/').replace("public/", "")
                + node.getService().getName()
                + (node.getByAddress() ? "?" : "");
    }
}
