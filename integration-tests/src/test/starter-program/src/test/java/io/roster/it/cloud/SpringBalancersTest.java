// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import java.util.stream.Stream;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.loadbalancer.core.RoundRobinLoadBalancer;
import io.roster.junit.RosterExtension;
import io.roster.client.RosterClient;
import io.roster.client.ServiceName;
import org.springframework.cloud.client.loadbalancer.RetryableRequestContext;
import org.springframework.cloud.loadbalancer.core.RetryAwareServiceInstanceListSupplier;
import org.springframework.web.client.RestClient;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.cloud.loadbalancer.core.ReactorLoadBalancer;
import org.springframework.cloud.client.loadbalancer.reactive.ReactiveLoadBalancer;
import org.springframework.cloud.loadbalancer.core.RandomLoadBalancer;
import org.junit.jupiter.params.ParameterizedTest;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.beans.factory.ObjectProvider;
import reactor.core.publisher.Mono;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import io.roster.client.Instance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import java.time.Duration;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.annotation.Bean;

/** Set-ups of Spring Cloud LoadBalancer other than the starter's default. */
@ExtendWith(OutputCaptureExtension.class)
class SpringBalancersTest {

    private static final String BALANCER = "spring.cloud.loadbalancer.";
    private static final String CACHE_WARNING = "calls keep going to stopped instances";
    private static final String NO_BALANCER = "the application has no load balancer";

    @RegisterExtension
    static final RosterExtension roster = new RosterExtension();

    @EnableAutoConfiguration
    @LoadBalancerClients({
        @LoadBalancerClient(name = "random", configuration = AtRandom.class),
        @LoadBalancerClient(name = "turns", configuration = InTurns.class),
        @LoadBalancerClient(name = "subclass", configuration = Subclass.class),
        @LoadBalancerClient(name = "cached", configuration = Cached.class)
    })
    static class Application {
        @Bean
        @LoadBalanced
        RestClient.Builder calls() {
            return RestClient.builder();
        }
    }

    static class AtRandom {
        @Bean
        ReactorLoadBalancer<ServiceInstance> balancer(LoadBalancerClientFactory factory) {
            return new RandomLoadBalancer(factory.getLazyProvider("random", ServiceInstanceListSupplier.class), "random");
        }
    }

    static class InTurns {
        @Bean
        ReactorLoadBalancer<ServiceInstance> balancer(ObjectProvider<ServiceInstanceListSupplier> supplier) {
            return new RoundRobinLoadBalancer(supplier, "turns");
        }
    }

    static class Subclass {
        @Bean
        ReactorLoadBalancer<ServiceInstance> balancer(ObjectProvider<ServiceInstanceListSupplier> supplier) {
            return new RoundRobinLoadBalancer(supplier, "subclass") {};
        }
    }

    static class Cached {
        @Bean
        ServiceInstanceListSupplier supplier(ConfigurableApplicationContext context) {
            return ServiceInstanceListSupplier.builder()
                    .withBlockingDiscoveryClient()
                    .withCaching()
                    .withHints()
                    .build(context);
        }
    }

    private static ConfigurableApplicationContext start(String... properties) {
        return new SpringApplicationBuilder(Application.class)
                .properties("spring.main.web-application-type=none", "roster.timeout=1m", "roster.cache.enabled=false")
                .properties(properties)
                .run("--roster.server=" + roster.address());
    }

    private static ReactiveLoadBalancer<ServiceInstance> balancer(ConfigurableApplicationContext context, String service) {
        RosterClient client = context.getBean(RosterClient.class);
        client.registerInstance(service, Instance.builder("127.0.0.1", 1).weight(100).build());
        client.registerInstance(service, Instance.builder("127.0.0.1", 2).weight(1).build());
        return context.getBean(LoadBalancerClientFactory.class).getInstance(service);
    }

    private static ServiceInstance choose(ReactiveLoadBalancer<ServiceInstance> balancer) {
        return Mono.from(balancer.choose()).block(Duration.ofMinutes(1)).getServer();
    }

