// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.protobuf;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CodecException;
import io.consenso.internal.codec.DescribedCodec;
import java.io.IOException;

/**
 * Creates codecs for generated messages of Protocol Buffers. Equal messages give equal bytes in every JVM, also if they
 * have maps.
 *
 * <pre>{@code
 * Codec<Order> orders = ProtobufCodec.of(Order.class);
 * }</pre>
 *
 * <ul>
 *   <li>A new field changes no bytes until it has a value.
 *   <li>Only numbers are stored, so messages, fields and enum constants can be renamed. Keep their numbers and types.
 *   <li>An unknown field or enum constant fails with {@link CodecException}, like all other bad input. A replica that
 *       skipped it would apply another command than the others. So mark a field as deprecated instead of removing it.
 *       Extensions count as unknown.
 *   <li>The content of an {@code Any} is opaque. The codec neither orders nor checks it.
 * </ul>
 *
 * <p>Codecs are thread-safe.
 */
public final class ProtobufCodec {
    private ProtobufCodec() {}

    /** Returns a codec for a class. Throws {@link IllegalArgumentException} unless {@code protoc} has generated it. */
    public static <T extends Message> Codec<T> of(Class<T> type) {
        try {
            return new Messages<>(
                    type, type.cast(type.getMethod("getDefaultInstance").invoke(null)));
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    "cannot store " + type.getName() + ": it is no accessible, generated message", e);
        }
    }

    private record Messages<T extends Message>(Class<T> type, T empty) implements Codec<T>, DescribedCodec {
        @Override
        public String kind() {
            return "protobuf";
        }

        @Override
        public Bytes encode(T message) {
            if (!type.isInstance(message)) {
                throw new CodecException("the value is no " + type.getName());
            }
            try {
                return Bytes.wrap(write(message));
            } catch (IOException e) {
                throw new CodecException(e);
            } catch (StackOverflowError _) {
                throw WireCheck.tooDeep();
            }
        }

        private byte[] write(T message) throws IOException {
            if (!message.isInitialized()) {
                throw new CodecException("a required field of " + type.getName() + " is missing");
            }
            byte[] bytes = new byte[message.getSerializedSize()];
            CodedOutputStream out = CodedOutputStream.newInstance(bytes);
            out.useDeterministicSerialization();
            message.writeTo(out);
            out.checkNoSpaceLeft();
            WireCheck.normalize(bytes, empty.getDescriptorForType());
            // The writer replaces an unpaired surrogate with a question mark.
            if (hasQuestionMark(bytes)
                    && !empty.getParserForType().parseFrom(bytes).equals(message)) {
                throw new CodecException("a string in " + type.getName() + " has an unpaired surrogate");
            }
            return bytes;
        }

        private static boolean hasQuestionMark(byte[] bytes) {
            for (byte next : bytes) {
                if (next == '?') {
                    return true;
                }
            }
            return false;
        }

        @Override
        public T decode(Bytes bytes) {
            try {
                byte[] copy = bytes.toArray();
                WireCheck.normalize(copy, empty.getDescriptorForType());
                return type.cast(empty.getParserForType().parseFrom(copy));
            } catch (IOException e) {
                throw new CodecException(e);
            }
        }
    }
}
