// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.Seed;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.eureka.EurekaProgram;
import io.roster.it.fixture.eureka.EurekaProgram.Client;
import io.roster.server.security.authentication.ApiToken;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Grants compare names exactly, but Eureka's Java client ignores their case and splits VIP addresses at commas. A token for the
 * prefix {@code shop} registers generated names that this client could take for those of other services.
 */
@Tag("eureka")
class EurekaNamesIT {

    private static final String OWN_IP = "127.0.2.1";
    private static final String FOREIGN_IP = "127.0.2.2";

    /** Without heartbeats, the instances must outlast the test. */
    private static final String METADATA = "preserved.heart.beat.timeout=3600000,preserved.ip.delete.timeout=3600000";

    private final Random random = new Random(Seed.VALUE);
    private final ApiToken owner = ApiToken.random();
    private final ApiToken shop = ApiToken.random();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** A service that the token for shop may not write, and a similar name that it may write. */
    private record Victim(String name, String imitation) {}

    @Test
    void aConsumerFindsNoInstanceUnderANameThatItsRegistrantMayNotWrite(@TempDir Path folder) throws Exception {
        EurekaProgram.assumeBuilt();
        List<Victim> victims = IntStream.range(0, 60)
                .mapToObj(i -> i % 2 == 0 ? withCommas(i) : withOtherCase(i))
                .toList();
        try (DeltaServer server = new DeltaServer(folder.resolve("data"), "--users=" + users(folder));
                EurekaProgram ofDeltas = consumer(Client.SPRING, server)) {
            assertThat(register(server, owner, "first")).isEqualTo(200);
            ofDeltas.awaitStart();
            server.skipToDeltas(ofDeltas);

            // The consumer has one name of each pair in its cache before the other one is registered.
            List<Victim> shuffled = new ArrayList<>(victims);
            Collections.shuffle(shuffled, random);
            List<Victim> early = shuffled.subList(0, victims.size() / 2);
            List<Victim> late = shuffled.subList(early.size(), victims.size());
            registerAll(server, early, late);
            awaitChanges(server, ofDeltas, "shop-1");
            registerAll(server, late, early);
            awaitChanges(server, ofDeltas, "shop-2");

            assertNoForeignInstances(ofDeltas, victims);
            try (EurekaProgram ofWholeList = consumer(Client.HOXTON, server)) {
                ofWholeList.awaitStart();
                awaitChanges(server, ofWholeList, "shop-3");
                assertNoForeignInstances(ofWholeList, victims);
            }
        }
    }

    private Victim withCommas(int number) {
        String name = varyCase("payments-" + number);
        return new Victim(name, oneOf("shop,", "shop,,", "shop-x,other,") + varyCase(name) + oneOf("", ",", ",shop"));
    }

    /** In upper case, the sharp s becomes SS, the long s becomes S, and the dotless i becomes I. */
    private Victim withOtherCase(int number) {
        String rest = "-sessions-" + number;
        return new Victim(
                oneOf("Shop", "SHOP", "shoP") + varyCase(rest),
                "shop"
                        + oneOf(
                                rest,
                                varyCase(rest),
                                rest.toUpperCase(Locale.ROOT),
                                rest.replace("ss", "ß"),
                                rest.replace('s', 'ſ'),
                                rest.replace('i', 'ı')));
    }

    private String varyCase(String name) {
        StringBuilder varied = new StringBuilder();
        name.chars()
                .forEach(each -> varied.appendCodePoint(
                        random.nextBoolean() ? Character.toUpperCase(each) : Character.toLowerCase(each)));
        return varied.toString();
    }

    private String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private Path users(Path folder) throws IOException {
        return Files.writeString(folder.resolve("users.json"), """
                {"tokens": [
                  {"name": "owner", "sha256": "%s", "grants": [{"role": "write", "namespace": "public"}]},
                  {"name": "shop", "sha256": "%s", "grants": [{"role": "write", "namespace": "public", "service": "shop"}]}]}
                """.formatted(owner.sha256(), shop.sha256()));
    }

    private EurekaProgram consumer(Client client, DeltaServer server) {
        return new EurekaProgram(
                client, EurekaProgram.url(server.port).replace("://", "://any:" + owner.secret() + '@'));
    }

    private void registerAll(DeltaServer server, List<Victim> originals, List<Victim> imitated) throws Exception {
        for (Victim each : originals) {
            assertThat(register(server, shop, each.name())).as(describe(each)).isEqualTo(403);
            assertThat(register(server, owner, each.name())).as(describe(each)).isEqualTo(200);
        }
        for (Victim each : imitated) {
            assertThat(register(server, shop, each.imitation()))
                    .as(describe(each))
                    .isEqualTo(200);
        }
    }

    /** A consumer that has a new service also has all earlier changes. */
    private void awaitChanges(DeltaServer server, EurekaProgram consumer, String service) throws Exception {
        assertThat(register(server, shop, service)).isEqualTo(200);
        consumer.awaitAnswer("calls " + service, "http://" + FOREIGN_IP + ":8080");
    }

    private int register(DeltaServer server, ApiToken token, String service) throws Exception {
        URI uri = URI.create("http://127.0.0.1:%d/nacos/v1/ns/instance?serviceName=%s&ip=%s&port=8080&metadata=%s"
                .formatted(
                        server.port,
                        URLEncoder.encode(service, StandardCharsets.UTF_8),
                        token.equals(owner) ? OWN_IP : FOREIGN_IP,
                        URLEncoder.encode(METADATA, StandardCharsets.UTF_8)));
        HttpRequest request = HttpRequest.newBuilder(uri)
                .timeout(Timeouts.EVENT)
                .header("Authorization", "Bearer " + token.secret())
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    private static void assertNoForeignInstances(EurekaProgram consumer, List<Victim> victims) {
        assertThat(victims).allSatisfy(each -> {
            // The client ignores the case of names, so it may have neither service.
            List<String> allowed = each.imitation().contains(",") ? List.of(OWN_IP) : List.of(OWN_IP, "");
            assertThat(consumer.ask("indexed " + each.name()))
                    .as(describe(each))
                    .isIn(allowed);
        });
    }

    private static String describe(Victim victim) {
        return victim + " with -Droster.seed=" + Seed.VALUE;
    }
}
