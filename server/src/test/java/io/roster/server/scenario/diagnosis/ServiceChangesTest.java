// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.GetConfigDeliveryRequest;
import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.ListReachedServicesRequest;
import io.roster.proto.v1.ListenerName;
import io.roster.proto.v1.OverviewGrpc;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.JudgingListener;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Services and configurations are joined by the instances of listeners. */
@Tag("commands")
class ServiceChangesTest extends Sites {

    @Test
    void aServiceShowsOnlyItsOwnConfigurationsAndChanges() throws IOException {
        Site site = site("site");
        site.publish("db", "good");
        site.publish("orders", "of billing, despite its name");
        start(site, "orders", 11, "db");
        start(site, "orders", 12, "db");
        start(site, "billing", 13, "orders");
        site.roster("drain", "--ip=127.0.0.11", "--force", "-n", "public", "-g", "DEFAULT_GROUP");
        site.roster("drain", "--ip=127.0.0.13", "--force");
        site.roster("override", "orders", "127.0.0.12:80", "--weight=2");
        rollOut(site, "orders", "good");
        site.roster("rollout", "pause", "orders");
        site.configs()
                .publish(Site.publication("db", "bad")
                        .setGray("beta")
                        .setRule(at(12))
                        .build());

        Site.eventually(() -> assertThat(changes(site, "orders"))
                .containsPattern("db +127.0.0.12:80 +orders +4 +gray beta +rejected: pool is too large")
                .containsPattern("db +127.0.0.11:80 +orders +1 +stable +applied")
                .contains(
                        "db: published, revision 1",
                        "2 added",
                        "Drain: ip 127.0.0.11",
                        "127.0.0.11:80: out of traffic",
                        "Set override")
                .doesNotContain("127.0.0.13", "1 added", "rollout", "revision 2", "warning"));
        assertThat(changes(site, "billing"))
                .contains("Pause rollout", "rollout started", "Drain: ip 127.0.0.13")
                .doesNotContain("Set override");
        assertThatThrownBy(() -> changes(site, "ordres")).hasMessageContaining("Did you mean orders?");
        assertThatThrownBy(() -> site.roster("changes")).hasMessageContaining("Give either");
    }

    @Test
    void mergedChangesOfInstancesSayWhenTheyBegan() throws IOException {
        Site site = site("site");
        start(site, "orders", 11, "db");
        Site.eventually(
                () -> assertThat(changes(site, "orders")).contains("1 added").doesNotContain("since"));

        // Lists get the system's time, which a test cannot shift.
        long laterMs = System.currentTimeMillis() + 1_100;
        Site.eventually(() -> assertThat(System.currentTimeMillis()).isGreaterThan(laterMs));
        start(site, "orders", 12, "db");

        Site.eventually(() -> assertThat(changes(site, "orders")).contains("2 added, since "));
    }

    @Test
    void onlyAnAutomaticRollbackIsMarked() throws IOException {
        Site site = site("site");
        site.publish("db", "good");
        start(site, "orders", 11, "db");
        rollOut(site, "db", "bad");
        Site.eventually(() -> assertThat(changes(site, "orders")).contains("ROLLED BACK"));

        rollOut(site, "db", "better");
        site.roster("rollout", "abort", "db");
        assertThat(changes(site, "orders")).containsOnlyOnce("ROLLED BACK").containsOnlyOnce("rollout ended");
    }

    @Test
    void aChangeThatStoppedAllInstancesStaysInTheTimeline() throws IOException {
        Site site = site("site");
        site.register("orders", 80);
        site.publish("db", "crash");
        site.publish("other/unrelated", "good");
        site.deregister("orders", 80, true);

        Site.eventually(() -> assertThat(changes(site, "orders"))
                .contains("db: published", "1 removed", "all those of its namespace")
                .doesNotContain("unrelated"));
    }

