// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PrimaryStateMachine;
import io.consenso.PrimaryStateMachine.Executed;
import io.consenso.internal.LengthPrefixed;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.core.request.Reply;
import io.consenso.runtime.internal.core.request.Sessions;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.runtime.internal.wire.PreparedEntry;
import io.consenso.runtime.internal.wire.Work;
import io.consenso.spi.MalformedFrameException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Executes requests on the primary in passive replication. Executes only requests that are next in their sessions, and
 * leaves out those that a session has already applied. Changes neither the state nor the sessions. Apply lane only.
 *
 * <p>The <em>base</em> of an entry is the index of the last entry that applied a command or ended a session. It has no
 * epoch, because Multi-Paxos replicas can store one chosen entry with different ballots.
 */
final class Execution {
    /** The maximum number of requests per call of the state machine. */
    private static final int OFFERED_MAX = 4_096;

    private final PrimaryStateMachine machine;
    private final Sessions sessions;
    private final Consumer<Exception> onThrown;
    private final int batchBytesMax;
    private final int outcomeBytesMax;
    private int takenLast = 1;

    /**
     * A block and its requests that are passed to the state machine.
     *
     * @param first the sequence number of the first passed request
     * @param rests for each passed request, the rest of the block starting with it; then the rest after the last one
     * @param isOutOfPlace whether the block contains requests but none of them can be next in the session
     */
    private record Offer(CommandBlock block, long first, List<Bytes> rests, boolean isOutOfPlace) {
        int size() {
            return Math.max(0, rests.size() - 1);
        }

        CommandBlock from(int request) {
            return block.with(first + request, rests.get(request));
        }
    }

    /**
     * The results of the first requests.
     *
     * @param isRejection whether the state machine threw for the request; then there is a single result, whose reply
     *     describes the exception
     */
    private record Outcomes(List<Executed> executed, boolean isRejection) {
        int size() {
            return executed.size();
        }

        Outcomes part(int from, int to) {
            return new Outcomes(executed.subList(from, to), isRejection);
        }
    }

    Execution(PrimaryStateMachine machine, Sessions sessions, ReplicaOptions options, Consumer<Exception> onThrown) {
        this.machine = machine;
        this.onThrown = onThrown;
        this.sessions = sessions;
        batchBytesMax = options.batchBytesMax();
        outcomeBytesMax = options.commandBytesMax();
    }

    /** Executes requests on the current state. {@code base} is the index of the last entry that changed it. */
    PreparedEntry execute(Work work, long base) throws MalformedFrameException {
        long timeMillis = Math.max(work.timeMillis(), sessions.timeMillis());
        List<Command> requests = new ArrayList<>();
        List<Offer> offers = offers(work, timeMillis, requests);
        Outcomes outcomes = requests.isEmpty() ? new Outcomes(List.of(), false) : outcomes(requests);
        List<CommandBlock> done = new ArrayList<>();
        List<CommandBlock> left = new ArrayList<>();
        int taken = 0;
        for (Offer offer : offers) {
            if (left.isEmpty()) {
                int count = Math.min(offer.size(), outcomes.size() - taken);
                divide(offer, outcomes.part(taken, taken + count), done, left);
                taken += count;
            } else {
                left.add(offer.block());
            }
        }
        left.addAll(work.blocks().subList(offers.size(), work.blocks().size()));
        return new PreparedEntry(timeMillis, work.seed(), base, done, left);
    }

    /**
     * Selects about twice as many requests as the state machine executed in the last call. It would probably not
     * execute more, and decoding them would be wasted work. One more lets the batches grow if it executes half of them.
     */
    private List<Offer> offers(Work work, long timeMillis, List<Command> requests) throws MalformedFrameException {
        int offeredMax = Math.min(OFFERED_MAX, 2 * takenLast + 1);
        Map<Long, Long> last = new HashMap<>();
        List<Offer> offers = new ArrayList<>();
        for (CommandBlock block : work.blocks()) {
            if (requests.size() >= offeredMax) {
                break;
            }
            offers.add(offer(block, work.seed(), timeMillis, last, requests, offeredMax));
        }
        return offers;
    }

