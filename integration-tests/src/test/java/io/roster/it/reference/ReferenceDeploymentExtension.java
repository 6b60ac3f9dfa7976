// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Shares one deployment between a test class and the classes nested in it, and ends it with that class. After each scenario
 * it asserts that {@code prod} is unchanged and that no state is left in {@code test}, and restores the applications of
 * {@code test}. After a failed one the next gets a new deployment.
 */
final class ReferenceDeploymentExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, ParameterResolver {

    private static final ExtensionContext.Namespace STORE =
            ExtensionContext.Namespace.create(ReferenceDeploymentExtension.class);

    @Override
    public void beforeAll(ExtensionContext context) {
        // The outermost class comes first, so its store holds the deployment and closes it.
        shared(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) throws Exception {
        Shared shared = shared(context);
        if (shared.deployment == null) {
            Path folder = ReferenceDeployment.newFolder();
            System.out.println("The reference deployment leaves its logs in " + folder);
            shared.deployment = ReferenceDeployment.start(folder);
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == ReferenceDeployment.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return Objects.requireNonNull(shared(context).deployment, "the deployment exists only during a test");
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        Shared shared = shared(context);
        ReferenceDeployment deployment = shared.deployment;
        if (deployment == null) {
            return;
        }
        boolean isReusable = false;
        try {
            deployment.assertProdUnchanged();
            if (context.getExecutionException().isEmpty()) {
                deployment.assertNothingLeftInTest();
                deployment.test().restore();
                isReusable = true;
            }
        } finally {
            if (!isReusable) {
                shared.close();
            }
        }
    }

    private static Shared shared(ExtensionContext context) {
        return context.getStore(STORE).getOrComputeIfAbsent(Shared.class, key -> new Shared(), Shared.class);
    }

    private static final class Shared implements AutoCloseable {

        private @Nullable ReferenceDeployment deployment;

        @Override
        public void close() {
            ReferenceDeployment ending = deployment;
            deployment = null;
            if (ending != null) {
                ending.close();
            }
        }
    }
}
