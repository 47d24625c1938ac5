// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.manifest;

import io.consenso.storage.rocksdb.internal.state.manifest.Difference.Condition;
import io.consenso.storage.rocksdb.internal.state.manifest.Difference.Subject;
import io.consenso.storage.rocksdb.proto.StateManifest;
import io.consenso.storage.rocksdb.proto.StateManifest.Step;
import io.consenso.storage.rocksdb.proto.StateManifest.StoredTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds what a build might misread or ignore. This is a pure function of two manifests, and reads no rows. */
public final class ManifestComparison {
    private ManifestComparison() {}

    /**
     * Returns the differences between the manifest of a state and the declarations of a build.
     *
     * @param declared has the tables and indexes of the state's version, and the steps of all versions
     */
    public static List<Difference> compare(StateManifest stored, StateManifest declared) {
        List<Difference> found = new ArrayList<>();
        stored.getMigrationsMap()
                .forEach((version, run) -> declared.getMigrationsOrDefault(version, run).getStepsList().stream()
                        .filter(step -> !run.getStepsList().contains(step))
                        .forEach(step -> found.add(lateStep(version, step))));
        stored.getTablesMap().forEach((name, table) -> {
            if (declared.containsTables(name)) {
                found.addAll(compareTable(name, table, declared.getTablesOrThrow(name)));
            } else if (!table.getIsUndeclared() && !isDropped(name, declared)) {
                successorOf(table, stored, declared)
                        .ifPresent(successor -> found.add(new Difference(
                                Subject.TABLE,
                                name,
                                Condition.EMPTY,
                                "the table " + name + " has rows, but this build declares " + successor
                                        + " in its place")));
            }
        });
        stored.getIndexesMap().forEach((name, index) -> {
            String layout = declared.getIndexesOrDefault(name, index).getLayout();
            if (!Encodings.covers(layout, index.getLayout())) {
                found.add(new Difference(
                        Subject.INDEX,
                        name,
                        Condition.SAME_BYTES,
                        "the index " + name + " lacks rows, because its entries have the fields (" + index.getLayout()
                                + "), but this build declares (" + layout + ")"));
            }
        });
        return found;
    }

    private static Difference lateStep(int version, Step step) {
        String text = "the group has reached version " + version + " without the step that "
                + (step.getSource().isEmpty() ? "drops " : "reads " + step.getSource() + " and writes ")
                + step.getTarget() + ", so that step would never run";
        String table = step.getSource().isEmpty() ? step.getTarget() : step.getSource();
        return new Difference(Subject.STEP, table, Condition.EMPTY, text);
    }

    private static List<Difference> compareTable(String name, StoredTable stored, StoredTable declared) {
        return Stream.of(
                        new EncodingComparison(Subject.KEYS, name, stored.getKeys(), declared.getKeys()),
                        new EncodingComparison(Subject.VALUES, name, stored.getValues(), declared.getValues()))
                .flatMap(comparison -> comparison.run().stream())
                .toList();
    }

    private static boolean isDropped(String table, StateManifest declared) {
        Step drop = Step.newBuilder().setTarget(table).build();
        return declared.getMigrationsMap().values().stream()
                .anyMatch(steps -> steps.getStepsList().contains(drop));
    }

    /** A build may leave a table out. It has renamed the table if it also adds one with the same encodings. */
    private static Optional<String> successorOf(StoredTable missing, StateManifest stored, StateManifest declared) {
        return declared.getTablesMap().keySet().stream()
                .filter(name -> !stored.containsTables(name))
                .filter(name -> {
                    StoredTable added = declared.getTablesOrThrow(name);
                    return added.getKeys().getCodec().equals(missing.getKeys().getCodec())
                            && added.getValues()
                                    .getCodec()
                                    .equals(missing.getValues().getCodec())
                            && compareTable(name, missing, added).isEmpty();
                })
                .findFirst();
    }
}
