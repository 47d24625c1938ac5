// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility.oldtests;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the tests of a release that use only public API against today's jars. {@code lab/check old-tests} starts it. */
public final class OldTests {
    private static final int MINUTES_MAX = 15;
    private static final int JVMS = 2;

    /** A suite with more classes or methods is divided among the JVMs. */
    private static final int UNDIVIDED_MAX = 200;

    /** Today's version of this module has all its tests. */
    private static final String GUARDS = "tests/compatibility";

    private static final List<String> JVM = List.of(
            "-ea",
            "-Xmx1g",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Dconsenso.seed.default=1",
            "-Dconsenso.seeds.percent=10",
            "-Dio.netty.leakDetection.level=paranoid");

    private final String release = System.getProperty("release");
    private final Build old = new Build(Path.of(System.getProperty("old")));
    private final Build today = new Build(Path.of(System.getProperty("today")));
    private final Path work = Path.of(System.getProperty("work"));
    private final Predicate<String> isWanted =
            Pattern.compile(System.getProperty("only")).asPredicate();
    private final Set<String> passed = new ConcurrentSkipListSet<>();
    private final Set<String> skipped = new ConcurrentSkipListSet<>();
    private final Map<String, String> failures = new ConcurrentSkipListMap<>();

    private OldTests() {}

    public static void main(String[] args) throws IOException, InterruptedException, ExecutionException {
        System.exit(new OldTests().check(Integer.getInteger("passedMin")) ? 0 : 1);
    }

    private boolean check(int passedMin) throws IOException, InterruptedException, ExecutionException {
        ExpectedFailures expected = ExpectedFailures.parse(
                Files.readAllLines(today.root().resolve("tests/compatibility/old-tests-expected.txt")), release);
        Set<String> api = releasedTypes();
        Map<String, String> leftOut = new TreeMap<>();
        Map<Suite, List<String>> selected = new LinkedHashMap<>();
        for (String module : old.modulesWith("target/test-classes")) {
            if (module.equals(GUARDS)) {
                continue;
            }
            Set<String> taken = new HashSet<>();
            for (Suite suite : Suite.of(old, module)) {
                selected.put(suite, select(suite, api, taken, leftOut));
            }
        }
        Files.write(work.resolve("left-out.txt"), leftOut.values());
        runAll(selected, expected.hanging());
        passed.removeAll(failures.keySet());
        List<String> differences = new ArrayList<>(expected.differences(
                passed, failures, test -> !skipped.contains(test) && isWanted.test(test.replaceAll("[#$].*", ""))));
        if (passed.size() < passedMin) {
            differences.add("only " + passed.size() + " tests passed, but the release has " + passedMin + " or more");
        }
        differences.forEach(line -> System.out.println("  " + release + " " + line));
        System.out.println(passed.size() + " passed, " + differences.size() + " failed, "
                + failures.keySet().stream().filter(expected.tests()::contains).count() + " failed as expected, "
                + leftOut.size() + " classes left out, wholly or in part; see " + work);
        return differences.isEmpty();
    }

    private Set<String> releasedTypes() throws IOException {
        Path lists = today.root().resolve("tests/compatibility/src/test/resources/released/" + release + "/api");
        Set<String> types = new HashSet<>();
        for (Path list : Build.filesIn(lists, ".txt")) {
            types.addAll(Files.readAllLines(list));
        }
        return types;
    }

    /** Returns classes, and methods as {@code Class#method}. Tests of 0.1 must compile, so they run whole or not at all. */
    private List<String> select(Suite suite, Set<String> api, Set<String> taken, Map<String, String> leftOut)
            throws IOException {
        List<ClassFile> tests = suite.tests().stream()
                .filter(test -> isWanted.test(shortName(test.name())) && !taken.contains(test.name()))
                .toList();
        if (tests.isEmpty()) {
            return List.of();
        }
        Selection selection = suite.selection(api);
        suite.copyInternalClasses(selection, internalClassesOf(suite));
        List<String> selected = new ArrayList<>();
        for (ClassFile test : tests) {
            Optional<String> objection = selection.objection(test);
            leftOut.remove(test.name());
            if (objection.isEmpty()) {
                selected.add(test.name());
                continue;
            }
            List<String> methods =
                    release.equals("0.1") || suite.replacesExamples() ? List.of() : selection.publicMethods(test);
            methods.forEach(method -> selected.add(test.name() + "#" + method));
            leftOut.put(
                    test.name(), shortName(test.name()) + ": " + methods.size() + " methods run; " + objection.get());
        }
        taken.addAll(selected);
        return Collections.unmodifiableList(selected);
    }

    /** A suite must not find classes of modules that it does not have. */
    private Path internalClassesOf(Suite suite) {
        return work.resolve("internal").resolve(suite.name());
    }

