// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.filter.BehaviorFilter;
import japicmp.filter.FieldFilter;
import japicmp.model.JApiClass;
import japicmp.output.OutputFilter;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.File;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javassist.CtClass;
import javassist.CtField;
import javassist.CtMember;
import javassist.CtMethod;
import javassist.NotFoundException;

/**
 * Compares the public classes of a released jar with today's.
 *
 * @param libraries what they need besides the class path of the tests
 */
record PublicClasses(Path released, List<Path> today, List<Path> libraries) {

    /**
     * @param expected a class that must be among the compared ones
     * @param isRemoved see {@link ReleasedState#removedNames}
     */
    void assertCompatible(String expected, Predicate<String> isRemoved) {
        Predicate<CtMember> isPromised = member -> !isRemoved.test(name(member));
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setNoAnnotations(true);
        options.getFilters().getExcludes().add((BehaviorFilter) isPromised.negate()::test);
        options.getFilters().getExcludes().add((FieldFilter) isPromised.negate()::test);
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
                .toList();

        assertThat(promised).extracting(JApiClass::getFullyQualifiedName).contains(expected);
        assertThat(promised.stream()
                        .filter(type -> !isCompatible(type, isPromised))
                        .map(PublicClasses::describe))
                .isEmpty();
    }

    private static String name(CtMember member) {
        String descriptor = member instanceof CtField ? "" : member.getSignature();
        return member.getDeclaringClass().getName() + '#' + member.getName() + descriptor;
    }

    private static boolean isCompatible(JApiClass type, Predicate<CtMember> isPromised) {
        if (!isGenerated(type)) {
            return type.isBinaryCompatible() && type.isSourceCompatible();
        }
        // Each new field of a message adds methods to its generated interface, which no program implements.
        return type.isBinaryCompatible()
                || type.getNewClass()
                        .filter(today -> servesCallers(type.getOldClass().orElseThrow(), today, isPromised))
                        .isPresent();
    }

    /**
     * Programs cannot extend a final class, so they need only its public members and its supertypes. Each version of protoc
     * generates other protected methods, and overrides other inherited ones.
     */
    private static boolean servesCallers(CtClass released, CtClass today, Predicate<CtMember> isPromised) {
        if (!Modifier.isFinal(released.getModifiers()) || !Modifier.isPublic(today.getModifiers())) {
            return false;
        }
        try {
            for (CtMethod method : released.getDeclaredMethods()) {
                if (Modifier.isPublic(method.getModifiers())
                        && isPromised.test(method)
                        && !isAlike(method, today.getMethod(method.getName(), method.getSignature()))) {
                    return false;
                }
            }
            for (CtField field : released.getDeclaredFields()) {
                if (Modifier.isPublic(field.getModifiers())
                        && isPromised.test(field)
                        && !isAlike(field, today.getField(field.getName(), field.getSignature()))) {
                    return false;
                }
            }
            List<CtClass> supertypes = new ArrayList<>(List.of(released.getInterfaces()));
            supertypes.add(released.getSuperclass());
            for (CtClass supertype : supertypes) {
                // Protobuf 3 lacks this class, which has no public member.
                if (!supertype.getName().equals("com.google.protobuf.GeneratedFile") && !today.subtypeOf(supertype)) {
                    return false;
                }
            }
            return Stream.of(released.getConstructors()).noneMatch(each -> Modifier.isPublic(each.getModifiers()));
        } catch (NotFoundException removed) {
            return false;
        }
    }

    private static boolean isAlike(CtMember released, CtMember today) {
        return Modifier.isPublic(today.getModifiers())
                && Modifier.isStatic(today.getModifiers()) == Modifier.isStatic(released.getModifiers());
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
