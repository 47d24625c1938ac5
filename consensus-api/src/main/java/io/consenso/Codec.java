// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.function.Function;

/**
 * Converts values to bytes and back. Must be thread-safe. Equal values must give equal bytes on all replicas, because the
 * replicas compare their replies and events.
 *
 * <p>The modules {@code consensus-jackson2}, {@code consensus-jackson3} and {@code consensus-protobuf} have codecs that
 * keep this rule and let types evolve. The default settings of these libraries do not keep it.
 *
 * @param <T> the type of the values
 */
public interface Codec<T> {
    /** Text as UTF-8. */
    Codec<String> UTF8 = direct(Bytes::ofUtf8, Bytes::toUtf8);

    /** A number as eight bytes in big-endian order. */
    Codec<Long> LONG = direct(Bytes::ofLong, Bytes::toLong);

    /** The bytes themselves. */
    Codec<Bytes> BYTES = direct(bytes -> bytes, bytes -> bytes);

    /** Returns the bytes of a value. Throws {@link IllegalArgumentException} if it has none. */
    Bytes encode(T value);

    /** Returns the value of these bytes. Throws an unchecked exception if they are invalid. */
    T decode(Bytes bytes);

    /**
     * A function that may throw.
     *
     * @param <A> the argument
     * @param <B> the result
     */
    @FunctionalInterface
    interface Conversion<A, B> {
        /** Converts the value. */
        B apply(A value) throws Exception;
    }

    /** Returns a codec with the functions of a serialization library. Their exceptions become unchecked. */
    static <T> Codec<T> of(Conversion<? super T, byte[]> encoder, Conversion<byte[], ? extends T> decoder) {
        return direct(value -> Bytes.wrap(convert(encoder, value)), bytes -> convert(decoder, bytes.toArray()));
    }

    private static <A, B> B convert(Conversion<A, B> conversion, A value) {
        try {
            return conversion.apply(value);
        } catch (Exception e) {
            throw new CodecException(e);
        } catch (StackOverflowError e) {
            throw Schema.tooDeep(e);
        }
    }

    private static <T> Codec<T> direct(Function<T, Bytes> encoder, Function<Bytes, T> decoder) {
        return new Codec<>() {
            @Override
            public Bytes encode(T value) {
                return encoder.apply(value);
            }

            @Override
            public T decode(Bytes bytes) {
                return decoder.apply(bytes);
            }
        };
    }
}
