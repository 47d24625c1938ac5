// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MutantLoaderTest {
    private final MutantLoader loader = new MutantLoader(Path.of(".."), "src/test/java");

    private static Mutant mutant(String original, String replacement) {
        return new Mutant("adds-wrongly", "Sums are right.", "lab/Adder.java", original, replacement);
    }

    @Test
    void aMutantChangesOnlyItsOwnLoader() {
        ClassLoader classes = loader.load(mutant("return left + right;", "return left - right;"));
        assertThat(MutantLoader.namesake(classes, Adder.class).apply("5")).endsWith(" 4");
        assertThat(MutantLoader.namesake(loader.loadUnchanged(), Adder.class).apply("5"))
                .endsWith(" 6");
        assertThat(new Adder().apply("5")).endsWith(" 6");
    }

    @Test
    void everyLoaderHasItsOwnStatics() {
        ClassLoader classes = loader.loadUnchanged();
        Function<String, String> first = MutantLoader.namesake(classes, Adder.class);
        assertThat(first.apply("1")).isEqualTo("1. 2");
        assertThat(MutantLoader.namesake(classes, Adder.class).apply("1")).isEqualTo("2. 2");
        assertThat(MutantLoader.namesake(loader.loadUnchanged(), Adder.class).apply("1"))
                .isEqualTo("1. 2");
    }

    @Test
    void theLoaderCopiesProjectClassesAndSharesAllOthers() throws ClassNotFoundException {
        ClassLoader classes = loader.loadUnchanged();
        assertThat(classes.loadClass("io.consenso.Bytes").getClassLoader()).isSameAs(classes);
        assertThat(classes.loadClass("org.junit.jupiter.api.Test")).isSameAs(Test.class);
        assertThatThrownBy(() -> classes.loadClass("io.consenso.Nothing")).isInstanceOf(ClassNotFoundException.class);
    }

    @Test
    void aMutantWhoseOriginalIsGoneIsStale() {
        assertThatThrownBy(() -> loader.load(mutant("return left * right;", "return 0;")))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("mutant adds-wrongly is stale");
    }

    @Test
    void aMutantWhoseOriginalIsThereTwiceIsAmbiguous() {
        assertThatThrownBy(() -> loader.load(mutant("return", "return 1 +")))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("mutant adds-wrongly is ambiguous");
    }

    @Test
    void aMutantThatDoesNotCompileReportsTheError() {
        assertThatThrownBy(() -> loader.load(mutant("return left + right;", "return nothing;")))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("adds-wrongly does not compile")
                .hasMessageContaining("nothing");
    }

    @Test
    void aMutantOfAFileThatIsNotThereIsRefused() {
        Mutant lost = new Mutant("lost", "None.", "lab/Nothing.java", "a", "b");
        assertThatThrownBy(() -> loader.load(lost)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aMutantSurvivesAReformatting() {
        assertThat(mutant("sum.add(a, b)", "0").applyTo("return sum\n  .add(\n  a,b);"))
                .isEqualTo("return 0;");
    }

    @Test
    void aFileIsFoundInAnyPackageUnlessItsNameIsAmbiguous(@TempDir Path repository) throws IOException {
        MutantLoader moved = new MutantLoader(repository, "src");
        Mutant mutant = mutant("a", "b");
        Files.writeString(
                Files.createDirectories(repository.resolve("lab/src/one")).resolve("Adder.java"), "a");
        assertThat(moved.className(mutant)).isEqualTo("one.Adder");

        Files.writeString(
                Files.createDirectories(repository.resolve("lab/src/two")).resolve("Adder.java"), "a");
        assertThatThrownBy(() -> moved.mutatedSource(mutant))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("needs exactly one lab/Adder.java");
    }

    @Test
    void aMutantThatChangesNothingIsRefused() {
        assertThatThrownBy(() -> mutant("return left;", "return left;")).isInstanceOf(IllegalArgumentException.class);
    }
}
