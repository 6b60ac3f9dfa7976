// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.dns;

import io.roster.server.core.command.EphemeralCommand.RegisterInstances;
import io.roster.server.core.command.RegistrationRequest;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.IpNetwork;
import io.roster.server.core.model.ServiceName;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.TestNode;
import io.roster.server.outcome.Ack;
import io.roster.server.security.AccessControl;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

/** A registry with a DNS server, and a client that asks it without a network. */
final class DnsFixture {

    static final InetAddress CLIENT = address("127.0.0.1");

    private final TestNode node = TestNode.withOneLoop();
    private final StreamClient provider = node.provider("provider");
    private AccessControl access = AccessControl.off();
    private DnsServer server = server(0, false, 1_232);

    /** Replaces the server by one with other settings; the registry stays. */
    void configure(int answersPerSecond, boolean hasMetadata) {
        server = server(answersPerSecond, hasMetadata, 1_232);
    }

    void useGrantsOf(AccessControl control) {
        access = control;
        server = server(0, false, 1_232);
    }

    void allowDatagramsOf(int bytes) {
        server = server(0, false, bytes);
    }

    private DnsServer server(int answersPerSecond, boolean hasMetadata, int maxUdpBytes) {
        return new DnsServer(
                node.registry(),
                node.node().propagation(),
                access,
                new DnsSettings(
                        "roster",
                        5,
                        List.of(Objects.requireNonNull(IpNetwork.parse("127.0.0.0/8"))),
                        namespace -> !namespace.equals("secret"),
                        hasMetadata,
                        answersPerSecond,
                        maxUdpBytes),
                address("10.9.9.9"),
                new LongAdder());
    }

    static InetAddress address(String text) {
        return Objects.requireNonNull(IpNetwork.literal(text));
    }

    TestNode node() {
        return node;
    }

    StreamClient provider() {
        return provider;
    }

    DnsServer server() {
        return server;
    }

    void register(ServiceName service, Instance... instances) {
        node.registry()
                .apply(
                        new RegisterInstances(
                                service,
                                Arrays.stream(instances)
                                        .map(each -> new RegistrationRequest(provider.client(), each, null))
                                        .toList()),
                        Ack.ignored());
        node.settle();
    }

    void register(String service, String... addresses) {
        register(
                InstanceText.service(service),
                List.of(addresses).stream().map(InstanceText::at).toArray(Instance[]::new));
    }

    static Message query(String name, int type) {
        try {
            Message query = Message.newQuery(Record.newRecord(Name.fromString(name + '.'), type, DClass.IN));
            query.addRecord(new OPTRecord(1_232, 0, 0), Section.ADDITIONAL);
            return query;
        } catch (TextParseException invalid) {
            throw new AssertionError(invalid);
        }
    }

    Message answer(Message query, boolean isDatagram) {
        return read(Objects.requireNonNull(server.answer(query.toWire(), CLIENT, isDatagram)));
    }

    static Message read(byte[] answer) {
        try {
            return new Message(answer);
        } catch (java.io.IOException malformed) {
            throw new AssertionError(malformed);
        }
    }

    Message answer(String name, int type) {
        return answer(query(name, type), true);
    }

    /** The data of the records that answer a question, sorted. */
    List<String> records(String name, int type) {
        return data(answer(name, type), Section.ANSWER);
    }

    static List<String> data(Message answer, int section) {
        return answer.getSection(section).stream()
                .filter(record -> record.getType() != Type.OPT)
                .map(Record::rdataToString)
                .sorted()
                .toList();
    }
}
