// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the rules for module descriptors that the compiler cannot see. A breach would fail only on the module path. */
class ModuleDescriptorsTest {
    private static final String DESCRIPTOR = "src/main/java/module-info.java";

    @Test
    void generatedMessagesAreOpenToProtocolBuffers() throws IOException {
        for (Path module : modules(true)) {
            assertThat(find(module.resolve(DESCRIPTOR), "opens (\\S+) to\\s+com.google.protobuf"))
                    .containsAll(find(module.resolve("src/main/protobuf"), "java_package = \"(.+)\""));
        }
    }

    @Test
    void automaticModulesImportOnlyWhatIsExportedToThem() throws IOException {
        Set<String> packages = new TreeSet<>();
        for (Path module : modules(true)) {
            packages.addAll(find(module.resolve("src/main"), "(?m)^(?:package |option java_package = \")([\\w.]+)"));
        }
        for (Path automatic : modules(false)) {
            String name = find(automatic.resolve("pom.xml"), "<Automatic-Module-Name>(.+)<").stream()
                    .findFirst()
                    .orElse("consensus." + automatic.getFileName());
            Set<String> hidden = find(automatic.resolve("src/main/java"), "import (?:static )?([a-z0-9.]+)\\.[A-Z]");
            hidden.retainAll(packages);
            for (Path module : modules(true)) {
                hidden.removeAll(find(module.resolve(DESCRIPTOR), "exports (\\S+)(?:;| to[^;]* " + name + "[,;])"));
            }

            assertThat(hidden).as("the packages that %s cannot access", name).isEmpty();
        }
    }

    private static List<Path> modules(boolean withDescriptor) throws IOException {
        try (Stream<Path> top = Files.list(Page.ROOT);
                Stream<Path> integrations = Files.list(Page.ROOT.resolve("integrations"))) {
            return Stream.concat(top, integrations)
                    .filter(module -> !module.endsWith("lab") && !module.endsWith("examples"))
                    .filter(module -> Files.isDirectory(module.resolve("src/main/java")))
                    .filter(module -> Files.exists(module.resolve(DESCRIPTOR)) == withDescriptor)
                    .toList();
        }
    }

    /** Returns the first group of each match in a file, or in the files below a directory. */
    private static Set<String> find(Path root, String regex) throws IOException {
        Set<String> found = new TreeSet<>();
        if (Files.exists(root)) {
            Pattern pattern = Pattern.compile(regex);
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    pattern.matcher(Files.readString(file)).results().forEach(match -> found.add(match.group(1)));
                }
            }
        }
        return found;
    }
}
