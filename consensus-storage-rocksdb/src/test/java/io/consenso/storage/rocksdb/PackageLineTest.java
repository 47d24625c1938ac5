// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.consenso.storage.rocksdb.internal.file.Logging;
import io.consenso.storage.rocksdb.migration.Migration;
import io.consenso.storage.rocksdb.migration.MigrationException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Checks that the internal packages are small and layered: each imports only packages to its left. */
class PackageLineTest {
    private static final int CLASSES_MAX = 25;
    private static final String STORAGE = "io.consenso.storage.rocksdb";
    private static final String INTERNAL = STORAGE + ".internal";

    private static final List<String> LINE = Stream.of(
                    "file",
                    "directory",
                    "space",
                    "format",
                    "journal",
                    "table",
                    "snapshot",
                    "group",
                    "upkeep",
                    "opening")
            .map(name -> INTERNAL + "." + name)
            .toList();

    /** Public types that cannot move, and that count as a part of the first package. */
    private static final DescribedPredicate<JavaClass> BASE = belongToAnyOf(
            DurableFiles.class,
            MigrationException.class,
            NativeLibrary.class,
            RecordFile.class,
            RocksOptions.class,
            SnapshotNames.class,
            UnusableStorageException.class,
            UnusableStorageException.Kind[].class);

    private static final JavaClasses CLASSES = new ClassFileImporter().importPath("target/classes");

    @ParameterizedTest
    @FieldSource("LINE")
    void importsOnlyLowerLayers(String origin) {
        DescribedPredicate<JavaClass> allowed = upTo(origin);
        if (origin.equals(INTERNAL + ".opening")) {
            allowed = allowed.or(belongToAnyOf(Migration.class));
        }
        noClasses()
                .that()
                .resideInAPackage(origin)
                .should()
                .dependOnClassesThat(resideInAPackage(STORAGE + "..").and(not(allowed)))
                .check(CLASSES);
    }

    @Test
    void theBaseAndTheMigrationImportOnlyTheFirstLayer() {
        DescribedPredicate<JavaClass> first = upTo(LINE.get(0));
        DescribedPredicate<JavaClass> migration = resideInAPackage(STORAGE + ".migration..");
        noClasses()
                .that(BASE)
                .should()
                .dependOnClassesThat(resideInAPackage(STORAGE + "..").and(not(first)))
                .check(CLASSES);
        noClasses()
                .that(migration)
                .should()
                .dependOnClassesThat(resideInAPackage(STORAGE + "..").and(not(first.or(migration))))
                .check(CLASSES);
    }

    @Test
    void everyInternalPackageHasALayer() {
        classes()
                .that()
                .resideInAPackage(INTERNAL + "..")
                .should()
                .resideInAnyPackage(LINE.toArray(String[]::new))
                .check(CLASSES);
    }

    @Test
    void theTopPackageHasOnlyPublicTypes() {
        classes()
                .that()
                .resideInAPackage(STORAGE)
                .and(DescribedPredicate.describe("are source files", PackageLineTest::isSourceFile))
                .should()
                .bePublic()
                .check(CLASSES);
    }

    @ParameterizedTest
    @FieldSource("LINE")
    void isSmall(String name) {
        assertThat(CLASSES.getPackage(name).getClasses())
                .filteredOn(PackageLineTest::isSourceFile)
                .hasSizeBetween(1, CLASSES_MAX);
    }

    @Test
    void theInternalsLogUnderTheNameOfThePublicClass() {
        assertThat(Logging.NAME).isEqualTo(RocksStorage.class.getName());
    }

    private static DescribedPredicate<JavaClass> upTo(String last) {
        return resideInAnyPackage(LINE.subList(0, LINE.indexOf(last) + 1).toArray(String[]::new))
                .or(resideInAPackage(STORAGE + ".proto"))
                .or(BASE);
    }

    private static boolean isSourceFile(JavaClass type) {
        return type.isTopLevelClass() && !type.getSimpleName().equals("package-info");
    }
}
