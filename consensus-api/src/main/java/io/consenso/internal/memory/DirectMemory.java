// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.memory;

import io.consenso.internal.JvmArguments;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The JVM's limit for direct buffers. If it is low, all data waits in the heap, and reaches sockets and files in pieces
 * of a fixed size.
 */
public final class DirectMemory {
    private static final Pattern FLAG =
            Pattern.compile("(?:-XX:)?MaxDirectMemorySize=(?:0[xX](\\p{XDigit}{1,15})|(\\d{1,18}))([kKmMgGtT]?)");

    /** Room for the journal, the pools of Netty, and the one long frame that each member may always get. */
    private static final long BASE_BYTES = 256 << 20;

    /** With the default budget, the send queues take less than the heap divided by this. */
    private static final int HEAP_DIVISOR = 8;

    private static final boolean IS_SCARCE = JvmArguments.read()
            .map(arguments -> isScarce(arguments, Runtime.getRuntime().maxMemory()))
            .orElse(true);

    private DirectMemory() {}

    /** Returns whether the limit is too low for full send queues, or is unknown. */
    public static boolean isScarce() {
        return IS_SCARCE;
    }

    static boolean isScarce(List<?> jvmArguments, long heapBytes) {
        double limit = (double) heapBytes;
        for (Object argument : jvmArguments) {
            Matcher flag = FLAG.matcher(String.valueOf(argument));
            if (flag.matches()) {
                long number = flag.group(1) != null ? Long.parseLong(flag.group(1), 16) : Long.parseLong(flag.group(2));
                limit = number * Math.pow(1024, " kmgt".indexOf(flag.group(3).toLowerCase(Locale.ROOT)));
            }
        }
        return limit < Math.min(heapBytes, BASE_BYTES + heapBytes / HEAP_DIVISOR);
    }

    /** Allocates a direct buffer, or throws an {@link OutOfMemoryError} that names the JVM's flag. */
    public static ByteBuffer allocate(int bytes) {
        try {
            return ByteBuffer.allocateDirect(bytes);
        } catch (OutOfMemoryError e) {
            OutOfMemoryError named = new OutOfMemoryError(
                    "Consenso needs more direct memory; raise -XX:MaxDirectMemorySize: " + e.getMessage());
            named.initCause(e);
            throw named;
        }
    }

    /**
     * Returns how many of these bytes in the heap one read or write of a channel may take. The JDK copies them through a
     * direct buffer of that size, and keeps it until the thread ends.
     */
    public static int pieceBytes(int remaining) {
        return Math.min(remaining, IS_SCARCE ? 8 << 10 : 512 << 10);
    }
}
