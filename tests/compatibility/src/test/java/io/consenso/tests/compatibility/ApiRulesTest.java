// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Compiles small types before and after a change, and checks what {@link ApiRules} says about it. */
class ApiRulesTest {
    /** Each change has three lines: the types before it, the types after it, and a part of the break or "passes". */
    private static final List<String> LINES =
            """
            public class A { public void m() {} }
            public class A {}
            A: `public void m()` was removed

            public class A {}
            class A {}
            A was removed or hidden

            public class A { public A() {} }
            public class A { public A(int x) {} }
            `public new()` was removed

            public class A { protected int f; }
            public class A { int f; }
            `protected int f` was removed

            public class A { public void m() {} }
            public class A { protected void m() {} }
            is no longer public

            public class A { protected void m() {} }
            public class A { public void m() {} }
            is no longer protected

            public interface A { int m(); }
            public interface A { long m(); }
            `public abstract int m()` was removed

            public class A { public void m(java.util.List<String> x) {} }
            public class A { public void m(java.util.List<Long> x) {} }
            m(java.util.List<String>)` was removed

            public class A<T> {}
            public class A<T extends Number> {}
            `public class<T1>` was removed

            public class A { public void m(int... x) {} }
            public class A { public void m(int[] x) {} }
            m(int...)` was removed

            public class A {}
            public interface A {}
            `public class` was removed

            public class A { public void m() {} }
            public class A { public static void m() {} }
            became static

            public class A { public static int f; }
            public class A { public int f; }
            is no longer static

            public class A {}
            public final class A {}
            `public class` became final

            public class A { public void m() {} }
            public class A { public final void m() {} }
            `public void m()` became final

            public class A { public int f; }
            public class A { public final int f = "".length(); }
            `public int f` became final

            public interface A {} final class B implements A {}
            public sealed interface A {} final class B implements A {}
            became sealed

            public class A {}
            public abstract class A {}
            `public class` became abstract

            public class A implements Cloneable {}
            public class A {}
            `extends Cloneable` was removed

            public class A { public void m() {} }
            public class A { public void m() throws Exception {} }
            `public void m()` was removed, hidden or changed

            public class A { public void m() throws Exception {} }
            public class A { public void m() {} }
            m() throws Exception` was removed

            public class A { public static final int F = 1; }
            public class A { public static final int F = 2; }
            int F = 1` was removed

            public interface A {}
            public interface A { void m(); }
            `public abstract void m()` is a new abstract method

            public abstract class A {}
            public abstract class A { abstract void m(); }
            `abstract void m()` is a new abstract method

            public interface A {}
            public interface A extends Runnable {}
            `public abstract void run()` is a new abstract method

            public interface A { default void m() {} }
            public interface A { void m(); }
            `public void m()` became abstract

            public interface A { void m(); }
            public interface A { default void m() {} }
            is no longer functional

            public record A(int x) {}
            public record A(int x, int y) { public A(int x) { this(x, 0); } }
            `components x` was removed

            public record A(int x, int y) {}
            public record A(int y, int x) {}
            `components x, y` was removed

            public sealed interface A {} public record B() implements A {}
            public sealed interface A {} public record B() implements A {} public record C() implements A {}
            .B` was removed, hidden or changed

            public enum A { X }
            public enum A { X, Y }
            `constants X` was removed

            public class A { public String m() { return ""; } }
            public class B<T> { public T m() { return null; } } public class A extends B<String> {}
            `public String m()` became erased

            public @interface A {}
            public @interface A { int m(); }
            is a new abstract method

            public class A {}
            public class A implements Cloneable { public int f; public A() {} public A(int x) {} public void m() {} } public class B {}
            passes

            public interface A { void m(); }
            public interface A { void m(); default void n() {} static void o() {} boolean equals(Object other); }
            passes

            public class A { public void m() {} }
            class B { public void m() {} } public class A extends B {}
            passes

            public interface A { void m(); }
            public interface B { void m(); } public interface A extends B {}
            passes

            public interface A { void m(); void n(); }
            public interface A { void m(); default void n() {} }
            passes

            public sealed interface A {} public record B() implements A {}
            public sealed interface A { void m(); } public record B() implements A { public void m() {} }
            passes

            public abstract class A { A() {} }
            public abstract class A { A() {} public abstract void m(); }
            passes

            public final class A<T> { public <U> void m(T x, U y) {} private void n() {} }
            public class A<V> { public <W> void m(V a, W b) throws IllegalStateException {} }
            passes

            public final class A { public void m() {} }
            public sealed class A { public final void m() {} } final class B extends A {}
            passes

            public enum A { X }
            public enum A { X {} }
            passes
            """.lines().filter(line -> !line.isEmpty()).toList();

    private record Change(String holder, String before, String after, String expected) {}

    private static final List<Change> CHANGES = IntStream.range(0, LINES.size() / 3)
            .mapToObj(i -> new Change("C" + i + "_", LINES.get(3 * i), LINES.get(3 * i + 1), LINES.get(3 * i + 2)))
            .toList();

    @TempDir
    static Path directory;

    private static ApiList before;
    private static List<String> breaks;

    @BeforeAll
    static void compareAll() throws IOException {
        before = compile("module m { exports p; }", holders(Change::before));
        breaks = ApiRules.breaks(before, compile("module m { exports p; }", holders(Change::after)));
    }

    @TestFactory
    Stream<DynamicTest> judgesEachChange() {
        return CHANGES.stream()
                .map(change -> DynamicTest.dynamicTest(change.before() + " -> " + change.after(), () -> {
                    List<String> found = breaks.stream()
                            .filter(line -> line.startsWith("p.All." + change.holder()))
                            .toList();
                    if (change.expected().equals("passes")) {
                        assertThat(found).as("%s", change).isEmpty();
                    } else {
                        assertThat(found).as("%s", change).anyMatch(line -> line.contains(change.expected()));
                    }
                }));
    }

    @Test
    void findsChangesOfTheModule() throws IOException {
        ApiList released = compile("module m { exports p; requires transitive java.sql; }", "");

        assertThat(ApiRules.breaks(released, compile("module n { exports p to java.sql; requires java.sql; }", "")))
                .containsExactly(
                        "module: `name m` was removed, hidden or changed",
                        "module: `exports p` was removed, hidden or changed",
                        "module: `requires transitive java.sql` was removed, hidden or changed",
                        "p.All was removed or hidden");
        assertThat(ApiRules.breaks(released, new ApiList(Map.of()))).contains("module was removed or hidden");
    }

    @Test
    void readsTheTextThatItWrites() {
        assertThat(ApiList.parse(before.text())).isEqualTo(before);
    }

    private static String holders(Function<Change, String> side) {
        return CHANGES.stream()
                .map(change -> "class " + change.holder() + " { " + side.apply(change) + " }")
                .collect(Collectors.joining("\n"));
    }

    private static ApiList compile(String module, String members) throws IOException {
        Path sources = Files.createTempDirectory(directory, "build");
        Path classes = sources.resolve("classes");
        Path descriptor = Files.writeString(sources.resolve("module-info.java"), module);
        Path all = Files.writeString(sources.resolve("All.java"), "package p; public interface All {" + members + "}");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-d",
                                classes.toString(),
                                descriptor.toString(),
                                all.toString()))
                .isZero();
        try (ApiReader reader = new ApiReader(List.of(classes))) {
            return reader.read(classes);
        }
    }
}
