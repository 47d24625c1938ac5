// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.ForeignText;
import io.consenso.runtime.Replica;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The example uses nothing of the library that an application should not use. */
class PublicApiTest {
    private static final Path ROOT = Path.of("../..");
    private static final Pattern TYPE = Pattern.compile("io/consenso/(?!examples/)[\\w/$]+");
    private static final Pattern HIDDEN = Pattern.compile("(?s) {5}\\* @hidden.*?\\*/.*?\\bpublic [^(]*?(\\w+)\\(");

    @Test
    void theServerUsesOnlyPublicApi() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("target/classes/io/consenso/examples/etcd"))) {
            String[] classes = files.map(Path::toString)
                    .filter(name -> name.endsWith(".class") && !name.contains("etcd" + File.separator + "proto"))
                    .toArray(String[]::new);

            assertThat(classes).anyMatch(name -> name.endsWith("EtcdServer.class"));
            assertThat(forbiddenIn(classes)).isEmpty();
        }
    }

    @Test
    void theCheckFindsEachKindOfUse() throws IOException {
        assertThat(forbiddenIn("target/test-classes/" + Offender.class.getName().replace('.', '/') + ".class"))
                .containsExactly(
                        "io/consenso/ForeignText",
                        "io/consenso/runtime/Replica$Builder.joinOrFound",
                        "io/consenso/runtime/internal/core/request/Reads");
    }

    /** Returns the internal types and the hidden methods that these class files refer to. */
    private static Set<String> forbiddenIn(String... classes) throws IOException {
        StringWriter listing = new StringWriter();
        PrintWriter out = new PrintWriter(listing);
        String[] arguments = Stream.concat(Stream.of("-v"), Stream.of(classes)).toArray(String[]::new);
        assertThat(ToolProvider.findFirst("javap").orElseThrow().run(out, out, arguments))
                .isZero();
        String text = listing.toString();
        Set<String> forbidden = new TreeSet<>();
        for (String type :
                TYPE.matcher(text).results().map(MatchResult::group).distinct().toList()) {
            String outermost = type.replaceFirst("\\$.*", "");
            if (type.contains("/internal/") || isMarkedInternal(type) || isMarkedInternal(outermost)) {
                forbidden.add(type);
            }
            HIDDEN.matcher(source(outermost))
                    .results()
                    .map(hidden -> type + "." + hidden.group(1))
                    .filter(method -> text.contains(method + ":"))
                    .forEach(forbidden::add);
        }
        return forbidden;
    }

    /** The annotation is in the class file, but not visible to reflection. */
    private static boolean isMarkedInternal(String type) throws IOException {
        try (InputStream file = PublicApiTest.class.getResourceAsStream("/" + type + ".class")) {
            return new String(Objects.requireNonNull(file, type).readAllBytes(), ISO_8859_1)
                    .contains("Lio/consenso/Internal;");
        }
    }

    private static String source(String type) throws IOException {
        try (Stream<Path> modules = Files.list(ROOT);
                Stream<Path> integrations = Files.list(ROOT.resolve("integrations"))) {
            return Files.readString(Stream.concat(modules, integrations)
                    .map(module -> module.resolve("src/main/java/" + type + ".java"))
                    .filter(Files::exists)
                    .findFirst()
                    .orElseThrow(() -> new IOException("no module has the source of " + type)));
        }
    }

    interface Offender {
        default Object[] use(Replica.Builder builder) {
            return new Object[] {
                builder.joinOrFound(), ForeignText.class, io.consenso.runtime.internal.core.request.Reads.class
            };
        }
    }
}
