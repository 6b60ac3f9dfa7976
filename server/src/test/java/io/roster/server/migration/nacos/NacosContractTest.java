// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.nacos;

import static io.roster.server.migration.nacos.RecordedNacos.APPLICATION;
import static io.roster.server.migration.nacos.RecordedNacos.APPLICATION_IP;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Splitter;
import com.google.common.net.HostAndPort;
import io.roster.server.config.ConfigAttribute;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.GrayRule;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.loop.Threads;
import io.roster.server.migration.source.ClientReader;
import io.roster.server.migration.source.ClientReader.Place;
import io.roster.server.migration.source.ClientReader.Remote;
import io.roster.server.migration.source.ClientReader.Usage;
import io.roster.server.migration.source.ConfigReader;
import io.roster.server.migration.source.ConfigReader.Trace;
import io.roster.server.migration.source.ConfigReader.Version;
import io.roster.server.migration.source.Source;
import io.roster.server.migration.source.SourceAddress;
import io.roster.server.migration.source.SourceLoad;
import io.roster.server.migration.source.SourceReader;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What the migration needs from a Nacos, replayed from the responses of real servers.
 *
 * <p>{@code -Droster.nacos.record=2.5.1=HOST:PORT,...} runs it against real servers instead, and records them again. They must
 * be new and disposable. 2.5.1 has authentication on; the others have their defaults. The account is nacos/nacos.
 */
@Tag("migration")
@Tag("gate")
final class NacosContractTest {
    private static final Path RECORDINGS = Path.of("src/test/resources/nacos");
    private static final Map<String, String> REAL = Splitter.on(',')
            .omitEmptyStrings()
            .withKeyValueSeparator('=')
            .split(System.getProperty("roster.nacos.record", ""));

    static Stream<String> versions() {
        return REAL.isEmpty() ? Stream.of("1.4.8", "2.1.2", "2.5.1", "3.0.3") : REAL.keySet().stream();
    }

    @ParameterizedTest
    @MethodSource("versions")
    void theSourceReadsAndWritesNacos(String version) throws Throwable {
        Path file = RECORDINGS.resolve(version + ".jsonl");
        String real = REAL.get(version);
        Recording recording = real == null ? Recording.read(file) : new Recording();
        try (RecordedNacos nacos = new RecordedNacos(recording, real == null ? null : HostAndPort.fromString(real));
                Contract contract = new Contract(nacos, version)) {
            contract.run();
        }
        assertThat(recording.remaining())
                .as("recorded requests that were not sent")
                .isEmpty();
        if (real != null) {
            recording.write(file);
        }
    }

    /** The parts build on each other. */
    private static final class Contract implements SourceReader.Listener, AutoCloseable {
        private static final String NAMESPACE = "contract";
        private static final String GROUP = "G";
        private static final ConfigKey APP = new ConfigKey(NAMESPACE, GROUP, "app");
        private static final ServiceName DB = new ServiceName(NAMESPACE, GROUP, "db");
        private static final ServiceName WEB = new ServiceName(NAMESPACE, GROUP, "web");

        private final RecordedNacos nacos;
        private final String version;
        private final SourceAddress address;
        private final Source source;
        private final ConfigReader configs;
        private final NacosHttp operator;
        private final NacosLink application;
        private final Set<ConfigKey> notified = ConcurrentHashMap.newKeySet();
        private final Set<String> pushedToApplication = ConcurrentHashMap.newKeySet();
        private final List<Source> opened = new ArrayList<>();

        Contract(RecordedNacos nacos, String version) throws IOException {
            this.nacos = nacos;
            this.version = version;
            address = version.matches("2\\.5.*|3.*") ? nacos.address("nacos", "nacos") : nacos.address("", "");
            source = open(address);
            configs = requireNonNull(source.reader().configs());
            operator = new NacosHttp(address, address.servers().get(0), new SourceLoad());
            operator.open();
            application =
                    new NacosLink(address, operator, new SourceLoad(), (type, body) -> pushedToApplication.add(type));
        }