    private static String shortName(String name) {
        return name.replace('/', '.').replaceFirst("^io\\.consenso\\.", "");
    }

    private void runAll(Map<Suite, List<String>> selected, Set<String> hanging)
            throws InterruptedException, ExecutionException {
        List<Callable<String>> runs = new ArrayList<>();
        selected.forEach((suite, tests) -> divide(suite.name(), tests)
                .forEach((name, part) -> runs.add(() -> {
                    run(suite, name, part, hanging);
                    return name;
                })));
        ExecutorService jvms = Executors.newFixedThreadPool(JVMS);
        try {
            for (Future<String> run : jvms.invokeAll(runs)) {
                run.get();
            }
        } finally {
            jvms.shutdown();
        }
    }

    /** Returns the parts of a suite by their names. The methods of one class stay together. */
    private static Map<String, List<String>> divide(String suite, List<String> tests) {
        return tests.stream()
                .collect(Collectors.groupingBy(test -> tests.size() <= UNDIVIDED_MAX
                        ? suite
                        : suite + "-" + Math.floorMod(test.replaceAll("#.*", "").hashCode(), JVMS)));
    }

    private void run(Suite suite, String name, List<String> tests, Set<String> hanging)
            throws IOException, InterruptedException {
        System.out.println(release + " " + name + ": " + tests.size() + " classes or methods");
        List<Path> classPath = new ArrayList<>(suite.classPath(today, System.getProperty("version")));
        List<String> runnable =
                new ArrayList<>(release.equals("0.1") ? recompile(suite, name, tests, classPath) : tests);
        hanging.forEach(test -> runnable.add("!io.consenso." + test));
        classPath.add(internalClassesOf(suite));
        Path results = Files.createFile(work.resolve(name + ".results"));
        Process jvm = start(suite, name, classPath, results, runnable);
        if (!jvm.waitFor(MINUTES_MAX, TimeUnit.MINUTES)) {
            jvm.descendants().forEach(ProcessHandle::destroyForcibly);
            jvm.destroyForcibly().waitFor();
        }
        List<String> lines = Files.readAllLines(results);
        String last = lines.isEmpty() ? "its start" : lines.get(lines.size() - 1);
        if (!last.equals("END")) {
            failures.put(name, "its JVM ended with " + jvm.exitValue() + " or hung, in " + last);
        }
        for (String line : lines) {
            String[] words = line.split(" ", 4);
            if (words[0].equals("SUCCESSFUL")) {
                passed.add(shortName(words[1]));
            } else if (words[0].equals("ABORTED")) {
                skipped.add(shortName(words[1]));
            } else if (words[0].equals("FAILED")) {
                failures.putIfAbsent(shortName(words[1]), words[3]);
            }
        }
    }

    /** Returns the tests that compile, and adds their classes to the class path, in front of the old ones. */
    private List<String> recompile(Suite suite, String name, List<String> tests, List<Path> classPath)
            throws IOException {
        Path classes = work.resolve(name);
        List<Path> jars = classPath.stream().filter(Files::isRegularFile).toList();
        List<String> compiled = new ArrayList<>();
        try (Recompilation sources = new Recompilation(suite.keptSources(), jars, classes)) {
            for (String test : tests) {
                sources.compile(test)
                        .ifPresentOrElse(error -> failures.put(shortName(test), error), () -> compiled.add(test));
            }
        }
        classPath.add(classPath.indexOf(old.target(suite.module(), "test-classes")), classes);
        return compiled;
    }

    private Process start(Suite suite, String name, List<Path> classPath, Path results, List<String> tests)
            throws IOException {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(JVM);
        // The classic algorithms are cheap to run, and their tests check that rare cases have occurred.
        if (suite.module().equals("consensus-coordination")) {
            command.add("-Dconsenso.seeds=100");
        } else if (List.of("0.1", "0.2").contains(release)) {
            // Later tests were written for the percentage, and some of them count their runs.
            command.add("-Dconsenso.seeds=3");
        }
        if (suite.module().equals("consensus-transport-netty")) {
            command.add("-Dio.netty.customResourceLeakDetector=io.netty.util.LeakPresenceDetector");
        }
        String path = Stream.concat(
                        Stream.of(System.getProperty("runner")),
                        classPath.stream().map(Path::toString))
                .collect(Collectors.joining(File.pathSeparator));
        command.addAll(List.of("-cp", path, "RunTests", results.toString()));
        tests.forEach(test -> command.add(test.replace('/', '.')));
        return new ProcessBuilder(command)
                .directory(old.root().resolve(suite.module()).toFile())
                .redirectErrorStream(true)
                .redirectOutput(work.resolve(name + ".log").toFile())
                .start();
    }
}
