// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import io.roster.spring.internal.discovery.LoadBalancerDefaults;
import org.springframework.context.annotation.DeferredImportSelector;
import org.springframework.context.annotation.Import;
import org.springframework.core.type.AnnotationMetadata;

/**
 * Makes Spring Cloud LoadBalancer use Roster's pushed instance lists and their weights. Spring Cloud applies this
 * configuration to the child context of each service. It is public only because the code that Spring AOT generates
 * names it; applications do not use it.
 */
@Import(RosterLoadBalancerConfiguration.AfterAllOthers.class)
public final class RosterLoadBalancerConfiguration {

    RosterLoadBalancerConfiguration() {}

    /** Spring Cloud registers default configurations in the order of a hash map, so the application's may follow this one. */
    static final class AfterAllOthers implements DeferredImportSelector {

        @Override
        public String[] selectImports(AnnotationMetadata importer) {
            return new String[] {LoadBalancerDefaults.class.getName()};
        }
    }
}
