// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.client.RosterClient;
import io.roster.proto.v1.RegistryGrpc;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.JApiClass;
import japicmp.output.OutputFilter;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.reflect.Modifier;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javassist.CtClass;
import javassist.NotFoundException;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Programs that use a released SDK run with today's, and compile. */
class ReleasedProgramsTest {

    @TempDir
    private Path classes;

    static List<ReleasedState> states() throws IOException {
        return ReleasedState.all();
    }

    @ParameterizedTest
    @MethodSource("states")
    void allPublicClassesAreCompatible(ReleasedState state) throws Exception {
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setNoAnnotations(true);
        options.getClassPathEntries().addAll(List.of(classPath().split(File.pathSeparator)));
        List<JApiClass> all = new JarArchiveComparator(options)
                .compare(
                        List.of(new JApiCmpArchive(state.client().toFile(), state.toString())),
                        List.of(jarOf(RosterClient.class), jarOf(RegistryGrpc.class)));
        // Leaves out the members that programs cannot use.
        new OutputFilter(Options.newDefault()).filter(all);
        List<JApiClass> promised = all.stream()
                .filter(type -> type.getOldClass()
                        .filter(ReleasedProgramsTest::isVisible)
                        .isPresent())
                .filter(type -> !type.getFullyQualifiedName().contains(".internal."))
                .filter(type -> state.promisesNames() || !isGenerated(type))
                .toList();

        assertThat(promised).extracting(JApiClass::getFullyQualifiedName).contains(RosterClient.class.getName());
        assertThat(promised.stream().filter(type -> !isCompatible(type)).map(ReleasedProgramsTest::describe))
                .isEmpty();
    }

    /** Each new field of a message adds methods to its generated interface, which no program implements. */
    private static boolean isCompatible(JApiClass type) {

        return type.isBinaryCompatible() && (type.isSourceCompatible() || isGenerated(type));
    }

    /** Programs cannot name a public class inside of one that is not public. */
    private static boolean isVisible(CtClass type) {
        try {
            return isVisible(type.getModifiers())
                    && (type.getDeclaringClass() == null || isVisible(type.getDeclaringClass()));
        } catch (NotFoundException notRecorded) {
            throw new IllegalStateException(notRecorded);
        }
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static boolean isGenerated(JApiClass type) {
        return type.getFullyQualifiedName().startsWith("io.roster.proto.");
    }

    private static String describe(JApiClass type) {
        Options options = Options.newDefault();
        options.setOutputOnlyModifications(true);
        return new StdoutOutputGenerator(options, new ArrayList<>(List.of(type))).generate();
    }

    /** Today's jar with a class. A build that ends before it packages the modules has only directories. */
    private JApiCmpArchive jarOf(Class<?> type) throws URISyntaxException {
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
        return new JApiCmpArchive(place.toFile(), "today");
    }

    @ParameterizedTest
    @MethodSource("states")
    void aProgramCompiles(ReleasedState state) throws IOException {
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
