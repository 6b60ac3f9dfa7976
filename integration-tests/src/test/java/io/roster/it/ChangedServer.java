// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Puts an error into the server, so that a test can show that it notices such errors. */
final class ChangedServer {

    private ChangedServer() {}

    /**
     * Compiles a source file of the server with another expression. Fails if the file does not contain the present one
     * once.
     *
     * @param file the path of the file below {@code io/roster/server}
     * @return the environment of a server that uses the result
     */
    static Map<String, String> with(String file, String expression, String replacement) throws Exception {
        Path jar = ServerProgram.JAR;
        Path source =
                jar.resolve("../../src/main/java/io/roster/server").normalize().resolve(file);
        String text = Files.readString(source);
        assertThat(text.split(Pattern.quote(expression), -1))
                .as("%s contains \"%s\" once; if the server was changed, change this test, too", file, expression)
                .hasSize(2);
        Path folder = Files.createTempDirectory(
                Files.createDirectories(Path.of("target", "changed-server").toAbsolutePath()), "classes-");
        Path changed = Files.writeString(folder.resolve(source.getFileName()), text.replace(expression, replacement));
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter messages = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            List<String> options = List.of("-proc:none", "-nowarn", "-d", folder.toString(), "-cp", jar.toString());
            assertThat(compiler.getTask(messages, files, null, options, null, files.getJavaFileObjects(changed))
                            .call())
                    .as("%s", messages)
                    .isTrue();
        }
        return Map.of(RosterProcess.CHANGED_CLASSES, folder.toString());
    }
}