    private static long lightOf2020(ReactiveLoadBalancer<ServiceInstance> balancer) {
        return Stream.generate(() -> choose(balancer)).limit(2_020).filter(each -> each.getPort() == 2).count();
    }

    @Test
    void springsTwoBalancersFollowTheWeightsAndOthersGetEachInstanceOnce(CapturedOutput output) {
        try (var context = start()) {
            assertThat(lightOf2020(balancer(context, "turns"))).isEqualTo(20);
            // A fair draw is outside of this range less than once in 10^8 runs.
            assertThat(lightOf2020(balancer(context, "random"))).isBetween(1L, 60L);
            assertThat(lightOf2020(balancer(context, "subclass"))).isEqualTo(1_010);
        }
        assertThat(output).doesNotContain(CACHE_WARNING, NO_BALANCER);
    }

    @Test
    void springsFilterForRetriesRemovesAHeavyInstance() {
        try (var context = start()) {
            ReactiveLoadBalancer<ServiceInstance> balancer = balancer(context, "turns");
            ServiceInstance heavy = Stream.generate(() -> choose(balancer)).filter(each -> each.getPort() == 1).findFirst().orElseThrow();
            var supplier = new RetryAwareServiceInstanceListSupplier(context.getBean(LoadBalancerClientFactory.class)
                    .getInstance("turns", ServiceInstanceListSupplier.class));

            assertThat(supplier.get(new DefaultRequest<>(new RetryableRequestContext(heavy))).blockFirst())
                    .map(ServiceInstance::getPort)
                    .containsOnly(2);
        }
    }

    /** The ports that the supplier has for a call, once the application knows that the instance at port 1 has left. */
    private static List<Integer> portsAfterAStop(ConfigurableApplicationContext context) {
        choose(balancer(context, "orders"));
        ServiceInstanceListSupplier supplier =
                context.getBean(LoadBalancerClientFactory.class).getInstance("orders", ServiceInstanceListSupplier.class);

        context.getBean(RosterClient.class).deregisterInstance(ServiceName.of("orders"), Instance.builder("127.0.0.1", 1).build());
        DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
        await().atMost(Duration.ofMinutes(1)).until(() -> discovery.getInstances("orders").size() == 1);

        return supplier.get(new DefaultRequest<>()).blockFirst().stream().map(ServiceInstance::getPort).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "configurations=default",
        "configurations=zone-preference",
        "configurations=weighted",
        "configurations=same-instance-preference",
        "configurations=request-based-sticky-session",
        "clients.orders.configurations=weighted"
    })
    void aPredefinedConfigurationForgetsAStoppedInstanceAtOnce(String property, CapturedOutput output) {
        try (var context = start(BALANCER + property)) {
            assertThat(portsAfterAStop(context)).containsOnly(2);
        }
        assertThat(output).doesNotContain(CACHE_WARNING, "LoadBalancerCacheManager not available");
    }

    @ParameterizedTest
    @CsvSource({"cache.enabled=true, true", "cache.ttl=1h, true", "cache.enabled=false, false"})
    void aCacheThatTheApplicationHasSetStaysAsItIs(String property, boolean isCached, CapturedOutput output) {
        try (var context = start(BALANCER + "configurations=zone-preference", BALANCER + property)) {
            assertThat(portsAfterAStop(context).contains(1)).isEqualTo(isCached);
        }
        assertThat(output.getAll().contains(CACHE_WARNING)).isEqualTo(isCached);
    }

    @Test
    void aSupplierOfTheApplicationWithTheCacheGetsAWarning(CapturedOutput output) {
        try (var context = start()) {
            choose(balancer(context, "cached"));
        }
        assertThat(output).containsPattern("the supplier of cached uses .*" + CACHE_WARNING);
    }

    @Test
    void aLoadBalancedClientWithoutALoadBalancerGetsAWarning(CapturedOutput output) {
        start(BALANCER + "enabled=false").close();

        assertThat(output).containsPattern("the @LoadBalanced bean calls .*" + NO_BALANCER);
    }
}
