// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import io.consenso.Bytes;
import io.consenso.spi.Entry;
import java.util.HashMap;
import java.util.Map;

/** Checks that no payload is committed more often than it was proposed without being refused. */
final class ProposalCounts {
    private final Map<Bytes, Counts> counts = new HashMap<>();

    private static final class Counts {
        int open;
        int committed;
    }

    void foundOnDisk(Entry entry) {
        counts(entry.payload()).open++;
    }

    void proposed(Bytes payload) {
        counts(payload).open++;
    }

    /** Counts a refusal. Returns false if the payload now has more commits than proposals without a refusal. */
    boolean refused(Bytes payload) {
        Counts of = counts(payload);
        of.open--;
        return of.committed <= of.open;
    }

    /** Counts a committed command. Returns false if its payload has more commits than proposals without a refusal. */
    boolean committed(Entry entry) {
        if (entry.kind() != Entry.Kind.COMMANDS) {
            return true;
        }
        Counts of = counts(entry.payload());
        of.committed++;
        return of.committed <= of.open;
    }

    private Counts counts(Bytes payload) {
        return counts.computeIfAbsent(payload, _ -> new Counts());
    }
}
