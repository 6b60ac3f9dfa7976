// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.client.RosterClient;
import io.roster.proto.v1.RegistryGrpc;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs that use a released SDK run with today's, and compile. */
@Tag("upgrade")
class ReleasedProgramsTest {

    @TempDir
    private Path classes;

    @Test
    @Tag("gate")
    void allPublicClassesAreCompatible() throws Exception {
        ReleasedState state = ReleasedState.newest();
        new PublicClasses(state.client(), List.of(jarOf(RosterClient.class), jarOf(RegistryGrpc.class)), List.of())
                .assertCompatible(RosterClient.class.getName(), state.removedNames());
    }

    /** Today's jar with a class. A build that ends before it packages the modules has only directories. */
    private Path jarOf(Class<?> type) throws URISyntaxException {
        Path place =
                Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
        if (Files.isDirectory(place)) {
            Path jar = classes.resolve(type.getSimpleName() + ".jar");
            java.util.spi.ToolProvider.findFirst("jar")
                    .orElseThrow()
                    .run(
                            System.out,
                            System.err,
                            "cf",
                            jar.toString(),
                            "-C",
                            place.toString(),
                            type.getPackageName().replace('.', '/'));
            place = jar;
        }
        return place;
    }

    @Test
    @Tag("gate")
    void aProgramCompiles() throws IOException {
        ReleasedState state = ReleasedState.newest();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter messages = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            boolean isCompiled = compiler.getTask(
                            messages,
                            files,
                            null,
                            List.of("-proc:none", "-nowarn", "-d", classes.toString(), "-cp", classPath()),
                            null,
                            files.getJavaFileObjects(state.program()))
                    .call();
            assertThat(isCompiled).as(messages.toString()).isTrue();
        }
    }

    static String classPath() {
        return System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    }
}
