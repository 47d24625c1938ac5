// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import java.util.ArrayList;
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
        declaredSteps.forEach((version, ofVersion) -> steps.put(version, complete(version, ofVersion)));
    }

    /** Returns the steps of each version, with one for each index whose table they replace. */
    Map<Integer, List<MigrationStep>> steps() {
        return steps;
    }

    boolean declares(TableIndex<?, ?, ?> index) {
        return declared.contains(index);
    }

    List<TableIndex<?, ?, ?>> indexesOf(int version) {
        return declared.stream().filter(index -> isIn(version, index)).toList();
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
                all.add(step);
            }
        }
        for (TableIndex<?, ?, ?> index : indexesOf(version)) {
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
