// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.consenso.testkit.faults.FaultSchedule;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/**
 * The command line that repeats a run.
 *
 * @param command the command before the seed
 * @param seedFlag the option for the seed
 * @param scheduleFlag the option for the schedule
 */
record Replay(String command, String seedFlag, String scheduleFlag) {
    private static final String SEED = "consenso.seed";
    private static final String SEED_DEFAULT = "consenso.seed.default";
    private static final String SEEDS = "consenso.seeds";
    private static final String SEEDS_PERCENT = "consenso.seeds.percent";
    private static final String SCHEDULE = "consenso.schedule";
    private static final long FRESH_MAX = 1L << 40;
    private static final Set<String> OWN = Set.of("Replay", "Trial", "Campaign", "FailureAnalysis");
    private static final Pattern MODULE = Pattern.compile("<(?:module|subproject)>([^<]+)<");

    /** Returns the Maven command for the running test. The class is needed if the test method is inherited. */
    static Replay byTest(Optional<Class<?>> test) {
        return new Replay(
                "mvn test" + module(basedir()) + " -Dtest='" + caller(test) + "'",
                "-D" + SEED + "=",
                "-D" + SCHEDULE + "=");
    }

    static Replay byCommand(String command) {
        return new Replay(command, "--seed=", "--schedule=");
    }

    static long firstSeed() {
        return Long.getLong(
                SEED, Long.getLong(SEED_DEFAULT, ThreadLocalRandom.current().nextLong(FRESH_MAX)));
    }

    /** Returns the number of seeds of the system property. Default: one if the first seed is set. */
    static long seeds(long otherwise) {
        return Long.getLong(SEEDS, System.getProperty(SEED) == null ? share(otherwise) : 1);
    }

    /** Returns the percentage of the system property of these seeds. At least one remains. */
    static long share(long all) {
        return Math.max(Math.min(all, 1), all * Long.getLong(SEEDS_PERCENT, 100) / 100);
    }

    static Optional<FaultSchedule> schedule() {
        return Optional.ofNullable(System.getProperty(SCHEDULE)).map(FaultSchedule::parse);
    }

    String line(long seed) {
        return command + " " + seedFlag + seed;
    }

    String line(long seed, FaultSchedule schedule) {
        return line(seed) + " " + scheduleFlag + "'" + schedule.text() + "'";
    }

    /** Returns the directory for diagrams and traces of failed runs. */
    static Path directory() {
        return basedir().resolve("target").resolve("simulation");
    }

    private static Path basedir() {
        return Path.of(System.getProperty("basedir", "")).toAbsolutePath().normalize();
    }

    /** Returns the Maven options that select the module from the root of its build. A single project needs none. */
    static String module(Path directory) {
        Path root = directory;
        for (Path above = directory.getParent(); above != null; above = above.getParent()) {
            if (modules(above).contains(path(above, root))) {
                root = above;
            }
        }
        return root.equals(directory)
                ? ""
                : " -pl " + path(root, directory) + " -am -Dsurefire.failIfNoSpecifiedTests=false";
    }

    /** Returns the directories that the POM in this directory lists as modules, or none if it has no POM. */
    private static List<String> modules(Path directory) {
        try {
            String pom = new String(Files.readAllBytes(directory.resolve("pom.xml")), UTF_8);
            return MODULE.matcher(pom.replaceAll("(?s)<!--.*?-->", ""))
                    .results()
                    .map(module -> module.group(1).strip().replaceAll("^\\./|/(pom\\.xml)?$", ""))
                    .toList();
        } catch (IOException _) {
            return List.of();
        }
    }

    private static String path(Path from, Path to) {
        return from.relativize(to).toString().replace(File.separatorChar, '/');
    }

    private static String caller(Optional<Class<?>> test) {
        return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.filter(Replay::isOfTest)
                        .findFirst()
                        .map(frame -> test.orElse(frame.getDeclaringClass()).getSimpleName() + "#"
                                + method(frame.getMethodName())))
                .orElse("?");
    }

    private static String method(String name) {
        return name.startsWith("lambda$") ? name.substring("lambda$".length(), name.lastIndexOf('$')) : name;
    }

    private static boolean isOfTest(StackWalker.StackFrame frame) {
        Class<?> declaring = frame.getDeclaringClass();
        boolean isOwn =
                declaring.getPackage().equals(Replay.class.getPackage()) && OWN.contains(declaring.getSimpleName());
        return !isOwn && !declaring.getName().startsWith("java.");
    }
}
