// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.console;

import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ConditionalExpressionTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.ParenthesizedTree;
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
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** Finds the strings that Java sources build, except log formats. Each computed part becomes "7", a valid name and number. */
final class SourceStrings extends TreeScanner<@Nullable Void, Set<String>> {

    private SourceStrings() {}

    /** The strings by the name of their file, without ".java". */
    static Map<String, Set<String>> of(List<Path> sources) throws IOException {
        Map<String, Set<String>> strings = new TreeMap<>();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources));
            for (CompilationUnitTree unit : task.parse()) {
                String name = Path.of(unit.getSourceFile().toUri())
                        .getFileName()
                        .toString()
                        .replace(".java", "");
                new SourceStrings().scan(unit, strings.computeIfAbsent(name, first -> new TreeSet<>()));
            }
        }
        return strings;
    }

    @Override
    public @Nullable Void scan(@Nullable Tree tree, Set<String> found) {
        if (tree == null || isLogging(tree)) {
            return null;
        }
        if (tree instanceof ClassTree type) {
            // The audit log names a command by its class.
            found.add(type.getSimpleName().toString());
        }
        found.addAll(values(tree, found));
        return null;
    }

    private static boolean isLogging(Tree tree) {
        return tree instanceof MethodInvocationTree call
                && call.getArguments().stream()
                        .limit(1)
                        .anyMatch(first -> first instanceof LiteralTree format
                                && String.valueOf(format.getValue()).contains("{}"));
    }

    /** What an expression can yield. Strings within its computed parts go to {@code found}. */
    private List<String> values(Tree tree, Set<String> found) {
        if (tree instanceof LiteralTree literal) {
            return List.of(String.valueOf(literal.getValue()));
        }
        if (tree instanceof ParenthesizedTree inner) {
            return values(inner.getExpression(), found);
        }
        if (tree instanceof ConditionalExpressionTree choice) {
            return Stream.of(choice.getTrueExpression(), choice.getFalseExpression())
                    .flatMap(branch -> values(branch, found).stream())
                    .distinct()
                    .toList();
        }
        if (tree instanceof BinaryTree sum && sum.getKind() == Tree.Kind.PLUS) {
            List<String> ends = values(sum.getRightOperand(), found);
            return values(sum.getLeftOperand(), found).stream()
                    .flatMap(start -> ends.stream().map(start::concat))
                    .toList();
        }
        tree.accept(this, found);
        return List.of("7");
    }
}
