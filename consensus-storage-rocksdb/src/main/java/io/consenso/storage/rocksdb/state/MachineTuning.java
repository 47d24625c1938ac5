// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.storage.rocksdb.internal.state.database.Tuning;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;

/** Gives a database access to the protected methods with which a {@link RocksStateMachine} tunes it. */
final class MachineTuning implements Tuning {
    private final RocksStateMachine<?, ?, ?, ?> machine;
    private final Map<String, Table<?, ?>> declared;

    MachineTuning(RocksStateMachine<?, ?, ?, ?> machine, Map<String, Table<?, ?>> declared) {
        this.machine = machine;
        this.declared = declared;
    }

    @Override
    public String owner() {
        return machine.getClass().getName();
    }

    @Override
    public Set<String> tables() {
        return declared.keySet();
    }

    @Override
    public OptionalLong ownMemoryBytes() {
        return overridesMemoryBytes() ? OptionalLong.of(machine.memoryBytes()) : OptionalLong.empty();
    }

    private boolean overridesMemoryBytes() {
        try {
            return overrides("memoryBytes");
        } catch (NoClassDefFoundError _) {
            // Some other method names a class that is missing. The inherited method returns 128 MiB.
            return machine.memoryBytes() != 128 << 20;
        }
    }

    /** Returns whether the state machine may convert rows without a step, when the version rises. */
    boolean convertsWithoutSteps() {
        try {
            return overrides("versionRaised", int.class, Tables.class);
        } catch (NoClassDefFoundError _) {
            return true;
        }
    }

    private boolean overrides(String name, Class<?>... parameters) {
        for (Class<?> type = machine.getClass(); type != RocksStateMachine.class; type = type.getSuperclass()) {
            if (Stream.of(type.getDeclaredMethods())
                    .anyMatch(method ->
                            method.getName().equals(name) && Arrays.equals(method.getParameterTypes(), parameters))) {
                return true;
            }
        }
        return false;
    }

    @Override
    public int directoriesFrom() {
        return machine.directoriesFrom();
    }

    @Override
    public void tuneDatabase(DBOptions options) {
        machine.tuneDatabase(options);
    }

    @Override
    public void tuneTable(String table, ColumnFamilyOptions options) {
        machine.tuneTable(Objects.requireNonNull(declared.get(table)), options);
    }
}
