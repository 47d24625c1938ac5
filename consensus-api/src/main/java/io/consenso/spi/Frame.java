// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import io.consenso.Bytes;
import java.util.List;

/**
 * A message between peers, as a list of byte sequences. The transport sends the parts one after the other, so the
 * sender need not copy payloads behind their header. The receiver gets all parts as one byte sequence.
 *
 * @param parts the parts, in order
 */
public record Frame(List<Bytes> parts) {
    /** Copies the list, unless it is from {@link List#of}. */
    public Frame {
        parts = List.copyOf(parts);
    }

    /** Creates a frame from its parts. */
    public static Frame of(Bytes... parts) {
        return new Frame(List.of(parts));
    }

    /** Returns the sum of the parts' lengths, in bytes. */
    public long length() {
        long sum = 0;
        for (int i = 0; i < parts.size(); i++) {
            sum += parts.get(i).length();
        }
        return sum;
    }

    /** Returns a copy of all parts as one byte sequence, as the receiver gets it. */
    public Bytes toBytes() {
        return Bytes.concat(parts);
    }
}
