// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.consenso.Codec;
import io.consenso.jackson2.Jackson2Codec;
import io.consenso.storage.rocksdb.internal.state.manifest.Encodings;
import io.consenso.storage.rocksdb.internal.state.manifest.ManifestComparison;
import io.consenso.storage.rocksdb.proto.StateManifest;
import io.consenso.storage.rocksdb.proto.StateManifest.Step;
import io.consenso.storage.rocksdb.proto.StateManifest.Steps;
import io.consenso.storage.rocksdb.proto.StateManifest.StoredTable;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class ManifestComparisonTest {
    enum State {
        NEW,
        DONE
    }

    enum Fewer {
        NEW
    }

    enum Kept {
        @JsonProperty("DONE")
        OVER,
        NEW
    }

    record Row(int count, List<State> states) {}

    record Added(int count, List<State> states, String note) {}

    record Annotated(@JsonProperty("count") int number, List<Kept> states) {}

    record Renamed(int number, List<State> states) {}

    record Wider(long count, List<State> states) {}

    record Boxed(Integer count, List<State> states) {}

    record Unordered(int count, Set<State> states) {}

    record LostConstant(int count, List<Fewer> states) {}

    sealed interface Tree {}

    record Fork(List<Tree> children) implements Tree {}

    sealed interface KeptTree {}

    @JsonTypeName("Fork")
    record Branch(List<KeptTree> children) implements KeptTree {}

    sealed interface OtherTree {}

    record Twig(List<OtherTree> children) implements OtherTree {}

    static Stream<Arguments> changes() {
        return Stream.of(
                Arguments.of(json(Row.class), json(Added.class), ""),
                Arguments.of(json(Row.class), json(Annotated.class), ""),
                Arguments.of(json(Tree.class), json(KeptTree.class), ""),
                Arguments.of(json(Tree.class), json(OtherTree.class), "VALUES DECODES"),
                Arguments.of(json(Added.class), json(Row.class), "VALUES UNUSED"),
                Arguments.of(json(Row.class), json(Renamed.class), "VALUES DECODES"),
                Arguments.of(json(Row.class), json(LostConstant.class), "VALUES UNUSED"),
                Arguments.of(json(Row.class), json(Wider.class), ""),
                Arguments.of(json(Wider.class), json(Row.class), "VALUES SAME_BYTES"),
                Arguments.of(json(Row.class), json(Unordered.class), "VALUES SAME_BYTES"),
                Arguments.of(json(Row.class), json(Boxed.class), "VALUES HAS_FIELDS"),
                Arguments.of(table("t", Codec.LONG), table("t", Codec.UTF8), "VALUES EMPTY"),
                Arguments.of(table("t", Codec.LONG), table("t", Codec.BYTES), ""),
                Arguments.of(table("t", Codec.UTF8), json(Row.class), "VALUES DECODES"),
                Arguments.of(index("Enum a=X=Y"), index("Enum b=X=Y=Z"), ""),
                Arguments.of(index("Enum a=X=Y"), index("Enum a=X=Z"), "INDEX SAME_BYTES"),
                Arguments.of(index("Enum a=X=Y"), index("Enum a=X"), "INDEX UNUSED"),
                Arguments.of(index("Long a, Long b"), index("Long b, Long a"), "INDEX SAME_BYTES"),
                Arguments.of(drop(2, "t"), drop(2, "u"), "STEP EMPTY"),
                Arguments.of(drop(2, "t"), drop(3, "u"), ""));
    }

    @ParameterizedTest(name = "{index}: {2}")
    @MethodSource("changes")
    void aChangeHasItsCondition(StateManifest stored, StateManifest declared, String expected) {
        List<String> found = Stream.concat(
                        ManifestComparison.compare(stored, declared).stream(),
                        ManifestComparison.compareSteps(stored, declared, 2, (_, _) -> true).stream())
                .map(difference -> difference.subject() + " " + difference.condition())
                .toList();

        assertThat(String.join(", ", found)).isEqualTo(expected);
        assertThat(ManifestComparison.compare(stored, stored)).isEmpty();
    }

    private static StateManifest json(Class<?> type) {
        return table("t", Jackson2Codec.of(type));
    }

    private static StateManifest table(String name, Codec<?> values) {
        var table = StoredTable.newBuilder().setValues(Encodings.of(values, ""));
        return StateManifest.newBuilder().putTables(name, table.build()).build();
    }

    private static StateManifest index(String layout) {
        return StateManifest.newBuilder().putIndexes("t#i", layout).build();
    }

    private static StateManifest drop(int version, String table) {
        var steps = Steps.newBuilder().addSteps(Step.newBuilder().setTarget(table));
        return StateManifest.newBuilder().putMigrations(version, steps.build()).build();
    }
}
