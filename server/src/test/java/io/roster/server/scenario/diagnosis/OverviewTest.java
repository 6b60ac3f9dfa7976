// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.GetTimelineRequest;
import io.roster.proto.v1.ListProblemsRequest;
import io.roster.proto.v1.OverviewGrpc;
import io.roster.proto.v1.ProblemGroup;
import io.roster.proto.v1.SetOverrideRequest;
import io.roster.proto.v1.TimelineEvent;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.Program;
import io.roster.server.fixture.client.ReportingWatch;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The calls behind the console's overview. */
class OverviewTest extends Sites {

    @Test
    void problemsAreListedWorstFirstUntilTheyEnd() throws Exception {
        Site site = site("site");
        site.register("fine", 1);
        site.register("partly", 1);
        unhealthy(site, "partly");
        unhealthy(site, "test/down");
        site.register("disabled", 1);
        disable(site, "disabled");
        opened(new Program(site, "127.0.0.21", "shop")).subscribes("gone").subscribes("test/down");
        site.publish("db", "bad");
        reject(site, 1);

        Site.eventually(() -> assertThat(problems(site, ""))
                .containsExactly(
                        "NO_HEALTHY_INSTANCE down 1/1",
                        "NO_HEALTHY_INSTANCE disabled 0/0",
                        "NO_INSTANCE_FOR_SUBSCRIBER gone 0/0",
                        "REJECTED_CONFIG db 1/0",
                        "UNHEALTHY_INSTANCES partly 1/2"));
        assertThat(problems(site, "test")).containsExactly("NO_HEALTHY_INSTANCE down 1/1");
        assertThatThrownBy(() -> problems(site, "a b")).hasMessageContaining("INVALID_ARGUMENT: namespace");

        site.register("gone", 1);
        site.register("disabled", 2);
        site.publish("db", "good");
        site.deregister("partly", 9, true);
        assertThat(problems(site, "public")).isEmpty();
    }

    @Test
    void responsesAreBoundedAndSayWhatTheyLack() throws Exception {
        Site site = site("site");
        site.publish("db", "first");
        IntStream.range(0, 101).forEach(i -> unhealthy(site, "service-" + i));
        IntStream.rangeClosed(1, 40).forEach(port -> site.register("test/large", port));

        ProblemGroup group = overview(site)
                .listProblems(ListProblemsRequest.getDefaultInstance())
                .getGroups(0);

        assertThat(group.getEntriesCount()).isEqualTo(100);
        assertThat(group.getTotal()).isEqualTo(101);
        assertThat(timeline(site, "")).hasSize(51).contains("config db", "large +32 -0 or more");
    }

    @Test
    void theTimelineHasEachChangeOnceAlsoAfterARestart() throws Exception {
        Map<Setting, Object> settings = Map.of(Setting.WARM_START, true);
        Site site = site("site", settings);
        site.register("orders", Site.persistent(1));
        site.register("orders", 2);
        site.deregister("orders", 2, true);
        site.publish("test/db", "first");
        assertThat(timeline(site, "")).containsExactlyInAnyOrder("config db", "orders +2 -1");
        disable(site, "orders");
        site.roster("drain", "--app", "orders", "-n", "test", "--hold");
        site.roster("call", "Operator/EndStartupGrace");

        assertThat(timeline(site, "test")).containsExactly("EndStartupGrace", "Drain", "config db");
        assertThat(timeline(site, "public")).containsExactly("EndStartupGrace", "SetOverride", "orders +2 -1");
        List<String> before = timeline(site, "");
        site.close();
        Site restarted = site("site", settings);
        Site.eventually(() -> assertThat(timeline(restarted, "")).isEqualTo(before));
    }

