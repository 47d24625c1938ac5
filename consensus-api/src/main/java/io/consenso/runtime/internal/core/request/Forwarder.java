// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.PeerId;
import io.consenso.runtime.internal.node.Backoff;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.internal.wire.Sender;
import io.consenso.spi.Frame;
import io.consenso.spi.MemoryBudget;
import java.time.Duration;
import java.util.Optional;

/**
 * Sends this replica's commands to the leader. If none of them is answered for some time, sends an empty block after
 * them. When that block is applied, this replica knows whether the commands were lost, and sends them again only if
 * they were. A slow network or state machine therefore does not cause repeated log entries. Loop lane only.
 */
public final class Forwarder {
    private final ReplicaContext context;
    private final LocalRequests requests;
    private final ProposalSender commands;
    private final OwnSession own;
    private final Runnable wake;

    /** A leader with the same budget has room for this much from two members. It would drop more. */
    private final long windowBytes;

    private long headSeen;
    private long quietSinceNanos;
    private final Backoff asking = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(8));

    /** Whether commands that the leader may have received have expired since the last block was sent. */
    private boolean isFloorStale;

    public Forwarder(ReplicaContext context, LocalRequests requests, Runnable wake) {
        this.context = context;
        this.requests = requests;
        commands = requests.sender();
        own = requests.session();
        this.wake = wake;
        windowBytes = context.node().budget().bytesMax(MemoryBudget.Use.FORWARDED) / 3;
    }

    /** Sends unsent commands if a leader is known. If it sends none, reports expired commands to the leader. */
    public void forward(Optional<PeerId> leader, Sender sender, long nowNanos) {
        if ((!isFloorStale && !commands.hasUnsent())
                || leader.isEmpty()
                || leader.get().equals(context.self())) {
            return;
        }
        while (requests.maySendCommands(windowBytes, nowNanos, wake)) {
            Optional<CommandBlock> block = requests.takeCommands(
                    context.host().nanoTime(), context.options().batchBytesMax());
            if (block.isEmpty()) {
                return;
            }
            send(block.get(), leader.get(), sender);
        }
        if (isFloorStale && own.id() != 0) {
            send(commands.floor(own.id()), leader.get(), sender);
        }
    }

    private void send(CommandBlock block, PeerId leader, Sender sender) {
        isFloorStale = false;
        Frame frame = Frame.of(Headers.encode(EntryCodec.toProto(block)), block.commands());
        sender.send(leader, Envelope.Kind.FORWARD, frame);
    }

    /** Prepares to send all unanswered commands again, because the previous leader may have lost them. */
    public void leaderChanged() {
        own.askAgain();
        commands.resend();
        asking.reset();
    }

    /** Reports that commands have expired, so that the leader need not order them. */
    public void commandExpired() {
        isFloorStale = true;
    }

    /** Checks whether the sent commands have arrived, if none was answered for too long. */
    public void askForLost(long nowNanos, Optional<PeerId> leader, Sender sender) {
        long head = commands.firstAwaited();
        if (head == 0 && headSeen == 0) {
            return;
        }
        if (head != headSeen) {
            headSeen = head;
            quietSinceNanos = nowNanos;
            asking.reset();
        } else if (nowNanos - quietSinceNanos >= asking.pauseNanos()
                && leader.isPresent()
                && !leader.get().equals(context.self())
                && own.id() != 0) {
            quietSinceNanos = nowNanos;
            asking.grow();
            send(commands.inquiry(own.id()), leader.get(), sender);
        }
    }
}
