// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.codecs;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.PriorityQueue;
import java.util.Set;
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
            Map.entry(TwiceInt.class, "two levels of Optional"),
            Map.entry(InsertedKeys.class, "would lose its order"),
            Map.entry(InsertedNames.class, "would lose its order"),
            Map.entry(Heap.class, "would lose its order"),
            Map.entry(Identities.class, "does not compare its keys"),
            Map.entry(OwnedList.class, "would not be written"),
            Map.entry(Incomplete.class, "Forgotten is missing in @JsonSubTypes"),
            Map.entry(Extensible.class, "unknown subtypes"),
            Map.entry(Wrappers.class, "@JsonValue"),
            Map.entry(Lenient.class, "ignoreUnknown"),
            Map.entry(Inheriting.class, "ignoreUnknown"),
            Map.entry(Bundled.class, "ignoreUnknown"),
            Map.entry(Guessing.class, "defaultImpl"),
            Map.entry(Partial.class, "@JsonIgnoreProperties"),
            Map.entry(OwnDefault.class, "NON_DEFAULT"),
            Map.entry(BoxedDefault.class, "NON_DEFAULT"),
            Map.entry(NeverEmpty.class, "NON_EMPTY"),
            Map.entry(EmptyWrapper.class, "NON_EMPTY"),
            Map.entry(Sparse.class, "content"),
            Map.entry(Skipping.class, "@JsonSetter"),
            Map.entry(Flat.class, "@JsonUnwrapped"),
            Map.entry(Identified.class, "@JsonIdentityInfo"),
            Map.entry(Formatted.class, "@JsonFormat"),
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

    record TwiceInt(Optional<OptionalInt> value) {}

    @SuppressWarnings("NonApiType") // the declared class is the mistake
    record InsertedKeys(LinkedHashMap<String, String> values) {}

    @SuppressWarnings("NonApiType")
    record InsertedNames(LinkedHashSet<String> values) {}

    record Heap(PriorityQueue<String> values) {}

    record Identities(IdentityHashMap<String, String> values) {}

    final class OwnedList extends ArrayList<String> {
        private static final long serialVersionUID = 1L;

        public int owner;
    }

    @JsonSubTypes(@JsonSubTypes.Type(Remembered.class))
    sealed interface Incomplete {}

    record Remembered() implements Incomplete {}

    record Forgotten() implements Incomplete {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(Extension.class))
    interface Extensible {}

    record Extension() implements Extensible {}

    sealed interface Wrappers {}

    record Tags(@JsonValue Set<String> values) implements Wrappers {}

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Lenient(int count) {}

    @JsonIgnoreProperties(ignoreUnknown = true)
    interface Tolerant {}

    record Inheriting(int count) implements Tolerant {}

    @Retention(RetentionPolicy.RUNTIME)
    @JacksonAnnotationsInside
    @JsonIgnoreProperties(ignoreUnknown = true)
    @interface Bundle {}

    @Bundle
    record Bundled(int count) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, defaultImpl = Fallback.class)
    sealed interface Guessing {}

    record Fallback() implements Guessing {}

    record Partial(@JsonIgnoreProperties("value") Name name) {}

    @JsonInclude(Include.NON_DEFAULT)
    record OwnDefault(int retries) {
        OwnDefault() {
            this(3);
        }
    }

    record BoxedDefault(@JsonInclude(Include.NON_DEFAULT) Integer limit) {}

    @JsonInclude(Include.NON_EMPTY)
    record NeverEmpty(String note) {}

    record EmptyWrapper(@JsonInclude(Include.NON_EMPTY) Everything.Id id) {}

    record Sparse(@JsonInclude(content = Include.NON_NULL) Map<String, String> values) {}

    record Skipping(@JsonSetter(contentNulls = Nulls.SKIP) List<String> values) {}

    record Flat(@JsonUnwrapped Name name) {}

    @JsonIdentityInfo(generator = ObjectIdGenerators.UUIDGenerator.class)
    record Identified(int count) {}

    record Formatted(
            @JsonFormat(shape = JsonFormat.Shape.STRING) double share) {}

    record Growing<T>(Growing<List<T>> next) {}
}
