// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility.oldtests;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/** Compiles tests of 0.1 again, as "Change a program of 0.1" of the manual asks, and with the new names that it gives. */
final class Recompilation implements AutoCloseable {
    private static final String FAULTS = "Fault|Faults|FaultKind|FaultOptions|FaultSchedule|FaultSchedules";
    private static final String TRACE = "Trace|TraceEvent|TracedEngine|FrameLabels";
    private static final Map<String, String> MOVES = Map.of(
            "io\\.consenso\\.(?:runtime\\.(Status)|engine\\.(Role)|spi\\.(LogPosition|SnapshotMeta))\\b",
            "io.consenso.$1$2$3",
            "testkit\\.simulation\\.(" + FAULTS + ")\\b",
            "testkit.faults.$1",
            "testkit\\.simulation\\.(" + TRACE + ")\\b",
            "testkit.trace.$1",
            "package io\\.consenso\\.(runtime|engine|spi);",
            "$0 import io.consenso.*;",
            "package io\\.consenso\\.testkit\\.simulation;",
            "$0 import io.consenso.testkit.faults.*; import io.consenso.testkit.trace.*;");

    private final JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
    private final StandardJavaFileManager files = javac.getStandardFileManager(null, null, StandardCharsets.UTF_8);
    private final Path sources;

    /** Copies the sources into the directory for the classes. */
    Recompilation(List<Path> sourceRoots, List<Path> classPath, Path classes) throws IOException {
        sources = Files.createDirectories(classes.resolve("sources"));
        for (Path root : sourceRoots) {
            for (Path file : Build.filesIn(root, ".java")) {
                String text = Files.readString(file);
                for (Map.Entry<String, String> move : MOVES.entrySet()) {
                    text = text.replaceAll(move.getKey(), move.getValue());
                }
                if (text.contains("io.consenso.coordination.mutex")) {
                    text = text.replaceAll("\\bGrant\\b(?!\")", "MutexGrant");
                }
                Path copy = sources.resolve(root.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.writeString(copy, text);
            }
        }
        files.setLocationFromPaths(StandardLocation.SOURCE_PATH, List.of(sources));
        files.setLocationFromPaths(StandardLocation.CLASS_PATH, classPath);
        files.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(classes));
    }

    /** Compiles a test and its helpers. Returns the first error. */
    Optional<String> compile(String name) {
        var found = new DiagnosticCollector<JavaFileObject>();
        var units = files.getJavaFileObjects(sources.resolve(name + ".java"));
        boolean isCompiled = javac.getTask(
                        Writer.nullWriter(), files, found, List.of("-proc:none", "-parameters", "-g"), null, units)
                .call();
        return isCompiled
                ? Optional.empty()
                : Optional.of(found.getDiagnostics().stream()
                        .filter(each -> each.getKind() == Diagnostic.Kind.ERROR)
                        .map(Recompilation::describe)
                        .findFirst()
                        .orElse("it does not compile"));
    }

    private static String describe(Diagnostic<? extends JavaFileObject> error) {
        String file = error.getSource() == null ? "" : error.getSource().getName();
        return file.substring(file.lastIndexOf('/') + 1) + ":" + error.getLineNumber() + " does not compile: "
                + error.getMessage(Locale.ROOT).replaceAll("\\s+", " ");
    }

    @Override
    public void close() throws IOException {
        files.close();
    }
}
