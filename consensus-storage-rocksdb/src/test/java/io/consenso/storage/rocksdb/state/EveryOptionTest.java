// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static io.consenso.storage.rocksdb.state.ScriptedMachine.A;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.internal.metrics.Metric;
import io.consenso.internal.metrics.MetricSource;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDBException;

/** Calls each setter of RocksDB that takes a plain value, also those that a later version adds. */
@Tag("long")
class EveryOptionTest {
    /** Enough files for a compaction. */
    private static final int CAPTURES = 14;

    record Setting(Method setter, Object value) {
        void applyTo(Object options) {
            try {
                if (setter.getDeclaringClass().isInstance(options)) {
                    setter.invoke(options, value);
                }
            } catch (InvocationTargetException | IllegalAccessException e) {
                throw new IllegalArgumentException(setter.getName(), e);
            }
        }

        @Override
        public String toString() {
            return setter.getName() + "(" + value + ")";
        }
    }

    static Stream<Setting> settings() {
        return Stream.of(DBOptions.class, ColumnFamilyOptions.class)
                .flatMap(type -> Stream.of(type.getMethods()).filter(method -> method.getReturnType() == type))
                .filter(method -> method.getParameterCount() == 1)
                .sorted(Comparator.comparing(Method::toString))
                .flatMap(method -> values(method.getParameterTypes()[0]).map(value -> new Setting(method, value)));
    }

    private static Stream<?> values(Class<?> type) {
        if (type == boolean.class) {
            return Stream.of(true, false);
        } else if (type == int.class || type == long.class || type == double.class) {
            return Stream.of(-1, 0, 1, 100);
        }
        return type.isEnum() ? Stream.of(type.getEnumConstants()) : Stream.empty();
    }

    @ParameterizedTest
    @MethodSource("settings")
    void aSettingWorksOrIsRefusedAtTheStart(Setting setting, @TempDir Path directory) throws IOException {
        ScriptedMachine machine = new ScriptedMachine(A) {
            @Override
            protected void tuneDatabase(DBOptions options) {
                setting.applyTo(options);
            }

            @Override
            protected void tuneTable(Table<?, ?> table, ColumnFamilyOptions options) {
                setting.applyTo(options);
            }
        };
        try {
            machine.open(directory.resolve("live"));
        } catch (IllegalArgumentException refused) {
            assertThat(refused).hasMessageContaining(setting.setter().getName());
            return;
        } catch (IOException refused) {
            // RocksDB names the option in its own words.
            assertThat(refused).hasCauseInstanceOf(RocksDBException.class);
            return;
        }
        try {
            use(machine, directory);
        } finally {
            machine.close();
        }
    }

    static void use(ScriptedMachine machine, Path directory) throws IOException {
        for (int i = 1; i <= CAPTURES; i++) {
            String value = String.valueOf(i);
            machine.run(tables -> List.of("a", "b").forEach(key -> tables.put(A, key, value)));
            machine.capture(directory.resolve(value));
        }
        MetricSource metrics = machine.feature(MetricSource.class).orElseThrow();
        for (int i = 0; i < 10_000 && metrics.read(Metric.COMPACTIONS_RUNNING) > 0; i++) {
            LockSupport.parkNanos(100_000);
        }
        machine.run(tables -> tables.delete(A, "a"));
        assertThat(machine.rows()).isEqualTo("b=" + CAPTURES);
        machine.capture(directory.resolve("last"));
        machine.open(directory.resolve("last"));
        assertThat(machine.rows()).isEqualTo("b=" + CAPTURES);
    }
}
