// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.roster.client.RosterException.Code;
import io.roster.proto.v1.ClientMessage.BodyCase;
import io.roster.proto.v1.Configuration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** What the client reports about unusable addresses and the end of its connection. */
final class ClientMessagesTest {
    private final TestNetwork network = new TestNetwork();
    private final FakeServer server = network.server("a:1");
    private final RosterClient client = network.client("a:1");
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.roster.client");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void start() {
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.INFO);
    }

    @AfterEach
    void end() {
        logger.setLevel(null);
        logger.detachAppender(log);
        network.close();
    }

    @Test
    void veryFrequentLookupsGetOneHint() {
        lookUp(999);
        network.advance(10_000);
        lookUp(999);
        assertThat(log.list).map(ILoggingEvent::getFormattedMessage).noneMatch(line -> line.contains("subscribe to"));

        lookUp(2_000);
        assertThat(log.list)
                .map(ILoggingEvent::getFormattedMessage)
                .filteredOn(line -> line.contains("subscribe to"))
                .singleElement()
                .asString()
                .contains("1000 instance lists within 10 s", "orders");
    }

    private void lookUp(int times) {
        for (int i = 0; i < times; i++) {
            var unused = client.getAllInstancesAsync("orders");
            network.run();
        }
    }

    @Test
    void aReadOfCiphertextWarnsOnce() {
        FakeConfigs configs = new FakeConfigs();
        network.start("b:1", new FakeServer().bindService(), configs.bindService());
        RosterClient reader = network.client("b:1");
        for (int i = 0; i < 2; i++) {
            var read = reader.asyncConfigs().getAsync("db.yaml");
            network.run();
            configs.reads
                    .getLast()
                    .onNext(Configuration.newBuilder()
                            .setContent("password: roster-sealed.v1.abc")
                            .build());
            configs.reads.removeLast().onCompleted();
            network.answer(read);
        }

        assertThat(log.list)
                .filteredOn(event -> event.getLevel().equals(Level.WARN))
                .map(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .contains("db.yaml", "secrets grant");
    }

    @Test
    void anIpWithAPortIsRejected() {
        for (String ip : List.of("127.0.0.1:80", "[::1]:80", "localhost:80", "http://localhost")) {
            RosterException failure = network.failure(client.registerInstanceAsync("pay", Instance.of(ip, 80)));

            assertThat(failure.code()).isEqualTo(Code.INVALID_ARGUMENT);
            assertThat(failure).hasMessageContainingAll(ip, "without a port");
        }
        assertThat(server.stream().received(BodyCase.REGISTER)).isEmpty();
    }

    @Test
    void ipv6AddressesAreRegistered() {
        for (String ip : List.of("::1", "[::1]", "2001:db8::80", "::ffff:127.0.0.1")) {
            network.answer(client.registerInstanceAsync("pay", Instance.of(ip, 80)));
        }

        assertThat(server.stream().received(BodyCase.REGISTER)).hasSize(4);
    }

    @Test
    void onlyAnAddressThatNoConsumerCanUseIsRegisteredWithAWarning() {
        List<String> unusable = List.of(
                "0.0.0.0",
                "::",
                "[::]",
                "::ffff:0.0.0.0",
                "localhost/127.0.0.1",
                "/127.0.0.7",
                "${POD_IP}",
                "a..b",
                "$(POD_IP)",
                "%HOST%",
                "127.0.0.256",
                "224.0.0.1",
                "[FF02::1]",
                "255.255.255.255");
        List<String> usable =
                List.of("127.0.0.1", "[::1]", "::ffff:127.0.0.1", "fe80::1%eth0", "ff::1", "shop_pay", "224.pay.test.");
        Stream.concat(unusable.stream(), usable.stream())
                .forEach(ip -> network.answer(client.registerInstanceAsync("pay", Instance.of(ip, 80))));

        assertThat(server.stream().received(BodyCase.REGISTER)).hasSize(unusable.size() + usable.size());
        assertThat(log.list)
                .filteredOn(event -> event.getLevel().equals(Level.WARN))
                .map(event -> event.getArgumentArray()[0])
                .isEqualTo(unusable);
    }

    @Test
    void portZeroIsRegisteredWithAWarning() {
        network.answer(client.registerInstanceAsync("pay", Instance.of("127.0.0.1", 0)));

        assertThat(server.stream().received(BodyCase.REGISTER)).hasSize(1);
        assertThat(log.list)
                .filteredOn(event -> event.getLevel().equals(Level.WARN))
                .anyMatch(event -> event.getFormattedMessage().contains("port 0"));
    }

    @Test
    void aNormalCloseIsLoggedAsClosedByTheClient() {
        network.answer(client.disconnect());

        assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .contains("disconnected from a:1: closed by the client");
    }
}