        void run() throws Throwable {
            assertThat(source.reader().product()).isEqualTo("Nacos " + version);
            assertThat(source.reader().clients().needsLogin()).isEqualTo(version.equals("2.5.1"));
            aNamespaceThatWasNeverCreatedIsFound();
            aChangeIsNoticedAndNotOverwritten();
            onlyADeletionLeavesEvidence();
            theKeyOfAnEncryptedContentIsStoredOrRejected();
            aDrainReachesAnEditedPersistentInstance();
            aReplicaIsListedAndRenewed();
            if (operator.api() == 1) {
                assertThat(source.reader().clients().all()).isNull();
                assertThat(source.reader().clients().usage().unknown()).contains("cannot list its clients");
            } else {
                application.open(APPLICATION);
                whatAClientPublishesInPublicIsReadAndWritten();
                clientsAreListedWithWhatTheyUse();
            }
            if (operator.api() == 3) {
                attributesThatNoReadShowsSurviveWritesAndTheirUndo();
            }
            if (version.equals("2.1.2")) {
                differentContentsInBothDefaultTenantsAreAConflict();
            }
            if (!address.user().isEmpty()) {
                aReadOnlyAccountReadsItsNamespace();
                aRejectedLoginIsNotRepeated();
            }
        }

        private void aNamespaceThatWasNeverCreatedIsFound() throws IOException {
            assertThat(source.reader().namespaces()).extracting(Namespace::id).doesNotContain(NAMESPACE);
            publish(APP, NAMESPACE, "one");
            assertThat(source.reader().namespaces()).contains(new Namespace(NAMESPACE, "", ""));
            assertThat(configs.keys(NAMESPACE)).containsExactly(APP);

            Namespace named = new Namespace(NAMESPACE, "Contract", "created");
            source.writer().put(named);
            assertThat(source.reader().namespaces()).contains(named);
        }

        private void aChangeIsNoticedAndNotOverwritten() throws Throwable {
            eventually(() -> assertThat(served(APP)).isEqualTo("one"));
            Version outdated = read(APP);
            source.reader().poll();
            notified.clear();
            publish(APP, NAMESPACE, "two");
            eventually(() -> {
                source.reader().poll();
                assertThat(notified).contains(APP);
            });

            assertThatThrownBy(() -> source.writer().write(APP, "", value("lost", ""), outdated))
                    .hasMessageContaining("has changed");
            assertThatThrownBy(() -> source.writer().write(APP, "", value("lost", ""), null))
                    .hasMessageContaining("has changed");
            assertThatThrownBy(() -> source.writer().write(APP, "", null, outdated))
                    .hasMessageContaining("has changed");
            Version next = value("three", "");
            source.writer().write(APP, "", next, read(APP));
            assertThat(read(APP).attributes()).isEqualTo(next.attributes());
            assertThat(configs.history(APP, 100)).extracting(Version::content).containsExactly("two", "one");

            Version beta = new Version("beta", next.attributes(), GrayRule.addresses("127.0.0.5"), next.change());
            source.writer().write(APP, GrayRule.BETA, beta, null);
            assertThat(requireNonNull(configs.read(APP).get(GrayRule.BETA)).rule())
                    .isEqualTo(beta.rule());
            source.writer().write(APP, GrayRule.BETA, null, beta);
            assertThat(configs.read(APP)).containsOnlyKeys("");
        }

        private void onlyADeletionLeavesEvidence() throws IOException {
            assertThat(configs.trace(new ConfigKey(NAMESPACE, GROUP, "absent"), "", "one"))
                    .isEqualTo(new Trace(false, null));
            assertThat(configs.trace(APP, "", "two")).isEqualTo(new Trace(true, null));
            deleteWithEvidence(APP);
            assertThat(requireNonNull(configs.trace(APP, "", "never")).hadContent())
                    .isFalse();
            publish(APP, NAMESPACE, "again");
            assertThat(configs.trace(APP, "", "three")).isEqualTo(new Trace(true, null));
        }

        private void deleteWithEvidence(ConfigKey key) throws IOException {
            Version last = read(key);
            source.writer().write(key, "", null, last);
            assertThat(configs.read(key)).isEmpty();
            assertThat(configs.keys(key.namespace())).doesNotContain(key);
            Trace trace = requireNonNull(configs.trace(key, "", last.content()));
            assertThat(trace.hadContent()).isTrue();
            assertThat(trace.deletedAtMs())
                    .isBetween(last.change().atMs(), last.change().atMs() + 600_000);
        }

