// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.codecs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CodecException;
import io.consenso.tests.fixtures.AnyInput;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.TimeZone;
import org.junit.jupiter.api.Test;

/** What the codecs of all libraries promise. */
abstract class CodecContract {
    /** A value with its codec. */
    record Sample<T>(Codec<T> codec, T value) {
        Bytes bytes() {
            return codec.encode(value);
        }
    }

    /** Returns a value with every kind of field. Its maps and sets are filled in one of two orders. */
    abstract Sample<?> everything(boolean isReversed);

    /** Returns the bytes of {@link #everything}. Applications have stored such bytes, so never change them. */
    abstract Bytes pinned();

    abstract Sample<?> job();

    /** Returns {@link #job} with new names for its type, its fields and its constant. */
    abstract Sample<?> renamedJob();

    /** Returns {@link #job} in a type with a further optional field and a further number. */
    abstract Sample<?> laterJob(boolean hasOwner, int attempts);

    /** Returns a job with a constant that the type of {@link #job} lacks. */
    abstract Sample<?> jobWithANewConstant();

    abstract Sample<?> nested(int depth);

    /** Returns the bytes of {@link #nested}, without a limit. */
    abstract Bytes nestedBytes(int depth);

    @Test
    void equalValuesGiveThePinnedBytes() {
        assertThat(everything(true).value()).isEqualTo(everything(false).value());
        assertPinned();
    }

    @Test
    void localeAndTimeZoneChangeNothing() {
        Locale locale = Locale.getDefault();
        TimeZone zone = TimeZone.getDefault();
        try {
            Locale.setDefault(Locale.forLanguageTag("tr-TR-u-nu-arab"));
            TimeZone.setDefault(TimeZone.getTimeZone("Pacific/Chatham"));
            assertPinned();
        } finally {
            Locale.setDefault(locale);
            TimeZone.setDefault(zone);
        }
    }

    private void assertPinned() {
        for (Sample<?> sample : List.of(everything(false), everything(true))) {
            assertThat(sample.bytes()).as(sample.bytes().toUtf8()).isEqualTo(pinned());
            assertThat((Object) sample.codec().decode(pinned())).isEqualTo(sample.value());
        }
    }

    @Test
    void readsASlice() {
        Sample<?> job = job();
        Bytes slice = Bytes.concat(List.of(Bytes.ofLong(-1), job.bytes(), Bytes.ofLong(-1)))
                .slice(8, 8 + job.bytes().length());

        assertThat((Object) job.codec().decode(slice)).isEqualTo(job.value());
    }

    @Test
    void newFieldsWithoutAValueChangeNoByte() {
        assertInterchangeable(job(), laterJob(false, 0));
    }

    @Test
    void newNamesChangeNoByte() {
        assertInterchangeable(job(), renamedJob());
    }

    @Test
    void anOldBuildDropsNothingOfANewOne() {
        for (Sample<?> later : List.of(laterJob(true, 0), laterJob(false, 1), jobWithANewConstant())) {
            assertThat((Object) later.codec().decode(later.bytes())).isEqualTo(later.value());
            assertRefused(job().codec(), later.bytes());
        }
    }

    @Test
    void writingAndReadingStopAtTheSameDepth() {
        Sample<?> deepest = nested(100);
        assertThat(deepest.bytes()).isEqualTo(nestedBytes(100));
        assertThat((Object) deepest.codec().decode(deepest.bytes())).isEqualTo(deepest.value());

        for (int depth : List.of(101, 20_000)) {
            assertThatThrownBy(nested(depth)::bytes).isInstanceOf(CodecException.class);
            assertRefused(deepest.codec(), nestedBytes(depth));
        }
    }

    @Test
    @SuppressWarnings("unchecked") // a caller whose TypedRequest names the wrong type gets here
    void refusesAValueOfAnotherClass() {
        Codec<Object> codec = (Codec<Object>) job().codec();
        Object other = nested(1).value();

        assertThatThrownBy(() -> codec.encode(other)).isInstanceOf(CodecException.class);
    }

    @Test
    void anyInputGivesAStorableValueOrACodecException() throws Exception {
        Random random = new Random(Long.getLong("consenso.seed", 1));
        for (Sample<?> sample : List.of(everything(false), job(), nested(90))) {
            List<byte[]> samples = List.of(sample.bytes().toArray());
            for (int i = 0; i < 50; i++) {
                AnyInput.checkBytes(
                        random,
                        samples,
                        CodecException.class,
                        input -> sample.codec().decode(Bytes.wrap(input)));
                assertStableIfValid(sample.codec(), Bytes.wrap(AnyInput.bytes(random, samples)));
            }
        }
    }

    private static <T> void assertStableIfValid(Codec<T> codec, Bytes input) {
        T value;
        try {
            value = codec.decode(input);
        } catch (CodecException _) {
            return;
        }
        Bytes stored = codec.encode(value);
        assertThat(codec.encode(codec.decode(stored))).isEqualTo(stored);
    }

    static void assertInterchangeable(Sample<?> old, Sample<?> changed) {
        assertThat(changed.bytes()).as(changed.bytes().toUtf8()).isEqualTo(old.bytes());
        assertThat((Object) changed.codec().decode(old.bytes())).isEqualTo(changed.value());
    }

    static void assertRefused(Codec<?> codec, Bytes input) {
        assertThatThrownBy(() -> codec.decode(input), "decoding %s", input).isInstanceOf(CodecException.class);
    }
}
