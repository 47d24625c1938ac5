// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the public API of the published modules with the lists of the released builds. Never edit a list. This
 * command writes the lists of a new release from its jars:
 *
 * <pre>./mvnw -pl tests/compatibility -am package -Dtest=ReleasedApiTest -Dconsenso.api.release=NUMBER</pre>
 *
 * With {@code -Dconsenso.api.build=DIRECTORY} it takes the jars of another checkout.
 */
class ReleasedApiTest {
    static final String PROMISE =
            "Promise 1: a program written against a released build keeps working in every later one.";

    private static final Path ROOT = Path.of("../..");
    private static final String INTEGRATIONS = "integrations";

    /** The only release with accepted breaks: the next one contradicts it. */
    private static final String FIRST = "0.1";

    private static final Map<String, ApiList> CURRENT = new HashMap<>();

    @BeforeAll
    static void readTheCurrentApi() throws IOException {
        String release = System.getProperty("consenso.api.release");
        if (release != null) {
            writeLists(Path.of(System.getProperty("consenso.api.build", ROOT.toString())), release);
        }
        List<Path> modules = publishedModules(ROOT);
        try (ApiReader reader = new ApiReader(
                modules.stream().map(module -> module.resolve("target/classes")).toList())) {
            for (Path module : modules) {
                CURRENT.put(moduleName(module), reader.read(module.resolve("target/classes")));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("io.consenso.tests.compatibility.Releases#all")
    void keepsTheApiOf(String release) throws IOException {
        List<String> breaks = breaks(release);
        if (release.equals(FIRST)) {
            breaks.removeAll(acceptedBreaks());
        }
        assertThat(breaks)
                .withFailMessage(
                        () -> PROMISE + " These changes break programs of " + release + ":\n  "
                                + String.join("\n  ", breaks)
                                + "\nKeep what was released and deprecate it. Give a new method a default, or put it into a new type.")
                .isEmpty();
    }

    @Test
    void acceptsNoBreakThatIsRepaired() throws IOException {
        List<String> repaired = new ArrayList<>(acceptedBreaks());
        repaired.removeAll(breaks(FIRST));
        assertThat(repaired)
                .as("lines to delete from api-breaks.txt, so that their members are guarded")
                .isEmpty();
    }

    @Test
    void theListsOfTheNextReleaseHaveNothingInternal() {
        assertThat(CURRENT.get("consensus-api").text()).contains("io.consenso.runtime.Replica");
        CURRENT.forEach((module, api) ->
                assertThat(api.text().lines()).as(module).noneMatch(line -> line.matches(".*\\.internal\\b.*")));
    }

    @Test
    void hasTheListsOfAllReleasedModules() throws IOException {
        Map<String, Integer> modules = new HashMap<>();
        for (String release : Releases.all()) {
            modules.put(
                    release,
                    list(Releases.directory(release).resolve("api"), ".*").size());
        }
        assertThat(modules)
                .as(PROMISE)
                .isEqualTo(
                        Map.of("0.1", 7, "0.2", 9, "0.3", 13, "0.4", 17, "0.5", 18, "0.6", 18, "0.7", 18, "0.8", 18));
    }

    private static List<String> breaks(String release) throws IOException {
        List<String> breaks = new ArrayList<>();
        for (Path file : list(Releases.directory(release).resolve("api"), ".*\\.txt")) {
            String module = name(file).replace(".txt", "");
            ApiList current = CURRENT.getOrDefault(module, new ApiList(Map.of()));
            for (String found : ApiRules.breaks(ApiList.parse(Files.readString(file)), current)) {
                breaks.add(found.startsWith(ApiList.MODULE) ? module + " " + found : found);
            }
        }
        return breaks;
    }

    private static List<String> acceptedBreaks() throws IOException {
        return Files.readAllLines(Releases.directory(FIRST).resolve("api-breaks.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
    }

    private static void writeLists(Path build, String release) throws IOException {
        List<Path> modules = publishedModules(build);
        List<Path> jars = new ArrayList<>();
        for (Path module : modules) {
            List<Path> found = list(module.resolve("target"), "consensus-.*(?<!-all|-tests|-sources|-javadoc)\\.jar");
            assertThat(found).as("the jar of %s", module).hasSize(1);
            jars.add(found.get(0));
        }
        Path lists = Files.createDirectories(Releases.directory(release).resolve("api"));
        try (ApiReader reader = new ApiReader(jars)) {
            for (int i = 0; i < jars.size(); i++) {
                Files.writeString(
                        lists.resolve(moduleName(modules.get(i)) + ".txt"),
                        reader.read(jars.get(i)).text(),
                        CREATE_NEW);
            }
        }
    }

    private static List<Path> publishedModules(Path build) throws IOException {
        List<Path> modules = new ArrayList<>(list(build, "consensus-.*|cli"));
        if (Files.isDirectory(build.resolve(INTEGRATIONS))) {
            modules.addAll(list(build.resolve(INTEGRATIONS), ".*"));
        }
        modules.removeIf(module -> !Files.exists(module.resolve("pom.xml")));
        return modules;
    }

    /** Returns the name under which the lists of the module are stored. */
    private static String moduleName(Path module) {
        return module.getParent().endsWith(INTEGRATIONS) ? "consensus-" + name(module) : name(module);
    }

    private static List<Path> list(Path directory, String pattern) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> name(file).matches(pattern)).sorted().toList();
        }
    }

    private static String name(Path file) {
        return file.getFileName().toString();
    }
}
