// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.collect.Lists;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.Snapshot;
import io.roster.proto.xds.ClusterLoadAssignment;
import io.roster.proto.xds.DiscoveryResponse;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Scanner;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * One user fills its quota on a server with 256 MB, and every reading call of every protocol follows. The calls come
 * from the tables of the server. If a new one fails here for lack of a parameter, add that to {@link Reads}.
 */
@Tag("memory")
class FullQuotaIT {

    /** The errors that name a limit of the response. */
    private static final Pattern TOO_LARGE =
            Pattern.compile("bytes of a response|Nacos clients accept at most|count is over limit");

    private static final Predicate<String> CLOSED = Pattern.compile(
                    "code=UNAVAILABLE, description=(Network closed|io exception)")
            .asPredicate();

    private static final Predicate<String> BUSY =
            Pattern.compile("max-unread-bytes|max-partial-message-bytes: limit").asPredicate();

    /** These need a cluster, a migration or an internal ID of gRPC, so the test expects their errors. */
    private static final Map<String, String> UNAVAILABLE = Map.of(
            "roster.v1.Operator/CheckMemberChange",
            "this server is standalone",
            "roster.v1.Move/ListHeldChanges",
            "no migration is running",
            "grpc.channelz.v1.Channelz/GetChannel",
            "NOT_FOUND",
            "grpc.channelz.v1.Channelz/GetServer",
            "NOT_FOUND",
            "grpc.channelz.v1.Channelz/GetServerSockets",
            "NOT_FOUND",
            "grpc.channelz.v1.Channelz/GetSocket",
            "NOT_FOUND",
            "grpc.channelz.v1.Channelz/GetSubchannel",
            "NOT_FOUND");

    private static final int LARGE_BYTES = 1 << 20;
    private static final int AT_ONCE = 8;
    private static final JsonMapper JSON = new JsonMapper();

    private static Path users;
    private static ServedApis apis;

    @BeforeAll
    static void findCalls(@TempDir Path folder) throws IOException {
        users = SmallServer.users(folder);
        apis = ServedApis.find(users, folder.resolve("data"));
    }

    /** {@code -Droster.fills=.*} adds the two slowest ones. */
    static Stream<QuotaFill> fills() {
        String names = System.getProperty("roster.fills", "(?!MANY_INSTANCES|MANY_SERVICES).*");
        return Stream.of(QuotaFill.values()).filter(fill -> fill.name().matches(names));
    }

    @ParameterizedTest
    @MethodSource("fills")
    void eachReadIsServedOrRejectedForItsSize(QuotaFill fill) throws Exception {
        int dnsPort = RosterProcess.freePorts();
        try (SmallServer server = start(dnsPort);
                GrpcPort writer = server.connect();
                GrpcPort reader = server.connect()) {
            createData(server.http(), fill.service());
            int count = fill.fill(server.http(), writer);
            var unusedSession = new NacosRequests(reader);
            Reads reads = new Reads(server.http(), reader, fill.service());
            Map<String, Reads.Read> all = reads.all(apis, dnsPort);

            List<String> large = readEach(server, all);
            assertThat(large).as("large responses").isNotEmpty();
            readTogether(server, reader, all, large);

            if (fill == QuotaFill.LONG_METADATA) {
                checkListsAreComplete(all, count + 1);
            }
            Reads.Read small = reads.http("GET /nacos/v1/ns/instance/list?serviceName=small", Map.of());
            assertThat(small.send(FullQuotaIT::countInJson)).isEqualTo(new Reads.Result("", 1));
            assertThat(server.errors()).isEmpty();
        }
    }

