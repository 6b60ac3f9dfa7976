// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.JApiClass;
import japicmp.output.OutputFilter;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.File;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import javassist.CtClass;
import javassist.NotFoundException;

/**
 * Compares the public classes of a released jar with today's.
 *
 * @param libraries what they need besides the class path of the tests
 */
record PublicClasses(Path released, List<Path> today, List<Path> libraries) {

    /** @param expected a class that must be among the compared ones */
    void assertCompatible(String expected, Predicate<String> isPromised) {
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setNoAnnotations(true);
        options.getClassPathEntries()
                .addAll(List.of(ReleasedProgramsTest.classPath().split(File.pathSeparator)));
        libraries.forEach(jar -> options.getClassPathEntries().add(jar.toString()));
        List<JApiClass> all = new JarArchiveComparator(options)
                .compare(
                        List.of(new JApiCmpArchive(released.toFile(), "released")),
                        today.stream()
                                .map(jar -> new JApiCmpArchive(jar.toFile(), "today"))
                                .toList());
        // Leaves out the members that programs cannot use.
        new OutputFilter(Options.newDefault()).filter(all);
        List<JApiClass> promised = all.stream()
                .filter(type ->
                        type.getOldClass().filter(PublicClasses::isVisible).isPresent())
                .filter(type -> !type.getFullyQualifiedName().contains(".internal."))
                .filter(type -> isPromised.test(type.getFullyQualifiedName()))
                .toList();

        assertThat(promised).extracting(JApiClass::getFullyQualifiedName).contains(expected);
        assertThat(promised.stream().filter(type -> !isCompatible(type)).map(PublicClasses::describe))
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
}
