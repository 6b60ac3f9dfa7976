// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.roster.proto.v1.DeregisterInstanceRequest;
import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.HeartbeatRequest;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.ListClaimsRequest;
import io.roster.proto.v1.ListOverridesRequest;
import io.roster.proto.v1.SetHealthRequest;
import io.roster.server.core.command.DrainCommand;
import io.roster.server.core.command.DurableCommand.SetOverride;
import io.roster.server.core.command.Requester;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.ServiceName;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.client.Program;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.outcome.Futures;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every operation finds a host in every spelling. The server connects to none of these addresses. */
@Tag("server")
class AddressSpellingsTest extends Sites {
    private static final List<List<String>> HOSTS = List.of(
            List.of("2001:db8::a7", "2001:db8:0:0:0:0:0:a7", "[2001:db8:0:0:0:0:0:a7]", "2001:0DB8::A7%if-9"),
            List.of("192.0.2.7", "::ffff:192.0.2.7", "[::FFFF:c000:207]"),
            List.of("db-1.example", "DB-1.Example"));

    private static final String OTHER = "192.0.2.200";

    /** Crash detection would ask a name server about the host names. */
    private static final Map<Setting, Object> NO_PROBES = Map.of(Setting.CHECK_LOST_CLIENTS, false);

    private Site site;

    /** A service with an instance in one spelling and a second instance, and the spelling that an operator types. */
    private record Case(Site site, String service, String registered, String typed, int port) {

        Case start() {
            register(OTHER, true);
            return register(registered, true);
        }

        Case register(String ip, boolean isEphemeral) {
            site.register(service, (isEphemeral ? Site.instance(port) : Site.persistent(port)).setIp(ip));
            return this;
        }

        InstanceKey key(String ip) {
            return InstanceKey.newBuilder().setIp(ip).setPort(port).build();
        }

        String address(String ip) {
            return (ip.contains(":") && !ip.startsWith("[") ? '[' + ip + ']' : ip) + ':' + port;
        }

        /** Runs a command, in which {@code $S} is the service, {@code $H} the typed host and {@code $A} its address. */
        String run(String command) {
            return site.roster(command.replace("$S", service)
                    .replace("$H", typed)
                    .replace("$A", address(typed))
                    .split(" "));
        }

        String nacos(String method, String path, String more) {
            return http(
                    site, method, path + "?serviceName=" + service + "&port=" + port + "&ip=" + encode(typed) + more);
        }

        void isListed() {
            assertThat(site.list(service)).extracting(Instance::getIp).containsExactlyInAnyOrder(registered, OTHER);
        }

        void isOut() {
            assertThat(site.list(service)).extracting(Instance::getIp).containsExactly(OTHER);
        }