    /** This read copies the facts of each instance, and then waits for a thread that encodes them. */
    @Test
    void resultsOfConcurrentReadsDoNotPileUp() throws Exception {
        QuotaFill fill = QuotaFill.MANY_INSTANCES;
        int dnsPort = RosterProcess.freePorts();
        try (SmallServer server = start(dnsPort);
                GrpcPort grpc = server.connect()) {
            fill.fill(server.http(), grpc);
            Map<String, Reads.Read> all = new Reads(server.http(), grpc, fill.service()).all(apis, dnsPort);
            String name = "GET /nacos/prometheus/*";
            Reads.Read read = Objects.requireNonNull(all.get(name));
            Callable<String> error = () -> {
                try {
                    return read.send(Reads.Measure.BYTES).error();
                } catch (IOException closed) {
                    // On a slow machine, the server closes connections whose responses wait too long.
                    return "";
                }
            };
            assertThat(AtOnce.send(Collections.nCopies(200, error))).allMatch(BUSY.or(String::isEmpty));
            assertThat(server.errors()).isEmpty();
            assertThat(whenNotBusy(() -> send(server, name, read)).measured()).isGreaterThan(LARGE_BYTES);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"EUREKA", "MANY_INSTANCES"})
    void oneServiceLeavesEurekasWholeListAvailableWith128Megabytes(QuotaFill fill) throws Exception {
        try (SmallServer server = new SmallServer(users, "-Xms128m -Xmx128m -XX:TieredStopAtLevel=1");
                GrpcPort grpc = server.connect()) {
            post(server.http(), "/eureka/apps/small", QuotaFill.eurekaInstance("small", "127.0.0.1", "small"));
            int count = 1 + fill.fill(server.http(), grpc);
            Reads reads = new Reads(server.http(), grpc, fill.service());
            Reads.Read xml = reads.http("GET /eureka/apps", Map.of());
            Reads.Read json =
                    reads.http("GET /eureka/apps", Map.of("Accept", HttpPort.JSON, "Accept-Encoding", "gzip"));

            List<Callable<Reads.Result>> both = List.of(
                    () -> xml.send(FullQuotaIT::countInXml),
                    () -> json.send(body -> countInJson(new GZIPInputStream(body))));
            assertThat(AtOnce.send(both)).containsOnly(new Reads.Result("", count));
            assertThat(server.errors()).isEmpty();
        }
    }

    private static SmallServer start(int dnsPort) throws Exception {
        return new SmallServer(
                users,
                "-Xms256m -XX:TieredStopAtLevel=1",
                "--dns-port=" + dnsPort,
                "--dns-namespaces=*",
                "--dns-metadata=true");
    }

    /** What the requests name, stored by another user. */
    private static void createData(HttpPort http, String service) throws IOException {
        for (String app : List.of(service, "small")) {
            post(
                    http,
                    "/eureka/apps/" + URLEncoder.encode(app, UTF_8),
                    QuotaFill.eurekaInstance(app, "127.0.0.1", "127.0.0.1"));
        }
        String config = "{\"key\":{\"dataId\":\"orders\"},\"content\":";
        post(http, "/roster.v1.Config/Publish", config + "\"a\"}");
        post(http, "/roster.v1.Config/StartRollout", "{\"publish\":" + config + "\"b\",\"force\":true}}");
        post(http, "/roster.v1.Config/EndRollout", "{\"key\":{\"dataId\":\"orders\"}}");
        post(
                http,
                "/roster.v1.Config/Publish",
                config + "\"c\",\"gray\":\"beta\",\"rule\":{\"addresses\":\"127.0.0.2\"}}");
    }

    private static void post(HttpPort http, String path, String json) throws IOException {
        Response response = http.send(SmallServer.OPERATOR, "POST " + path, HttpPort.JSON, copyFromUtf8(json));
        assertThat(response.kind()).as("%s: %s", path, response).isEqualTo(Response.Kind.ACCEPTED);
    }

