// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that use a released JUnit extension work with today's. Only the full build has it, so it is loaded by name. */
@Tag("upgrade")
class ReleasedExtensionIT {

    private static final String NAME = "io.roster.junit.RosterExtension";

    /** Loaded once, because it loads all classes of the server again. */
    @SuppressWarnings("NullAway.Init") // JUnit calls load first.
    private static Class<? extends Extension> type;

    @RegisterExtension
    final Extension roster;

    ReleasedExtensionIT() throws ReflectiveOperationException {
        roster = type.getConstructor().newInstance();
    }

    @BeforeAll
    static void load() throws IOException, ClassNotFoundException {
        type = new ReleasedClasses(Build.junitExtension()).loadClass(NAME).asSubclass(Extension.class);
    }

    @Test
    void publicClassesAreCompatible() throws IOException {
        ReleasedState state = ReleasedState.newest();
        new PublicClasses(state.folder().resolve("junit.jar"), List.of(Build.junitExtension()), List.of())
                .assertCompatible(NAME, state.removedNames());
    }

    @Test
    void itsServerAnswersTheReleasedCalls() throws Exception {
        ReleasedState state = ReleasedState.newest();
        int port = (Integer) type.getMethod("port").invoke(roster);

        assertThat(type.getMethod("address").invoke(roster)).isEqualTo("127.0.0.1:" + port);
        try (TextClient client = new TextClient(port, port + 1_000, state.messages())) {
            state.check("calls.txt", request -> client.call(request).form());
        }
    }

    /** Keys are checked before values, so an invalid value shows that all keys are known, and starts no server. */
    @Test
    void itKnowsTheReleasedSettings() throws Exception {
        ReleasedState state = ReleasedState.newest();
        Extension other = type.getConstructor().newInstance();
        Method with = type.getMethod("with", String.class, Object.class);
        for (String line : Files.readAllLines(state.folder().resolve("settings.txt"))) {
            String[] setting = line.split("=", 2);
            with.invoke(other, setting[0], setting[1]);
        }
        with.invoke(other, "port", "not-a-port");

        assertThatThrownBy(() -> type.getMethod("port").invoke(other)).cause().hasMessageContaining("not-a-port");
    }
}
