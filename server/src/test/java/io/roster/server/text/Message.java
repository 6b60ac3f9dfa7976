// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** A string in the sources that a user may read, with the name of its file and its line. */
record Message(String place, String text) {

    /** A comment that begins like this exempts the next line, and says who depends on its exact words. */
    private static final String FIXED = "// Fixed text:";

    private static final Pattern LABEL = Pattern.compile("\\bt\\('([^']+)'");

    /** The string literals with a space. Others are names, keys and stored values. */
    static List<Message> inJava(Path directory) throws IOException {
        List<Message> messages = new ArrayList<>();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null,
                    manager,
                    null,
                    List.of("-proc:none"),
                    null,
                    manager.getJavaFileObjectsFromPaths(files(directory, ".java")));
            SourcePositions positions = Trees.instance(task).getSourcePositions();
            for (CompilationUnitTree unit : task.parse()) {
                addLiterals(unit, positions, messages);
            }
        }
        return messages;
    }

    /** The English labels of the console's pages. */
    static List<Message> inConsole(Path directory) throws IOException {
        List<Message> labels = new ArrayList<>();
        for (Path file : files(directory, ".js")) {
            LABEL.matcher(Files.readString(file))
                    .results()
                    .forEach(label -> labels.add(new Message(file.getFileName().toString(), label.group(1))));
        }
        return labels;
    }

    private static void addLiterals(CompilationUnitTree unit, SourcePositions positions, List<Message> messages)
            throws IOException {
        Path file = Path.of(unit.getSourceFile().toUri());
        List<String> lines = Files.readAllLines(file);
        new TreeScanner<@Nullable Void, @Nullable Void>() {
            @Override
            public @Nullable Void visitLiteral(LiteralTree literal, @Nullable Void unused) {
                if (literal.getValue() instanceof String text && text.contains(" ")) {
                    int line = (int) unit.getLineMap().getLineNumber(positions.getStartPosition(unit, literal));
                    if (line == 1 || !lines.get(line - 2).contains(FIXED)) {
                        messages.add(new Message(file.getFileName() + ":" + line, text));
                    }
                }
                return null;
            }
        }.scan(unit, null);
    }

    private static List<Path> files(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }
}