    private Offer offer(
            CommandBlock block,
            long seed,
            long timeMillis,
            Map<Long, Long> lastOffered,
            List<Command> requests,
            int offeredMax)
            throws MalformedFrameException {
        Sessions.Session session = sessions.find(block.session()).orElse(null);
        if (block.open().isPresent() || session == null || block.commands().isEmpty()) {
            return new Offer(block, block.first(), List.of(), block.open().isEmpty());
        }
        long last = lastOffered.getOrDefault(session.id(), session.lastSequence());
        long first = block.first();
        long sequence = block.first();
        List<Bytes> rests = new ArrayList<>();
        LengthPrefixed reader = block.reader();
        for (; reader.hasNext() && requests.size() < offeredMax; sequence++) {
            Bytes rest = reader.rest();
            Bytes request = reader.next();
            if (Sessions.Session.isNext(last, sequence, block.floor())) {
                first = rests.isEmpty() ? sequence : first;
                rests.add(rest);
                requests.add(new Command(0, requests.size(), timeMillis, seed, session.id(), request));
                last = sequence;
            }
        }
        if (rests.isEmpty()) {
            return new Offer(block, first, List.of(), sequence - 1 > last);
        }
        rests.add(reader.rest());
        lastOffered.put(session.id(), last);
        return new Offer(block, first, rests, false);
    }

    /**
     * Executes the requests. If the state machine throws, executes the first request alone. If it throws again, the
     * first request is rejected, and the others are passed again later.
     */
    private Outcomes outcomes(List<Command> requests) {
        Outcomes outcomes;
        try {
            outcomes = new Outcomes(fitting(executed(requests)), false);
        } catch (Exception e) {
            if (requests.size() == 1) {
                onThrown.accept(e);
            }
            outcomes = requests.size() == 1
                    ? new Outcomes(List.of(Executed.unchanged(Reply.describe(e))), true)
                    : outcomes(requests.subList(0, 1));
        } catch (OutOfMemoryError e) {
            // The results of many requests may not fit the heap together. The state has not changed.
            if (requests.size() == 1) {
                throw e;
            }
            outcomes = outcomes(requests.subList(0, 1));
        }
        takenLast = outcomes.size();
        return outcomes;
    }

    private List<Executed> executed(List<Command> requests) {
        List<Executed> executed = machine.execute(List.copyOf(requests));
        if (executed.isEmpty() || executed.size() > requests.size()) {
            throw new IllegalStateException("the state machine returned " + executed.size() + " results for "
                    + requests.size() + " requests; expected at least one and at most one per request");
        }
        return executed;
    }

    /** Returns as many results as fit into an entry, at least one. */
    private List<Executed> fitting(List<Executed> executed) {
        long bytes = 0;
        int fitting = 0;
        for (Executed outcome : executed) {
            long size = (long) outcome.update().length() + outcome.reply().length();
            if (size > outcomeBytesMax) {
                throw new IllegalStateException(
                        "update and reply have " + size + " bytes, but the maximum is " + outcomeBytesMax);
            }
            if (fitting > 0 && bytes + size > batchBytesMax) {
                break;
            }
            bytes += size;
            fitting++;
        }
        return executed.subList(0, fitting);
    }

    /**
     * Splits a block into executed and remaining requests. If none of its requests can be next, logs an empty block.
     * This tells the owner to send again from another sequence number.
     */
    private static void divide(Offer offer, Outcomes outcomes, List<CommandBlock> done, List<CommandBlock> left) {
        CommandBlock block = offer.block();
        if (block.open().isPresent()) {
            done.add(block);
        } else if (offer.isOutOfPlace()) {
            done.add(block.with(block.first(), Bytes.EMPTY));
        } else if (offer.size() > 0) {
            List<Bytes> pieces = new ArrayList<>(outcomes.size() * 2);
            for (Executed outcome : outcomes.executed()) {
                pieces.add(outcome.update());
                pieces.add(outcome.reply());
            }
            if (!pieces.isEmpty()) {
                List<Integer> rejections = outcomes.isRejection() ? List.of(0) : List.of();
                done.add(block.with(offer.first(), CommandBlock.Writer.encode(pieces), rejections));
            }
            CommandBlock rest = offer.from(outcomes.size());
            if (!rest.commands().isEmpty()) {
                left.add(rest);
            }
        }
    }
}
