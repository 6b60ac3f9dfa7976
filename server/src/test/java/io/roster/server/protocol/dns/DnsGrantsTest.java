// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Lineage;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.fixture.InstanceText;
import io.roster.server.property.Property;
import io.roster.server.security.TestAccess;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.security.principal.Principal;
import io.roster.server.security.principal.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Name;
import org.xbill.DNS.Type;

/** DNS returns an instance only under names that its registrant may write. */
class DnsGrantsTest {

    private static final String NAME = "shop-admin.svc.roster";

    private final DnsFixture dns = new DnsFixture();

    @SuppressWarnings("NullAway.Init") // Set before each test.
    private TestAccess access;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        access = new TestAccess(folder, new UsersText().user("admin", "operate *"));
        dns.useGrantsOf(access.control());
    }

    @AfterEach
    void stop() {
        access.close();
    }

    @Test
    void theGrantsDecideBetweenTwoSpellings() throws IOException {
        ServiceName upper = register("public", "Shop-Admin", "127.0.0.2");
        ServiceName lower = register("public", "shop-admin", "127.0.0.3");
        access.becomes(new UsersText()
                .user("both", "write public Shop", "write public shop")
                .user("reader", "read public Shop"));
        assertThat(dns.records(NAME, Type.A)).containsExactly("127.0.0.2");

        access.becomes(new UsersText().user("upper", "write public Shop"));
        assertThat(dns.records(NAME, Type.A)).containsExactly("127.0.0.3");
        assertThat(dns.server().describe(upper).text()).contains("DNS leaves it out", "differs only in case");
        assertThat(dns.server().describe(lower).text()).startsWith("the DNS name of its service is");

        access.becomes(new UsersText().user("upper", "write public Shop").user("lower", "write public shop"));
        assertThat(dns.records(NAME, Type.A)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"dev", "prod", "Dev", "Prod"})
    void anotherSpellingDoesNotReplaceAnInheritedService(String namespace) throws IOException {
        dns.node().registry().inheritance().use(new Lineage(List.of(new Namespace("dev", "dev", "", "prod"))));
        access.becomes(new UsersText().user("upper", "write " + namespace + " Shop"));
        register("prod", "shop-admin", "127.0.0.2");
        register(namespace, "Shop-Admin", "127.0.0.3");

        assertThat(dns.records("shop-admin.default_group.dev.svc.roster", Type.A))
                .containsExactly("127.0.0.2");
    }

    @Test
    void generatedNamesNeverLeadToAServiceWithOtherWriters() throws IOException {
        // The Kelvin sign becomes k in lower case.
        List<String> starts = List.of("k", "K", "\u212a", "_k", "--6b");
        List<String> ends = List.of("", "", "a", "A", ".a", "--2ea", "._tcp", "._UDP", ",k", ".");
        access.becomes(new UsersText()
                .user("a", "write public k")
                .user("b", "write public KA")
                .user("c", "write Public _"));
        List<Principal> writers = access.control().principals().stream()
                .map(each -> new Principal(each.name(), each.grants()))
                .toList();
        Property.check(300, values -> {
            List<ServiceName> services = values.show(values.list(
                    5,
                    30,
                    () -> new ServiceName(
                            values.pick(List.of("public", "public", "Public")),
                            values.pick(List.of("public", "_tcp")),
                            values.pick(starts) + values.pick(ends))));
            ServiceIndex index = new ServiceIndex(namespace -> true, access.control());
            services.forEach(index::onListed);
            DnsZones zones = new DnsZones("roster", index, DnsFixture.CLIENT);
            for (ServiceName meant : services) {
                Name name = Name.fromString(Objects.requireNonNull(zones.nameOf(meant)));
                DnsNode node = zones.find(name, Name.fromString("roster."));
                if (node instanceof DnsNode.Service found) {
                    assertThat(writers)
                            .as("%s for %s", found, meant)
                            .noneMatch(each -> each.may(Role.WRITE, found.name()) && !each.may(Role.WRITE, meant));
                }
                boolean isFound = node.equals(new DnsNode.Service(meant, false));
                assertThat(index.isDisplaced(meant))
                        .as("%s is explained", meant)
                        .isEqualTo(!isFound);
                values.count("found", isFound, 50);
            }
        });
    }

    private ServiceName register(String namespace, String name, String ip) {
        ServiceName service = new ServiceName(namespace, ServiceName.DEFAULT_GROUP, name);
        dns.register(service, InstanceText.at(ip + ":80"));
        return service;
    }
}
