// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The methods with a view, in an application's implementation that has only those of release 0.7. */
final class OwnImplementationTest {

    private static final Instance EAST =
            Instance.builder("10.0.0.1", 80).cluster("east").build();
    private static final Instance WEST =
            Instance.builder("10.0.0.2", 80).cluster("west").build();

    private final ServiceRegistry own = (ServiceRegistry) Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ServiceRegistry.class},
            (proxy, method, arguments) -> method.isDefault()
                    ? InvocationHandler.invokeDefault(proxy, method, arguments)
                    : List.of(EAST, WEST));

    @Test
    void watchServicesFailsClearly() {
        assertThatThrownBy(() -> own.watchServices(event -> {})).hasMessageContaining("UNIMPLEMENTED");
    }

    @Test
    void theViewIsAppliedToItsList() {
        assertThat(own.selectInstances("orders", View.clusters(Set.of("west")), true))
                .containsExactly(WEST);
        assertThat(own.selectInstances("orders", View.healthy(), false)).isEmpty();
        assertThat(own.selectOneHealthyInstance("orders", View.clusters(Set.of("east"))))
                .contains(EAST);
        assertThat(own.selectOneHealthyInstance("orders", View.clusters(Set.of("north"))))
                .isEmpty();
    }
}
