// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import io.roster.proto.v1.AuditEvent;
import io.roster.proto.v1.ListAuditEventsRequest;
import io.roster.proto.v1.ListAuditEventsResponse;
import io.roster.server.files.Leftovers;
import io.roster.server.files.PrivateFiles;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.AccessControl;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Searches the audit logs of real servers through the API and the command. */
@Tag("security")
@Tag("gate")
class AuditTest extends Sites {

    private static ListAuditEventsRequest.Builder all() {
        return ListAuditEventsRequest.newBuilder().setAllServers(true);
    }

    private static ListAuditEventsResponse search(Site site, ListAuditEventsRequest.Builder request) {
        return site.operator().listAuditEvents(request.build());
    }

    /** {@link Site#roster} fails with the output if the exit code is not 0. */
    private static void assertFails(Site site, String command, String... output) {
        assertThatThrownBy(() -> site.roster(command.split(" ", -1)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll(output);
    }

    @Test
    void eventsSurviveARecoveryAndARestore() throws IOException {
        Path data = folder.resolve("data");
        try (Site site = site("data")) {
            assertThat(data.resolve("audit")).doesNotExist();
            site.publish("orders.yaml", "a: 1");
        }
        DurableFiles files = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);
        files.backUp(data, folder.resolve("backup"));
        files.recover(data);
        Leftovers.delete(data.resolve("durable"));
        files.restore(folder.resolve("backup"), data);

        Site site = site("data");
        site.delete("orders.yaml");

        assertThat(site.roster("audit")).containsSubsequence("Config.Delete", "Config.Publish");
        assertThat(site.roster("call", "ListAuditEvents"))
                .contains("Config.Publish")
                .doesNotContain("kind", "detail", "filtered");
        assertThat(PrivateFiles.isPrivate(data.resolve("audit/changes-000001.jsonl")))
                .isTrue();
    }

    @Test
    void filtersSelectEventsAndInvalidOnesAreRejected() throws IOException {
        Site site = site("data");
        site.publish("orders", "a");
        site.publish("stock", "a");
        site.delete("orders");

        assertThat(site.roster("audit", "ORDERS", "publish", "--since=1h", "--caller=anybody", "--kind=change"))
                .hasLineCount(2)
                .contains("/orders");
        for (String none : List.of("--until=1h", "--until=1970-01-01", "--caller=any", "--kind=denied", "target")) {
            assertThat(site.roster("audit", none)).as(none).hasLineCount(1);
        }
        assertThat(site.roster("audit", "--since=2999-01-01")).hasLineCount(2).contains("is in the future");
        assertThat(site.roster("audit", "--limit=1"))
                .contains("Config.Delete", "older events")
                .doesNotContain("stock");
        assertFails(site, "audit --since=soon", "--since: ", "expected");
        assertFails(site, "audit --since=1h --until=2h", "not before --since");
        assertFails(site, "audit --limit=-1", "--limit: -1");
        for (var invalid : List.of(
                all().setPageToken("1-x"),
                all().setPageSize(1_001),
                all().setKindValue(9),
                all().setSinceMs(-1),
                all().setText("x".repeat(513)))) {
            assertThatThrownBy(() -> search(site, invalid)).hasMessageStartingWith("INVALID_ARGUMENT");
        }
    }

    @Test
    void requestsWithoutAUserAreShownAndFoundAsAnonymous() throws IOException {
        Site site = site("data");
        site.publish("orders", "a");
        AuditLog audit = site.parts().access().audit();
        audit.refused("nobody", "", "Login", "unknown", "wrong password");
        audit.refused("alice", "", "Login", "known", "wrong password");

        assertThat(site.roster("audit", "--caller=anonymous"))
                .hasLineCount(3)
                .containsSubsequence("anonymous", "Login", "anonymous", "Config.Publish")
                .doesNotContain("anybody", "nobody", "alice");
        assertThat(site.roster("audit", "--caller=anonymous", "--json"))
                .contains("\"anybody\"", "\"nobody\"")
                .doesNotContain("anonymous");
    }

    @Test
    void aLongListOfDetailsIsCompleteAcrossBoundedPages() throws IOException {
        Site site = site("data");
        List<String> names = IntStream.range(0, 1_000)
                .mapToObj(i -> "配".repeat(1_000) + '#' + i)
                .toList();
        AccessControl access = site.parts().access();
        for (List<String> ofRequest : Lists.partition(names, 20)) {
            access.audit().exported(access.caller(null, ""), "Config.Export", ofRequest, "OK");
        }

        assertThat(search(site, all().setPageSize(1_000)).getSerializedSize()).isLessThan(2 << 20);
        assertThat(Pattern.compile("#\\d+")
                        .matcher(site.roster("audit", "--limit=0"))
                        .results()
                        .map(found -> found.group()))
                .hasSize(1_000)
                .doesNotHaveDuplicates();
    }

    @Test
    void aFloodOfDeniedRequestsDisplacesOnlyDenials() throws IOException {
        ApiToken token = ApiToken.random();
        Map<Setting, Object> secured = Map.of(
                Setting.USERS,
                new UsersText().token(token, "operator", "operate *").in(folder.resolve("users.json")));
        Path audit = folder.resolve("data/audit");
        // An earlier flood has almost used up the budget.
        Files.createDirectories(audit);
        for (int number = 1; number <= 4; number++) {
            Files.writeString(audit.resolve("denied-00000" + number + ".jsonl"), " ".repeat((4 << 20) - 50_000));
        }
        try (Site site = site("data", secured).as(token)) {
            for (int i = 0; i < 1_000; i++) {
                if (i % 100 == 0) {
                    site.publish("app-" + i, "a");
                }
                assertThat(Peer.at("127.0.0.2").http(site.port(), "DELETE /nacos/v1/cs/configs"))
                        .contains(" 403 ");
            }
        }

        Site site = site("data", secured).as(token);
        assertThat(audit.toFile().list()).hasSize(5).doesNotContain("denied-000001.jsonl");
        assertThat(search(site, all().setText("DELETE 127.0.0.2").setPageSize(1_000))
                        .getEventsCount())
                .isEqualTo(1_000);
        assertThat(search(site, ListAuditEventsRequest.newBuilder()).getEventsList())
                .hasSize(510)
                .filteredOn(event -> !event.getRefused())
                .hasSize(10);
    }

    @Test
    void anUnusableDirectoryIsAProblemUntilItIsRepaired() throws IOException {
        Site site = site("data");
        Path audit =
                Files.createFile(Files.createDirectories(folder.resolve("data")).resolve("audit"));
        site.publish("orders", "a");

        Site.eventually(() -> assertThat(site.roster("status")).contains("cannot write all audit events: " + audit));
        assertFails(site, "audit", "/orders", "cannot be read");

        Files.delete(audit);
        Site.eventually(() -> assertThat(site.roster("status")).doesNotContain("audit events"));
        assertThat(audit.resolve("changes-000001.jsonl")).content().contains("/orders");

        Files.write(audit.resolve("access-000001.jsonl"), new byte[100]);
        assertFails(site, "audit", "/orders", "access-000001.jsonl has no readable event");
    }

    @Test
    void anyMemberContinuesASearchOfAllAndNamesAStoppedOne() {
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        List<Site> members = cluster(ports, Map.of(Setting.LEAVE_GRACE, 0));
        for (Site member : members) {
            Site.eventually(() -> member.publish("first", "a"));
            Site.eventually(() -> member.roster("audit"));
        }
        for (int i = 0; i < 9; i++) {
            members.get(i % 3).publish("app-" + i, "a");
        }

        List<AuditEvent> events = new ArrayList<>();
        ListAuditEventsRequest.Builder request = all().setText("app-").setPageSize(2);
        do {
            ListAuditEventsResponse page = search(members.get(events.size() % 3), request);
            events.addAll(page.getEventsList());
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());

        assertThat(events).map(AuditEvent::getAtMs).isSortedAccordingTo(Comparator.reverseOrder());
        assertThat(events)
                .map(event -> event.getServer() + ' ' + event.getTarget())
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, 9)
                        .mapToObj(i -> "127.0.0.1:" + ports.get(i % 3) + " public/DEFAULT_GROUP/app-" + i)
                        .toList());
        members.get(2).close();
        assertFails(members.get(0), "audit", "app-1", "no response from 127.0.0.1:" + ports.get(2));
    }
}
