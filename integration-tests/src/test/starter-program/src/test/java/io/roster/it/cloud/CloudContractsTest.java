// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.RosterException;
import io.roster.junit.RosterExtension;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.StandardEnvironment;

/** The contracts of Spring Boot and Spring Cloud, in real applications with a real server. */
@ExtendWith(OutputCaptureExtension.class)
class CloudContractsTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String LEGACY =
            "spring.cloud.discovery.client.simple.instances.legacy[0].uri=http://127.0.0.9:9";
    private static final String STATUS = "/actuator/serviceregistry";

    @RegisterExtension
    static final RosterExtension roster = new RosterExtension();

    private static RosterClient operator;

    @EnableAutoConfiguration
    static class Application {}

    @BeforeAll
    static void connect() {
        operator = RosterClient.builder()
                .servers(roster.address())
                .timeout(TIMEOUT)
                .build();
    }

    @AfterAll
    static void disconnect() {
        operator.close();
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 1"})
    void anApplicationIsListedOnlyWhileItIsReady(boolean follows, int whileNotReady) {
        String name = "ready-" + follows;
        ApplicationRunner warmUp =
                unused -> assertThat(operator.getAllInstances(name)).hasSize(whileNotReady);
        try (var context = application(name, "roster.instance.follow-readiness=" + follows)
                .initializers(bean(ApplicationRunner.class, warmUp))
                .run()) {
            assertThat(operator.getAllInstances(name)).hasSize(1);

            AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
            assertThat(status(context)).isEqualTo(follows ? "DOWN" : "UP");
            awaitInstances(name, whileNotReady);

            AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
            awaitInstances(name, 1);
            context.stop();
            awaitInstances(name, 0);
            context.start();
            awaitInstances(name, 1);
        }
    }

    @Test
    void aRunnerThatDoesNotReturnDelaysTheRegistrationOnlyUntilTheTimeout(CapturedOutput output) {
        application("looping", "roster.instance.readiness-timeout=100ms")
                .initializers(bean(ApplicationRunner.class, unused -> awaitInstances("looping", 1)))
                .run()
                .close();

        assertThat(output).contains("registering looping although it has not reported readiness");
    }

    @Test
    void anApplicationThatRefusesTrafficStaysUnlistedAfterTheTimeout() {
        ApplicationRunner warmUp = unused -> await().during(Duration.ofMillis(300))
                .atMost(TIMEOUT)
                .until(() -> operator.getAllInstances("refusing").isEmpty());
        application("refusing", "roster.instance.readiness-timeout=0")
                .initializers(
                        bean(ApplicationRunner.class, warmUp),
                        (GenericApplicationContext context) -> context.registerBean(
                                SmartInitializingSingleton.class,
                                () -> () -> AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC)))
                .run()
                .close();
    }

    @Test
    void theActuatorOnItsOwnPortTakesTheInstanceOutAndBackIn() throws Exception {
        try (var context = webApplication("managed", "management.server.port=0", "management.server.address=127.0.0.1")
                .run()) {
            Instance listed = operator.getAllInstances("managed").get(0);
            String port = listed.metadata().get("management.port");
            assertThat(listed.metadata()).containsEntry("management.context-path", "/actuator");
            assertThat("" + listed.port()).isEqualTo(context.getEnvironment().getProperty("local.server.port"));
            assertThat(context.getBean(Registration.class).getUri()).hasToString("http://127.0.0.1:" + listed.port());
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(get(port, "/actuator/health/discoveryComposite")
                                    .body())
                            .contains("UP", "managed"));

            assertThat(setStatus(port, "DONW")).isGreaterThanOrEqualTo(400);
            assertThat(get(port, STATUS).body()).contains("UP");
            assertThat(setStatus(port, "DOWN")).isBetween(200, 204);
            assertThat(operator.getAllInstances("managed")).isEmpty();
            AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
            assertThat(get(port, STATUS).body()).contains("DOWN");

            assertThat(setStatus(port, "UP")).isBetween(200, 204);
            assertThat(operator.getAllInstances("managed")).containsExactly(listed);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "server.servlet.context-path=/shop spring.mvc.servlet.path=/api",
                "management.server.port=0 management.server.address=127.0.0.1 management.server.base-path=/admin"
                        + " server.ssl.key-store=${keys} server.ssl.key-store-password=secret"
            })
    void theHealthCheckOfTheManualReachesActuator(String properties, @TempDir Path folder) throws Exception {
        try (var context = webApplication("checked", properties.split(" "))
                .properties(
                        "keys=" + (properties.contains("ssl") ? keyStore(folder) : ""),
                        "management.endpoints.web.base-path=/manage",
                        "roster.instance.metadata[roster.check]=http:/actuator/health;interval=1s")
                .initializers((GenericApplicationContext each) -> each.registerBean(HealthProbes.class))
                .run()) {
            await().atMost(TIMEOUT).untilTrue(context.getBean(HealthProbes.class).hasArrived);
        }
    }

    @Test
    void anApplicationWithoutAWebServerSaysWhyItIsNotRegistered(CapturedOutput output) {
        webApplication("portless", "spring.main.web-application-type=none")
                .run()
                .close();

        assertThat(output).contains("it has no embedded web server", "set roster.instance.port");
    }

    @Test
    void theEndpointAndTheMetricsShowImportsAndSubscriptions() throws Exception {
        long revision = operator.configs().publish("observed.yaml", "greeting: unseen-content");
        try (var context = webApplication(
                        "observed",
                        "spring.config.import=roster:observed.yaml",
                        "spring.cloud.refresh.enabled=false",
                        "management.endpoints.web.exposure.include=roster")
                .run()) {
            String port = context.getEnvironment().getProperty("local.server.port");
            MeterRegistry meters = context.getBean(MeterRegistry.class);
            assertThat(context.getBean(DiscoveryClient.class).getInstances("observed"))
                    .hasSize(1);
            assertThat(meters.get("roster.client.connected").gauge().value()).isEqualTo(1);
            assertThat(meters.get("roster.client.disconnects").functionCounter().count())
                    .isZero();
            assertThat(meters.get("roster.client.timeouts").functionCounter().count())
                    .isZero();
            assertThat(meters.get("roster.client.cache.age").timeGauge().value())
                    .isZero();
            assertThat(meters.get("roster.client.config.rejections")
                            .functionCounter()
                            .count())
                    .isZero();

            operator.configs().publish("observed.yaml", "a: [1");
            Gauge rejected = meters.get("roster.client.config.problems")
                    .tag("problem", "rejected")
                    .gauge();
            await().atMost(TIMEOUT).until(() -> rejected.value() == 1);

            assertThat(meters.get("roster.client.config.rejections")
                            .functionCounter()
                            .count())
                    .isEqualTo(1);
            assertThat(get(port, "/actuator/roster").body())
                    .contains(
                            "CONNECTED", "observed.yaml", "\"revision\":" + revision, "was rejected", "\"instances\":1")
                    .doesNotContain("unseen-content");
        }
    }

    @Test
    void withoutDiscoveryNothingIsRegisteredOrLookedUp() {
        try (var context =
                application("hidden", "spring.cloud.discovery.enabled=false").run()) {
            assertThat(operator.getAllInstances("hidden")).isEmpty();
            assertThat(context.getBeansOfType(DiscoveryClient.class).values())
                    .noneMatch(each -> each.description().equals("Roster"));
        }
    }

    @Test
    void aDisabledStarterHasNoBeansAndSkipsRequiredImports(CapturedOutput output) {
        try (var context = application("off", "roster.enabled=false", "spring.config.import=roster:missing.yaml")
                .run()) {
            assertThat(context.getBeanDefinitionNames())
                    .noneMatch(name -> name.contains("roster") && !name.contains("io.roster.it."));
            assertThat(operator.getAllInstances("off")).isEmpty();
            assertThat(output).doesNotContain("unknown property roster.enabled");
        }
    }

    @Test
    void withoutAutoRegistrationTheApplicationRegistersItselfAndOthers() {
        try (var context = application("manual", "spring.cloud.service-registry.auto-registration.enabled=false")
                .run()) {
            assertThat(operator.getAllInstances("manual")).isEmpty();

            registry(context).register(context.getBean(Registration.class));
            registry(context).register(new Sidecar());
            assertThat(operator.getAllInstances("manual")).hasSize(1);
            assertThat(context.getBean(DiscoveryClient.class).getInstances("sidecar"))
                    .map(ServiceInstance::getUri)
                    .containsExactly(URI.create("https://127.0.0.8:8"));

            registry(context).deregister(new Sidecar());
            assertThat(operator.getAllInstances("sidecar")).isEmpty();
            assertThat(registry(context).<String>getStatus(new Sidecar())).isEqualTo("DOWN");
        }
    }

    @Test
    void theInterfaceAndAListenerShapeTheRegistrationBesideThatOfASecondRegistry() throws IOException {
        String loopback = NetworkInterface.getByInetAddress(InetAddress.getLoopbackAddress())
                .getName();
        try (var context = application(
                        "shaped",
                        "server.address=127.0.0.5",
                        "roster.instance.network-interface=" + loopback,
                        "spring.cloud.service-registry.auto-registration.fail-fast=true")
                .initializers(bean(Registration.class, new Sidecar()))
                .listeners(event -> {
                    if (event instanceof InstancePreRegisteredEvent before) {
                        before.getRegistration().getMetadata().put("build", "7");
                    }
                })
                .run()) {
            assertThat(operator.getAllInstances("shaped"))
                    .containsExactly(Instance.builder("127.0.0.1", 80)
                            .metadata("build", "7")
                            .build());
            assertThat(context.getBean(Registration.class)).isInstanceOf(Sidecar.class);
        }
    }

    @Test
    void theLoadBalancerUsesOtherClientsWhileRosterHasNoInstance() {
        try (var context = application("caller", LEGACY).run()) {
            LoadBalancerClient balancer = context.getBean(LoadBalancerClient.class);
            assertThat(balancer.choose("legacy").getPort()).isEqualTo(9);
            assertThat(balancer.choose("unknown")).isNull();

            operator.registerInstance("legacy", "127.0.0.7", 7);
            await().atMost(TIMEOUT).until(() -> balancer.choose("legacy").getPort() == 7);
            operator.deregisterInstance("legacy", "127.0.0.7", 7);
            await().atMost(TIMEOUT).until(() -> balancer.choose("legacy").getPort() == 9);
        }
    }

    @Test
    void aSilentRegistryHidesNoOtherClientAndLeavesTheApplicationHealthy() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                var context = webApplication(
                                "alone",
                                LEGACY,
                                "roster.server=127.0.0.1:" + silent.getLocalPort(),
                                "roster.timeout=200ms")
                        .run()) {
            String port = context.getEnvironment().getProperty("local.server.port");
            DiscoveryClient discovery = context.getBean(DiscoveryClient.class);

            assertThat(context.getBean(LoadBalancerClient.class)
                            .choose("legacy")
                            .getPort())
                    .isEqualTo(9);
            assertThat(discovery.getInstances("legacy")).hasSize(1);
            assertThatThrownBy(() -> discovery.getInstances("unknown")).hasMessageContaining("TIMEOUT");
            assertThat(get(port, "/actuator/health").statusCode()).isEqualTo(200);
            assertThat(setStatus(port, "DOWN")).as("an unconfirmed removal").isEqualTo(500);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "roster.instance.weight=-1, INVALID_ARGUMENT, Check roster.instance.weight.",
        "roster.instance.port=70000, INVALID_ARGUMENT, Check roster.instance.port.",
        "roster.server=a:b, INVALID_ARGUMENT, Check roster.server.",
        "roster.tls-ca=missing.pem, INVALID_ARGUMENT, Check roster.tls-ca",
        "roster.ssl.bundle=none, roster.ssl.bundle: none, spring.ssl.bundle.pem",
        "roster.token-file=missing, INVALID_ARGUMENT, Check roster.token-file.",
        "roster.timeout=0, INVALID_ARGUMENT, Check roster.timeout.",
        "roster.instance.network-interface=none7, roster.instance.network-interface: none7, Correct",
        "spring.application.name=, the application has no name, Set spring.application.name"
    })
    void aFailedStartIsExplained(String property, String reason, String action, CapturedOutput output) {
        assertThatThrownBy(application("wrong", property)::run).hasStackTraceContaining(reason);

        assertThat(output).contains("APPLICATION FAILED TO START", "Roster: " + reason, action);
    }

    @Test
    void aListingThatFailsWithoutAnOutageThrows() {
        try (var context = application("rejected", "spring.cloud.service-registry.auto-registration.enabled=false")
                .run()) {
            context.getBean(RosterClient.class).close();

            assertThatThrownBy(context.getBean(DiscoveryClient.class)::getServices)
                    .isInstanceOf(RosterException.class);
        }
    }

    @Test
    void ignoredPropertiesAreNamedWithoutTheirValues(CapturedOutput output) {
        new SpringApplicationBuilder(Object.class)
                .properties(
                        "spring.main.web-application-type=none",
                        "roster.server-addr=127.0.0.1:1",
                        "roster.pasword=hunter2",
                        "roster.gracePeriod=1s",
                        "roster.instance.metadata[roster.check]=tcp",
                        "spring.cloud.nacos.discovery.namespace=prod")
                .run()
                .close();

        assertThat(output.getAll().lines().filter(line -> line.contains("Roster ignores")))
                .map(line -> line.replaceFirst(".* the unknown property ", ""))
                .contains(
                        "roster.server-addr (did you mean roster.server?)",
                        "roster.pasword",
                        "spring.cloud.nacos.discovery.namespace (did you mean roster.namespace?)")
                .noneMatch(line -> line.contains("grace") || line.contains("metadata"));
        assertThat(output).doesNotContain("hunter2");
    }

    /** The health endpoint asks every discovery client for its services. */
    static final class HealthProbes implements DiscoveryClient {

        final AtomicBoolean hasArrived = new AtomicBoolean();

        @Override
        public String description() {
            return "probes";
        }

        @Override
        public List<ServiceInstance> getInstances(String service) {
            return List.of();
        }

        @Override
        public List<String> getServices() {
            hasArrived.set(true);
            return List.of();
        }
    }

    private static URI keyStore(Path folder) throws Exception {
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/keytool"));
        command.addAll(List.of("-genkeypair -keyalg EC -dname CN=a -keystore a.p12 -storepass secret".split(" ")));
        assertThat(new ProcessBuilder(command)
                        .directory(folder.toFile())
                        .start()
                        .waitFor())
                .isZero();
        return folder.resolve("a.p12").toUri();
    }

    private static final class Sidecar extends DefaultServiceInstance implements Registration {

        Sidecar() {
            super("sidecar-1", "sidecar", "127.0.0.8", 8, true);
        }
    }

    private static SpringApplicationBuilder application(String name, String... more) {
        return webApplication(name, more)
                .properties("spring.main.web-application-type=none", "roster.instance.port=80");
    }

    /** Its properties precede the system properties, in which another test may have named its server. */
    private static SpringApplicationBuilder webApplication(String name, String... more) {
        StandardEnvironment environment = new StandardEnvironment();
        TestPropertyValues.of(
                        "spring.application.name=" + name,
                        "spring.main.banner-mode=off",
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "management.endpoints.web.exposure.include=health,serviceregistry",
                        "management.endpoint.health.show-details=always",
                        "roster.server=" + roster.address(),
                        "roster.timeout=" + TIMEOUT,
                        "roster.cache.enabled=false",
                        "roster.instance.stop-delay=0")
                .and(more)
                .applyTo(environment);
        return new SpringApplicationBuilder(Application.class).environment(environment);
    }

    private static <T> ApplicationContextInitializer<GenericApplicationContext> bean(Class<T> type, T bean) {
        return context -> context.registerBean(type, () -> bean);
    }

    @SuppressWarnings("unchecked")
    private static ServiceRegistry<Registration> registry(ApplicationContext context) {
        return context.getBean(ServiceRegistry.class);
    }

    private static String status(ApplicationContext context) {
        return registry(context).getStatus(context.getBean(Registration.class));
    }

    private static void awaitInstances(String service, int count) {
        await().atMost(TIMEOUT).until(() -> operator.getAllInstances(service).size() == count);
    }

    private static int setStatus(String port, String status) throws Exception {
        return send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + STATUS))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString("{\"status\":\"" + status + "\"}")))
                .statusCode();
    }

    private static HttpResponse<String> get(String port, String path) throws Exception {
        return send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)));
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return HttpClient.newHttpClient().send(request.timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofString());
    }
}
