// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.apply;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.internal.disk.PresumedDiskError;
import io.consenso.runtime.internal.core.request.Admission;
import io.consenso.runtime.internal.core.request.Reply;
import io.consenso.runtime.internal.divergence.Outcomes;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.time.GroupTime;
import io.consenso.runtime.internal.time.Timer;
import io.consenso.spi.Entry;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Makes the calls that change the state, and records their outcomes in the effects and the digest. Apply lane only. */
final class MachineCalls {
    private static final Logger LOG = ForeignText.logger(MachineCalls.class);

    private final ReplicaContext context;
    private final ReplicationStyle replication;
    private final Outcomes outcomes;
    private final @Nullable CommandEffects effects;
    private final GroupTime time;
    private final boolean hasAdmission;
    private boolean hasRejected;
    private boolean hasUnreadableLog;

    MachineCalls(ReplicaContext context, ReplicationStyle replication, StateFeatures features) {
        this.context = context;
        this.replication = replication;
        outcomes = features.outcomes();
        effects = features.effects();
        time = features.time();
        hasAdmission = replication.newAdmission(context.name()).isPresent();
    }

    /** Applies the commands of the timers that are due. Returns their number. */
    int fireTimers(Entry entry, long timeMillis, long seed) {
        int fired = 0;
        while (effects != null) {
            Timer timer = time.timers().pollDue(timeMillis);
            if (timer == null) {
                break;
            }
            Command command = new Command(entry.index(), fired++, timeMillis, seed, 0, timer.command());
            Reply reply = call(command, Bytes.EMPTY, timer, false);
            outcomes.calls().end(command.payload(), reply);
        }
        return fired;
    }

    /**
     * Applies a command. An exception of the state machine is an outcome like a reply. If it halted the replica, all
     * replicas would halt at this entry again after each restart.
     *
     * @param isAwaited whether a caller gets the reply from this replica
     */
    Reply apply(Command command, Bytes companion, boolean isAwaited) {
        Reply reply = call(command, companion, null, isAwaited);
        outcomes.calls().end(command.payload(), reply);
        if (reply.isRejection() && reply.bytes().equals(Admission.REFUSAL)) {
            hasUnreadableLog |= outcomes.replay().covers(command.index(), command.timeMillis());
            if (hasAdmission) {
                outcomes.undecodable(command);
            }
        }
        return reply;
    }

    boolean hasUnreadableLog() {
        return hasUnreadableLog;
    }

    private Reply call(Command command, Bytes companion, @Nullable Timer timer, boolean isAwaited) {
        beginEffects();
        try {
            Bytes reply = Objects.requireNonNull(replication.apply(command, companion), "the reply is null");
            endEffects(true);
            return Reply.of(reply);
        } catch (Exception | PresumedDiskError thrown) {
            Exception e = asOutcome(thrown, command.index(), command.timeMillis(), isAwaited);
            endEffects(false);
            if (timer != null) {
                time.failures().add(timer, command.index(), e);
            } else if (!hasRejected && !(e instanceof ConsensusException.Rejected)) {
                // A Rejected is the state machine's normal way to refuse.
                hasRejected = true;
                LOG.warn(
                        "{}: the state machine threw at entry {}; later exceptions are reported only to callers",
                        context.name(),
                        command.index(),
                        e);
            }
            return Reply.rejection(e);
        }
    }

    /** Calls a method of the state machine that has no reply, but may have effects. */
    void tell(String method, long index, Runnable call) {
        beginEffects();
        try {
            call.run();
            endEffects(true);
            outcomes.calls().end(method);
        } catch (Exception | PresumedDiskError thrown) {
            Exception e = asOutcome(thrown, index, Long.MIN_VALUE, false);
            endEffects(false);
            LOG.warn("{}: the state machine's {}() threw at entry {}", context.name(), method, index, e);
            outcomes.calls().fail(method, e);
        }
    }

    /** Throws an error of the disk, unless a seal can still show that the exception was the acknowledged outcome. */
    private Exception asOutcome(Throwable thrown, long index, long timeMillis, boolean isAwaited) {
        if (!(thrown instanceof PresumedDiskError error)) {
            return (Exception) thrown;
        } else if (isAwaited || !outcomes.tryLeaveToSeal(index, timeMillis, error)) {
            throw error;
        }
        return error.thrown();
    }

    private void beginEffects() {
        outcomes.calls().begin();
        if (effects != null) {
            effects.begin();
        }
    }

    private void endEffects(boolean hasReturned) {
        if (effects != null) {
            effects.end(hasReturned);
        }
    }
}
