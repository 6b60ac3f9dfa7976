// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.DrainRequest;
import io.roster.proto.v1.Propagation;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.server.ShiftedClocks;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How long a drain lasts and waits, as the commands report it. */
class DrainLifetimeTest extends Sites {

    private static final Map<Setting, Object> EUREKA = Map.of(Setting.EUREKA_NAMESPACE, "public");
    private static final Duration MINUTES = Duration.ofMinutes(6);

    private final ShiftedClocks clocks = new ShiftedClocks();

    @ParameterizedTest
    @ValueSource(strings = {"drain orders 127.0.0.9:1", "drain --ip 127.0.0.9 --force"})
    void theCommandSaysWhenADrainExpiresUnlessItIsHeld(String command) throws IOException {
        Site site = site("data", Map.of(Setting.OVERRIDE_EXPIRY, 90_000));
        site.register("orders", 1);

        assertThat(run(site, command)).contains("expires when an instance has been gone for 90s", "--hold");
        assertThat(run(site, command + " --json")).hasLineCount(1).contains("\"expiryMs\":\"90000\"");
        assertThat(run(site, command + " --hold")).doesNotContain("expires");
        assertThat(run(site, command)).doesNotContain("expires");
    }

    @ParameterizedTest
    @ValueSource(strings = {"DEFAULT", "east"})
    void aStartupScriptEndsTheDrainOfAnInstanceThatHasNotRegisteredYet(String cluster) throws IOException {
        Site site = site("data");
        String undrain = "undrain orders 127.0.0.9:1 --ignore-not-found";
        assertThat(run(site, undrain)).contains("Nothing was changed");
        site.register("orders", Site.instance(1).setCluster(cluster));
        run(site, "drain orders 127.0.0.9:1");
        run(site, "deregister orders 127.0.0.9:1");

        assertThat(run(site, undrain)).doesNotContain("Nothing was changed");

        site.register("orders", Site.instance(1).setCluster(cluster));
        assertThat(site.ports("orders")).containsExactly(1);
    }

    @Test
    void aDrainWaitsForEurekaOnlyAfterAStartOrAPoll() throws IOException {
        Site site = opened(new Site(folder, EUREKA, clocks::of));
        assertThat(drain(site).getPollingMs()).isPositive();

        clocks.skip(MINUTES);
        Site.eventually(() -> assertThat(drain(site).getComplete()).isTrue());

        poll(site);
        assertThat(drain(site).getPollingMs()).isPositive();
    }

    @Test
    @Tag("cluster")
    void aPollAtAnotherMemberCounts() throws IOException {
        List<Integer> ports = List.of(Ports.free(), Ports.free());
        List<Site> members = ports.stream()
                .map(port -> opened(member(port, ports, EUREKA, clocks::of)))
                .toList();
        members.forEach(each -> each.awaitMembers(2));
        members.forEach(Site::awaitLog);
        Site.eventually(() -> {
            // The members may reconnect after the skip, which begins the time again.
            clocks.skip(MINUTES);
            members.forEach(each -> each.awaitMembers(2));
            assertThat(drain(members.get(0)).getComplete()).isTrue();
        });

        poll(members.get(1));

        assertThat(drain(members.get(0)).getProblem()).contains("Eureka clients poll");
    }

    /** Drains the instance of a new service, so that its list has just changed. */
    private static Propagation drain(Site site) {
        String service = UUID.randomUUID().toString();
        site.register(service, 1);
        return site.operator()
                .drain(DrainRequest.newBuilder()
                        .setService(Site.service(service))
                        .setInstance(Site.key(1))
                        .build())
                .getPropagation();
    }

    /** A rejected poll counts too. */
    private static void poll(Site site) throws IOException {
        HttpURLConnection call = (HttpURLConnection) URI.create("http://127.0.0.1:" + site.port() + "/eureka/apps")
                .toURL()
                .openConnection();
        assertThat(call.getResponseCode()).isIn(200, 503);
        call.disconnect();
    }

    private static String run(Site site, String command) {
        return site.roster(command.split(" ", -1));
    }
}
