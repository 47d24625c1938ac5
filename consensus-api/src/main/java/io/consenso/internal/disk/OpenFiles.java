// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Divides the limit of the process on open files between connections and files. */
public final class OpenFiles {
    /** The limit that the JVM sets on macOS. */
    private static final long ASSUMED_FILES_MAX = 10_240;

    private static final Pattern FILES_MAX = Pattern.compile("Max open files +(\\d{1,18}) ");

    private OpenFiles() {}

    /** Returns the limit of the process. */
    public static long limit() {
        try {
            Matcher limit =
                    FILES_MAX.matcher(Files.readString(Path.of("/proc/self/limits"), StandardCharsets.ISO_8859_1));
            return limit.find() ? Long.parseLong(limit.group(1)) : ASSUMED_FILES_MAX;
        } catch (IOException | SecurityException _) {
            return ASSUMED_FILES_MAX;
        }
    }

    /** Returns the part of a limit that connections may take by default. The rest is for files. */
    public static long forConnections(long limit) {
        return Math.max(limit - Math.max(512, limit / 4), limit / 4);
    }
}
