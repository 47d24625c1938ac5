// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Lists the public types on the class path, with the names of the members that an application can use. */
final class OfferedApi {
    private static final Pattern PUBLISHED = Pattern.compile(
            "io/consenso/(?!examples/|tests/|lab/|cli/)(?!.*\\b(internal|proto)/)[\\w/]+(\\$[A-Z]\\w*)*\\.class");
    private static final Set<String> OF_EVERY_OBJECT = Set.of("equals", "hashCode", "toString");

    private OfferedApi() {}

    /** Returns lines such as {@code io.consenso.runtime.Node start}, for the types and members whose names are all given. */
    static SortedSet<String> named(Set<String> words) throws IOException, ClassNotFoundException {
        SortedSet<String> lines = new TreeSet<>();
        for (String file : classFiles()) {
            String name = file.replace(".class", "").replace('/', '.');
            List<String> simpleNames =
                    List.of(name.substring(name.lastIndexOf('.') + 1).split("\\$", -1));
            // The docs show the methods of a builder without naming its class.
            if (simpleNames.stream().allMatch(simple -> simple.equals("Builder") || words.contains(simple))) {
                Class<?> type = Class.forName(name, false, OfferedApi.class.getClassLoader());
                if (Modifier.isPublic(type.getModifiers())) {
                    lines.add(name);
                    memberNames(type).filter(words::contains).forEach(member -> lines.add(name + " " + member));
                }
            }
        }
        return lines;
    }

    private static Stream<String> memberNames(Class<?> type) {
        List<Member> members = new ArrayList<>(List.of(type.getMethods()));
        members.addAll(List.of(type.getFields()));
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            Stream.of(each.getDeclaredMethods())
                    .filter(method -> Modifier.isProtected(method.getModifiers()))
                    .forEach(members::add);
        }
        return members.stream()
                .filter(member -> member.getDeclaringClass().getName().startsWith("io.consenso."))
                .map(Member::getName)
                .filter(name -> !OF_EVERY_OBJECT.contains(name));
    }

    private static List<String> classFiles() throws IOException {
        List<String> names = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            Path path = Path.of(entry);
            if (Files.isDirectory(path)) {
                try (Stream<Path> files = Files.walk(path)) {
                    files.forEach(file -> names.add(path.relativize(file).toString()));
                }
            } else if (entry.matches(".*consensus-[^/]*\\.jar")) {
                try (ZipFile jar = new ZipFile(entry)) {
                    jar.stream().map(ZipEntry::getName).forEach(names::add);
                }
            }
        }
        return names.stream().filter(PUBLISHED.asMatchPredicate()).toList();
    }
}
