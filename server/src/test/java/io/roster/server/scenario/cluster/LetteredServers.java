// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.cluster;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.AddMemberRequest;
import io.roster.proto.v1.AddMemberResponse;
import io.roster.proto.v1.ListMembersRequest;
import io.roster.proto.v1.ListMembersResponse;
import io.roster.proto.v1.Member;
import io.roster.proto.v1.RemoveMemberRequest;
import io.roster.proto.v1.RemoveMemberResponse;
import io.roster.proto.v1.TransferLeaderRequest;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.server.Site;
import io.roster.server.loop.Threads;
import io.roster.server.settings.Setting;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** The servers of a test. Each letter is one, in the order of their addresses. */
abstract class LetteredServers {

    @TempDir
    Path folder;

    private final List<String> names =
            Stream.generate(() -> "127.0.0.1:" + Ports.free()).limit(6).sorted().toList();

    final Map<Character, Site> running = new ConcurrentHashMap<>();
    /** Further settings of all servers. */
    final Map<Setting, Object> settings = new HashMap<>();

    boolean hasFiles = true;
    boolean isDurable = true;
    boolean savesState;

    @AfterEach
    void stopAll() {
        running.values().forEach(Site::close);
    }

    String name(char server) {
        return names.get(server - 'A');
    }

    List<String> names(String servers) {
        return letters(servers).map(this::name).toList();
    }

    static Stream<Character> letters(String servers) {
        return servers.chars().mapToObj(letter -> (char) letter);
    }

    Site site(char server) {
        return Objects.requireNonNull(running.get(server));
    }

    Path file(char server) {
        return folder.resolve("members-" + server);
    }

    Path data(char server) {
        return folder.resolve("data-" + server);
    }

    void write(String servers, String list) throws IOException {
        for (char server : letters(servers).toList()) {
            Path next = Files.write(folder.resolve("next-" + server), names(list));
            Files.move(next, file(server), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    void startWithLog(String servers) {
        start(servers, servers);
        eventually(() -> site('A').publish("a", "first"));
        awaitMembers(servers, servers);
        eventually(() -> assertThat(members('A').getChangeable()).isTrue());
    }

    /** Starts servers side by side, and waits until they are ready. */
    void start(String servers, String list) {
        launch(servers, list);
        letters(servers).map(this::site).forEach(Site::awaitReady);
    }

    /** The same for servers that may have to wait for others, or for an operator. */
    void launch(String servers, String list) {
        letters(servers)
                .map(server -> CompletableFuture.runAsync(() -> start(server, list), Threads.oneEach("start")))
                .toList()
                .forEach(CompletableFuture::join);
    }

    void start(char server, String list) {
        try {
            write(String.valueOf(server), list);
            Map<Setting, Object> own = new HashMap<>(settings);
            own.putAll(Map.of(
                    Setting.DNS_PORT,
                    0,
                    Setting.DNS_NAMESPACES,
                    "*",
                    Setting.WARM_START,
                    savesState,
                    Setting.DURABLE,
                    isDurable,
                    Setting.LEAVE_GRACE,
                    0,
                    Setting.CLUSTER_PORT,
                    name(server).replaceFirst(".*:", ""),
                    Setting.CLUSTER_MEMBERS,
                    hasFiles ? "file:" + file(server) : String.join(",", names(list))));
            running.put(server, new Site(data(server), own));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    void stop(String servers) {
        letters(servers).map(running::remove).forEach(Site::close);
    }

    void restart(String servers, String list) {
        stop(servers);
        start(servers, list);
    }

    AddMemberResponse add(char at, char server) {
        return site(at).operator()
                .addMember(AddMemberRequest.newBuilder().setMember(name(server)).build());
    }

    RemoveMemberResponse remove(char at, char server) {
        return site(at).operator()
                .removeMember(
                        RemoveMemberRequest.newBuilder().setMember(name(server)).build());
    }

    void lead(char server) {
        eventually(() -> site('A')
                .operator()
                .transferLeader(TransferLeaderRequest.newBuilder()
                        .setMember(name(server))
                        .build()));
    }

    ListMembersResponse members(char at) {
        return site(at).operator().listMembers(ListMembersRequest.getDefaultInstance());
    }

    /** Waits until each of some servers has these members, all as voters. */
    void awaitMembers(String at, String expected) {
        letters(at)
                .forEach(server -> eventually(() -> {
                    ListMembersResponse members = members(server);
                    assertThat(members.getMembersList())
                            .extracting(Member::getName)
                            .containsExactlyInAnyOrderElementsOf(names(expected));
                    assertThat(members.getDurableLog().getVotersList()).isEqualTo(names(expected));
                    assertThat(members.getDurableLog().getLeader()).isIn(names(expected));
                }));
    }

    int readiness(char server) {
        return health(server, "ready");
    }

    int health(char server, String endpoint) {
        try {
            URI uri = URI.create("http://127.0.0.1:" + site(server).port() + "/health/" + endpoint);
            return ((HttpURLConnection) uri.toURL().openConnection()).getResponseCode();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** The code of a DNS query for a service. */
    int resolve(char server, String service) {
        try {
            var resolver = new SimpleResolver(new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), site(server).dnsPort()));
            return resolver.send(Message.newQuery(
                            Record.newRecord(Name.fromString(service + ".svc.roster."), Type.A, DClass.IN)))
                    .getRcode();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    void awaitNoProblems(String servers) {
        letters(servers)
                .forEach(server ->
                        eventually(() -> assertThat(site(server).problems()).isEmpty()));
    }

    static DurableFiles files() {
        return new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);
    }
}