    @Test
    void aPublishReachesHeirsButNoOverridesOrGrayVersions() throws IOException {
        Site site = site("site");
        site.inherit("test", "public");
        site.inherit("own", "public");
        site.publish("db", "good");
        site.publish("own/db", "good");
        site.configs()
                .publish(Site.publication("db", "gray")
                        .setGray("beta")
                        .setRule(at(12))
                        .build());
        start(site, "orders", 11, "db");
        start(site, "orders", 12, "db");
        start(site, "test/mail", 13, "test/db");
        start(site, "own/pay", 14, "own/db");
        opened(new JudgingListener(site, "db", "job", "127.0.0.15"));

        assertThat(reached(site, change())).containsExactly("orders 1", "mail 1", "others 1");
        assertThat(reached(site, change().setDeletion(true))).contains("orders 2");
        assertThat(reached(site, change().setGray("beta"))).contains("orders 2");
        assertThat(reached(site, change().setRule(at(13)))).containsExactly("mail 1", "others 0");
        assertThat(site.roster("changes", "--service=mail", "-n", "test"))
                .contains("(from public)", "db: published, revision 1");
        assertThat(site.roster("changes", "--service=pay", "-n", "own"))
                .contains("revision 2")
                .doesNotContain("revision 1");
    }

    @Test
    void aUserSeesOnlyWhatItMayRead() throws IOException {
        ApiToken operator = ApiToken.random();
        ApiToken team = ApiToken.random();
        ApiToken owner = ApiToken.random();
        ApiToken reader = ApiToken.random();
        Path users = new UsersText()
                .token(operator, "operator", "operate *")
                .token(team, "team", "read public orders", "write public DEFAULT_GROUP/db")
                .token(reader, "reader", "read public orders", "read public DEFAULT_GROUP/db")
                .token(owner, "owner", "operate public DEFAULT_GROUP/db")
                .in(folder.resolve("users.json"));
        Site site = site("site", Map.of(Setting.USERS, users)).as(operator);
        site.publish("db", "bad");
        site.publish("hidden", "good");
        start(site, "orders", 11, "db", "hidden");
        start(site, "billing", 12, "db");
        site.rule("orders", "a", "b");
        Site.eventually(() -> assertThat(rejecting(site)).containsExactly("127.0.0.12:80", "127.0.0.11:80"));

        assertThat(rejecting(site.as(owner))).containsExactly("127.0.0.12", "127.0.0.11");
        assertThat(rejecting(site.as(team))).isEmpty();
        assertThat(reached(site, change())).containsExactly("orders 1", "others 1");
        String asTeam = "--token-file=" + Files.writeString(folder.resolve("token"), team.secret());
        assertThat(site.roster("changes", "--service=orders", asTeam))
                .contains("127.0.0.11:80", "rejected", "db: published")
                .doesNotContain("hidden", "127.0.0.12", "action");
        String asReader = "--token-file=" + Files.writeString(folder.resolve("reader"), reader.secret());
        assertThat(site.roster("changes", "--service=orders", asReader))
                .contains("1 instance", "db: published")
                .doesNotContain("hidden", "rejected", "action");
        assertThatThrownBy(() -> site.roster("changes", "--service=billing", asTeam))
                .hasMessageContaining("permission denied");
    }

    @Test
    void aServiceWithTooManyConfigurationsIsMarkedIncomplete() throws IOException {
        Site site = site("site");
        site.register("orders", 80);
        for (int i = 0; i <= 100; i++) {
            site.publish("db" + i, "good");
        }
        site.configs()
                .watch(WatchConfigsRequest.newBuilder()
                        .addSelectors(
                                ConfigSelector.newBuilder().setDataId("db").setPrefix(true))
                        .build())
                .next();

        String printed = changes(site, "orders");
        assertThat(printed).contains("too many instances or configurations");
        assertThat(printed.lines().filter(line -> line.contains("127.0.0.9:80")))
                .hasSize(100);
    }

