// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.StringValue;
import com.sun.net.httpserver.HttpServer;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.NameResolverRegistry;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.junit.RosterExtension;
import io.roster.spring.RosterLoadBalancerConfiguration;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import net.devh.boot.grpc.client.nameresolver.DiscoveryClientResolverFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClientsProperties;
import org.springframework.cloud.client.loadbalancer.RetryableRequestContext;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClientSpecification;
import org.springframework.cloud.loadbalancer.core.RandomLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ReactorLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.loadbalancer.support.ServiceInstanceListSuppliers;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/**
 * Libraries that call other services, in one real application with a real server. It has a class path of its own: to run it
 * alone, select exactly this class.
 */
class ConsumerLibrariesTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String HOST = "127.0.0.1";
    private static final String BALANCER = "spring.cloud.loadbalancer.";
    private static final String LEGACY = "spring.cloud.discovery.client.simple.instances.legacy";
    private static final String GRPC = "net.devh.boot.grpc.client.autoconfigure.GrpcClient";
    private static final MethodDescriptor<StringValue, StringValue> NAME = MethodDescriptor.newBuilder(
                    ProtoUtils.marshaller(StringValue.of("")), ProtoUtils.marshaller(StringValue.of("")))
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("Pay/Name")
            .build();

    @RegisterExtension
    static final RosterExtension roster = new RosterExtension();

    private static ConfigurableApplicationContext context;
    private static RosterClient client;

    /** Of the gRPC library, which is written for Spring Boot 3, it uses only the discovery. */
    @EnableAutoConfiguration(
            excludeName = {
                GRPC + "AutoConfiguration",
                GRPC + "MetricAutoConfiguration",
                GRPC + "HealthAutoConfiguration",
                GRPC + "MicrometerTraceAutoConfiguration"
            })
    static class Application implements ApplicationListener<HeartbeatEvent> {

        final AtomicInteger heartbeats = new AtomicInteger();

        @Override
        public void onApplicationEvent(HeartbeatEvent event) {
            heartbeats.incrementAndGet();
        }

        @Bean
        @LoadBalanced
        RestClient.Builder blocking() {
            return RestClient.builder();
        }

        @Bean
        @LoadBalanced
        WebClient.Builder reactive() {
            return WebClient.builder();
        }
    }

    /** Its beans have the names of Spring's defaults, and one of them would yield to any earlier bean. */
    static class OwnBeans {

        @Bean
        @ConditionalOnMissingBean
        ReactorLoadBalancer<ServiceInstance> reactorServiceInstanceLoadBalancer(
                ObjectProvider<ServiceInstanceListSupplier> supplier) {
            return new RandomLoadBalancer(supplier, "own");
        }

        @Bean
        ServiceInstanceListSupplier discoveryClientServiceInstanceListSupplier() {
            return ServiceInstanceListSuppliers.from("own", new DefaultServiceInstance("a", "own", HOST, 7, false));
        }
    }

    @BeforeAll
    static void start() {
        context = new SpringApplicationBuilder(Application.class)
                .properties(
                        "spring.main.web-application-type=none",
                        "roster.timeout=" + TIMEOUT,
                        "roster.cache.enabled=false",
                        BALANCER + "retry.enabled=true",
                        BALANCER + "zone=east",
                        BALANCER + "clients.zoned.configurations=zone-preference",
                        BALANCER + "clients.weighted.configurations=weighted",
                        BALANCER + "clients.twice.configurations=weighted",
                        BALANCER + "clients.same.configurations=same-instance-preference",
                        BALANCER + "clients.sticky.configurations=request-based-sticky-session",
                        LEGACY + "[0].uri=http://127.0.0.1:1",
                        LEGACY + "[1].uri=http://127.0.0.1:2",
                        LEGACY + "[1].metadata[roster.weight]=heavy")
                .run("--roster.server=" + roster.address());
        client = context.getBean(RosterClient.class);
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"blocking", "reactive"})
    void aRetryAvoidsAHeavyInstanceThatRefusesConnections(String kind) throws IOException {
        AtomicInteger served = new AtomicInteger();
        HttpServer working = HttpServer.create(new InetSocketAddress(HOST, 0), 0);
        working.createContext("/", exchange -> {
            served.incrementAndGet();
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        working.start();
        try {
            register(kind, instance(1, 1), instance(working.getAddress().getPort(), 0.2));
            RestClient blocking = context.getBean(RestClient.Builder.class).build();
            WebClient reactive = context.getBean(WebClient.Builder.class).build();
            for (int i = 0; i < 12; i++) {
                if (kind.equals("blocking")) {
                    blocking.get().uri("http://blocking/").retrieve().toBodilessEntity();
                } else {
                    reactive.get()
                            .uri("http://reactive/")
                            .retrieve()
                            .toBodilessEntity()
                            .block(TIMEOUT);
                }
            }
            assertThat(served).hasValue(12);
        } finally {
            working.stop(0);
        }
    }

    @Test
    void retriesFollowTheWeightsAndAvoidAnInstanceWhoseWeightHasChanged() {
        register("warming", instance(1, 4));
        ServiceInstance failed = choose("warming");
        register("warming", instance(1, 5), instance(2, 3), instance(3, 1));

        List<Integer> ports = ports(() -> {
            ServiceInstance first = choose("warming");
            return first.getPort() == 1 ? choose("warming", new RetryableRequestContext(failed)) : first;
        });

        assertThat(ports).containsOnly(2, 3);
        assertThat(Collections.frequency(ports, 2)).isBetween(740, 760);
    }

    @ParameterizedTest
    @CsvSource({"plain, 1, 450", "zoned, 1, 900", "weighted, 1, 450", "sticky, 1, 450", "twice, 6, 750"})
    void weightsApplyOnceToWhatTheSuppliersLeave(String service, String springWeight, int expected) {
        register(
                service,
                instance(1, 9).metadata("zone", "east").metadata("weight", springWeight),
                instance(2, 1).metadata("zone", "east"),
                instance(3, 10).metadata("zone", "west"));

        assertThat(Collections.frequency(ports(() -> choose(service)), 1)).isBetween(expected - 10, expected + 10);
    }

    @Test
    void aSupplierLearnsWhichInstanceWasChosen() {
        register("same", instance(1, 2), instance(2, 1));
        int first = choose("same").getPort();

        assertThat(ports(() -> choose("same"))).containsOnly(first);
    }

    @Test
    void instancesOfOtherDiscoveryClientsTakeTurns() {
        assertThat(ports(() -> choose("legacy")).subList(0, 4)).isIn(List.of(1, 2, 1, 2), List.of(2, 1, 2, 1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"own", "default.a", "default.c"})
    void theApplicationsOwnBeansWinInAnyOrder(String name) {
        var factory = new LoadBalancerClientFactory(context.getBean(LoadBalancerClientsProperties.class));
        factory.setApplicationContext(context);
        factory.setConfigurations(List.of(
                new LoadBalancerClientSpecification(name, new Class<?>[] {OwnBeans.class}),
                new LoadBalancerClientSpecification(
                        "default.b", new Class<?>[] {RosterLoadBalancerConfiguration.class})));
        try {
            assertThat(factory.getInstance("own")).isInstanceOf(RandomLoadBalancer.class);
            assertThat(Mono.from(factory.getInstance("own").choose())
                            .block(TIMEOUT)
                            .getServer()
                            .getPort())
                    .isEqualTo(7);
        } finally {
            factory.destroy();
        }
    }

    @Test
    void aGrpcChannelFollowsARollingDeployment() throws IOException {
        Server old = grpcServer("old");
        Server added = grpcServer("new");
        register("pay", instance(old.getPort(), 1));
        NameResolverRegistry.getDefaultRegistry().register(context.getBean(DiscoveryClientResolverFactory.class));
        ManagedChannel channel = ManagedChannelBuilder.forTarget("discovery:///pay")
                .defaultLoadBalancingPolicy("round_robin")
                .usePlaintext()
                .build();
        Supplier<String> call =
                () -> ClientCalls.blockingUnaryCall(channel, NAME, CallOptions.DEFAULT, StringValue.of(""))
                        .getValue();
        try {
            assertThat(call.get()).isEqualTo("old");

            register("pay", instance(added.getPort(), 1));
            await().atMost(TIMEOUT).until(call::get, "new"::equals);

            client.deregisterInstance("pay", HOST, old.getPort());
            await().atMost(TIMEOUT).until(() -> Stream.generate(call).limit(10).allMatch("new"::equals));
        } finally {
            channel.shutdownNow();
            old.shutdownNow();
            added.shutdownNow();
        }
    }

    @Test
    void aListenerSeesChangedMetadataAndItsLookupsCauseNoFurtherEvents() {
        DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
        AtomicReference<String> seen = new AtomicReference<>();
        register("watched", instance(1, 1));
        ApplicationListener<ApplicationEvent> listener = event -> {
            if (event instanceof HeartbeatEvent) {
                discovery.getServices().forEach(discovery::getInstances);
                discovery.getInstances("missing");
                seen.set(discovery.getInstances("watched").get(0).getMetadata().get("version"));
            }
        };
        context.addApplicationListener(listener);
        try {
            for (String version : List.of("1", "2")) {
                register("watched", instance(1, 1).metadata("version", version));
                await().atMost(TIMEOUT).until(() -> version.equals(seen.get()));
            }
            awaitNoMoreEvents();
        } finally {
            context.removeApplicationListener(listener);
        }
    }

    private static void awaitNoMoreEvents() {
        AtomicInteger events = context.getBean(Application.class).heartbeats;
        await().atMost(TIMEOUT).during(Duration.ofMillis(600)).until(() -> events.getAndSet(0) == 0);
    }

    private static Instance.Builder instance(int port, double weight) {
        return Instance.builder(HOST, port).weight(weight);
    }

    private static void register(String service, Instance.Builder... instances) {
        Stream.of(instances).forEach(each -> client.registerInstance(service, each.build()));
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(() -> context.getBean(DiscoveryClient.class)
                                .getInstances(service)
                                .size()
                        >= instances.length);
    }

    private static ServiceInstance choose(String service) {
        return context.getBean(LoadBalancerClient.class).choose(service);
    }

    private static ServiceInstance choose(String service, RetryableRequestContext retry) {
        return context.getBean(LoadBalancerClient.class).choose(service, new DefaultRequest<>(retry));
    }

    private static List<Integer> ports(Supplier<ServiceInstance> choice) {
        return Stream.generate(choice)
                .limit(1_000)
                .map(ServiceInstance::getPort)
                .toList();
    }

    private static Server grpcServer(String name) throws IOException {
        ServerCalls.UnaryMethod<StringValue, StringValue> method = (request, response) -> {
            response.onNext(StringValue.of(name));
            response.onCompleted();
        };
        return NettyServerBuilder.forAddress(new InetSocketAddress(HOST, 0))
                .addService(ServerServiceDefinition.builder("Pay")
                        .addMethod(NAME, ServerCalls.asyncUnaryCall(method))
                        .build())
                .build()
                .start();
    }
}
