// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.consenso.ForeignText;
import java.io.ByteArrayOutputStream;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Checks that a parser answers any input with a value or with its own error, and with memory in proportion to the input.
 * It measures allocation, because time depends on the machine.
 */
public final class AnyInput {
    /** The inputs for each try of a property. */
    public static final int INPUTS = 20;

    private static final long FIXED_BYTES_MAX = 512 << 10;
    private static final long BYTES_PER_BYTE_MAX = 400;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** Extreme lengths and numbers, as varints and in big-endian order. */
    private static final List<byte[]> NUMBERS = Stream.of(
                    "00",
                    "7f",
                    "80",
                    "ff",
                    "ffffff07",
                    "ffffffff07",
                    "ffffffff0f",
                    "ffffffffffffffff7f",
                    "ffffffffffffffffff01",
                    "00000000",
                    "00ffffff",
                    "7fffffff",
                    "80000000",
                    "ffffffff",
                    "7fffffffffffffff")
            .map(HexFormat.of()::parseHex)
            .toList();

    private static final List<byte[]> WORDS = Stream.of(
                    " ",
                    "\t",
                    "\r",
                    "\n",
                    "\0",
                    ",",
                    ";",
                    ":",
                    "=",
                    "[",
                    "]",
                    "%",
                    ".",
                    "-",
                    "+",
                    "@",
                    "#",
                    "~",
                    "/",
                    "\\",
                    "0",
                    "9".repeat(30),
                    "e99999999",
                    "e-99999999",
                    "\u001b[2J",
                    "\uFEFF",
                    "\u00a0",
                    "\u0667",
                    "\u0130")
            .map(word -> word.getBytes(UTF_8))
            .toList();

    /** Parses an input. */
    public interface Parser<T> {
        void parse(T input) throws Exception;
    }

    private AnyInput() {}

    /** Checks one of the valid samples, and inputs that are random or derived from the samples. */
    public static void checkBytes(
            Random random, List<byte[]> samples, Class<? extends Exception> error, Parser<byte[]> parser)
            throws Exception {
        parser.parse(pick(random, samples));
        for (int i = 0; i < INPUTS; i++) {
            byte[] input = bytes(random, samples);
            check(input, input.length, error, parser);
        }
    }

    /** The same for text. The error is {@link IllegalArgumentException}. */
    public static void checkText(Random random, List<String> samples, Parser<String> parser) throws Exception {
        parser.parse(pick(random, samples));
        List<byte[]> encoded =
                samples.stream().map(text -> text.getBytes(UTF_8)).toList();
        for (int i = 0; i < INPUTS; i++) {
            String input = new String(mutate(random, encoded, WORDS), UTF_8);
            check(input, input.length(), IllegalArgumentException.class, parser);
        }
    }

    /** Returns random bytes, or a sample with some changes. */
    public static byte[] bytes(Random random, List<byte[]> samples) {
        return mutate(random, samples, NUMBERS);
    }

    /** Checks one input, which allows the allocations for this length. */
    public static <T> void check(T input, int length, Class<? extends Exception> error, Parser<T> parser) {
        long bytesMax = FIXED_BYTES_MAX + BYTES_PER_BYTE_MAX * length;
        // The first call may load classes.
        if (allocated(input, error, parser) > bytesMax) {
            assertThat(allocated(input, error, parser))
                    .as("bytes allocated for %s", describe(input))
                    .isLessThanOrEqualTo(bytesMax);
        }
    }

    private static <T> long allocated(T input, Class<? extends Exception> error, Parser<T> parser) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        try {
            parser.parse(input);
        } catch (Exception e) {
            // A NumberFormatException names neither the input nor what was expected.
            if (!error.isInstance(e) || e instanceof NumberFormatException || e.getMessage() == null) {
                throw new AssertionError("no clear error for " + describe(input), e);
            }
        }
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }

    private static String describe(Object input) {
        return ForeignText.line(input instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : input.toString());
    }

    private static byte[] mutate(Random random, List<byte[]> samples, List<byte[]> tokens) {
        if (random.nextInt(10) == 0) {
            return randomBytes(random, random.nextInt(100));
        }
        byte[] bytes = pick(random, samples);
        for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
            int at = random.nextInt(bytes.length + 1);
            byte[] token = pick(random, tokens);
            byte[] other = pick(random, samples);
            bytes = switch (random.nextInt(8)) {
                case 0 -> splice(bytes, at, 1, randomBytes(random, 1), 1);
                case 1 -> splice(bytes, at, 1 + random.nextInt(8), token, 0);
                case 2 -> splice(bytes, at, token.length, token, 1);
                case 3 -> splice(bytes, at, random.nextInt(2), token, 1);
                case 4 -> splice(bytes, at, 0, token, random.nextInt(10) == 0 ? 2_000 : 2);
                case 5 -> Arrays.copyOf(bytes, at);
                case 6 ->
                    splice(bytes, at, 0, Arrays.copyOfRange(other, random.nextInt(other.length + 1), other.length), 1);
                default -> splice(bytes, at, 1, new byte[] {(byte) flipped(bytes, at, random)}, 1);
            };
        }
        return bytes;
    }

    private static int flipped(byte[] bytes, int at, Random random) {
        return (at < bytes.length ? bytes[at] : 0) ^ (1 << random.nextInt(Byte.SIZE));
    }

    private static byte[] splice(byte[] bytes, int at, int removed, byte[] inserted, int times) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(bytes, 0, at);
        for (int i = 0; i < times; i++) {
            out.writeBytes(inserted);
        }
        int rest = Math.min(bytes.length, at + removed);
        out.write(bytes, rest, bytes.length - rest);
        return out.toByteArray();
    }

    private static byte[] randomBytes(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