        Instance listed() {
            return site.list(service).stream()
                    .filter(each -> each.getIp().equals(registered))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private enum Operation {
        DRAIN_OF_A_HOST {
            @Override
            void check(Case it) {
                it.start().run("drain --ip $H --force");
                it.isOut();
                it.run("undrain --ip " + it.registered);
                it.isListed();
            }
        },
        HELD_DRAIN {
            @Override
            void check(Case it) {
                it.run("drain --ip $H --hold");
                it.start().isOut();
                it.run("drain --ip " + it.registered + " --hold --force");
                assertThat(it.run("undrain").lines().filter(line -> line.contains("--ip")))
                        .hasSize(1);
                it.run("undrain --ip " + it.registered);
                it.isListed();
            }
        },
        DRAIN_OF_AN_INSTANCE {
            @Override
            void check(Case it) {
                it.start().run("drain $S $A");
                it.isOut();
                it.run("undrain $S $A");
                it.isListed();
            }
        },
        DRAIN_OF_AN_INSTANCE_IN_TWO_SPELLINGS {
            @Override
            void check(Case it) {
                it.start().register(it.typed, true).run("drain $S $A");
                it.isOut();
                it.run("undrain $S $A");
                assertThat(it.site.list(it.service)).extracting(Instance::getIp).contains(it.typed, it.registered);
            }
        },
        DRAIN_BEFORE_A_RESTART_IN_ANOTHER_SPELLING {
            @Override
            void check(Case it) {
                it.register(it.typed, true).run("drain $S $A");
                it.run("deregister $S $A");
                it.start().isOut();
                it.run("undrain $S " + it.address(it.registered));
                it.isListed();
            }
        },
        OVERRIDE {
            @Override
            void check(Case it) {
                assertThat(it.start().run("override $S $A --enabled false")).doesNotContain("found no instance");
                it.isOut();
                // Members of 0.4 compare strings.
                assertThat(it.site
                                .operator()
                                .listOverrides(ListOverridesRequest.newBuilder()
                                        .setService(Site.service(it.service))
                                        .build())
                                .getOverridesList())
                        .extracting(each -> each.getInstance().getIp())
                        .containsExactly(it.registered);
                it.run("override $S $A --remove");
                it.isListed();
            }
        },
        OVERRIDE_BEFORE_THE_REGISTRATION {
            @Override
            void check(Case it) {
                it.run("override $S $A --weight 3");
                assertThat(it.start().listed().getWeight()).isEqualTo(3);
                it.run("override $S " + it.address(it.registered) + " --enabled false");
                it.isOut();
                it.run("override $S " + it.address(it.registered) + " --remove");
                assertThat(it.listed().getWeight()).isEqualTo(1);
            }
        },
        SEARCH {
            @Override
            void check(Case it) {
                assertThat(it.start().run("search $H")).contains(it.address(it.registered));
                assertThat(it.run("search $A")).contains(it.address(it.registered));
            }
        },
        EXPLAIN_AND_WHY {
            @Override
            void check(Case it) {
                assertThat(it.start().run("explain $S $A")).contains("Consumers receive it");
                assertThat(it.run("why 127.0.0.1 $A")).contains(it.service).doesNotContain("rule gave it");
            }
        },
        PRINTED_ADDRESS {
            @Override
            void check(Case it) {
                assertThat(it.start().run("instances $S")).contains('\n' + it.address(it.registered) + ' ');
            }
        },
        DEREGISTER_COMMAND {
            @Override
            void check(Case it) {
                it.start().register(it.typed, true).run("deregister $S $A");
                it.isOut();
            }
        },
        DEREGISTRATION_BY_A_CLIENT {
            @Override
            void check(Case it) {
                if (!it.typed.equals(it.registered)) {
                    it.start().register(it.typed, true);
                    it.site
                            .registry()
                            .deregisterInstance(DeregisterInstanceRequest.newBuilder()
                                    .setService(Site.service(it.service))
                                    .setInstance(it.key(it.typed))
                                    .build());
                    it.isListed();
                }
            }
        },
        DEREGISTRATION_IN_ANOTHER_SPELLING {
            @Override
            void check(Case it) {
                it.register(OTHER, true);
                for (boolean isEphemeral : List.of(true, false)) {
                    it.register(it.registered, isEphemeral)
                            .site
                            .registry()
                            .deregisterInstance(DeregisterInstanceRequest.newBuilder()
                                    .setService(Site.service(it.service))
                                    .setInstance(it.key(it.typed))
                                    .setEphemeral(isEphemeral)
                                    .build());
                    it.isOut();
                }
            }
        },
        NACOS_DEREGISTRATION {
            @Override
            void check(Case it) {
                it.register(OTHER, true);
                for (boolean isEphemeral : List.of(true, false)) {
                    it.site.register(
                            it.service,
                            Site.instance(it.port)
                                    .setIp(it.registered)
                                    .setCluster("EAST")
                                    .setEphemeral(isEphemeral));
                    for (String path : List.of("v1/ns/instance", "v2/ns/instance")) {
                        assertThat(it.nacos("DELETE", path, "&ephemeral=" + isEphemeral))
                                .contains("ok");
                        it.isOut();
                    }
                }
            }
        },
        HEARTBEAT {
            @Override
            void check(Case it) {
                it.start()
                        .site
                        .registry()
                        .heartbeat(HeartbeatRequest.newBuilder()
                                .setService(Site.service(it.service))
                                .setInstance(it.key(it.typed))
                                .build());
                assertThat(it.nacos("PUT", "v1/ns/instance/beat", "")).contains("10200");
                String moved = "{\"ip\":\"" + it.typed + "\",\"port\":" + it.port + ",\"cluster\":\"EAST\"}";
                assertThat(it.nacos("PUT", "v1/ns/instance/beat", "&beat=" + encode(moved)))
                        .contains("10200");
                it.isListed();
                assertThat(it.listed().getCluster()).isEqualTo("EAST");
            }
        },
        SET_HEALTH {
            @Override
            void check(Case it) {
                it.register(it.registered, false)
                        .site
                        .operator()
                        .setHealth(SetHealthRequest.newBuilder()
                                .setService(Site.service(it.service))
                                .setInstance(it.key(it.typed))
                                .build());
                assertThat(it.listed().getHealthy()).isFalse();
            }
        },
        NACOS_API {
            @Override
            void check(Case it) {
                assertThat(it.start().nacos("GET", "v1/ns/instance", "")).contains('"' + it.registered + '"');
                assertThat(it.nacos("GET", "v2/ns/client/service/publisher/list", ""))
                        .contains('"' + it.registered + '"');
                it.nacos("PUT", "v1/ns/instance", "&weight=4");
                assertThat(it.listed().getWeight()).isEqualTo(4);
                String named = "[{\"ip\":\"" + it.typed + "\",\"port\":" + it.port + "}]";
                it.nacos("PUT", "v1/ns/instance/metadata/batch", "&metadata=k%3Dv&instances=" + encode(named));
                assertThat(it.listed().getMetadataMap()).containsEntry("k", "v");
            }
        },
        ADDRESS_RULE {
            @Override
            void check(Case it) {
                if (!it.typed.endsWith("xample")) {
                    it.site.rule(it.service, "roster.addresses", it.typed + "=192.0.2.99");
                    it.start();
                    assertThat(it.site.list(it.service))
                            .extracting(Instance::getIp)
                            .containsExactlyInAnyOrder("192.0.2.99", OTHER);
                    assertThat(it.nacos("PUT", "v1/ns/instance/beat", "")).contains("10200");
                    it.nacos("DELETE", "v1/ns/instance", "");
                    it.isOut();
                    it.start().run("override $S $A --enabled false");
                    it.isOut();
                }
            }
        };

        abstract void check(Case it);
    }

    @BeforeEach
    void start() throws IOException {
        site = site("one", NO_PROBES);
    }

    @ParameterizedTest
    @EnumSource
    void everySpellingFindsEveryOther(Operation operation) {
        List<String> failures = new ArrayList<>();
        int port = 1000;
        for (List<String> spellings : HOSTS) {
            for (String registered : spellings) {
                for (String typed : spellings) {
                    Case each = new Case(site, "s" + ++port, registered, typed, port);
                    Throwable failure = catchThrowable(() -> operation.check(each));
                    if (failure != null) {
                        failures.add(registered + " as " + typed + ": " + failure.getMessage());
                    }
                }
            }
        }
        assertThat(failures).isEmpty();
    }

    @Test
    void oneUndrainEndsWhatEarlierReleasesStoredInSeveralSpellings() throws IOException {
        for (String spelling : HOSTS.get(0)) {
            Drain held = new Drain(new Drain.Selector(Drain.By.IP, spelling), Drain.Scope.ALL, "", "", 0, true, false);
            site.parts()
                    .drains()
                    .execute(new DrainCommand(DrainCommand.Action.START, held, Map.of(), null), Requester.SERVER)
                    .join();
        }
        site.close();
        site = site("one", NO_PROBES);
        Case it = new Case(site, "orders", "2001:db8::0:a7", "2001:db8:0::a7", 80).start();
        it.isOut();

        it.run("undrain --ip $H");
        it.isListed();
    }

    @Test
    void aStreamDeregistersAPersistentInstanceInAnotherSpelling() {
        Case it = new Case(site, "orders", "2001:db8::1", "[2001:DB8:0::1]", 80);
        it.register(OTHER, false).register(it.registered, false);

        opened(new Program(site, "127.0.0.1", "shop")).deregistersPersistent("orders", it.key(it.typed));
        it.isOut();
    }

    @Test
    void aNacosClientDeregistersAPersistentInstanceInAnotherSpelling() throws Exception {
        Case it = new Case(site, "orders", "2001:db8::1", "[2001:DB8:0::1]", 80);
        it.register(OTHER, false).register(it.registered, false);
        Peer.Grpc connection = opened(Peer.at("127.0.0.1").grpc(site.server().grpcPort()));

        new NacosPeer(connection.channel(), "127.0.0.1")
                .ask(
                        "PersistentInstanceRequest",
                        "{'type':'deregisterInstance','serviceName':'orders','instance':{'ip':'" + it.typed
                                + "','port':80}}");
        it.isOut();
    }

    @Test
    void aDeregistrationWithoutItsOwnSpellingRemovesAllOthers() {
        Case it = new Case(site, "orders", "2001:db8::1", "[2001:DB8:0::1]", 80);
        it.start().register("2001:db8:0:0:0:0:0:1", true);

        assertThat(it.nacos("DELETE", "v1/ns/instance", "")).endsWith("ok");
        it.isOut();
    }

    @Test
    void theCommandDeregistersBothKindsInTwoSpellings() {
        Case it = new Case(site, "orders", "[2001:db8::1]", "2001:db8::1", 80);

        it.start().register(it.typed, false).run("deregister $S $A");
        it.isOut();
    }

    @Test
    void anOverridePrintsTheValuesThatAreInEffect() {
        Case it = new Case(site, "orders", "2001:db8::1", "2001:DB8:0:0:0:0:0:1", 80).start();
        storeWeight(it.registered, 3);
        storeWeight(it.typed, 7);
        storeWeight("2001:db8:0:0:0:0:0:1", 9);

        for (String host : List.of(it.registered, it.typed, "2001:db8::0:1")) {
            assertThat(it.run("override $S " + it.address(host) + " --enabled true"))
                    .contains("\"weight\":3.0");
        }
        assertThat(it.listed().getWeight()).isEqualTo(3);
        assertThat(it.register(it.typed, true).run("override $S $A --enabled true"))
                .contains("\"weight\":7.0");
    }

    /** As release 0.4 did, which compared strings. */
    private void storeWeight(String ip, double weight) {
        SetOverride command = new SetOverride(
                new ServiceName("public", "DEFAULT_GROUP", "orders"),
                new io.roster.server.core.model.InstanceKey(ip, 80, "DEFAULT"),
                new InstanceOverride(null, weight, null),
                SetOverride.Condition.LASTING);
        Futures.<InstanceOverride>applied(ack -> site.parts().commands().write(command, ack))
                .join();
    }

    @Test
    void aHealthCheckReachesAnAddressInBrackets() throws IOException {
        int closed = Ports.free();
        site.register(
                "orders",
                Site.instance(closed)
                        .setIp("[::ffff:127.0.0.1]")
                        .putMetadata("roster.check", "tcp;fall=1;interval=1s"));

        Site.eventually(() -> assertThat(site.operator()
                        .listClaims(ListClaimsRequest.newBuilder()
                                .setService(Site.service("orders"))
                                .build())
                        .getClaims(0)
                        .getCheckFails())
                .isTrue());
    }

    @ParameterizedTest
    @ValueSource(strings = {"::ffff:127.0.0.31", "[::FFFF:7f00:1f]"})
    void clientsAndListenersAreFoundInEverySpelling(String typed) {
        site.register("orders", 80);
        site.publish("a.txt", "stable");
        Program shop = opened(new Program(site, "127.0.0.31", "shop"))
                .subscribes("orders")
                .watches("a.txt", "none");

        assertThat(site.roster("why", typed, "127.0.0.9:80", "-o", "json")).contains("VERDICT_LISTED");
        assertThat(http(site, "GET", "v1/cs/listener?ip=" + encode(typed))).contains("a.txt");
        site.configs()
                .publish(Site.publication("a.txt", "gray")
                        .setGray("beta")
                        .setRule(GrayRule.newBuilder().setAddresses(typed))
                        .build());
        shop.awaitContent("gray");
    }

    private static String http(Site site, String method, String call) {
        return Peer.at("127.0.0.1").http(site.port(), method + " /nacos/" + call);
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
