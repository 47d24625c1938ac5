// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.trial;

import com.google.protobuf.Message;
import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.StateMachine;
import io.consenso.examples.etcd.store.EtcdStore;
import io.consenso.forwarding.ForwardingState;
import io.consenso.testkit.simulation.Simulation;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the answers are linearizable, and that no lease ends early.
 *
 * <p>It takes only the order of the commands from the replicas, and applies them to a {@link Model}. A write takes effect
 * when the first replica applies it, which must lie between its request and its answer. A read must match the model at a
 * point that is not in front of anything that a client had seen when the read began.
 */
final class Oracle {
    /** An unknown field that numbers the writes. */
    private static final int TAG = 1_000;

    private static final int LARGE = 1_000;

    /** One request of a client. */
    static final class Operation {
        final Message request;

        private final long sentNanos;
        private final int seenBefore;
        private Model.@Nullable Answer expected;
        private int position;
        private boolean isRefused;
        private boolean isUnknown;

        private Operation(Message request, long sentNanos, int seenBefore) {
            this.request = request;
            this.sentNanos = sentNanos;
            this.seenBefore = seenBefore;
        }
    }

    private record Slot(long index, int number) {}

    private record Term(long grantedNanos, long renewedNanos) {}

    final Model model = new Model();

    private final Simulation simulation;
    private final Findings findings;
    private final Map<Slot, Bytes> commands = new HashMap<>();
    private final List<Operation> writes = new ArrayList<>();
    private final List<Model.State> states = new ArrayList<>(List.of(model.state()));
    private final Map<Long, Term> terms = new HashMap<>();

    /** The number of the newest state that a client has seen. */
    private int seen;

    private double clockRateMax = 1;
    private boolean isBehindLargeDelete;

    Oracle(Simulation simulation, Findings findings) {
        this.simulation = simulation;
        this.findings = findings;
    }

    /** Lets leases be shorter by the drift of the fastest clock. */
    void allowDrift(long millionths) {
        clockRateMax = Math.max(clockRateMax, 1 + millionths / 1e6);
    }

    /** Returns a state machine that reports its commands. */
    StateMachine observed(StateMachine store) {
        return new ForwardingState(store) {
            private Slot last = new Slot(0, 0);

            @Override
            public Bytes apply(Command command) {
                last = new Slot(command.index(), last.index == command.index() ? last.number + 1 : 0);
                Bytes known = commands.putIfAbsent(last, command.payload());
                if (known == null) {
                    decided(EtcdStore.SCHEMA.commands().decode(command.payload()));
                }
                findings.require(known == null || known.equals(command.payload()), () -> "replicas differ in " + last);
                return super.apply(command);
            }

            @Override
            public Optional<Codec<?>> admissionCodec() {
                return store.admissionCodec();
            }
        };
    }

    Operation begin(Message request) {
        if (request instanceof RangeRequest) {
            return new Operation(request, simulation.now(), seen);
        }
        Message tagged = request.toBuilder()
                .setUnknownFields(Calls.field(TAG, writes.size() + 1L))
                .build();
        Operation write = new Operation(tagged, simulation.now(), seen);
        writes.add(write);
        return write;
    }

    private void decided(Message command) {
        int tag = (int) Calls.field(command, TAG);
        if (tag > 0) {
            Operation write = writes.get(tag - 1);
            findings.require(write.expected == null, () -> "a write is applied twice: " + command);
            findings.require(!write.isRefused, () -> "a refused write is applied: " + command);
            write.expected = apply(write.request);
            write.position = states.size() - 1;
            restartLease(write);
        } else if (command instanceof LeaseRevokeRequest expiry) {
            expire(expiry);
        } else {
            // The store continues its deletions.
            isBehindLargeDelete = false;
        }
    }

    private Model.Answer apply(Message request) {
        long before = model.state().revision();
        Model.Answer answer = model.write(request);
        states.add(model.state());
        int changes = model.changesAt(before + 1);
        findings.countIf(isBehindLargeDelete && changes > 0, Case.WRITE_BEHIND_UNFINISHED_DELETE);
        if (changes > LARGE) {
            isBehindLargeDelete = true;
            findings.count(
                    request instanceof LeaseRevokeRequest
                            ? Case.LEASE_OF_OVER_1000_KEYS_ENDED
                            : Case.DELETE_OF_OVER_1000_KEYS);
        }
        return answer;
    }

