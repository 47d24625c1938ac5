// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import io.consenso.storage.rocksdb.internal.file.Logging;
import io.consenso.storage.rocksdb.internal.state.budget.StateBudget;
import io.consenso.storage.rocksdb.migration.Migration;
import io.consenso.storage.rocksdb.migration.MigrationException;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.tests.fixtures.PackageLineContract;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the packages of the storage are small and layered, and that they separate the log from the state. */
class PackageLineTest extends PackageLineContract {
    private static final String STORAGE = "io.consenso.storage.rocksdb";
    private static final String INTERNAL = STORAGE + ".internal";

    private static final List<String> LINE = List.of(
            "file",
            "space",
            "log.file",
            "log.directory",
            "log.format",
            "log.journal",
            "log.table",
            "log.snapshot",
            "log.group",
            "log.maintenance",
            "log.opening",
            "state.rows",
            "state.cache",
            "state.budget",
            "state.manifest",
            "state.database",
            "state.batch",
            "state.inspect");

    /** Public types that cannot move, and that count as a part of the first package. */
    private static final Class<?>[] BASE = {
        DurableFiles.class,
        MigrationException.class,
        NativeLibrary.class,
        RecordFile.class,
        RocksOptions.class,
        SnapshotNames.class,
        UnusableStorageException.class,
        UnusableStorageException.Kind[].class
    };

    private static final DescribedPredicate<JavaClass> FIRST_LAYER = resideInAnyPackage(
                    INTERNAL + ".file", INTERNAL + ".space", STORAGE + ".proto")
            .or(belongToAnyOf(BASE));

    private static final DescribedPredicate<JavaClass> LOG = resideInAPackage(INTERNAL + ".log..");
    private static final DescribedPredicate<JavaClass> STATE =
            resideInAnyPackage(INTERNAL + ".state..", STORAGE + ".state..");

    PackageLineTest() {
        super(STORAGE, LINE, BASE);
    }

    @Test
    void theLogDoesNotImportTheState() {
        noClasses().that(LOG).should().dependOnClassesThat(STATE).check(compiled());
    }

    @Test
    void theStateDoesNotImportTheLog() {
        assertImportsOnly(STATE, FIRST_LAYER.or(STATE));
    }

    /** The options of a storage limit the memory and the open files of the states in its directory. */
    @Test
    void theTopPackageKnowsOnlyTheBudgetOfTheState() {
        noClasses()
                .that()
                .resideInAPackage(STORAGE)
                .should()
                .dependOnClassesThat(STATE.and(not(belongToAnyOf(StateBudget.class))))
                .check(compiled());
    }

    @Test
    void onlyTheOpeningImportsTheMigrationAndNoLayerTheState() {
        DescribedPredicate<JavaClass> internal = resideInAPackage(INTERNAL + "..");
        DescribedPredicate<JavaClass> opening = resideInAPackage(INTERNAL + ".log.opening");
        assertImportsOnly(internal.and(not(opening)), FIRST_LAYER.or(internal));
        assertImportsOnly(opening, FIRST_LAYER.or(internal).or(belongToAnyOf(Migration.class)));
    }

    @Test
    void theBaseAndTheMigrationImportOnlyTheFirstLayer() {
        DescribedPredicate<JavaClass> migration = resideInAPackage(STORAGE + ".migration..");
        assertImportsOnly(belongToAnyOf(BASE), FIRST_LAYER);
        assertImportsOnly(migration, FIRST_LAYER.or(migration));
    }

    @Test
    void theTopPackageHasOnlyPublicTypes() {
        assertThat(topLevelClasses(STORAGE))
                .isNotEmpty()
                .allMatch(type -> type.getModifiers().contains(JavaModifier.PUBLIC));
    }

    /** The storage is an automatic module, which has no list of exports. If it gets one, delete this method. */
    @Test
    @Override
    public void noInternalPackageIsExported() {
        assertThat(COMPILED.resolve("module-info.class")).doesNotExist();
    }

    @Test
    void theInternalsLogUnderTheNameOfThePublicClass() {
        assertThat(Logging.NAME).isEqualTo(RocksStorage.class.getName());
        assertThat(Logging.STATE_NAME).isEqualTo(RocksStateMachine.class.getName());
    }

    private void assertImportsOnly(DescribedPredicate<JavaClass> origin, DescribedPredicate<JavaClass> allowed) {
        noClasses()
                .that(origin)
                .should()
                .dependOnClassesThat(resideInAPackage(STORAGE + "..").and(not(allowed)))
                .check(compiled());
    }
}
