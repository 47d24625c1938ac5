// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.RecordComponent;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that {@code equals} and {@code hashCode}, which are not generated, cover every component of the record. */
class MembershipTest {
    private static final RecordComponent[] COMPONENTS = Membership.class.getRecordComponents();
    private static final SortedSet<PeerId> ALL = peers("a", "b", "c");

    /** The change names all peers, so the voters and the learners can each vary alone. */
    private static final Membership ORIGINAL = new Membership(
            7,
            peers("a"),
            peers("b"),
            Optional.of(new Membership.Change(ALL, peers(), false)),
            Membership.of(ALL).members(),
            3);

    private static final Map<String, Object> OTHER_VALUES = Map.ofEntries(
            Map.entry("index", 8L),
            Map.entry("voters", peers("a", "c")),
            Map.entry("learners", peers("b", "c")),
            Map.entry("change", Optional.of(new Membership.Change(ALL, peers(), true))),
            Map.entry("members", Membership.of(ALL, peers("c")).members()),
            Map.entry("numbered", 4));

    @Test
    void aCopyIsEqual() throws ReflectiveOperationException {
        assertThat(copyWith(Map.of())).isEqualTo(ORIGINAL).hasSameHashCodeAs(ORIGINAL);
    }

    @Test
    void eachComponentMakesADifference() throws ReflectiveOperationException {
        for (RecordComponent component : COMPONENTS) {
            String name = component.getName();
            assertThat(OTHER_VALUES).containsKey(name);

            assertThat(copyWith(Map.of(name, OTHER_VALUES.get(name))))
                    .as(name)
                    .isNotEqualTo(ORIGINAL)
                    .doesNotHaveSameHashCodeAs(ORIGINAL);
        }
    }

    private static Membership copyWith(Map<String, Object> changes) throws ReflectiveOperationException {
        Class<?>[] types = new Class<?>[COMPONENTS.length];
        Object[] values = new Object[COMPONENTS.length];
        for (int i = 0; i < COMPONENTS.length; i++) {
            RecordComponent component = COMPONENTS[i];
            types[i] = component.getType();
            values[i] = changes.getOrDefault(
                    component.getName(), component.getAccessor().invoke(ORIGINAL));
        }
        return Membership.class.getConstructor(types).newInstance(values);
    }

    private static SortedSet<PeerId> peers(String... names) {
        return new TreeSet<>(Stream.of(names).map(PeerId::of).toList());
    }
}
