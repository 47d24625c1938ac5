// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Checks the internal packages below an exported one: they are small, and each imports only earlier ones. The package
 * {@code internal.provider} lies above the exported one, and only the service loader uses it.
 */
@SuppressWarnings("exports") // only tests extend it
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class PackageLineContract {
    protected static final int CLASSES_MAX = 25;
    protected static final Path COMPILED = Path.of("target", "classes");

    private final String exported;
    private final String provider;
    private final List<String> line;
    private final Class<?>[] values;
    private final JavaClasses compiled;

    /**
     * Describes the packages below an exported one.
     *
     * @param names the packages below its package {@code internal}, the lowest first
     * @param values the only types of the exported package that they may use
     */
    protected PackageLineContract(String exported, List<String> names, Class<?>... values) {
        this.exported = exported;
        this.values = values;
        provider = exported + ".internal.provider";
        line = names.stream().map(name -> exported + ".internal." + name).toList();
        compiled = new ClassFileImporter().importPath(COMPILED.resolve(exported.replace('.', '/')));
    }

    @Test
    public void eachPackageImportsOnlyEarlierOnes() {
        for (int i = 0; i < line.size(); i++) {
            noClasses()
                    .that()
                    .resideInAPackage(line.get(i))
                    .should()
                    .dependOnClassesThat(resideInAPackage(exported + ".internal..")
                            .and(not(resideInAnyPackage(line.subList(0, i + 1).toArray(String[]::new)))))
                    .check(compiled);
        }
    }

    @Test
    public void everyInternalPackageHasALayer() {
        classes()
                .that()
                .resideInAPackage(exported + ".internal..")
                .and()
                .resideOutsideOfPackage(provider)
                .should()
                .resideInAnyPackage(line.toArray(String[]::new))
                .check(compiled);
    }

    @Test
    public void theInternalsKnowOnlyValuesOfTheExportedPackage() {
        noClasses()
                .that()
                .resideInAPackage(exported + ".internal..")
                .and()
                .resideOutsideOfPackage(provider)
                .should()
                .dependOnClassesThat(resideInAPackage(exported).and(not(belongToAnyOf(values))))
                .check(compiled);
    }

    @Test
    public void nothingImportsTheProviders() {
        noClasses()
                .that()
                .resideOutsideOfPackage(provider)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(provider)
                .check(compiled);
    }

    @Test
    public void noPackageHasTooManyInternalClasses() {
        for (String name : line) {
            assertThat(topLevelClasses(name)).as(name).hasSizeBetween(1, CLASSES_MAX);
        }
        for (String name :
                compiled.stream().map(JavaClass::getPackageName).distinct().toList()) {
            assertThat(topLevelClasses(name).filter(type -> !type.getModifiers().contains(JavaModifier.PUBLIC)))
                    .as(name)
                    .hasSizeLessThanOrEqualTo(CLASSES_MAX);
        }
    }

    @Test
    public void noInternalPackageIsExported() throws IOException {
        assertThat(exports())
                .contains(exported)
                .doesNotContainAnyElementsOf(line)
                .doesNotContain(provider);
    }

    /** Returns the classes of the exported package and of those below it. */
    protected final JavaClasses compiled() {
        return compiled;
    }

    /** Returns the packages that the module exports. */
    protected static List<String> exports() throws IOException {
        byte[] module = Files.readAllBytes(COMPILED.resolve("module-info.class"));
        return ModuleDescriptor.read(ByteBuffer.wrap(module)).exports().stream()
                .map(ModuleDescriptor.Exports::source)
                .toList();
    }

    /** Returns one class for each source file of the package, without {@code package-info}. */
    protected final Stream<JavaClass> topLevelClasses(String packageName) {
        return compiled.getPackage(packageName).getClasses().stream()
                .filter(type -> type.isTopLevelClass() && !type.getSimpleName().equals("package-info"));
    }
}