    @Test
    void aNameThatComesOnlyFromTheHostIsMarkedAsGuessed() throws IOException {
        Site site = site("one");
        site.publish("db", "good");
        site.publish("cache", "good");
        site.register("orders", 80);
        opened(new JudgingListener(site, "db", "", "127.0.0.9"));
        opened(new JudgingListener(site, "cache", "shop", "127.0.0.9"));

        assertThat(site.roster("config", "listeners", "db")).contains("orders (guessed)");
        assertThat(site.roster("config", "listeners", "cache")).contains("shop").doesNotContain("guessed");
        assertThat(changes(site, "orders")).contains("orders (guessed)");
        Path content = Files.writeString(folder.resolve("content"), "restart");
        assertThat(site.roster("config", "put", "db", content.toString(), "--wait", "--timeout=300"))
                .contains("May need a restart: orders (guessed) at 127.0.0.9:80");
    }

    @Test
    void aProcessHasOneNameOnAllMembersAndASilentMemberIsNamed() throws IOException {
        List<Site> members = cluster(List.of(Ports.free(), Ports.free(), Ports.free()), Map.of());
        Site asked = members.get(0);
        Site.eventually(() -> asked.publish("db", "good"));
        members.get(1).register("orders", 80);
        opened(new JudgingListener(members.get(2), "db", "shop", "127.0.0.9"));

        Path content = Files.writeString(folder.resolve("content"), "restart");
        assertThat(asked.roster("config", "put", "db", content.toString(), "--wait", "--timeout=300"))
                .contains("May need a restart: shop at 127.0.0.9:80");
        assertThat(asked.roster("config", "listeners", "db")).containsPattern("127.0.0.9:80 +shop");
        assertThat(changes(asked, "orders"))
                .containsPattern("127.0.0.9:80 +shop .*may need a restart: pool")
                .containsOnlyOnce("1 added");
        assertThat(reached(asked, change())).containsExactly("orders 1", "others 0");
        Files.writeString(content, "bad");
        assertThatThrownBy(() -> asked.roster("config", "put", "db", content.toString(), "--wait", "--timeout=300"))
                .hasMessageContaining("pool is too large\n    shop at 127.0.0.9:80");

        members.get(2).close();
        Site.eventually(() -> {
            assertThat(changes(asked, "orders")).contains("incomplete: no response from");
            assertThat(overview(asked).listReachedServices(change().build()).getSilentMembersList())
                    .hasSize(1);
        });
    }

    /** A process on a host of its own, which registers an instance and listens. */
    private void start(Site site, String service, int host, String... configs) {
        String ip = "127.0.0." + host;
        site.register(service, Site.instance(80).setIp(ip));
        for (String config : configs) {
            opened(new JudgingListener(site, config, Site.service(service).getName(), ip));
        }
    }

    private static void rollOut(Site site, String config, String content) {
        site.configs()
                .startRollout(StartRolloutRequest.newBuilder()
                        .setPublish(Site.publication(config, content))
                        .setSteps("50%:1h")
                        .build());
    }

    private static GrayRule.Builder at(int host) {
        return GrayRule.newBuilder().setAddresses("127.0.0." + host);
    }

    private static String changes(Site site, String service) {
        return site.roster("changes", "--service", service);
    }

    private static ListReachedServicesRequest.Builder change() {
        return ListReachedServicesRequest.newBuilder().setKey(Site.config("db"));
    }

    private static List<String> reached(Site site, ListReachedServicesRequest.Builder change) {
        var response = overview(site).listReachedServices(change.build());
        return Stream.concat(
                        response.getServicesList().stream()
                                .map(each -> each.getService().getName() + ' ' + each.getInstances()),
                        Stream.of("others " + response.getOtherListeners()))
                .toList();
    }

    private static List<String> rejecting(Site site) {
        return site
                .configs()
                .getDelivery(GetConfigDeliveryRequest.newBuilder()
                        .setKey(Site.config("db"))
                        .build())
                .getRejectionsList()
                .stream()
                .flatMap(each -> each.getNamesList().stream())
                .map(ListenerName::getAddress)
                .toList();
    }

    private static OverviewGrpc.OverviewBlockingStub overview(Site site) {
        return OverviewGrpc.newBlockingStub(site.configs().getChannel());
    }
}