    @Test
    @Tag("server")
    @Tag("gate")
    void eachMemberShowsTheWholeClusterAsFarAsTheCallerMayRead() throws Exception {
        ApiToken operator = ApiToken.random();
        ApiToken reader = ApiToken.random();
        ApiToken outsider = ApiToken.random();
        Path users = new UsersText()
                .token(operator, "operator", "operate *")
                .token(reader, "reader", "read public")
                .token(outsider, "outsider", "operate test")
                .in(folder.resolve("users.json"));
        List<Integer> ports = List.of(Ports.free(), Ports.free());
        List<Site> members = cluster(ports, Map.of(Setting.USERS, users));
        Site asked = members.get(0).as(operator);
        Site other = members.get(1).as(operator);
        Site.eventually(() -> other.publish("db", "bad"));
        asked.awaitContent("db", "bad");
        reject(asked, 1);
        reject(other, 2);
        other.watch("gone");
        other.register("test/orders", 1);
        disable(other, "test/orders");

        for (Site member : List.of(asked, other)) {
            Site.eventually(() -> {
                assertThat(problems(member, "public"))
                        .containsExactly("NO_INSTANCE_FOR_SUBSCRIBER gone 0/0", "REJECTED_CONFIG db 2/0");
                assertThat(timeline(member, "test")).containsExactlyInAnyOrder("SetOverride", "orders +1 -0");
            });
        }
        assertThat(problems(asked.as(reader), "")).containsExactly("NO_INSTANCE_FOR_SUBSCRIBER gone 0/0");
        assertThat(timeline(asked, "")).containsOnly("config db");
        assertThat(problems(asked.as(outsider), "")).containsExactly("NO_HEALTHY_INSTANCE orders 0/0");
        assertThat(timeline(asked, "")).containsExactly("orders +1 -0");
        other.close();
        assertThat(overview(asked)
                        .listProblems(ListProblemsRequest.getDefaultInstance())
                        .getSilentMembersList())
                .containsExactly("127.0.0.1:" + ports.get(1));
    }

    private static OverviewGrpc.OverviewBlockingStub overview(Site site) {
        return OverviewGrpc.newBlockingStub(site.operator().getChannel());
    }

    private static void unhealthy(Site site, String service) {
        site.register(service, Site.instance(9).setHealthy(false));
    }

    private static void disable(Site site, String service) {
        site.operator()
                .setOverride(SetOverrideRequest.newBuilder()
                        .setService(Site.service(service))
                        .setInstance(Site.key(1))
                        .setEnabled(false)
                        .build());
    }

    private static void reject(Site site, long watchId) throws InterruptedException {
        ReportingWatch watch = new ReportingWatch(site.configs().getChannel(), "db", watchId, 0);
        site.configs().acknowledge(watch.report(watch.await("bad"), "no number"));
    }

    private static List<String> problems(Site site, String namespace) {
        var request = ListProblemsRequest.newBuilder().setNamespace(namespace).build();
        List<String> lines = new ArrayList<>();
        for (ProblemGroup group : overview(site).listProblems(request).getGroupsList()) {
            String kind = group.getKind().name().replace("KIND_", "");
            for (ProblemGroup.Entry each : group.getEntriesList()) {
                String name = each.getService().getName() + each.getConfig().getDataId();
                lines.add("%s %s %d/%d".formatted(kind, name, each.getFailing(), each.getInstances()));
            }
        }
        return lines;
    }

    private static List<String> timeline(Site site, String namespace) {
        var request = GetTimelineRequest.newBuilder().setNamespace(namespace).build();
        return overview(site).getTimeline(request).getEventsList().stream()
                .map(OverviewTest::text)
                .toList();
    }

    private static String text(TimelineEvent event) {
        if (event.hasDeployment()) {
            TimelineEvent.Deployment counts = event.getDeployment();
            return counts.getService().getName() + " +" + counts.getAdded() + " -" + counts.getRemoved()
                    + (counts.getPartial() ? " or more" : "");
        }
        return event.hasConfig()
                ? "config " + event.getConfig().getKey().getDataId()
                : event.getAction().getAction();
    }
}
