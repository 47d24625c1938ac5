// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.codecs;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;

/** Types that a codec for JSON refuses, each with a part of the message. */
interface Unstorable {
    Map<Class<?>, String> REASONS = Map.ofEntries(
            Map.entry(Twins.class, "have the stored name 'Twin'"),
            Map.entry(Clash.class, "have the stored name 'First'"),
            Map.entry(SameField.class, "SameField"),
            Map.entry(SameConstant.class, "SameConstant"),
            Map.entry(Anything.class, "Anything.values: Object does not say"),
            Map.entry(Everything.Result.class, "Object does not say"),
            Map.entry(Vague.class, "Collection does not say"),
            Map.entry(Open.class, "unknown subtypes"),
            Map.entry(HalfOpen.class, "no known subtypes"),
            Map.entry(Derived.class, "Derived.twice: no constructor takes it"),
            Map.entry(Ignored.class, "would not be written"),
            Map.entry(Mutable.class, "no constructor takes it"),
            Map.entry(Hidden.class, "would not be written"),
            Map.entry(RecordKeys.class, "is no key of a map"),
            Map.entry(DoubleKeys.class, "is no key of a map"),
            Map.entry(Twice.class, "two levels of Optional"),
            Map.entry(Unordered.class, "not Comparable"),
            Map.entry(OldDate.class, "java.util.Date has no fixed format"),
            Map.entry(AnyClass.class, "java.lang.Class has no fixed format"),
            Map.entry(ByClass.class, "uses CLASS"),
            Map.entry(OneWay.class, "cannot be decoded"),
            Map.entry(Growing.class, "nested too deeply"));

    sealed interface Twins {}

    record Twin() implements Twins {}

    interface Elsewhere {
        record Twin() implements Twins {}
    }

    sealed interface Clash {}

    record First() implements Clash {}

    @JsonTypeName("First")
    record Second() implements Clash {}

    record SameField(@JsonProperty("b") int a, int b) {}

    enum SameConstant {
        A,
        @JsonProperty("A")
        B
    }

    record Anything(List<Object> values) {}

    record Vague(Collection<String> values) {}

    interface Open {}

    sealed interface HalfOpen {}

    non-sealed interface Gap extends HalfOpen {}

    record Derived(int count) {
        @JsonProperty
        int twice() {
            return 2 * count;
        }
    }

    record Ignored(int count, @JsonIgnore String note) {}

    final class Mutable {
        public int attempts = 3;
    }

    final class Hidden {
        final int count;

        @JsonCreator
        Hidden(@JsonProperty("number") int number) {
            count = number;
        }
    }

    record Name(String value) {}

    record RecordKeys(Map<Name, String> values) {}

    record DoubleKeys(Map<Double, String> values) {}

    record Twice(Optional<Optional<String>> value) {}

    record Unordered(SortedSet<Name> names) {}

    record OldDate(Date date) {}

    record AnyClass(Class<?> type) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
    interface ByClass {}

    final class OneWay {
        private final int sum;

        OneWay(int a, int b) {
            sum = a + b;
        }

        @JsonValue
        int sum() {
            return sum;
        }
    }

    record Growing<T>(Growing<List<T>> next) {}
}
