// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.replay;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.WaitingTimer;
import io.consenso.runtime.internal.core.request.Reply;
import io.consenso.runtime.internal.outcome.divergence.CallDigest;
import io.consenso.runtime.internal.outcome.divergence.Mismatch;
import io.consenso.runtime.internal.outcome.divergence.OutcomeObserver;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Collects what each call reports to the digest of the replica, and what the seals say about that. */
final class CallRecorder implements OutcomeObserver, CallDigest {
    private final OfflineReplica replica;
    private final Consumer<RecordedCall> listener;
    private final long startIndex;
    private CallDigest digest;
    private int version;
    private Verdict verdict = Verdict.NONE;

    // Of the current call.
    private boolean hasBegun;
    private final Map<String, Map<Bytes, Optional<Bytes>>> rows = new TreeMap<>();
    private final Map<String, Optional<WaitingTimer>> timers = new TreeMap<>();
    private final List<Bytes> events = new ArrayList<>();
    private final Map<Bytes, Integer> changes = new LinkedHashMap<>();

    /** @param listener runs after each call, before the state changes again */
    CallRecorder(OfflineReplica replica, Consumer<RecordedCall> listener) {
        this.replica = replica;
        this.listener = listener;
        digest = replica.features().outcomes().calls();
        version = replica.features().version();
        startIndex = replica.index();
    }

    Verdict verdict() {
        return verdict;
    }

    @Override
    public void onMatch(long index) {
        // The digest of the snapshot says nothing about this build.
        if (index > startIndex) {
            verdict = verdict.sameAt(index);
        }
    }

    @Override
    public void onMismatch(Mismatch found, @Nullable Bytes command) {
        verdict = verdict.differsAt(found.index(), found.text(), Optional.ofNullable(command));
    }

    @Override
    public CallDigest around(CallDigest next) {
        digest = next;
        return this;
    }

    @Override
    public void begin() {
        digest.begin();
        endVersion(replica.index() + 1);
        hasBegun = true;
    }

    /** Reports a new version. Its call begins without notice, and reaches the digest only if the state has effects. */
    void endVersion(long index) {
        if (version != replica.features().version()) {
            version = replica.features().version();
            report(index, "versionRaised", Integer.toString(version), null, null);
        }
    }

    @Override
    public void event(Bytes event) {
        digest.event(event);
        events.add(event);
    }

    @Override
    public void timerSet(String name, long atMillis, Bytes command) {
        digest.timerSet(name, atMillis, command);
        timers.put(name, Optional.of(new WaitingTimer(name, false, atMillis, command)));
    }

    @Override
    public void leaseSet(String name, long leaseMillis, Bytes command) {
        digest.leaseSet(name, leaseMillis, command);
        timers.put(name, Optional.of(new WaitingTimer(name, true, leaseMillis, command)));
    }

    @Override
    public void timerCancelled(String name, boolean wasSet) {
        digest.timerCancelled(name, wasSet);
        if (wasSet) {
            timers.put(name, Optional.empty());
        }
    }

    @Override
    public void row(String table, Bytes key, @Nullable Bytes value) {
        digest.row(table, key, value);
        rows.computeIfAbsent(table, _ -> new LinkedHashMap<>()).put(key, Optional.ofNullable(value));
    }

    @Override
    public void change(Bytes change) {
        digest.change(change);
        changes.merge(change, 1, Integer::sum);
    }

    @Override
    public void discard() {
        digest.discard();
        // The digest also leaves out the effects of a group's first version, but the state keeps them.
        if (hasBegun) {
            clear();
        }
    }

    @Override
    public void onReply(Command command, Reply reply) {
        report(command.index(), "apply", "", command, reply);
    }

    @Override
    public void end(Bytes command, Reply reply) {
        digest.end(command, reply);
    }

    @Override
    public void end(String method) {
        digest.end(method);
        report(replica.index() + 1, method, "", null, null);
    }

    @Override
    public void endVersionRaised() {
        digest.endVersionRaised();
    }

    @Override
    public void endHidden(String method) {
        digest.endHidden(method);
        clear();
    }

    @Override
    public void fail(String method, Exception thrown) {
        digest.fail(method, thrown);
        report(replica.index() + 1, method, "", null, Reply.rejection(thrown));
    }

    private void report(long index, String method, String arguments, @Nullable Command command, @Nullable Reply reply) {
        rows.replaceAll((_, written) -> Collections.unmodifiableMap(written));
        boolean isOfTimer = command != null && command.session() == 0;
        var call = new RecordedCall(
                index,
                replica.timeMillis(),
                version,
                method,
                arguments,
                Optional.ofNullable(command),
                isOfTimer ? Optional.of(replica.features().lastFiredTimer()) : Optional.empty(),
                reply == null || reply.isRejection() ? Optional.empty() : Optional.of(reply.bytes()),
                reply != null && reply.isRejection() ? Optional.of(reply.bytes().toUtf8()) : Optional.empty(),
                copy(rows),
                copy(timers),
                List.copyOf(events),
                copy(changes));
        clear();
        listener.accept(call);
    }

    private static <K, V> Map<K, V> copy(Map<K, V> map) {
        return map.isEmpty() ? Map.of() : Collections.unmodifiableMap(new LinkedHashMap<>(map));
    }

    private void clear() {
        hasBegun = false;
        rows.clear();
        timers.clear();
        events.clear();
        changes.clear();
    }
}
