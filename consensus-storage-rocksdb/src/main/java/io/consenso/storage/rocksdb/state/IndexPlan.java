// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Derives from the declarations of a build which indexes each version has, and which steps fill them. */
final class IndexPlan {
    private final List<TableIndex<?, ?, ?>> declared;
    private final Map<Integer, List<MigrationStep>> declaredSteps;
    private final Map<Integer, List<MigrationStep>> steps = new TreeMap<>();

    /** The former row types of converted tables, each with the version that no longer stores it. */
    private final Map<Table<?, ?>, Integer> replacedIn = new HashMap<>();

    /** Throws {@link IllegalArgumentException} if the declarations contradict each other. */
    IndexPlan(List<TableIndex<?, ?, ?>> declared, Map<Integer, List<MigrationStep>> declaredSteps) {
        this.declared = declared;
        this.declaredSteps = new TreeMap<>(declaredSteps);
        Set<String> starts = new HashSet<>();
        for (TableIndex<?, ?, ?> index : declared) {
            if (!starts.add(firstVersion(index) + " " + index)) {
                throw new IllegalArgumentException(
                        "two indexes have the name " + index + " in version " + firstVersion(index));
            }
        }
        declaredSteps.values().stream().flatMap(List::stream).forEach(step -> {
            RowConversion<?, ?, ?> conversion = step.target().conversion();
            if (conversion != null) {
                replacedIn.put(conversion.former(), conversion.version());
            }
        });
        declaredSteps.forEach((version, ofVersion) -> steps.put(version, complete(version, ofVersion)));
    }

    /** Returns the steps of each version, with one for each index whose table they replace. */
    Map<Integer, List<MigrationStep>> steps() {
        return steps;
    }

    /** Throws {@link IllegalArgumentException} if a conversion would make this declaration misread a version's rows. */
    void requireRowType(Table<?, ?> table, int version) {
        int first = table.firstVersion();
        if (first > 1 && !replacedIn.containsKey(table.storedIn(first - 1))) {
            throw new IllegalArgumentException("the table " + table
                    + " was not passed to the constructor with its conversion for version " + first);
        } else if (!replacedIn.isEmpty() && replacedIn.containsKey(table) && version >= replacedIn.get(table)) {
            throw new IllegalArgumentException("version " + version + " no longer stores this row type of " + table
                    + "; use the table that convertedIn returns");
        }
    }

    boolean declares(TableIndex<?, ?, ?> index) {
        return declared.contains(index);
    }

    List<TableIndex<?, ?, ?>> indexesOf(int version) {
        return declared.stream()
                .filter(index -> isIn(version, index))
                .<TableIndex<?, ?, ?>>map(index -> index.storedIn(version))
                .toList();
    }

    private int firstVersion(TableIndex<?, ?, ?> index) {
        return declaredSteps.entrySet().stream()
                .filter(steps -> fills(steps.getValue(), index))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(1);
    }

    private static boolean fills(List<MigrationStep> steps, TableIndex<?, ?, ?> index) {
        return steps.stream().anyMatch(step -> index.equals(step.filledIndex()));
    }

    /** The last step that names the family of an index decides. */
    private boolean isIn(int version, TableIndex<?, ?, ?> index) {
        boolean isIn = firstVersion(index) == 1;
        for (Map.Entry<Integer, List<MigrationStep>> next : declaredSteps.entrySet()) {
            if (next.getKey() <= version && names(next.getValue(), index.family())) {
                isIn = fills(next.getValue(), index);
            }
        }
        return isIn;
    }

    private static boolean names(List<MigrationStep> steps, String family) {
        return steps.stream().anyMatch(step -> step.target().name().equals(family));
    }

    private List<MigrationStep> complete(int version, List<MigrationStep> ofVersion) {
        List<MigrationStep> all = new ArrayList<>();
        for (MigrationStep step : ofVersion) {
            TableIndex<?, ?, ?> index = step.filledIndex();
            if (index == null ? dropsUndeclared(step) : !declares(index)) {
                throw new IllegalArgumentException(step + " uses an index that was not passed to the constructor");
            } else if (index == null || !names(ofVersion, index.table().name())) {
                Table<?, ?> source = step.source();
                if (source != null) {
                    requireRowType(source, version - 1);
                }
                all.add(index == null ? step : MigrationStep.index(version, index.storedIn(version)));
            }
        }
        for (TableIndex<?, ?, ?> index : indexesOf(version)) {
            requireRowType(index.table(), version);
            writerOf(all, index.table().name()).ifPresent(writer -> {
                all.set(all.indexOf(writer), writer.checkedFor(index));
                all.add(MigrationStep.index(version, index, Objects.requireNonNull(writer.source())));
            });
        }
        return all;
    }

    /** Without the index, this build would differ from the former one before the version rises. */
    private boolean dropsUndeclared(MigrationStep step) {
        String target = step.target().name();
        return TableIndex.isFamily(target)
                && declared.stream().noneMatch(index -> index.family().equals(target));
    }

    private static Optional<MigrationStep> writerOf(List<MigrationStep> steps, String table) {
        return steps.stream()
                .filter(step -> step.source() != null && step.target().name().equals(table))
                .findFirst();
    }
}
