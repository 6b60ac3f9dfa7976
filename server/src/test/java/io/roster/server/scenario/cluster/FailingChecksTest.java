// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.cluster;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.server.Directories;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A restart of a server does not heal an instance that fails its health check. */
@Tag("cluster")
class FailingChecksTest extends Sites {

    private static final Map<Setting, Object> SETTINGS = Map.of(Setting.WARM_START, true, Setting.LEAVE_GRACE, 0);

    private final AtomicInteger status = new AtomicInteger(503);

    @Test
    void aStandaloneServerRemembersTheFailure() throws IOException {
        Site site = site("one", SETTINGS);
        registerFailing(site);
        site.close();

        assertHealedOnlyByACheck(site("one", SETTINGS));
    }

    @Test
    void aMemberWithANewDiskLearnsTheFailureFromTheOthers() throws IOException {
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        List<Site> members = cluster(ports, SETTINGS);
        registerFailing(members.get(0));
        members.forEach(each -> eventually(() -> assertThat(health(each)).containsExactly(false, false)));
        members.get(0).close();
        Directories.delete(folder.resolve("member-" + ports.get(0)));

        assertHealedOnlyByACheck(opened(member(ports.get(0), ports, SETTINGS)));
    }

    @Test
    void anEmptyMemberThatStartsFirstMakesTheOthersForgetNothing() throws IOException {
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        List<Site> members = cluster(ports, SETTINGS);
        registerFailing(members.get(1));
        members.forEach(each -> eventually(() -> assertThat(health(each)).containsExactly(false, false)));
        members.forEach(Site::close);
        Directories.delete(folder.resolve("member-" + ports.get(0)));
        opened(member(ports.get(0), ports, SETTINGS));

        assertThat(health(opened(member(ports.get(1), ports, SETTINGS)))).containsExactly(false, false);
    }

    @Test
    void aFailureEndsIfTheServerMayNoLongerCheck() throws IOException {
        Site site = site("one", SETTINGS);
        registerFailing(site);
        site.close();

        Site next = site("one", Map.of(Setting.WARM_START, true, Setting.CHECKED_NETWORKS, "127.9.0.0/16"));

        assertThat(health(next)).containsExactly(true, true);
    }

    private void registerFailing(Site site) throws IOException {
        HttpServer application = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        application.createContext("/", exchange -> {
            exchange.sendResponseHeaders(status.get(), -1);
            exchange.close();
        });
        application.start();
        this.<AutoCloseable>opened(() -> application.stop(0));
        int port = application.getAddress().getPort();
        Map<String, String> check = Map.of("roster.check", "http:/;interval=1s;fall=3");
        Runnable register = () -> {
            site.register("web", Site.instance(port).setIp("127.0.0.1").putAllMetadata(check));
            site.register("db", Site.persistent(port).setIp("127.0.0.1").putAllMetadata(check));
        };
        register.run();
        eventually(() -> assertThat(health(site)).containsExactly(false, false));
        register.run();
        assertThat(health(site)).as("after a repeated registration").containsExactly(false, false);
    }

    private void assertHealedOnlyByACheck(Site restarted) {
        assertThat(health(restarted)).containsExactly(false, false);
        status.set(200);
        eventually(() -> assertThat(health(restarted)).containsExactly(true, true));
    }

    private static List<Boolean> health(Site site) {
        return Stream.of("web", "db")
                .flatMap(service -> site.list(service).stream())
                .map(each -> each.getHealthy())
                .toList();
    }
}
