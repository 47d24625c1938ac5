// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import com.sun.source.util.JavacTask;
import io.consenso.tests.compatibility.ApiList.Line;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.lang.model.element.TypeElement;
import javax.lang.model.util.ElementFilter;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Reads the public API of compiled modules with the Java compiler, so it sees what a program sees. */
final class ApiReader implements AutoCloseable {
    private final StandardJavaFileManager files;
    private final JavacTask compiler;
    private final TypeLines lines;

    /** Takes the jars or class directories of all modules. Other libraries come from the class path of the tests. */
    ApiReader(List<Path> modules) {
        String classPath = Stream.concat(
                        modules.stream().map(Path::toString), Stream.of(System.getProperty("java.class.path")))
                .collect(Collectors.joining(File.pathSeparator));
        JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
        files = javac.getStandardFileManager(null, null, null);
        compiler = (JavacTask) javac.getTask(null, files, null, List.of("-proc:none", "-cp", classPath), null, null);
        lines = new TypeLines(compiler.getElements(), compiler.getTypes());
    }

    /** Returns the API of one of the modules. */
    ApiList read(Path module) throws IOException {
        if (Files.isDirectory(module)) {
            return readTree(module);
        }
        try (FileSystem jar = FileSystems.newFileSystem(module)) {
            return readTree(jar.getPath("/"));
        }
    }

    private ApiList readTree(Path root) throws IOException {
        List<String> classes = topLevelClasses(root);
        ModuleDescriptor module = descriptor(root, classes);
        Set<String> exported = module.exports().stream()
                .filter(exports -> !exports.isQualified())
                .map(ModuleDescriptor.Exports::source)
                .collect(Collectors.toCollection(TreeSet::new));
        Map<String, List<Line>> sections = new TreeMap<>();
        sections.put(ApiList.MODULE, moduleLines(module, exported));
        for (String name : classes) {
            if (exported.contains(packageOf(name))) {
                add(compiler.getElements().getTypeElement(name), sections);
            }
        }
        return new ApiList(sections);
    }

    private void add(TypeElement type, Map<String, List<Line>> sections) {
        if (TypeLines.isVisible(type)) {
            sections.put(type.getQualifiedName().toString(), lines.of(type));
            ElementFilter.typesIn(type.getEnclosedElements()).forEach(nested -> add(nested, sections));
        }
    }

    private static List<Line> moduleLines(ModuleDescriptor module, Set<String> exported) {
        List<String> lines = new ArrayList<>(List.of("name " + module.name()));
        exported.forEach(name -> lines.add("exports " + name));
        module.requires().stream()
                .filter(requires -> requires.modifiers().contains(ModuleDescriptor.Requires.Modifier.TRANSITIVE))
                .sorted()
                .forEach(requires -> lines.add("requires transitive " + requires.name()));
        return lines.stream().map(Line::parse).toList();
    }

    /** A module without a descriptor exports all packages but the internal ones and those of protobuf files. */
    private static ModuleDescriptor descriptor(Path root, List<String> classes) throws IOException {
        Path declared = root.resolve("module-info.class");
        if (Files.exists(declared)) {
            try (var in = Files.newInputStream(declared)) {
                return ModuleDescriptor.read(in);
            }
        }
        ModuleDescriptor.Builder module = ModuleDescriptor.newModule(automaticName(root));
        classes.stream()
                .map(ApiReader::packageOf)
                .distinct()
                .filter(name -> !name.endsWith(".proto") && !name.matches(".*\\.internal(\\..*)?"))
                .forEach(module::exports);
        return module.build();
    }

    /** A jar has the name in its manifest. For {@code target/classes}, it is in the POM. */
    private static String automaticName(Path root) throws IOException {
        Path manifest = root.resolve("META-INF/MANIFEST.MF");
        if (Files.exists(manifest)) {
            try (var in = Files.newInputStream(manifest)) {
                String name = new Manifest(in).getMainAttributes().getValue("Automatic-Module-Name");
                return name == null ? "unnamed" : name;
            }
        }
        Matcher name = Pattern.compile("<Automatic-Module-Name>(.+)</")
                .matcher(Files.readString(root.resolve("../../pom.xml")));
        return name.find() ? name.group(1) : "unnamed";
    }

    private static List<String> topLevelClasses(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.map(file -> root.relativize(file).toString())
                    .filter(name -> name.matches("[^$-]+\\.class"))
                    .map(name -> name.replaceAll("\\.class$", "").replaceAll("[/\\\\]", "."))
                    .toList();
        }
    }

    private static String packageOf(String className) {
        return className.substring(0, className.lastIndexOf('.'));
    }

    @Override
    public void close() throws IOException {
        files.close();
    }
}
