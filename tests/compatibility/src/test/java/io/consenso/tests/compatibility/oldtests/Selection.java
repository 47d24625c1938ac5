// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility.oldtests;

import io.consenso.tests.compatibility.oldtests.ClassFile.Member;
import io.consenso.tests.compatibility.oldtests.ClassFile.References;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides whether a test uses only public API. It follows the references of the test's class file through all classes that
 * stay as they were released, such as helpers of tests, up to the classes that today's jars replace.
 */
final class Selection {
    /** Also finds a class that a string names. */
    private static final Pattern NAME = Pattern.compile("io[/.]consenso[/.][\\w/.$]+");

    /** A test that has one of these looks at the code, and not at what it does. */
    private static final Pattern INSPECTION = Pattern.compile(
            "setAccessible|trySetAccessible|privateLookupIn|com/tngtech/archunit/.*|(.*/)?(src|src/main|target/classes)(/main.*)?"
                    + "|.*target/classes/.*");

    /** The tests of these programs check figures, which depend on the machine or on the run of a seed. */
    private static final Pattern MEASUREMENT =
            Pattern.compile("io/consenso/(\\w+/)?(\\w*benchmarks?|compare|dependability|pictures)/.*");

    private final Map<String, ClassFile> kept;
    private final Map<String, ClassFile> replaced;
    private final Predicate<ClassFile> isPublic;
    private final IdentityHashMap<References, Finding> findings = new IdentityHashMap<>();

    /** @param isPublic whether a replaced class belongs to the API */
    Selection(Map<String, ClassFile> kept, Map<String, ClassFile> replaced, Predicate<ClassFile> isPublic) {
        this.kept = new HashMap<>(kept);
        this.kept.keySet().removeAll(replaced.keySet());
        this.replaced = replaced;
        this.isPublic = isPublic;
    }

    /** Returns why the class cannot run as a whole, or empty if it and its helpers use public API and nothing else. */
    Optional<String> objection(ClassFile test) {
        Set<String> seen = new HashSet<>(Set.of(test.name()));
        Deque<ClassFile> open = new ArrayDeque<>(List.of(test));
        while (!open.isEmpty()) {
            ClassFile user = open.remove();
            Finding found = examine(user.all());
            if (found.hidden().isPresent()) {
                return Optional.of(user.name() + " uses " + found.hidden().get());
            }
            for (String name : found.classes()) {
                if (seen.add(name) && kept.containsKey(name)) {
                    open.add(kept.get(name));
                }
            }
        }
        return seen.stream().anyMatch(replaced::containsKey) ? Optional.empty() : Optional.of("it uses no API");
    }

    /** Returns the test methods of a class, also inherited ones, that reach public API and nothing else. */
    List<String> publicMethods(ClassFile test) {
        return lineage(test.name())
                .flatMap(type -> type.members().values().stream())
                .filter(Member::isTest)
                .map(Member::name)
                .distinct()
                .sorted()
                .filter(method -> new Walk(test, method).isPublic())
                .toList();
    }

    /** Returns the class and its supertypes, as far as they are kept. */
    private Stream<ClassFile> lineage(String name) {
        ClassFile type = kept.get(name);
        return type == null
                ? Stream.empty()
                : Stream.concat(Stream.of(type), type.supertypes().stream().flatMap(this::lineage));
    }

    /** Visits all code that one test method may run. A call counts for each class that it has met. */
    private final class Walk {
        private final ClassFile test;
        private final String method;
        private final Set<String> classes = new HashSet<>();
        private final Set<String> calls = new HashSet<>();
        private final Set<String> annotationValues = new HashSet<>();
        private final Set<References> visited = Collections.newSetFromMap(new IdentityHashMap<>());
        private boolean isHidden;

        Walk(ClassFile test, String method) {
            this.test = test;
            this.method = method;
            classes.add(test.name());
        }

        boolean isPublic() {
            int before;
            do {
                before = visited.size();
                for (String name : List.copyOf(classes)) {
                    Optional.ofNullable(kept.get(name)).ifPresent(this::visit);
                }
            } while (!isHidden && visited.size() > before);
            return !isHidden && classes.stream().anyMatch(replaced::containsKey);
        }

        private void visit(ClassFile type) {
            visit(type.declaration());
            boolean isCalledBack = lineage(type.name())
                    .flatMap(each -> each.supertypes().stream())
                    .anyMatch(name -> !kept.containsKey(name) && !name.equals("java/lang/Object"));
            type.members().forEach((signature, member) -> {
                if (!visited.contains(member.references()) && mayRun(type, signature, member, isCalledBack)) {
                    annotationValues.addAll(member.annotations());
                    visit(member.references());
                }
            });
        }

        private boolean mayRun(ClassFile type, String signature, Member member, boolean isCalledBack) {
            if (member.name().equals("<init>")) {
                return type.name().equals(test.name()) || calls.contains(type.name() + signature);
            }
            return member.name().equals("<clinit>")
                    || calls.contains(signature)
                    // JUnit calls the test, the methods around it, and the sources of its arguments.
                    || member.name().equals(method)
                    || (!member.annotations().isEmpty() && !member.isTest())
                    || annotationValues.contains(member.name())
                    || (isCalledBack && (member.modifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0);
        }

        private void visit(References references) {
            if (visited.add(references)) {
                Finding found = examine(references);
                isHidden |= found.hidden().isPresent();
                classes.addAll(found.classes());
                for (ClassFile.Use use : references.uses()) {
                    calls.add((use.name().equals("<init>") ? use.owner() : "") + use.name() + use.descriptor());
                }
            }
        }
    }

    /** The classes that some code names, and the first thing in it that is not public API. */
    private record Finding(List<String> classes, Optional<String> hidden) {}

    private Finding examine(References references) {
        return findings.computeIfAbsent(references, each -> {
            List<String> classes = each.texts().stream()
                    .flatMap(text -> NAME.matcher(text).results())
                    .map(name -> name.group().replace('.', '/'))
                    .distinct()
                    .toList();
            Stream<String> hiddenMembers = each.uses().stream()
                    .filter(use -> !startsCommand(use) && isHidden(use.owner(), use.name() + use.descriptor()))
                    .map(use -> use.owner() + "." + use.name());
            Stream<String> otherPurposes =
                    each.texts().stream().filter(INSPECTION.asMatchPredicate().or(MEASUREMENT.asMatchPredicate()));
            return new Finding(
                    classes,
                    Stream.of(classes.stream().filter(this::isInternal), hiddenMembers, otherPurposes)
                            .flatMap(Function.identity())
                            .findFirst());
        });
    }

    /** Returns whether today's jars replace this class, and it is not API. */
    boolean isInternal(String name) {
        return replaced.containsKey(name) && !isPublic.test(replaced.get(name));
    }

    /** Tests of a tool start it through such a method, because {@code main} would end the JVM. */
    private static boolean startsCommand(ClassFile.Use use) {
        return use.descriptor().endsWith(")Lpicocli/CommandLine;");
    }

    /** A class of a test can inherit a member that only its package sees. */
    private boolean isHidden(String owner, String member) {
        ClassFile type = replaced.getOrDefault(owner, kept.get(owner));
        if (type == null) {
            return false;
        }
        Member declared = type.members().get(member);
        return declared == null
                ? type.supertypes().stream().anyMatch(supertype -> isHidden(supertype, member))
                : replaced.containsKey(owner) && (declared.modifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) == 0;
    }
}
