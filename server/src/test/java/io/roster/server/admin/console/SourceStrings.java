// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.console;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** Finds the strings and the uses of constants in Java sources, except in logging and internal errors. */
final class SourceStrings extends TreeScanner<@Nullable Void, Set<String>> {

    /** The strings by the name of their file, without ".java". */
    final Map<String, Set<String>> strings = new TreeMap<>();

    /** For each used {@code Type.CONSTANT}, the numbers of arguments in direct calls of its method {@code of}. */
    final Map<String, Set<Integer>> argumentCounts = new TreeMap<>();

    void read(List<Path> sources) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources));
            for (CompilationUnitTree unit : task.parse()) {
                String name = Path.of(unit.getSourceFile().toUri())
                        .getFileName()
                        .toString()
                        .replace(".java", "");
                scan(unit, strings.computeIfAbsent(name, first -> new TreeSet<>()));
            }
        }
    }

    @Override
    public @Nullable Void scan(@Nullable Tree tree, Set<String> found) {
        if (tree == null || isLogging(tree) || isInternalError(tree)) {
            return null;
        }
        if (tree instanceof ClassTree type) {
            // The audit log names a command by its class.
            found.add(type.getSimpleName().toString());
        } else if (tree instanceof LiteralTree literal && literal.getValue() instanceof String text) {
            found.add(text);
        } else if (tree instanceof MemberSelectTree member && member.getExpression() instanceof IdentifierTree) {
            countsOf(member);
        } else if (tree instanceof MethodInvocationTree call
                && call.getMethodSelect() instanceof MemberSelectTree method
                && method.getIdentifier().contentEquals("of")) {
            countsOf(method.getExpression()).add(call.getArguments().size());
        }
        return super.scan(tree, found);
    }

    private Set<Integer> countsOf(Tree constant) {
        return argumentCounts.computeIfAbsent(constant.toString(), first -> new TreeSet<>());
    }

    private static boolean isInternalError(Tree tree) {
        return tree instanceof NewClassTree created
                && created.getIdentifier().toString().equals("IllegalStateException");
    }

    private static boolean isLogging(Tree tree) {
        return tree instanceof MethodInvocationTree call
                && call.getArguments().stream()
                        .limit(1)
                        .anyMatch(first -> first instanceof LiteralTree format
                                && String.valueOf(format.getValue()).contains("{}"));
    }
}
