// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.imports;

import org.slf4j.LoggerFactory;
import io.roster.client.RosterClient;
import org.springframework.cloud.bootstrap.config.PropertySourceLocator;
import org.springframework.core.env.PropertySource;
import java.util.Objects;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.Environment;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.client.ConfigName;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.security.crypto.encrypt.Encryptors;

/** Where imports come from, and which sources win over them, in applications with packaged profile files. */
@ExtendWith(OutputCaptureExtension.class)
class ImportSourcesTest extends ReportingTests {
    private static final String BOOTSTRAP = "--spring.cloud.bootstrap.enabled=true";

    private final ClassLoader original = Thread.currentThread().getContextClassLoader();

    @TempDir
    Path classPath;

    private URLClassLoader loader;

    @BeforeEach
    void extendClassPath() throws IOException {
        loader = new URLClassLoader(new URL[] {classPath.toUri().toURL()}, original);
        Thread.currentThread().setContextClassLoader(loader);
    }

    @AfterEach
    void restoreClassPath() throws IOException {
        Thread.currentThread().setContextClassLoader(original);
        loader.close();
    }

    private void pack(String file, String... lines) throws IOException {
        Files.write(classPath.resolve(file), List.of(lines));
    }

    private static ConfigurableApplicationContext start(String... arguments) {
        return application(ImportsTest.Application.class)
                .properties("spring.profiles.active=prod")
                .run(arguments);
    }

    private static int limit(ConfigurableApplicationContext context) {
        return context.getBean(ImportsTest.Shop.class).getLimit();
    }

    private Object overriddenAfter(String name, String content) {
        return report(name, publish(name, content)).get("overriddenProperties");
    }

    @ParameterizedTest
    @ValueSource(strings = {"application", "bootstrap"})
    void aProfilesFileChoosesTheServerAndTheNamespaceAndTheGroup(String file) throws IOException {
        // The system property would win over the files.
        System.clearProperty("roster.server");
        String name = file + "-stage.yaml";
        pack(
                file + ".yml",
                "spring.config.import: roster:" + name,
                "roster: {server: '127.0.0.1:1', namespace: dev, group: DEV}");
        pack(
                file + "-prod.yml",
                "roster: {server: '" + roster.address() + "', namespace: public, group: DEFAULT_GROUP}");
        operator.configs().publish(name, "shop: {limit: 1, banner: a}");

        try (var context = start("--spring.cloud.bootstrap.enabled=" + file.equals("bootstrap"))) {
            assertThat(limit(context)).isEqualTo(1);
            publish(name, "shop.limit: 2");
            context.getBean(ContextRefresher.class).refresh();

            assertThat(limit(context)).isEqualTo(2);
            assertThat(context.getEnvironment().getProperty("shop.banner")).isNull();
        }
    }

    @Test
    void aNameThatIsSetTooLateFailsTheStartupUnlessThatIsAllowed() throws IOException {
        pack("application.yml", "spring.config.import: roster:${stage}.yaml", "stage: early");
        pack("application-prod.yml", "stage: late", "roster.group: LATE");
        operator.configs().publish("early.yaml", "shop.limit: 1");
        operator.configs().publish(new ConfigName("public", "LATE", "early.yaml"), "shop.limit: 2");

        assertThatThrownBy(ImportSourcesTest::start).hasMessageContainingAll("early.yaml was imported", "late.yaml");
        try (var context = start("--roster.config.use-final-environment=false")) {
            assertThat(limit(context)).isEqualTo(1);
        }
    }

    @Test
    void aVersionThatWouldMoveItsOwnImportIsRejected() throws IOException {
        pack("application.yml", "spring.config.import: roster:self.yaml");
        operator.configs().publish("self.yaml", "shop.limit: 1");
        try (var context = start()) {
            publishRejected("self.yaml", "{shop.limit: 2, roster.namespace: other}");
            assertThat(limit(context)).isEqualTo(1);
        }
        assertThatThrownBy(ImportSourcesTest::start).hasMessageContaining("self.yaml was imported");
    }

    @Test
    void aProfilesGroupAppliesToImportsThatNameNone() throws IOException {
        pack("application.yml", "spring.config.import: roster:DEFAULT_GROUP/kept.yaml, roster:both.yaml");
        pack("application-prod.yml", "roster.group: SHOP");
        operator.configs().publish("kept.yaml", "shop.limit: 1");
        operator.configs().publish("both.yaml", "shop.banner: early");
        assertThatThrownBy(ImportSourcesTest::start).hasMessageContaining("SHOP/both.yaml");

        operator.configs().publish(ConfigName.of("SHOP", "both.yaml"), "shop.banner: final");
        try (var context = start()) {
            assertThat(limit(context)).isEqualTo(1);
            assertThat(context.getEnvironment().getProperty("shop.banner")).isEqualTo("final");
        }
    }

