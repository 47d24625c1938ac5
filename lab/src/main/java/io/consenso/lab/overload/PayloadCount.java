// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.overload;

import io.consenso.Bytes;
import io.consenso.PeerId;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;

/** Finds {@link NumberedCommands} in frames of any kind, and counts their bytes. */
final class PayloadCount {
    private record Crossing(PeerId from, PeerId to, int number) {}

    private final Set<Crossing> seen = new HashSet<>();
    private long sent;
    private long needed;

    void add(PeerId from, PeerId to, Bytes frame) {
        ByteBuffer bytes = frame.asByteBuffer().slice();
        for (int at = 0; at + NumberedCommands.HEADER_BYTES <= bytes.limit(); at++) {
            if (bytes.getLong(at) == NumberedCommands.MARKER) {
                int length = bytes.getInt(at + NumberedCommands.LENGTH_AT);
                sent += length;
                needed += seen.add(new Crossing(from, to, bytes.getInt(at + NumberedCommands.NUMBER_AT))) ? length : 0;
                at += length - 1;
            }
        }
    }

    /** Returns how often a byte was sent over the same link, on average; NaN if no command was found. */
    double copies() {
        return (double) sent / needed;
    }
}
