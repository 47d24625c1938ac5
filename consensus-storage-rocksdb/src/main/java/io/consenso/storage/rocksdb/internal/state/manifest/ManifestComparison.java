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
import java.util.function.BiPredicate;

/** Finds what a build might misread or ignore. It compares two manifests, and reads no rows. */
public final class ManifestComparison {
    private ManifestComparison() {}

    /** Compares the tables and indexes that both manifests have. */
    public static List<Difference> compare(StateManifest stored, StateManifest declared) {
        List<Difference> found = new ArrayList<>();
        stored.getTablesMap().forEach((name, table) -> {
            StoredTable own = declared.getTablesOrDefault(name, table);
            new EncodingComparison(Subject.KEYS, name, table.getKeys(), own.getKeys())
                    .run()
                    .ifPresent(found::add);
            new EncodingComparison(Subject.VALUES, name, table.getValues(), own.getValues())
                    .run()
                    .ifPresent(found::add);
        });
        stored.getIndexesMap().forEach((name, layout) -> {
            String own = declared.getIndexesOrDefault(name, layout);
            String text = "the index " + name + " lacks rows, because its entries have the fields (" + layout
                    + "), but this build declares (" + own + ")";
            Encodings.conditionOf(own, layout)
                    .ifPresent(condition -> found.add(new Difference(Subject.INDEX, name, condition, text)));
        });
        return found;
    }

    /**
     * Returns the steps that would never run, and those that would run again because they have moved to a later version.
     * A build may also delete a step and declare a new one for the same table, so the names alone do not show a move.
     *
     * @param version the version of the state
     * @param isSameFunction tells whether the step of a version that has replaced a table is among the pending steps
     */
    public static List<Difference> compareSteps(
            StateManifest stored, StateManifest declared, int version, BiPredicate<Integer, String> isSameFunction) {
        List<Difference> found = new ArrayList<>();
        List<Step> pending = stepsAfter(version, declared);
        stored.getMigrationsMap().forEach((to, run) -> {
            List<Step> own = declared.containsMigrations(to)
                    ? declared.getMigrationsOrThrow(to).getStepsList()
                    : List.of();
            own.stream().filter(step -> !run.getStepsList().contains(step)).forEach(step -> found.add(late(to, step)));
            run.getStepsList().stream()
                    .filter(step -> !own.contains(step) && pending.contains(step))
                    .filter(step -> step.getSource().equals(step.getTarget())
                            ? isSameFunction.test(to, step.getTarget())
                            : !pending.contains(drop(step.getTarget())))
                    .forEach(step -> found.add(repeated(to, step)));
        });
        return found;
    }

    private static Difference late(int version, Step step) {
        String text = "the group has reached version " + version + " without " + describe(step)
                + ", so that step would never run";
        String table = step.getSource().isEmpty() ? step.getTarget() : step.getSource();
        return new Difference(Subject.STEP, table, Condition.EMPTY, text);
    }

    private static Difference repeated(int version, Step step) {
        String text = describe(step) + " has run for version " + version + ", and would run again for a later one";
        return new Difference(Subject.REPEATED_STEP, step.getTarget(), Condition.EMPTY, text);
    }

    private static String describe(Step step) {
        return "the step that " + (step.getSource().isEmpty() ? "drops " : "reads " + step.getSource() + " and writes ")
                + step.getTarget();
    }

    /**
     * Returns whether a build replaces one table by a new one with the same kinds of codecs, and no step explains either.
     * Only leaving a table out is allowed, because the build then cannot use it at all.
     */
    public static boolean mayRename(StateManifest stored, StateManifest declared, int version, String from, String to) {
        if (!stored.containsTables(from) || stored.containsTables(to)) {
            return false;
        }
        StoredTable missing = stored.getTablesOrThrow(from);
        StoredTable added = declared.getTablesOrThrow(to);
        return !missing.getIsUndeclared()
                && added.getKeys().getCodec().equals(missing.getKeys().getCodec())
                && added.getValues().getCodec().equals(missing.getValues().getCodec())
                && stepsAfter(version, declared).stream()
                        .noneMatch(step -> step.equals(drop(from))
                                || (step.getTarget().equals(to) && stored.containsTables(step.getSource())));
    }

    private static List<Step> stepsAfter(int version, StateManifest declared) {
        return declared.getMigrationsMap().entrySet().stream()
                .filter(steps -> steps.getKey() > version)
                .flatMap(steps -> steps.getValue().getStepsList().stream())
                .toList();
    }

    private static Step drop(String table) {
        return Step.newBuilder().setTarget(table).build();
    }
}
