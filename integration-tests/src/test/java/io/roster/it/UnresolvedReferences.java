// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.LoaderClassPath;
import javassist.NotFoundException;
import javassist.bytecode.ClassFile;
import javassist.bytecode.ConstPool;

/** Finds the classes, methods and fields that Roster's jars use and a class path lacks, also in code that no test runs. */
final class UnresolvedReferences {

    private UnresolvedReferences() {}

    /** Each class that has such references, with one of them. */
    static Map<String, String> in(List<Path> jars) throws IOException, NotFoundException {
        ClassPool pool = new ClassPool(false);
        pool.appendClassPath(new LoaderClassPath(ClassLoader.getPlatformClassLoader()));
        pool.appendPathList(SdkTour.path(jars));
        Map<String, String> unresolved = new TreeMap<>();
        for (Path path : jars) {
            if (!path.getFileName().toString().startsWith("roster-")) {
                continue;
            }
            try (JarFile jar = new JarFile(path.toFile())) {
                for (JarEntry entry : jar.stream().toList()) {
                    if (entry.getName().endsWith(".class")) {
                        check(new ClassFile(new DataInputStream(jar.getInputStream(entry))), pool, unresolved);
                    }
                }
            }
        }
        return unresolved;
    }

    private static void check(ClassFile type, ClassPool pool, Map<String, String> unresolved) {
        ConstPool constants = type.getConstPool();
        for (int index = 1; index < constants.getSize(); index++) {
            try {
                resolve(constants, index, pool);
            } catch (NotFoundException missing) {
                unresolved.put(type.getName(), String.valueOf(missing.getMessage()));
            }
        }
    }

    private static void resolve(ConstPool constants, int index, ClassPool pool) throws NotFoundException {
        int tag = constants.getTag(index);
        if (tag == ConstPool.CONST_Class) {
            pool.get(constants.getClassInfo(index));
        }
        if (!List.of(ConstPool.CONST_Fieldref, ConstPool.CONST_Methodref, ConstPool.CONST_InterfaceMethodref)
                .contains(tag)) {
            return;
        }
        CtClass owner = pool.get(constants.getClassInfo(constants.getMemberClass(index)));
        int member = constants.getMemberNameAndType(index);
        String name = constants.getUtf8Info(constants.getNameAndTypeName(member));
        String descriptor = constants.getUtf8Info(constants.getNameAndTypeDescriptor(member));
        if (tag == ConstPool.CONST_Fieldref) {
            owner.getField(name, descriptor);
        } else if (name.equals("<init>")) {
            owner.getConstructor(descriptor);
        } else if (!owner.isArray()) {
            owner.getMethod(name, descriptor);
        }
    }
}
