// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.Instance;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.server.SecuredServer;
import io.roster.server.settings.ConfigException;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** A server with users shows over DNS only the namespaces that its operator has chosen. */
class SecuredDnsTest {

    private static final List<String> NAMESPACES = List.of("public", "shop", "payments");

    private final Path folder;
    private final int dnsPort = Ports.free();

    SecuredDnsTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void withoutAChoiceTheServerDoesNotStartAndTouchesNoData() {
        assertThatThrownBy(() -> start("", ""))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("--dns-namespaces public,shop", "'*' for all");
        assertThat(folder.resolve("data")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        shop         | ''       | shop
        public, shop | ''       | public shop
        *            | ''       | public shop payments
        ''           | payments | public shop
        *            | payments | public shop
        public,shop  | shop     | public
        """)
    void onlyTheChosenNamespacesResolve(String shown, String hidden, String expected) throws Exception {
        try (SecuredServer server = start(shown, hidden)) {
            List<String> resolved = new ArrayList<>();
            for (String namespace : NAMESPACES) {
                register(server, namespace);
                if (resolves(namespace)) {
                    resolved.add(namespace);
                }
            }
            assertThat(String.join(" ", resolved)).isEqualTo(expected);
        }
    }

    @Test
    void anotherSpellingOfAChosenNamespaceGetsNoCalls() throws Exception {
        try (SecuredServer server = start("shop", "")) {
            register(server, "Shop");
            assertThat(resolves("shop")).isFalse();

            register(server, "shop");
            assertThat(resolves("shop")).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "shop-*, '', dns-namespaces: shop-*",
        "'', pay*, dns-hidden-namespaces: pay*",
        "'', ',', 'dns-hidden-namespaces: ,'"
    })
    void aPatternOrAListWithoutNamesIsRejected(String shown, String hidden, String error) {
        assertThatThrownBy(() -> start(shown, hidden)).hasMessageStartingWith(error);
    }

    private SecuredServer start(String shown, String hidden) throws IOException {
        return new SecuredServer(
                folder,
                Map.of(
                        Setting.DNS_PORT,
                        dnsPort,
                        Setting.DNS_NAMESPACES,
                        shown,
                        Setting.DNS_HIDDEN_NAMESPACES,
                        hidden));
    }

    private static void register(SecuredServer server, String namespace) {
        var unused = RegistryGrpc.newBlockingStub(server.as(server.operator))
                .registerInstance(RegisterInstanceRequest.newBuilder()
                        .setService(
                                ServiceRef.newBuilder().setNamespace(namespace).setName("orders"))
                        .setInstance(Instance.newBuilder().setIp("127.0.0.7").setPort(80))
                        .build());
    }

    private boolean resolves(String namespace) throws IOException {
        SimpleResolver resolver = new SimpleResolver(new InetSocketAddress(InetAddress.getLoopbackAddress(), dnsPort));
        resolver.setTCP(true);
        Name name = Name.fromString("orders.default_group." + namespace + ".svc.roster.");
        return !resolver.send(Message.newQuery(Record.newRecord(name, Type.A, DClass.IN)))
                .getSection(Section.ANSWER)
                .isEmpty();
    }
}