        private void theKeyOfAnEncryptedContentIsStoredOrRejected() throws IOException {
            ConfigKey key = new ConfigKey(NAMESPACE, GROUP, "cipher-aes-x");
            if (operator.api() == 1) {
                assertThatThrownBy(() -> source.writer().write(key, "", value("a", "KEY"), null))
                        .hasMessageContaining("cannot store the key");
                return;
            }
            for (String dataKey : List.of("KEY1", "KEY2")) {
                source.writer()
                        .write(
                                key,
                                "",
                                value("for " + dataKey, dataKey),
                                configs.read(key).get(""));
                assertThat(read(key).attributes().encryptedDataKey()).isEqualTo(dataKey);
            }
        }

        private void attributesThatNoReadShowsSurviveWritesAndTheirUndo() throws IOException {
            ConfigKey key = new ConfigKey(NAMESPACE, GROUP, "hidden");
            List<Object> name = List.of("dataId", key.dataId(), "groupName", GROUP, "namespaceId", NAMESPACE);
            operator.change(
                    "POST", "/v3/admin/cs/config", name, "content", "one", "use", "U", "effect", "E", "schema", "S");
            Version first = read(key);
            source.writer().write(key, "", value("two", ""), first);
            source.writer().write(key, "", first, read(key));
            source.writer().write(key, "", null, first);
            source.writer().write(key, "", first, null);

            source.writer().write(key, "", null, first);
            String deletion = operator.change("GET", "/v3/admin/cs/history/list", name, "pageNo", 1, "pageSize", 1)
                    .at("/pageItems/0/id")
                    .asText();
            assertThat(operator.change("GET", "/v3/admin/cs/history", name, "nid", deletion)
                            .path("extInfo")
                            .asText())
                    .contains("\"c_use\":\"U\"", "\"effect\":\"E\"", "\"c_schema\":\"S\"");
        }

        private void aDrainReachesAnEditedPersistentInstance() throws Throwable {
            Instance db = Instance.of("127.0.0.78", 1).asPersistent();
            source.writer().register(DB, db);
            awaitWeights(1.0);
            source.writer().register(DB, db.withWeight(2));
            awaitWeights(2.0);
            // That change does not hide what the application registers next.
            operator.change(
                    "POST",
                    operator.of("/v1/ns/instance", "/v3/client/ns/instance"),
                    NacosRequests.parameters(operator, DB, db));
            awaitWeights(1.0);

            source.writer().override(DB, db.withWeight(5));
            awaitWeights(5.0);
            source.writer().register(DB, db.withWeight(5).withEnabled(false));
            awaitWeights();
            source.writer().register(DB, db.withWeight(5));
            awaitWeights(5.0);
            assertThat(source.reader().services(NAMESPACE)).contains(DB);
        }

        private void awaitWeights(Double... enabled) throws Throwable {
            eventually(
                    () -> assertThat(requireNonNull(source.reader().details(DB)).instances())
                            .hasSize(1)
                            .filteredOn(Instance::isEnabled)
                            .extracting(Instance::weight)
                            .containsExactly(enabled));
        }

        private void aReplicaIsListedAndRenewed() throws Throwable {
            Instance replica = Instance.of("127.0.0.79", 1).withMetadata(Map.of(MigrationMarks.MARK, "roster"));
            assertThat(source.reader().details(WEB)).isNull();
            assertThat(source.reader().follow(WEB).instances()).isEmpty();
            source.writer().register(WEB, replica);
            eventually(() -> {
                source.reader().poll();
                assertThat(source.reader().follow(WEB).instances()).containsExactly(replica);
            });
            assertThat(source.writer().renew(WEB, replica.key())).isTrue();
            source.writer().deregister(WEB, replica);
            eventually(() -> assertThat(
                            requireNonNull(source.reader().details(WEB)).instances())
                    .isEmpty());
            assertThat(source.writer().renew(WEB, replica.key())).isFalse();
        }

