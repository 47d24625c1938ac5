// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.spi.MalformedFrameException;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Checks the codec with random messages of all classic algorithms. */
class RecordCodecProperties {
    private static final List<Class<?>> ALGORITHMS = Stream.of(
                    "agreement.AgreementMessage",
                    "election.BullyElectionMessage",
                    "election.RingElectionMessage",
                    "mutex.CentralServerMessage",
                    "mutex.RicartAgrawalaMessage",
                    "mutex.TokenRingMessage")
            .<Class<?>>map(RecordCodecProperties::load)
            .toList();

    private static Class<?> load(String name) {
        try {
            return Class.forName("io.consenso.coordination." + name);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    @SuppressWarnings("unchecked") // The tests encode only messages of the algorithm.
    private static RecordCodec<Message> codec(Class<?> algorithm) {
        try {
            Field codec = algorithm.getDeclaredField("CODEC");
            codec.setAccessible(true);
            return (RecordCodec<Message>) codec.get(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    @Property(tries = 300)
    void everyMessageIsDecodedAsItWasEncoded(@ForAll Random random) throws MalformedFrameException {
        for (Class<?> algorithm : ALGORITHMS) {
            RecordCodec<Message> codec = codec(algorithm);
            for (Class<? extends Message> record : codec.records()) {
                Message message = record.cast(anyRecord(record, random));
                Bytes frame = codec.encode(message).toBytes();
                assertThat(codec.decode(frame)).isEqualTo(message);
                assertThat(codec.describe(frame)).isEqualTo(message.describe());
            }
        }
    }

    /** A damaged frame is either malformed or another message that its constructor accepts. */
    @Property(tries = 300)
    void aDamagedFrameThrowsNothingElse(@ForAll Random random) {
        for (Class<?> algorithm : ALGORITHMS) {
            RecordCodec<Message> codec = codec(algorithm);
            for (Class<? extends Message> record : codec.records()) {
                Message message = record.cast(anyRecord(record, random));
                byte[] bytes = codec.encode(message).toBytes().toArray();
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
                assertDecodesToAnEqualMessage(codec, Bytes.of(bytes));
                assertDecodesToAnEqualMessage(codec, Bytes.of(Arrays.copyOf(bytes, random.nextInt(bytes.length + 9))));
            }
        }
    }

    @Property
    void anyBytesThrowNothingElse(@ForAll byte[] bytes) {
        ALGORITHMS.forEach(algorithm -> assertDecodesToAnEqualMessage(codec(algorithm), Bytes.of(bytes)));
    }

    /** Processes of different versions can exchange messages only if these numbers do not change. */
    @Example
    void theNumbersOfTheMessagesStay() {
        assertThat(ALGORITHMS.stream()
                        .map(algorithm -> codec(algorithm).records().stream()
                                .map(Class::getSimpleName)
                                .toList()))
                .containsExactly(
                        List.of("Start", "Proposals", "OralOrder", "SignedOrder"),
                        List.of("Election", "Answer", "Coordinator", "Heartbeat", "Resigned"),
                        List.of("Election", "Elected", "Heartbeat"),
                        List.of("Request", "Queued", "Granted", "Release", "Recover", "Report"),
                        List.of("Request", "Reply", "Deferred", "Join", "Welcome", "Alive", "Leave"),
                        List.of("Token", "Election", "Receipt", "Join", "Welcome", "Leave"));
    }

    @Example
    void everyMessageHasANumber() {
        for (Class<?> algorithm : ALGORITHMS) {
            assertThat(codec(algorithm).records()).containsExactlyInAnyOrderElementsOf(messages(algorithm));
        }
    }

    private static List<Class<? extends Message>> messages(Class<?> sealed) {
        List<Class<? extends Message>> messages = new ArrayList<>();
        for (Class<?> permitted : sealed.getPermittedSubclasses()) {
            messages.addAll(permitted.isRecord() ? List.of(permitted.asSubclass(Message.class)) : messages(permitted));
        }
        return messages;
    }

    private static void assertDecodesToAnEqualMessage(RecordCodec<Message> codec, Bytes frame) {
        try {
            Message message = codec.decode(frame);
            assertThat(codec.decode(codec.encode(message).toBytes())).isEqualTo(message);
        } catch (MalformedFrameException _) {
            assertThat(codec.describe(frame)).isEqualTo("Malformed");
        }
    }

    /** Returns a random record that its constructor accepts. */
    private static Object anyRecord(Class<?> type, Random random) {
        RecordType record = RecordType.of(type);
        while (true) {
            try {
                return record.create(record.componentTypes().stream()
                        .map(component -> any(component, random))
                        .toList());
            } catch (IllegalArgumentException _) {
                // Try other values.
            }
        }
    }

    private static Object any(Type type, Random random) {
        if (type == long.class) {
            return random.nextLong() >> random.nextInt(Long.SIZE);
        } else if (type == int.class) {
            return random.nextInt() >> random.nextInt(Integer.SIZE);
        } else if (type == boolean.class) {
            return random.nextBoolean();
        } else if (type == String.class) {
            return List.of("", "p1", "a-b_c", "\u00fc \ud83d\udd12").get(random.nextInt(4));
        } else if (type == Bytes.class) {
            byte[] bytes = new byte[random.nextInt(20)];
            random.nextBytes(bytes);
            return Bytes.of(bytes);
        } else if (type instanceof ParameterizedType generic) {
            return anyCollection(generic, random);
        }
        Class<?> known = (Class<?>) type;
        return known.isEnum()
                ? known.getEnumConstants()[random.nextInt(known.getEnumConstants().length)]
                : anyRecord(known, random);
    }

    private static Object anyCollection(ParameterizedType type, Random random) {
        Type[] arguments = type.getActualTypeArguments();
        if (type.getRawType() == Optional.class) {
            return random.nextBoolean() ? Optional.of(any(arguments[0], random)) : Optional.empty();
        }
        List<Object> list = new ArrayList<>();
        Map<Object, Object> map = new LinkedHashMap<>();
        for (int left = random.nextInt(4); left > 0; left--) {
            list.add(any(arguments[0], random));
            map.put(any(arguments[0], random), any(arguments[arguments.length - 1], random));
        }
        return type.getRawType() == Map.class ? map : list;
    }
}
