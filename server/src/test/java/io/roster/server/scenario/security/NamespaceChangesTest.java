// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.MoreCollectors;
import io.roster.proto.v1.DeleteNamespaceRequest;
import io.roster.proto.v1.ListNamespacesRequest;
import io.roster.proto.v1.Namespace;
import io.roster.proto.v1.SetNamespaceRequest;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.loop.Threads;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A request changes only those fields of a namespace that it names. */
@Tag("commands")
class NamespaceChangesTest extends Sites {
    private static final Namespace FULL = dev().setName("Development")
            .setDescription("trials")
            .setParent("public")
            .build();

    @Test
    void theCommandChangesOnlyWhatItNames() throws IOException {
        Site site = siteWithDev();

        site.roster("namespace", "create", "dev");
        assertThat(read(site)).isEqualTo(FULL);

        site.roster("namespace", "create", "dev", "--name=Renamed");
        assertThat(read(site)).isEqualTo(FULL.toBuilder().setName("Renamed").build());

        site.roster("namespace", "create", "dev", "--parent=");
        assertThat(read(site))
                .isEqualTo(dev().setName("Renamed").setDescription("trials").build());

        site.roster("namespace", "create", "dev", "--description=");
        assertThat(read(site)).isEqualTo(dev().setName("Renamed").build());

        site.roster("namespace", "create", "dev", "--name=");
        assertThat(read(site)).isEqualTo(dev().setName("dev").build());
    }

    @Test
    void theResponseHasTheFieldsThatWereKept() throws IOException {
        assertThat(set(siteWithDev(), request(dev().setDescription("other"))))
                .isEqualTo(FULL.toBuilder().setDescription("other").build());
    }

    @Test
    void aCompleteDefinitionReplacesEachField() throws IOException {
        assertThat(set(
                        siteWithDev(),
                        request(dev().setName("").setDescription("").setParent(""))))
                .isEqualTo(dev().setName("dev").build());
    }

    @Test
    void aRenameThroughNacosKeepsTheDescriptionAndTheParent() throws IOException {
        Site site = siteWithDev();

        assertThat(Peer.at("127.0.0.1")
                        .http(site.port(), "PUT /nacos/v3/console/core/namespace?namespaceId=dev&namespaceName=New"))
                .startsWith("HTTP/1.1 200");

        assertThat(read(site)).isEqualTo(FULL.toBuilder().setName("New").build());
    }

    @Test
    void aNewNamespaceDoesNotOverwriteAnExistingOne() throws IOException {
        Site site = siteWithDev();

        assertThatThrownBy(() -> set(site, request(dev().setName("Other")).setCreateOnly(true)))
                .hasMessage("ALREADY_EXISTS: namespace dev already exists");
        assertThat(read(site)).isEqualTo(FULL);
    }

    @Test
    void aNamespaceThatOnlyHasServicesExistsAndCanBeEdited() throws IOException {
        Site site = site("site");
        site.register("dev/orders", 80);

        assertThatThrownBy(() -> set(site, request(dev()).setCreateOnly(true)))
                .hasMessageStartingWith("ALREADY_EXISTS");
        assertThat(set(site, request(dev().setDescription("trials")).setExpected(read(site))))
                .isEqualTo(dev().setName("dev").setDescription("trials").build());
    }

    @Test
    void anEditOfAnOutdatedNamespaceIsAConflict() throws IOException {
        Site site = siteWithDev();
        Namespace changed = set(site, request(dev().setParent("")).setExpected(FULL));
        SetNamespaceRequest.Builder rename = request(dev().setName("Other"));

        assertThatThrownBy(() -> set(site, rename.setExpected(FULL))).hasMessageStartingWith("ABORTED");
        assertThat(read(site)).isEqualTo(changed);

        site.operator()
                .deleteNamespace(
                        DeleteNamespaceRequest.newBuilder().setId("dev").build());
        assertThatThrownBy(() -> set(site, rename.setExpected(changed))).hasMessageStartingWith("ABORTED");
    }

    @Test
    void aNewNameAndANewDescriptionAtTwoMembersBothHold() {
        List<Site> members = cluster(List.of(Ports.free(), Ports.free()), Map.of(Setting.LEAVE_GRACE, 0));
        members.forEach(Site::awaitLog);
        Site.eventually(() -> assertThat(members)
                .allMatch(member -> member.parts().durableLog().clusterVersion() > 8));

        for (int round = 0; round < 10; round++) {
            String text = "round " + round;
            CompletableFuture<Namespace> rename = CompletableFuture.supplyAsync(
                    () -> set(members.get(0), request(dev().setName(text))), Threads.oneEach("rename"));
            Namespace described = set(members.get(1), request(dev().setDescription(text)));

            assertThat(List.of(described, rename.join()))
                    .as("the later change has seen the earlier one")
                    .contains(dev().setName(text).setDescription(text).build());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aMigrationCopiesTheWholeNamespaceAndAnEmptiedDescription(Site.Api api) throws IOException {
        Site source = site("source");
        set(source, request(dev().setName("Development").setDescription("trials")));
        Site target = site("target");
        target.mirror(api.at(source.port()));
        assertThat(read(target)).isEqualTo(read(source));

        set(target, request(dev().setDescription("")));

        Site.eventually(() ->
                assertThat(read(source)).isEqualTo(dev().setName("Development").build()));
    }

    private Site siteWithDev() throws IOException {
        Site site = site("site");
        set(site, request(FULL.toBuilder()).setCreateOnly(true));
        return site;
    }

    private static Namespace.Builder dev() {
        return Namespace.newBuilder().setId("dev");
    }

    private static SetNamespaceRequest.Builder request(Namespace.Builder namespace) {
        return SetNamespaceRequest.newBuilder().setNamespace(namespace);
    }

    private static Namespace set(Site site, SetNamespaceRequest.Builder request) {
        return site.operator().setNamespace(request.build());
    }

    private static Namespace read(Site site) {
        return site.operator().listNamespaces(ListNamespacesRequest.getDefaultInstance()).getNamespacesList().stream()
                .filter(each -> each.getId().equals("dev"))
                .collect(MoreCollectors.onlyElement());
    }
}