    /** Returns the names of the reads with large responses. */
    private static List<String> readEach(SmallServer server, Map<String, Reads.Read> all) {
        List<String> large = new ArrayList<>();
        Map<String, String> failed = new TreeMap<>();
        all.forEach((name, read) -> {
            Reads.Result result = whenNotBusy(() -> send(server, name, read));
            String expected = UNAVAILABLE.get(name.split(" ", 2)[0]);
            if (result.measured() > LARGE_BYTES
                    || TOO_LARGE.matcher(result.error()).find()) {
                large.add(name);
            }
            if (expected == null
                    ? !isServedOrTooLarge(result.error())
                    : !result.error().contains(expected)) {
                failed.put(name, result.error());
            }
        });
        assertThat(failed).isEmpty();
        return large;
    }

    private static void readTogether(
            SmallServer server, GrpcPort reader, Map<String, Reads.Read> all, List<String> names) throws Exception {
        List<Callable<Reads.Result>> requests =
                Lists.transform(names, name -> () -> send(server, name, Objects.requireNonNull(all.get(name))));
        for (List<Callable<Reads.Result>> some : Lists.partition(requests, AT_ONCE)) {
            List<String> errors = new ArrayList<>(Lists.transform(AtOnce.send(some), Reads.Result::error));
            // On a busy machine, reading one response can take so long that the server rightly closes the connection.
            if (errors.removeIf(CLOSED)) {
                await("a slow consumer in " + server.output())
                        .atMost(Timeouts.EVENT)
                        .until(server::hasClosedSlowConsumer);
                var unusedSession = new NacosRequests(reader);
            }
            assertThat(errors).allMatch(error -> isServedOrTooLarge(error) || BUSY.test(error));
        }
    }

    private static boolean isServedOrTooLarge(String error) {
        return error.isEmpty() || TOO_LARGE.matcher(error).find();
    }

    private static Reads.Result send(SmallServer server, String name, Reads.Read read) {
        try {
            Reads.Result result = read.send(Reads.Measure.BYTES);
            assertThat(server.errors()).as(name).isEmpty();
            return result;
        } catch (Exception failure) {
            throw new AssertionError(name + ": no response; the server has printed " + server.output(), failure);
        }
    }

    /** The server frees a response a moment after its client has it. */
    private static Reads.Result whenNotBusy(Callable<Reads.Result> read) {
        return await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(Timeouts.EVENT)
                .until(read, result -> !BUSY.test(result.error()));
    }

    /** Lists of this size are encoded for each response, unlike those of all other tests. */
    private static void checkListsAreComplete(Map<String, Reads.Read> all, int instances) {
        Map<String, Reads.Measure> counters = Map.of(
                "roster.v1.Registry/ListInstances",
                        body -> Snapshot.parseFrom(body).getInstancesCount(),
                "roster.v1.Registry/ListInstances json", FullQuotaIT::countInJson,
                "roster.v1.Registry/Connect subscribe",
                        body -> ServerMessage.parseFrom(body).getSnapshot().getInstancesCount(),
                "GET /nacos/v1/ns/instance/list", FullQuotaIT::countInJson,
                "envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources",
                        body -> ClusterLoadAssignment.parseFrom(DiscoveryResponse.parseFrom(body)
                                        .getResources(0)
                                        .getValue())
                                .getEndpointsCount());
        counters.forEach((name, counter) -> assertThat(whenNotBusy(
                        () -> Objects.requireNonNull(all.get(name), name).send(counter)))
                .as(name)
                .isEqualTo(new Reads.Result("", instances)));
    }

    private static long countInJson(InputStream body) throws IOException {
        long instances = 0;
        try (JsonParser json = JSON.createParser(body)) {
            while (json.nextToken() != null) {
                if (json.hasToken(JsonToken.FIELD_NAME)
                        && Set.of("ip", "ipAddr").contains(json.currentName())) {
                    instances++;
                }
            }
        }
        return instances;
    }

    private static long countInXml(InputStream body) {
        return new Scanner(body, UTF_8)
                .useDelimiter("<")
                .tokens()
                .filter("/instance>"::equals)
                .count();
    }
}
