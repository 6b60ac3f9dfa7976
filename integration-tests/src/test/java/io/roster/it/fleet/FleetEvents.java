// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.TestTools;
import io.roster.it.fixture.server.DiskImage;
import io.roster.it.fixture.server.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * The events of a subclass run one after another on one {@link Fleet}, whose {@link Oracle} judges them all in the same
 * way. The logs stay in {@code target/fleet}.
 */
@Isolated("clients must fail over within their grace periods, which an overloaded machine does not allow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class FleetEvents {

    static final String UNREACHABLE = "KIND_MEMBER_UNREACHABLE";

    private @Nullable Fleet started;

    /** What must work while one member has a fault that has just begun. */
    static void workWithout(Fleet fleet, int faulty, String problem) throws Exception {
        workWithout(fleet, faulty, problem, any -> true);
    }

    static void workWithout(Fleet fleet, int faulty, String problem, Predicate<ClientKind> prompt) throws Exception {
        List<Integer> sound = Members.without(faulty);
        fleet.expectWrites(sound);
        fleet.startConsumers(faulty);
        fleet.expectProblem(sound, problem, faulty);
        fleet.expectNewConsumersServed(prompt);
        fleet.replaceProviders(sound.get(0), prompt);
        fleet.expectWrites(sound);
    }

    @AfterEach
    void judge() {
        if (started != null) {
            assertThat(started.end()).isEmpty();
        }
    }

    @AfterAll
    void stop() throws IOException {
        if (started != null) {
            started.close();
        }
    }

    Fleet fleet() throws Exception {
        return startedWith(ServerProgram.JAR);
    }

    Fleet startedWith(Path jar) throws Exception {
        if (started == null) {
            TestTools.assumeJavaPrograms("eureka-program", "eureka-hoxton-program");
            Path folder = Files.createTempDirectory(Files.createDirectories(Path.of("target", "fleet")), "run-");
            DiskImage.assumePossible(folder);
            started = new Fleet(folder, jar);
            started.populate();
        }
        return started;
    }
}