    @Test
    void anImportMaySetTheGroupForDiscovery(CapturedOutput output) throws IOException {
        pack("application.yml", "spring.config.import: roster:common.yaml");
        operator.configs().publish("common.yaml", "{shop.limit: 1, roster.group: SHOP}");

        try (var context = start()) {
            publish("common.yaml", "{shop.limit: 2, roster.group: SHOP}");
            assertThat(limit(context)).isEqualTo(2);
        }
        assertThat(output.getAll()).containsOnlyOnce("common.yaml was imported, although the final roster.group is SHOP");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aProfileTurnsTheStarterOffOrOn(boolean isOn, CapturedOutput output) throws IOException {
        String name = "switch-" + isOn + ".yaml";
        pack("application.yml", "spring.config.import: roster:" + name, "roster.enabled: " + !isOn);
        pack("application-prod.yml", "roster.enabled: " + isOn);
        operator.configs().publish(name, "shop.limit: 1");

        try (var context = start()) {
            assertThat(limit(context)).isEqualTo(isOn ? 1 : 0);
            assertThat(context.getBeansOfType(RosterClient.class)).hasSize(isOn ? 1 : 0);
        }
        assertThat(output).doesNotContain("was set only after");
    }

    /** As Vault's locator does, it supplies what a store has at that moment. */
    static class Vault implements PropertySourceLocator {
        static volatile Map<String, Object> secrets;

        @Override
        public PropertySource<?> locate(Environment environment) {
            return new MapPropertySource("vault", Objects.requireNonNull(secrets, "the store is down"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"application", "bootstrap"})
    void aPublishReloadsTheBootstrapSources(String file, CapturedOutput output) throws IOException {
        String name = file + "-vault.yaml";
        pack(file + ".yml", "spring.config.import: roster:" + name);
        Files.createDirectory(classPath.resolve("META-INF"));
        pack("META-INF/spring.factories", "org.springframework.cloud.bootstrap.BootstrapConfiguration=" + Vault.class.getName());
        operator.configs().publish(name, "shop.limit: 1");
        Vault.secrets = Map.of("shop.banner", "old");

        try (var context = start(BOOTSTRAP)) {
            ImportsTest.Shop shop = context.getBean(ImportsTest.Shop.class);
            Vault.secrets = Map.of("shop.banner", "new", "secret.limit", 2);
            publish(name, "shop.limit: ${secret.limit}");
            assertThat(shop).extracting("banner", "limit").containsExactly("new", 2);

            Vault.secrets = Map.of("shop.banner", "unusable", "fixed.size", "ten");
            publish(name, "shop.limit: 3");
            assertThat(shop).extracting("banner", "limit").containsExactly("new", 3);

            Vault.secrets = null;
            publish(name, "shop.limit: 4");
            assertThat(shop).extracting("banner", "limit").containsExactly("new", 4);

            Vault.secrets = Map.of("shop.banner", "newer");
            publishRejected(name, "shop.limit: ten");
            assertThat(shop).extracting("banner", "limit").containsExactly("new", 4);
        }
        assertThat(output).contains("because the new ones fail", "$Vault keep their previous values");
    }

    @Test
    void aRootLevelOfDebugLogsNoFrames(CapturedOutput output) {
        operator.configs().publish("frames.yaml", "logging.level.root: debug");
        try (var context = start("--spring.config.import=roster:frames.yaml")) {
            assertThat(LoggerFactory.getLogger("any").isDebugEnabled()).isTrue();
            publish("frames.yaml", "{logging.level.root: debug, shop.limit: 2}");
            assertThat(limit(context)).isEqualTo(2);
            publish("frames.yaml", "logging.level.root: info");
        }
        assertThat(output).doesNotContain("OUTBOUND DATA", "OUTBOUND HEADERS");
    }

    @Test
    void eachImportIsLoggedAndEmptyPropertiesAreAbsent(CapturedOutput output) {
        long revision = operator.configs().publish("untyped", "shop:\n  limit: 1");

        start(
                        "--spring.config.import=roster:untyped,optional:roster:typo.yml",
                        "--roster.namespace=${NO_SUCH_VARIABLE:}",
                        "--roster.instance.ip=",
                        "--roster.instance.weight=",
                        "--roster.token=",
                        "--roster.tls-ca= ")
                .close();

        assertThat(output)
                .contains("imported revision " + revision + " of roster:public/DEFAULT_GROUP/untyped as PROPERTIES")
                .containsPattern("the optional roster:public.*typo.yml does not exist");
    }

    @Test
    void aChangedKeyIsNamedWithTheSourceThatOverridesIt(CapturedOutput output) throws IOException {
        pack("application.yml", "spring.config.import: roster:hidden.yaml");
        pack("application-prod.yml", "{shop.limit: 5, hosts: [a], steady: 5}");
        operator.configs().publish("hidden.yaml", "{shop.limit: 1, hosts: [a], steady: 1}");
        try (var context = start("--threads=5")) {
            assertThat(overriddenAfter("hidden.yaml", "{shop.limit: 2, hosts: [a, b], steady: 1, threads: 2}"))
                    .isEqualTo(Map.of(
                            "shop.limit",
                            "application-prod.yml",
                            "hosts[1]",
                            "application-prod.yml",
                            "threads",
                            "commandLineArgs"));
            assertThat(limit(context)).isEqualTo(5);

            assertThat(overriddenAfter("hidden.yaml", "{shop.limit: 5, hosts: [a, b], steady: 1, threads: 2}"))
                    .isNull();
            assertThat(output).containsPattern("changed to .* shop.limit \\(set by application-prod.yml\\)");
        }
    }

    @Test
    void importsWinOverPackagedFilesOnRequestAndKeepTheirOrder(@TempDir Path outside) throws IOException {
        pack(
                "application.yml",
                "spring.config.import: roster:wins.yaml",
                "roster.config: {override-packaged-files: true, import-profiles: true}");
        pack("application-prod.yml", "spring.config.import: roster:more.yaml", "a: jar", "b: jar", "c: jar");
        Files.writeString(outside.resolve("application.yml"), "d: outside");
        operator.configs().publish("wins.yaml", "{a: base, b: base, c: base, d: base}");
        operator.configs().publish("more.yaml", "c: more");
        try (var context = start("--spring.config.additional-location=" + outside.toUri())) {
            publish("wins-prod.yaml", "b: variant\n---\nc: variant");
            assertThat(context.getEnvironment().resolvePlaceholders("${a} ${b} ${c} ${d}"))
                    .isEqualTo("base variant more outside");

            publish("wins.yaml", "b: base");
            assertThat(context.getEnvironment().resolvePlaceholders("${a} ${b}"))
                    .isEqualTo("jar variant");
        }
    }

    @Test
    void configServersOrderHoldsForDocumentsAndVariantsThatComeLater() throws IOException {
        pack("application.yml", "spring.config.import: roster:shared.yaml, roster:own.yaml", "roster.config.config-server-order: true");
        pack("application-prod.yml", "{c: jar, d: jar}");
        operator.configs().publish("shared.yaml", "a: shared");
        operator.configs().publish("own.yaml", "{a: own, b: own, c: own, d: own}");

        try (var context = start()) {
            publish("shared.yaml", "a: shared\n---\n{spring.config.activate.on-profile: prod, b: document, c: document}");
            publish("shared-prod.yaml", "d: variant");
            assertThat(context.getEnvironment().resolvePlaceholders("${a} ${b} ${c} ${d}")).isEqualTo("own document jar variant");

            publish("shared.yaml", "a: shared\n---\nb: shared");
            assertThat(context.getEnvironment().getProperty("b")).isEqualTo("own");
        }
    }

    @Test
    void withABootstrapContextTheImportsOfAllFilesAreRefreshed() throws IOException {
        pack("bootstrap.yml", "spring.config.import: roster:one.yaml");
        pack("bootstrap-prod.yml", "spring.config.import: roster:two.yaml");
        pack("application.yml", "spring.config.import: roster:three.yaml", "three: local");
        List<String> keys = List.of("one", "two", "three");
        keys.forEach(key -> operator.configs().publish(key + ".yaml", key + ": 1"));
        try (var context = start(BOOTSTRAP)) {
            keys.forEach(key -> publish(key + ".yaml", "a: 1\n---\n" + key + ": 2"));
            assertThat(keys).map(context.getEnvironment()::getProperty).containsOnly("2");

            context.getBean(ContextRefresher.class).refresh();
            assertThat(keys).map(context.getEnvironment()::getProperty).containsOnly("2");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void springCloudsCiphertextIsDecryptedAgain(boolean hasBootstrap) throws IOException {
        String name = "cipher-" + hasBootstrap + ".yaml";
        String format = "shop.limit: '{cipher}%s'";
        var encryptor = Encryptors.text("key", "deadbeef");
        pack("application.yml", "spring.config.import: roster:" + name);
        operator.configs().publish(name, format.formatted(encryptor.encrypt("1")));
        try (var context = start("--encrypt.key=key", "--spring.cloud.bootstrap.enabled=" + hasBootstrap)) {
            assertThat(overriddenAfter(name, format.formatted(encryptor.encrypt("2"))))
                    .isNull();
            assertThat(limit(context)).isEqualTo(2);

            publish(name, "shop.limit: 3");
            assertThat(limit(context)).isEqualTo(3);
        }
    }
}
