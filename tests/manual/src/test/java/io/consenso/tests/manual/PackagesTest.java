// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that a reader of the guides can find the package of each type. */
class PackagesTest {
    private static final String RECIPES = "tests/manual/src/test/java/io/consenso/tests/manual/recipes/";
    private static final Pattern TYPE = Pattern.compile("(?<![\\w.])[A-Z]\\w+");
    private static final Pattern IMPORT = Pattern.compile("(?m)^import (?!io.consenso.tests)([\\w.*]+);");

    /** The library has types with these names, but the guides mean their own classes or those of the JDK. */
    private static final Set<String> NAMESAKES = Set.of("Counter", "Outbox", "Semaphore");

    private static final List<String> LISTED = Page.read("docs/reference/modules.md").rows("package").stream()
            .flatMap(row -> Stream.of(row.cell("types").split(", ")).map(type -> row.cell("package") + "." + type))
            .toList();

    @Test
    void eachListedTypeIsInItsPackage() throws IOException {
        assertThat(LISTED).isNotEmpty().isSubsetOf(publicTypes());
    }

    @Test
    void eachTypeInAnExampleOfTheGuidesIsListed() throws IOException {
        List<String> ofLibrary = simpleNames(publicTypes());
        List<String> used = Page.all().stream()
                .filter(page -> page.name().matches("docs/(learn|build|operate)/.*"))
                .flatMap(page -> page.blocks().stream())
                .filter(block -> block.language().equals("java"))
                .flatMap(block -> TYPE.matcher(block.code()).results().map(MatchResult::group))
                .filter(name -> ofLibrary.contains(name) && !NAMESAKES.contains(name))
                .distinct()
                .toList();

        assertThat(used).contains("FencedLock").isSubsetOf(simpleNames(LISTED));
    }

    @Test
    void theRecipesShowTheImportsOfTheirClasses() {
        List<String> shown = imports("docs/build/recipes.md").toList();

        assertThat(Stream.of("Orders", "Receipts", "Outbox", "Sender")
                        .flatMap(name -> imports(RECIPES + name + ".java")))
                .isNotEmpty()
                .allMatch(type -> shown.contains(type) || shown.contains(type.replaceFirst("\\w+$", "*")));
    }

    private static Stream<String> imports(String file) {
        return IMPORT.matcher(Page.read(file).text()).results().map(found -> found.group(1));
    }

    private static List<String> publicTypes() throws IOException {
        return LibrarySources.files().stream()
                .filter(file ->
                        !file.contains("/internal/") && Page.read(file).text().contains("\npublic "))
                .map(file -> file.replaceAll(".*/src/main/java/|\\.java$", "").replace('/', '.'))
                .toList();
    }

    private static List<String> simpleNames(List<String> types) {
        return types.stream().map(type -> type.replaceFirst(".*\\.", "")).toList();
    }
}
