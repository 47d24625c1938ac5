// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.sun.source.util.JavacTask;
import io.consenso.tests.manual.Page.Block;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * Compiles the Java blocks that are not {@linkplain Regions copies of a source}, in one run of the compiler.
 *
 * <p>A block that begins with {@code import} is a whole file. All other blocks can use its classes. Any other block is
 * the body of a method, and may use {@link #IMPORTS} and {@link #GIVEN}. The comment {@code <!-- given DECLARATIONS -->}
 * before the block adds fields, methods or classes.
 */
final class JavaBlocks {
    private static final String IMPORTS = """
            import io.consenso.*; import io.consenso.client.*; import io.consenso.runtime.*; import io.consenso.spi.*;
            import io.consenso.raft.*; import io.consenso.paxos.*; import io.consenso.micrometer.*; import io.consenso.autopilot.*;
            import io.consenso.storage.rocksdb.*; import io.consenso.transport.netty.*; import io.consenso.kubernetes.*;
            import io.consenso.coordination.*; import io.consenso.coordination.agreement.*;
            import io.consenso.coordination.detector.*; import io.consenso.coordination.election.*;
            import io.consenso.coordination.mutex.*; import io.consenso.coordination.service.*;
            import io.consenso.testkit.faults.*; import io.consenso.testkit.trial.*; import io.consenso.partitions.*;
            import io.consenso.testkit.replay.*;
            import java.io.*; import java.net.*; import java.nio.file.*; import java.time.*; import java.util.*;
            import java.util.concurrent.*;
            """;
    private static final String GIVEN = """
            Node node; Replica replica; Client client; Coordination coordination; Member member; Path directory;
            PeerId self, peer, a, b, c, d, commander; Map<PeerId, InetSocketAddress> peers;
            Bytes value, reading, attack, retreat; void use(Object result) {}
            """;
    private static final Set<String> OTHER_LANGUAGES = Set.of(
            "", "text", "console", "sh", "bash", "xml", "json", "yaml", "properties", "kotlin", "protobuf", "mermaid");
    private static final Pattern STATEMENT = Pattern.compile("(?m)(\\);|^\\s*import [\\w. *]+;)\\s*(//.*)?$");

    private JavaBlocks() {}

    /** Returns the errors and warnings of the compiler, and the places of Java code that is not marked as such. */
    static List<String> problems(List<Page> pages) throws IOException {
        List<String> problems = new ArrayList<>();
        List<Source> sources = new ArrayList<>();
        for (Page page : pages) {
            problems.addAll(indentedCode(page));
            for (Block block : page.blocks()) {
                if (!block.language().equals("java")) {
                    if (!OTHER_LANGUAGES.contains(block.language())
                            || STATEMENT.matcher(block.code()).find()) {
                        problems.add(block.place() + ": mark the block as java, or as one of " + OTHER_LANGUAGES);
                    }
                } else if ((block.comment() + block.code()).contains("@SuppressWarnings")) {
                    problems.add(block.place() + ": an example must not suppress warnings");
                } else if (!Regions.isCopy(block)) {
                    sources.add(new Source(block, "Example" + sources.size()));
                }
            }
        }
        problems.addAll(compile(sources));
        return problems;
    }

    private static List<String> indentedCode(Page page) {
        List<String> problems = new ArrayList<>();
        List<String> lines = page.prose();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).startsWith("    ")
                    && STATEMENT.matcher(lines.get(i)).find()) {
                problems.add(page.name() + ":" + (i + 1) + ": put the code into a java block");
            }
        }
        return problems;
    }

    /** Returns the options with which the compiler finds all modules. */
    static List<String> options() {
        String classPath = Stream.of("jdk.module.path", "java.class.path")
                .map(System::getProperty)
                .filter(Objects::nonNull)
                .collect(joining(File.pathSeparator));
        return List.of("-proc:none", "-Xlint:deprecation,removal,unchecked", "-cp", classPath);
    }

    private static List<String> compile(List<Source> sources) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        DiagnosticCollector<JavaFileObject> found = new DiagnosticCollector<>();
        try (var files = compiler.getStandardFileManager(found, Locale.ROOT, UTF_8)) {
            ((JavacTask) compiler.getTask(null, files, found, options(), null, sources)).analyze();
        }
        return found.getDiagnostics().stream().map(JavaBlocks::describe).toList();
    }

    private static String describe(Diagnostic<? extends JavaFileObject> diagnostic) {
        String place = diagnostic.getSource() instanceof Source source
                ? source.block.page() + ":" + (source.block.line() + diagnostic.getLineNumber() - 1) + ": "
                : "";
        return place + diagnostic.getMessage(Locale.ROOT);
    }

    /** A block as a file. The first line of the file corresponds to the opening fence. */
    private static final class Source extends SimpleJavaFileObject {
        private final Block block;
        private final String className;

        Source(Block block, String className) {
            super(URI.create("block:/" + className + ".java"), Kind.SOURCE);
            this.block = block;
            this.className = className;
        }

        @Override
        public boolean isNameCompatible(String simpleName, Kind kind) {
            return !simpleName.endsWith("-info");
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            if (block.code().startsWith("import ")) {
                return "\n" + block.code();
            }
            String given =
                    block.comment().startsWith("given ") ? block.comment().substring("given ".length()) : "";
            String head = "%s class %s { %s class Given { %s; void run() throws Exception {"
                    .formatted(IMPORTS, className, GIVEN, given);
            return head.replace('\n', ' ') + "\n" + block.code() + "}}}";
        }
    }
}
