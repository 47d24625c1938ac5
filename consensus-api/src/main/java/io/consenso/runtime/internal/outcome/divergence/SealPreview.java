// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.spi.Entry;
import io.consenso.spi.LogView;
import io.consenso.spi.MalformedFrameException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.OptionalInt;
import org.slf4j.Logger;

/**
 * Compares a replay with the seals that the stored log has beyond the applied entry. Without a quorum, the replica may
 * never apply them. They need not be committed, so they decide nothing, and only hide the state. Apply lane only.
 */
final class SealPreview {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.digest.SealPreview");
    private static final long READ_BYTES = 16 << 10;

    private final String name;
    private final RunningDigest digest;
    private final Replay replay;
    private final Seals seals;
    private final ArrayDeque<Sealed> ahead = new ArrayDeque<>(1);
    private long readTo;

    /** The entry with the seal that refutes the state, or 0. */
    private long refutedBy;

    /** The digest after one entry, according to the seal in a later one. */
    private record Sealed(long index, int digest, Bytes calls, long sealIndex) {}

    SealPreview(String name, RunningDigest digest, Replay replay, Seals seals) {
        this.name = name;
        this.digest = digest;
        this.replay = replay;
        this.seals = seals;
    }

    /** Returns whether a seal after the applied entry has another digest. Once caught up, only applied seals count. */
    boolean refutes(long appliedIndex) {
        return appliedIndex < refutedBy && !replay.hasCaughtUp().test(appliedIndex);
    }

    /** Reads on to the seal of the applied entry. It reads no entry twice. */
    void readTo(long appliedIndex, LogView log) {
        if (appliedIndex >= replay.lastIndex()) {
            ahead.clear();
            return;
        }
        readTo = Math.max(readTo, appliedIndex);
        while (readTo < replay.lastIndex()
                && (ahead.isEmpty() || ahead.getLast().index() < appliedIndex)) {
            readNext(log);
        }
        boolean wasRefuted = refutedBy > 0;
        while (!ahead.isEmpty() && ahead.element().index() <= appliedIndex) {
            Sealed sealed = ahead.remove();
            OptionalInt own = digest.at(sealed.index());
            if (own.isEmpty() || own.getAsInt() == sealed.digest()) {
                refutedBy = 0;
            } else if (seals.wouldHold(sealed.index(), sealed.calls())) {
                refutedBy = sealed.sealIndex();
            }
        }
        if (!wasRefuted && refutes(appliedIndex)) {
            LOG.warn("{}: answers no queries, because it differs from the seal in entry {}", name, refutedBy);
        }
    }

    private void readNext(LogView log) {
        long from = readTo + 1;
        readTo = replay.lastIndex();
        try {
            List<Entry> entries = log.entries(from, replay.lastIndex() + 1, READ_BYTES);
            for (Entry entry : entries) {
                if (entry.kind() == Entry.Kind.COMMANDS) {
                    add(EntryCodec.decode(entry.payload()).seal(), entry.index());
                }
            }
            readTo = entries.isEmpty() ? readTo : entries.getLast().index();
        } catch (UncheckedIOException | MalformedFrameException e) {
            // The entry may still be replaced. If it is committed, applying it reports the damage.
            LOG.debug("{}: cannot read the seals from entry {} on", name, from, e);
        }
    }

    private void add(Bytes seal, long sealIndex) throws MalformedFrameException {
        if (seal.isEmpty()) {
            return;
        }
        SealReader reader = new SealReader(seal);
        reader.build();
        while (reader.hasMore()) {
            SealReader.SealedEntry entry = reader.entry();
            ahead.add(new Sealed(entry.index(), entry.digest(), entry.calls(), sealIndex));
        }
    }
}
