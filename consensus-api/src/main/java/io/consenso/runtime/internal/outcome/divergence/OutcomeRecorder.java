// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.Bytes;
import io.consenso.runtime.internal.core.request.Reply;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Digests what each call leaves behind: its reply, its events in their order, and the last value of each row and timer.
 * Keeps the calls of the current entry, so that a difference can be described. Apply lane only.
 */
final class OutcomeRecorder implements CallDigest {
    private static final Comparator<Effect> BY_PLACE = Comparator.comparingLong(Effect::place);
    private static final int CALL_OVERHEAD_BYTES = 128;

    private final RunningDigest digest;

    // Of the current entry.
    private @Nullable List<CallOutcome> calls;
    private long heapBytes;
    private long heapBytesMax;
    private boolean isFull;
    private int callCount;
    private @Nullable BitSet rejections;
    private int lastCount = 1;

    // Of the current call.
    private @Nullable List<Effect> effects;
    private int eventCount;
    private long changeSum;

    OutcomeRecorder(RunningDigest digest) {
        this.digest = digest;
    }

    /** Keeps the first calls of the next entry that fit into this much memory. */
    void beginEntry(long roomBytes) {
        heapBytesMax = roomBytes;
    }

    /** Returns null if the entry has no outcome. */
    @Nullable
    EntryOutcome endEntry(long index, long timeMillis) {
        List<CallOutcome> made = calls;
        if (made == null) {
            return null;
        }
        var outcome = new EntryOutcome(index, timeMillis, (int) digest.mark(), made, heapBytes, callCount, rejections);
        lastCount = Math.max(1, made.size());
        calls = null;
        heapBytes = 0;
        isFull = false;
        callCount = 0;
        rejections = null;
        return outcome;
    }

    @Override
    public void begin() {}

    @Override
    public void event(Bytes event) {
        add(Effect.event(eventCount++, event));
    }

    @Override
    public void timerSet(String name, long atMillis, Bytes command) {
        add(Effect.timer(name, atMillis, command));
    }

    @Override
    public void leaseSet(String name, long leaseMillis, Bytes command) {
        add(Effect.lease(name, leaseMillis, command));
    }

    @Override
    public void timerCancelled(String name, boolean wasSet) {
        if (wasSet) {
            add(Effect.timer(name, 0, null));
        }
    }

    @Override
    public void row(String table, Bytes key, @Nullable Bytes value) {
        add(Effect.row(table, key, value));
    }

    @Override
    public void change(Bytes change) {
        changeSum += Hashes.add(0, change);
    }

    private void add(Effect effect) {
        if (effects == null) {
            effects = new ArrayList<>(4);
        }
        effects.add(effect);
    }

    @Override
    public void discard() {
        effects = null;
        eventCount = 0;
        changeSum = 0;
    }

    @Override
    public void end(Bytes command, Reply reply) {
        long hash = reply.isRejection() ? 0 : Hashes.add(0, reply.bytes());
        digest.add(hash);
        keep(
                command,
                reply,
                (short) hash,
                (long) command.length() + reply.bytes().length());
    }

    @Override
    public void end(String method) {
        if (effects != null || changeSum != 0) {
            keep(Bytes.ofUtf8(method), null, (short) 0, 0);
        }
    }

    @Override
    public void fail(String method, Exception thrown) {
        end(Bytes.ofUtf8(method + "()"), Reply.rejection(thrown));
    }

    private void keep(Bytes subject, @Nullable Reply reply, short replyHash, long bytes) {
        List<Effect> left = effects == null && changeSum == 0 ? List.of() : takeEffects();
        long size = bytes + CALL_OVERHEAD_BYTES;
        for (int i = 0; i < left.size(); i++) {
            digest.add(left.get(i).hash());
            size += left.get(i).heapBytes();
        }
        if (calls == null) {
            calls = new ArrayList<>(lastCount);
        }
        if (reply != null && reply.isRejection()) {
            rejections = rejections == null ? new BitSet() : rejections;
            rejections.set(callCount);
        }
        callCount++;
        isFull |= heapBytes + size > heapBytesMax;
        if (!isFull) {
            calls.add(CallOutcome.of(subject, reply, replyHash, left));
            heapBytes += size;
        }
    }

    /** The sort is stable, so the effects with one place stay in their order. */
    private List<Effect> takeEffects() {
        List<Effect> all = effects == null ? new ArrayList<>(1) : effects;
        if (changeSum != 0) {
            all.add(Effect.changes(changeSum));
        }
        discard();
        all.sort(BY_PLACE);
        int kept = 0;
        for (int i = 0; i < all.size(); i++) {
            if (i == all.size() - 1 || all.get(i).place() != all.get(i + 1).place()) {
                all.set(kept++, all.get(i));
            }
        }
        return kept == all.size() ? all : List.copyOf(all.subList(0, kept));
    }
}
