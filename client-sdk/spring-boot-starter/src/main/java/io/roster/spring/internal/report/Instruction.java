// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.report;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;

/**
 * A step of a method's bytecode that loads or uses an object. Classes are given by their names, and a part that does not
 * apply is empty.
 *
 * @param owner the class of the method or field
 * @param arguments the declared types of what it takes
 * @param result the declared type of what it loads or returns
 */
record Instruction(Kind kind, String owner, String member, List<String> arguments, String result) {

    enum Kind {
        /** It calls a method, or creates a lambda or a method reference for one. */
        CALL,
        FIELD_READ,
        OTHER
    }

    static Instruction call(Class<?> owner, String method) {
        return new Instruction(Kind.CALL, owner.getName(), method, List.of(), "");
    }

    /** By the names of the methods, so overloads count as one. Empty for a generated class. */
    static MultiValueMap<String, Instruction> byMethod(Class<?> type) {
        MultiValueMap<String, Instruction> all = new LinkedMultiValueMap<>();
        ClassVisitor methods = new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
            @Override
            public MethodVisitor visitMethod(
                    int access, String name, String descriptor, String signature, String[] exceptions) {
                List<String> slots = new ArrayList<>();
                if ((access & Opcodes.ACC_STATIC) == 0) {
                    slots.add(type.getName());
                }
                for (Type parameter : Type.getArgumentTypes(descriptor)) {
                    slots.add(parameter.getClassName());
                    if (parameter.getSize() == 2) {
                        slots.add("");
                    }
                }
                return new Reader(slots, each -> all.add(name, each));
            }
        };
        try (InputStream bytecode = type.getResourceAsStream("/" + Type.getInternalName(type) + ".class")) {
            if (bytecode != null) {
                new ClassReader(bytecode).accept(methods, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        return all;
    }

    private static final class Reader extends MethodVisitor {

        /** The types of {@code this} and the parameters, by the indexes of their variables. */
        private final List<String> slots;

        private final Consumer<Instruction> found;

        Reader(List<String> slots, Consumer<Instruction> found) {
            super(SpringAsmInfo.ASM_VERSION);
            this.slots = slots;
            this.found = found;
        }

        @Override
        public void visitVarInsn(int opcode, int slot) {
            if (opcode == Opcodes.ALOAD && slot < slots.size()) {
                found.accept(new Instruction(Kind.OTHER, "", "", List.of(), slots.get(slot)));
            }
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            String type = Type.getType(descriptor).getClassName();
            found.accept(
                    opcode == Opcodes.GETFIELD || opcode == Opcodes.GETSTATIC
                            ? new Instruction(Kind.FIELD_READ, className(owner), name, List.of(), type)
                            : new Instruction(Kind.OTHER, className(owner), name, List.of(type), ""));
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            String result = Type.getReturnType(descriptor).getClassName();
            found.accept(new Instruction(Kind.CALL, className(owner), name, parameters(descriptor), result));
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... constants) {
            found.accept(new Instruction(Kind.OTHER, "", "", parameters(descriptor), ""));
            for (Object each : constants) {
                if (each instanceof Handle method) {
                    found.accept(
                            new Instruction(Kind.CALL, className(method.getOwner()), method.getName(), List.of(), ""));
                }
            }
        }

        private static List<String> parameters(String descriptor) {
            return Stream.of(Type.getArgumentTypes(descriptor))
                    .map(Type::getClassName)
                    .toList();
        }

        private static String className(String internalName) {
            return Type.getObjectType(internalName).getClassName();
        }
    }
}
