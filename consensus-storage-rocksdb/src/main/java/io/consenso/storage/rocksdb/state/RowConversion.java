// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.ConsensusException;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Links a table to its former row type; see {@link Table#convertedIn}. Only the calls of the application are translated.
 * Everything else works with two ordinary tables and the {@link #step} between them.
 *
 * @param version the first version that stores the new type
 */
record RowConversion<K, A, B>(
        int version,
        Table<K, A> former,
        BiFunction<? super K, ? super A, ? extends B> upgrade,
        BiFunction<? super K, ? super B, ? extends A> downgrade) {
    RowConversion {
        Objects.requireNonNull(upgrade);
        Objects.requireNonNull(downgrade);
        if (version <= former.firstVersion()) {
            throw new IllegalArgumentException("this conversion of " + former + " needs a version above "
                    + former.firstVersion() + ", not " + version);
        }
    }

    /** Returns the steps for all conversions of these tables and of those that the steps name, and then the steps. */
    static List<MigrationStep> expand(Collection<Table<?, ?>> tables, List<MigrationStep> steps) {
        Stream<Table<?, ?>> ofSteps = steps.stream()
                .flatMap(step -> Stream.<Table<?, ?>>of(
                        Objects.requireNonNullElse(step.source(), step.target()), step.target()));
        Map<Table<?, ?>, MigrationStep> byTarget = new LinkedHashMap<>();
        // Sorted, because a build with another order of steps would restart a running migration.
        Stream.concat(tables.stream(), ofSteps)
                .sorted(Comparator.comparing(Table::name))
                .forEach(table -> collect(table, byTarget));
        return Stream.concat(byTarget.values().stream(), steps.stream()).toList();
    }

    private static <L, V> void collect(Table<L, V> table, Map<Table<?, ?>, MigrationStep> byTarget) {
        RowConversion<L, ?, V> conversion = table.conversion();
        if (conversion != null) {
            collect(conversion.former(), byTarget);
            byTarget.put(table, conversion.step(table));
        }
    }

    private MigrationStep step(Table<K, B> converted) {
        return MigrationStep.convert(version, former, converted, upgrade);
    }

    B upgraded(K key, A value) {
        return Objects.requireNonNull(upgrade.apply(key, value), "the conversion of a row returned null");
    }

    B decode(int earlierVersion, K key, byte[] value) {
        return upgraded(key, former.decodeValue(earlierVersion, key, value));
    }

    /** Rejects a value that would be read back as another one. Compares bytes, because equals may ignore a field. */
    byte[] encode(int earlierVersion, Table<K, B> converted, K key, B value) {
        byte[] expected = converted.encodeValue(value);
        byte[] stored = former.encodeValue(earlierVersion, key, downgrade.apply(key, value));
        if (!Arrays.equals(converted.encodeValue(decode(earlierVersion, key, stored)), expected)) {
            throw new ConsensusException.Rejected(
                    "TOO_EARLY",
                    "the table " + converted + " cannot store this value before version " + version
                            + ", because converting it to the former row type and back changes it");
        }
        return stored;
    }
}
