// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.platform.commons.support.ReflectionSupport;

/** All scenarios, on one deployment. As nested classes they run without a gap, and the deployment ends after the last one. */
@OnReferenceDeployment
@Tag("reference")
@Isolated("clients must log in again within node-loss-grace, which an overloaded machine does not allow")
class ReferenceDeploymentIT {

    @Nested
    class Applications extends ApplicationScenarios {}

    @Nested
    class Console extends ConsoleScenarios {}

    @Nested
    class Drains extends DrainScenarios {}

    @Nested
    class Leaks extends LeakScenarios {}

    @Nested
    class ProdCheck extends ProdCheckScenarios {}

    @Nested
    class Rollouts extends RolloutScenarios {}

    @Nested
    class Secrets extends SecretScenarios {}

    @Nested
    class ServerFailures extends ServerScenarios {}

    @Test
    void everyClassOfScenariosIsListedHere() {
        List<Class<?>> marked = ReflectionSupport.findAllClassesInPackage(
                getClass().getPackageName(),
                type -> type != getClass() && type.getDeclaredAnnotation(OnReferenceDeployment.class) != null,
                name -> true);
        assertThat(getClass().getDeclaredClasses())
                .<Class<?>>extracting(Class::getSuperclass)
                .containsExactlyInAnyOrderElementsOf(marked);
    }

    @Test
    void allApplicationsConnectThroughTheLoadBalancer(ReferenceDeployment site) {
        assertThat(site.api().list("Operator/ListClients", "{allServers: true}", "clients"))
                .filteredOn(client -> client.path("registrations").asInt() > 0)
                .hasSize(8)
                .allSatisfy(
                        client -> assertThat(client.path("address").asText()).startsWith(LoadBalancer.IP + ':'));
    }

    @Test
    void theUserOfTestCannotReadProd(ReferenceDeployment site) throws Exception {
        ReferenceDeployment.CommandResult result =
                site.tryRoster("config", "get", ApplicationProgram.CONFIG, "-n", "prod", "--user", "test");
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).contains("permission denied");
    }
}
