// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Closer;
import io.roster.client.RosterClient;
import io.roster.client.RosterClientBuilder;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.DocumentedProxy;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.security.Secured;
import io.roster.it.reference.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/**
 * Applications that reach a {@link SecuredCluster} only through HAProxy, and the steps that events are made of. Each
 * application provides and consumes the service, and listens to the configuration. Used by one thread.
 */
final class SecuredFleet {

    /** From this size on, self-preservation could hide a wrong removal. */
    private static final int PROTECTED_SIZE = 10;

    private static final Duration STEP = Duration.ofSeconds(40);

    /** How an application connects. A new way needs a constant here and a line in {@link SecuredFleet#start}. */
    enum Access {
        SDK_WITH_TOKEN(ClientKind.SDK),
        SDK_WITH_PASSWORD(ClientKind.SDK),
        NACOS_2(ClientKind.NACOS_2);

        final ClientKind kind;

        Access(ClientKind kind) {
            this.kind = kind;
        }
    }

    record Application(Access access, Client client, Oracle.View view, Provider provider) {}

    final Firewall firewall;
    final SecuredCluster cluster;
    final DocumentedProxy proxy;

    private final Oracle oracle = new Oracle();
    private final Expectations expectations;
    private final ClientHost nacos;
    private final List<Application> applications = new ArrayList<>();

    private long content;

    /** Registers each part with the closer as it starts, so that a failed start leaves nothing behind. */
    SecuredFleet(Path folder, Closer closer) throws Exception {
        firewall = closer.register(new Firewall());
        expectations = closer.register(new Expectations(oracle, folder));
        cluster = closer.register(new SecuredCluster(folder));
        cluster.start(Members.ALL);
        proxy = cluster.startProxy("haproxy", text -> text);
        closer.register(() -> Files.write(folder.resolve("haproxy.log"), proxy.log()));
        closer.register(proxy::close);

        List<String> options = new ArrayList<>(Secured.nacosTls(cluster.ca()));
        options.add("-D" + NacosClientsProgram.HOST + "=https://" + SecuredCluster.PROXY_NAME);
        nacos = new ClientHost(Clients.nacosWith(NacosVersion.V2_5_1.jars(), options.toArray(String[]::new)));
        closer.register(() -> Files.write(folder.resolve("nacos.log"), nacos.output()));
        closer.register(nacos::close);
        nacos.useLogin(SecuredCluster.USER, Secured.PASSWORD);

        closer.register(oracle::closeProviders);
        closer.register(() -> applications.forEach(each -> each.client().close()));
        expect("the first write", () -> publish(cluster.atHttpsPort(proxy)));
        start(Access.NACOS_2, proxy);
        start(Access.NACOS_2, proxy);
    }

    /** Begins an event. Earlier ones have moved the clients, so each member gets its SDK providers again. */
    void begin() {
        for (Access access : List.of(Access.SDK_WITH_TOKEN, Access.SDK_WITH_PASSWORD)) {
            expectations.expect(
                    access + " at each member",
                    Timeouts.PROCESS,
                    () -> assertThat(spread(access)).isZero());
        }
        expectNews();
    }

    /** Returns a member that has a Nacos provider beside its SDK providers. */
    int memberWithAllKinds() throws IOException {
        for (int member : Members.ALL) {
            if (!applicationsAt(member, Access.NACOS_2).isEmpty()) {
                return member;
            }
        }
        throw new AssertionError("no member has a Nacos provider");
    }

    /** Returns when the application has registered and has a list. */
    Application start(Access access, DocumentedProxy through) throws IOException {
        assertThat(applications.size() + 1).isLessThan(PROTECTED_SIZE);
        Provider provider = oracle.newProvider(access.toString());
        Oracle.View view = oracle.newView(provider.toString(), access.kind);
        Client.Task task = new Client.Task(List.of(through.tcpPort()), false, provider, "", view);
        RosterClientBuilder sdk = RosterClient.builder()
                .servers(SecuredCluster.PROXY_NAME + ':' + through.tcpPort())
                .tls(cluster.ca());
        Client client = switch (access) {
            case SDK_WITH_TOKEN -> new SdkClient(task, true, sdk.token(cluster.applicationToken.secret()));
            case SDK_WITH_PASSWORD -> new SdkClient(task, true, sdk.credentials(SecuredCluster.USER, Secured.PASSWORD));
            case NACOS_2 -> nacos.start(task);
        };
        Application application = new Application(access, client, view, provider);
        applications.add(application);
        Wait.until("the first list of " + view, view::hasList);
        return application;
    }

    void stop(Application application) {
        applications.remove(application);
        application.view().end();
        application.provider().state = Provider.State.LEAVING;
        expect("the deregistration of " + application.provider(), application.client()::deregister);
        application.client().close();
    }

    void publish(Workstation through) throws IOException {
        content++;
        through.call("Config/Publish", "{'key': {'dataId': '%s'}, 'content': '%d'}".formatted(Client.CONFIG, content));
    }

    /** Repeats an assertion until it holds. If it never does, the event goes on and fails at its end. */
    void expect(String what, ThrowingCallable assertion) {
        expectations.expect(what, STEP, assertion);
    }

    void expectAllProvidersAt(List<Integer> members) {
        expect("all providers at " + members, () -> {
            List<String> connected = new ArrayList<>();
            for (int member : members) {
                connected.addAll(cluster.providersAt(member));
            }
            assertThat(applications)
                    .map(Application::provider)
                    .filteredOn(each -> !connected.contains(each.ip))
                    .isEmpty();
        });
    }

    /** A new application must work through a proxy. All others must get its instance, and new content. */
    Provider expectNewcomerServed(Access access, DocumentedProxy through) throws IOException {
        Application newcomer = start(access, through);
        expectNews();
        stop(newcomer);
        return newcomer.provider();
    }

    /** Ends an event whose fault has ended, and returns all that went wrong in it. */
    List<String> end() throws IOException {
        for (int member : Members.ALL) {
            expect("the quorum of member " + member, () -> cluster.at(member).get("/health/quorum"));
        }
        expectAllProvidersAt(Members.ALL);
        expectNewcomerServed(Access.SDK_WITH_TOKEN, proxy);
        return oracle.takeViolations();
    }

    private void expectNews() {
        expectations.expectNews(STEP, content + 1, () -> publish(cluster.atHttpsPort(proxy)));
        oracle.settle();
    }

    /**
     * Keeps one application at each member, starts one for each member that has none, and returns how many it has started.
     * The proxy chooses their members, so this must be repeated.
     */
    private int spread(Access access) throws IOException {
        int missing = 0;
        for (int member : Members.ALL) {
            List<Application> present = applicationsAt(member, access);
            present.stream().skip(1).forEach(this::stop);
            missing += present.isEmpty() ? 1 : 0;
        }
        for (int i = 0; i < missing; i++) {
            start(access, proxy);
        }
        return missing;
    }

    private List<Application> applicationsAt(int member, Access access) throws IOException {
        List<String> ips = cluster.providersAt(member);
        return applications.stream()
                .filter(each -> each.access() == access && ips.contains(each.provider().ip))
                .toList();
    }
}