    private void restartLease(Operation write) {
        Message response = Objects.requireNonNull(write.expected).response();
        if (response instanceof LeaseGrantResponse grant) {
            terms.put(grant.getID(), new Term(write.sentNanos, write.sentNanos));
        } else if (response instanceof LeaseKeepAliveResponse renewal && renewal.getTTL() > 0) {
            Term term = terms.get(renewal.getID());
            terms.put(renewal.getID(), new Term(term.grantedNanos, Math.max(term.renewedNanos, write.sentNanos)));
            findings.countIf(
                    write.sentNanos - term.grantedNanos > 1e9 * renewal.getTTL(), Case.LEASE_KEPT_BEYOND_ITS_TIME);
        }
    }

    private void expire(LeaseRevokeRequest expiry) {
        Long seconds = model.leases().get(expiry.getID());
        if (seconds != null) {
            long nanos = simulation.now() - terms.get(expiry.getID()).renewedNanos;
            findings.require(
                    nanos * clockRateMax >= 1e9 * seconds,
                    () -> "a lease of " + seconds + " s ends " + Duration.ofNanos(nanos)
                            + " after its renewal was sent");
            findings.count(Case.LEASE_EXPIRED);
            apply(expiry);
        }
    }

    /** Checks an answer. Returns whether it came from the store, so that its outcome is final. */
    boolean end(Operation operation, Model.Answer answer) {
        findings.saw(answer.revision() + answer.error().hashCode());
        switch (answer.error()) {
            case "TIMEOUT" -> operation.isUnknown = true;
            case "NO_LEADER", "STOPPED", "NO_SPACE", "TOO_MANY_REQUESTS" -> {
                operation.isRefused = true;
                findings.require(
                        operation.expected == null,
                        () -> "an applied write gets " + answer.error() + ": " + operation.request);
                findings.countIf(!(operation.request instanceof RangeRequest), Case.WRITE_REFUSED);
            }
            default -> {
                findings.countIf(answer.error().equals("COMPACTED"), Case.REVISION_COMPACTED);
                if (operation.request instanceof RangeRequest range) {
                    endRead(operation, range, answer);
                } else {
                    endWrite(operation, answer);
                }
            }
        }
        return !operation.isUnknown && !operation.isRefused;
    }

    private void endWrite(Operation write, Model.Answer answer) {
        findings.require(
                answer.equals(write.expected),
                () -> "a write gets a wrong answer: " + write.request + " gets " + answer + ", not " + write.expected);
        seen = Math.max(seen, write.position);
        findings.count(Case.WRITE_ANSWERED);
        if (write.request instanceof TxnRequest txn
                && txn.getCompareCount() > 0
                && answer.response() instanceof TxnResponse response) {
            findings.count(response.getSucceeded() ? Case.SWAP_SUCCEEDED : Case.SWAP_FAILED);
        }
    }

    /** Takes the first point that fits, which leaves the most choice to later reads. */
    private void endRead(Operation read, RangeRequest range, Model.Answer answer) {
        int first = range.getSerializable() ? 0 : read.seenBefore;
        int position = IntStream.range(first, states.size())
                .filter(at -> !answer.error().isEmpty() || states.get(at).revision() == answer.revision())
                .filter(at -> model.read(range, states.get(at)).equals(answer))
                .findFirst()
                .orElse(-1);
        findings.require(
                position >= 0,
                () -> "a read fits no state from " + states.get(first) + " to " + model.state() + ": " + range
                        + " gets " + answer);
        seen = Math.max(seen, position);
        findings.count(Case.READ_ANSWERED);
        if (answer.error().isEmpty()) {
            findings.countIf(range.getRevision() > 0 && range.getRevision() < answer.revision(), Case.READ_OF_THE_PAST);
            findings.countIf(answer.revision() < states.get(read.seenBefore).revision(), Case.OLD_SERIALIZABLE_READ);
        }
    }

    /** A watcher has got this revision, so later reads must show it. */
    void watched(long revision) {
        while (seen + 1 < states.size() && states.get(seen).revision() < revision) {
            seen++;
        }
    }

    void countUnknownWrites() {
        writes.stream()
                .filter(write -> write.isUnknown)
                .forEach(write -> findings.count(
                        write.expected == null ? Case.UNKNOWN_WRITE_NOT_APPLIED : Case.UNKNOWN_WRITE_APPLIED));
    }
}
