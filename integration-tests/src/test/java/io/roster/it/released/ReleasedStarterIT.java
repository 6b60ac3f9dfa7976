// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Applications that use a released Spring Boot starter work with today's. */
@Tag("upgrade")
class ReleasedStarterIT {

    @Test
    void publicClassesAreCompatible() throws IOException {
        ReleasedState state = ReleasedState.newest();
        List<Path> libraries = new ArrayList<>(Starter.libraries(3));
        libraries.addAll(Starter.libraries(4));
        new PublicClasses(state.folder().resolve("starter.jar"), List.of(Build.starter()), libraries)
                .assertCompatible("io.roster.spring.RosterAutoConfiguration", state.removedNames());
    }

    @Test
    void propertiesKeepTheirNamesTypesAndUnits() throws Exception {
        ReleasedState state = ReleasedState.newest();
        for (int boot : List.of(3, 4)) {
            try (Starter starter = new Starter(boot)) {
                state.check("starter.txt", starter::effectOf);
            }
        }
    }

    @Test
    void theNextReleaseRecordsEachProperty() throws Exception {
        try (Starter starter = new Starter(3)) {
            assertThat(starter.settings(ReleasedState.requests("starter.txt")))
                    .as("next/starter.txt leaves no default")
                    .doesNotContainAnyElementsOf(starter.settings(List.of()));
        }
    }
}