        private void whatAClientPublishesInPublicIsReadAndWritten() throws Throwable {
            ConfigKey key = new ConfigKey("public", GROUP, NAMESPACE);
            application.call("ConfigPublishRequest", named(key).put("content", "client"));
            assertThat(configs.keys("public")).contains(key);
            assertThat(read(key).content()).isEqualTo("client");
            source.writer().write(key, "", value("mirror", ""), read(key));
            eventually(() -> assertThat(queried(key)).isEqualTo("mirror"));

            deleteWithEvidence(key);
            source.writer().write(key, "", value("back", ""), null);
            eventually(() -> assertThat(queried(key)).isEqualTo("back"));
        }

        private void differentContentsInBothDefaultTenantsAreAConflict() throws Throwable {
            ConfigKey key = new ConfigKey("public", GROUP, NAMESPACE);
            publish(key, "", "other");
            assertThatThrownBy(() -> configs.read(key)).hasMessageContaining("the tenant public and the empty tenant");

            publish(key, "", "back");
            source.writer().write(key, "", value("both", ""), read(key));
            eventually(() -> assertThat(List.of(queried(key), served(key))).containsOnly("both"));
        }

        private void clientsAreListedWithWhatTheyUse() throws Throwable {
            ConfigKey absent = new ConfigKey("unlisted", GROUP, "absent");
            ObjectNode listen = NacosLink.body().put("listen", true);
            listen.putArray("configListenContexts").add(named(absent).put("md5", ""));
            application.call("ConfigBatchListenRequest", listen);
            application.call(
                    "SubscribeServiceRequest", named(DB).put("clusters", "").put("subscribe", true));
            ObjectNode register = named(WEB).put("type", "registerInstance");
            register.putObject("instance").put("ip", APPLICATION_IP).put("port", 1);
            application.call("InstanceRequest", register);
            source.writer().register(WEB, Instance.of("127.0.0.80", 1));
            eventually(() -> assertThat(source.reader().follow(WEB).instances()).hasSize(2));

            ClientReader clients = source.reader().clients();
            assertThat(source.reader().mislabelsInstances(WEB)).isFalse();
            assertThat(clients.notes().stream().anyMatch(note -> note.contains("cannot verify")))
                    .as("whether the kinds of instances are unverified")
                    .isEqualTo(version.equals("2.1.2"));
            List<Remote> all = requireNonNull(clients.all());
            assertThat(all).extracting(Remote::address).contains("127.0.0.80:1").doesNotContain("127.0.0.78:1");
            assertThat(all).extracting(Remote::version).doesNotContain(SourceLoad.APP);
            Remote client = all.stream()
                    .filter(each -> each.version().equals(APPLICATION))
                    .findAny()
                    .orElseThrow();
            assertThat(clients.registrations(client))
                    .containsExactly(
                            new Place(WEB, Instance.of(APPLICATION_IP, 1).key()));
            assertThat(clients.namespaces(client)).containsExactly(NAMESPACE);
            assertThat(clients.address(client)).isEqualTo(APPLICATION_IP);
            Usage usage = clients.usage();
            assertThat(usage.unknown()).isEmpty();
            assertThat(usage.configs()).contains(absent).doesNotContain(APP);
            assertThat(usage.services()).contains(DB).doesNotContain(WEB);

            source.writer().redirect(client, "127.0.0.81:8848");
            eventually(() -> assertThat(pushedToApplication).contains("ConnectResetRequest"));
        }

