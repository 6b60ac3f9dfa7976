// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.linearizability;

import static io.roster.it.linearizability.Effect.ABSENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.hash.Hashing;
import io.roster.client.Config;
import io.roster.client.RosterClient;
import io.roster.it.fixture.Timeouts;
import io.roster.it.linearizability.ReceivedContents.Version;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * A listener of the SDK and one of each Nacos protocol. They connect through the {@link Network}, so faults move them
 * between servers. The Nacos ones also move on their own, as behind a load balancer. Used by one thread.
 */
final class Listeners implements AutoCloseable {

    private static final int MAX_STAY_MS = 1_000;
    private static final int RECONNECT_MS = 20;

    private final Cluster cluster;
    private final List<String> keys;
    private final LongSupplier nowUs;
    private final Tasks tasks = Tasks.sideBySide();
    private final List<ReceivedContents> all = new ArrayList<>();
    private final RosterClient sdk;
    private volatile boolean isOver;

    Listeners(Cluster cluster, List<String> keys, LongSupplier nowUs) {
        this.cluster = cluster;
        this.keys = keys;
        this.nowUs = nowUs;
        sdk = RosterClient.builder()
                .servers(cluster.members().stream()
                        .map(member -> Network.HOST + ':' + member.grpcPort())
                        .toArray(String[]::new))
                .timeout(Timeouts.EVENT)
                .build();
    }

    void start(Random random) {
        ReceivedContents ofSdk = add("the SDK's listener");
        for (String key : keys) {
            sdk.configs()
                    .subscribe(
                            key,
                            config -> ofSdk.add(
                                    key, config.map(Config::content).orElse(ABSENT), nowUs.getAsLong(), "its server"));
        }
        startNacos(add("the Nacos gRPC listener"), NacosGrpcConnection::new, new Random(random.nextLong()));
        startNacos(add("the Nacos HTTP listener"), NacosHttpConnection::new, new Random(random.nextLong()));
    }

    /** Waits until each listener has the last version of each key. */
    void awaitLast(Map<String, List<Version>> versions) {
        await().atMost(Timeouts.EVENT).pollDelay(Duration.ZERO).untilAsserted(() -> {
            tasks.throwFailure();
            for (ReceivedContents listener : all) {
                versions.forEach((key, each) -> assertThat(listener.latest(key))
                        .as("%s at %s", key, listener)
                        .isEqualTo(
                                each.isEmpty()
                                        ? ABSENT
                                        : each.get(each.size() - 1).content()));
            }
        });
    }

    /** @param versions of each key, the oldest first */
    List<String> violations(Map<String, List<Version>> versions) {
        List<String> violations = new ArrayList<>();
        for (ReceivedContents listener : all) {
            versions.forEach((key, each) -> listener.violation(key, each).ifPresent(violations::add));
        }
        return violations;
    }

    @Override
    public String toString() {
        return all.stream().map(ReceivedContents::count).toList() + " contents at the listeners";
    }

    @Override
    public void close() {
        isOver = true;
        tasks.close();
        sdk.close();
    }

    private ReceivedContents add(String name) {
        ReceivedContents listener = new ReceivedContents(name);
        all.add(listener);
        return listener;
    }

    private void startNacos(ReceivedContents listener, Function<Member, NacosConnection> protocol, Random random) {
        tasks.start(() -> {
            while (!isOver) {
                Member member = cluster.all().get(random.nextInt(cluster.all().size()));
                long leaveUs = nowUs.getAsLong() + TimeUnit.MILLISECONDS.toMicros(random.nextInt(MAX_STAY_MS));
                if (!member.isServing() || !follow(listener, member, protocol, leaveUs)) {
                    TimeUnit.MILLISECONDS.sleep(RECONNECT_MS);
                }
            }
        });
    }

    /** Returns false if the connection has failed. */
    private boolean follow(
            ReceivedContents listener, Member member, Function<Member, NacosConnection> protocol, long leaveUs)
            throws InterruptedException {
        try (NacosConnection connection = protocol.apply(member)) {
            while (!isOver && nowUs.getAsLong() < leaveUs) {
                Map<String, String> md5s =
                        keys.stream().collect(Collectors.toMap(key -> key, key -> md5(listener.latest(key))));
                for (String key : connection.listen(md5s)) {
                    listener.add(key, connection.read(key), nowUs.getAsLong(), member.toString());
                }
            }
            return true;
        } catch (IOException failure) {
            return false;
        }
    }

    @SuppressWarnings("deprecation") // The protocol has chosen MD5.
    private static String md5(String content) {
        return content.equals(ABSENT)
                ? ""
                : Hashing.md5().hashString(content, StandardCharsets.UTF_8).toString();
    }
}