        private void aReadOnlyAccountReadsItsNamespace() throws Throwable {
            String name = NAMESPACE + "-reader";
            create("user", "username", name, "password", "reading");
            create("role", "role", name, "username", name);
            create("permission", "role", name, "resource", NAMESPACE + ":*:*", "action", "r");
            eventually(() -> new NacosHttp(nacos.address(name, "reading"), operator.server(), new SourceLoad()).open());
            SourceReader reader = open(nacos.address(name, "reading")).reader();
            ConfigReader readable = requireNonNull(reader.configs());

            eventually(() -> assertThat(readable.keys(NAMESPACE)).contains(APP));
            assertThat(readable.read(APP)).isEqualTo(configs.read(APP));
            assertThat(readable.trace(APP, "", "three")).isEqualTo(new Trace(true, null));
            assertThat(reader.services(NAMESPACE)).contains(DB);
            assertThat(reader.namespaces()).extracting(Namespace::id).contains(NAMESPACE);
            assertThat(requireNonNull(reader.details(DB)).instances()).hasSize(1);
            assertThat(reader.follow(DB).instances()).hasSize(1);
            reader.poll();
            assertThat(reader.clients().usage().unknown()).contains("403");
            assertThat(reader.clients().notes()).anyMatch(note -> note.contains("--only"));
            assertThatThrownBy(reader.clients()::all).hasMessageContaining("403");
        }

        private void aRejectedLoginIsNotRepeated() {
            NacosHttp http = new NacosHttp(nacos.address("nacos", "former"), operator.server(), new SourceLoad());
            nacos.logins.set(0);
            assertThatThrownBy(http::open).hasMessageContaining("the login of nacos has failed");
            assertThatThrownBy(() -> http.at(operator.server().toString())
                            .get(http.of("/v2", "/v3/admin") + "/core/loader/current"))
                    .hasMessageContaining("the login of nacos has failed");
            assertThat(nacos.logins).hasValue(1);
        }

        private Source open(SourceAddress account) throws IOException {
            Source next = NacosSource.open(account, new SourceLoad(), this, new Workers());
            opened.add(next);
            return next;
        }

        private void create(String kind, Object... parameters) throws IOException {
            operator.change("POST", operator.of("/v1/auth/" + kind + 's', "/v3/auth/" + kind), List.of(parameters));
        }

        private void publish(ConfigKey key, String tenant, String content) throws IOException {
            operator.change(
                    "POST",
                    "/v1/cs/configs",
                    List.of("dataId", key.dataId(), "group", GROUP, "tenant", tenant, "content", content));
        }

        /** What an HTTP client gets. */
        private String served(ConfigKey key) throws IOException {
            return operator.get("/v1/cs/configs", "dataId", key.dataId(), "group", GROUP, "tenant", key.namespace())
                    .asText();
        }

        /** What a gRPC client gets. */
        private String queried(ConfigKey key) throws IOException {
            return application
                    .call("ConfigQueryRequest", named(key))
                    .path("content")
                    .asText();
        }

        private Version read(ConfigKey key) throws IOException {
            return requireNonNull(configs.read(key).get(""));
        }

        private static Version value(String content, String dataKey) {
            return new Version(
                    content,
                    ConfigAttributes.NONE.with(ConfigAttributes.Patch.NONE
                            .with(ConfigAttribute.TYPE, "yaml")
                            .with(ConfigAttribute.APP, "shop")
                            .with(ConfigAttribute.TAGS, "tag")
                            .with(ConfigAttribute.DESCRIPTION, "about")
                            .with(ConfigAttribute.ENCRYPTED_DATA_KEY, dataKey)),
                    null,
                    new ConfigChange("", "", "", 0));
        }

        private static ObjectNode named(ConfigKey key) {
            return NacosLink.body()
                    .put("dataId", key.dataId())
                    .put("group", GROUP)
                    .put("tenant", key.namespace());
        }

        private static ObjectNode named(ServiceName service) {
            return NacosLink.body()
                    .put("namespace", NAMESPACE)
                    .put("groupName", GROUP)
                    .put("serviceName", service.name());
        }

        /** Nacos applies most changes after its response. */
        private void eventually(Executable assertions) throws Throwable {
            for (int attempt = 0; ; attempt++) {
                try {
                    assertions.execute();
                    return;
                } catch (AssertionError | RuntimeException failure) {
                    if (attempt == 600 || !nacos.failures.isEmpty()) {
                        throw failure;
                    }
                    Threads.sleep(50, "waiting for Nacos");
                }
            }
        }

        @Override
        public void onConfig(ConfigKey key) {
            notified.add(key);
        }

        @Override
        public void close() {
            application.close();
            opened.forEach(Source::close);
            assertThat(nacos.failures).isEmpty();
        }
    }
}
