// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.internal.calls.Origin;
import io.consenso.internal.calls.SlowLog;
import io.consenso.internal.flow.SendQueue;
import io.consenso.internal.flow.Window;
import io.consenso.runtime.internal.node.Backoff;
import io.consenso.runtime.proto.ClientCommands;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.ClientRequest;
import io.consenso.runtime.proto.ClientResult;
import io.consenso.runtime.proto.ClientResults;
import io.consenso.runtime.proto.OpenSession;
import io.consenso.runtime.proto.OpenedSession;
import io.consenso.runtime.proto.RefusedCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The commands of a client that have no reply yet. A command gets its sequence number when it is first sent, and is
 * never sent in another session. So the group applies it at most once. Client lane only.
 */
final class Commands {
    private static final List<String> STAGES = List.of("in the queue of the client", "for the network and the leader");

    /** The longest encoding of the length of a command. */
    private static final int LENGTH_BYTES = 5;

    private final Routes routes;
    private final Completions completions;
    private final VersionCheck versions;
    private final Backoff opening = Backoff.ofRequest();
    private final Backoff inquiry = Backoff.ofRequest();
    private final SendQueue<Pending> unsent;
    private final Window<Pending> sent = new Window<>();

    private final SlowLog slow;
    private final long timeoutNanos;

    /** When the first session was opened. The time of the first connection does not make a command slow. */
    private long startedNanos = Long.MAX_VALUE;

    private OpenSession open;
    private Optional<PeerId> leader = Optional.empty();
    private OpenedSession session = OpenedSession.getDefaultInstance();
    private boolean isOpen;
    private boolean hasAskedToOpen;
    private boolean isClosing;
    private long openId;
    private long askedAtNanos = Long.MAX_VALUE;
    private long usedAtNanos;
    private int attempt;
    private volatile long index;

    /** A command without a reply. */
    private final class Pending extends Request<Bytes> implements SendQueue.Item {
        private Bytes command;
        private final int version;

        /** From {@link VersionCheck#nextNumber}. */
        private long number;

        private long sentNanos;

        /** Waits here if it arrives before the results of earlier commands. */
        private @Nullable ClientResult result;

        /** Whether all its copies have the token of the session, so that a refusal covers them. */
        private boolean isRefusable = true;

        private @Nullable String refusal;

        /** A command that a renewal has passed can expire before it, and then keeps its place. */
        private boolean isFinished;

        Pending(Bytes command, Origin origin, int version, long deadlineNanos) {
            super(origin, command.length(), true, deadlineNanos);
            this.command = command;
            this.version = version;
        }

        @Override
        void begin(long nowNanos) {
            add(this, nowNanos);
        }

        @Override
        boolean isCommand() {
            return true;
        }

        @Override
        public int bytes() {
            return bytes;
        }

        @Override
        public long deadlineNanos() {
            return deadlineNanos;
        }

        @Override
        public boolean isRenewal() {
            return origin.isRenewal();
        }

        boolean hasOutcome() {
            return isFinished || result != null || refusal != null;
        }

        void fail(ConsensusException failure) {
            completions.add(this, null, failure);
        }

        /** Ends with the result. If there is none, the outcome is unknown for this reason. */
        void finish(String reason) {
            if (isFinished) {
                return;
            }
            isFinished = true;
            if (refusal != null) {
                fail(new ConsensusException.Overloaded(refusal));
            } else if (result == null) {
                fail(new ConsensusException.OutcomeUnknown(reason));
            } else if (result.getTooLong()) {
                fail(new ConsensusException.OutcomeUnknown("applied, but its reply is longer than a frame"));
            } else if (result.getRejected()) {
                fail(new ConsensusException.Rejected(result.getReply().toStringUtf8()));
            } else {
                completions.add(this, Bytes.wrap(result.getReply().toByteArray()), null);
            }
            result = null;
        }
    }

    Commands(
            Routes routes,
            Completions completions,
            ClientOptions options,
            long timeoutNanos,
            RandomGenerator random,
            SlowLog slow) {
        this.slow = slow;
        this.routes = routes;
        this.timeoutNanos = timeoutNanos;
        this.completions = completions;
        unsent = new SendQueue<>(timeoutNanos);
        versions = new VersionCheck(routes);
        open = OpenSession.newBuilder()
                .setNonceHigh(random.nextLong())
                .setNonceLow(random.nextLong())
                .setTtlMillis(TimeUnit.MILLISECONDS.convert(options.sessionTtl()))
                .build();
    }

    /** Returns a log index that includes all answered commands. Any thread. */
    long index() {
        return index;
    }

    boolean isIdle() {
        return unsent.isEmpty() && sent.isEmpty();
    }

    /** Returns a request that has not begun. Any thread. */
    Request<Bytes> request(Bytes command, Origin origin, int version, long deadlineNanos) {
        return new Pending(command, origin, version, deadlineNanos);
    }

    private void add(Pending command, long nowNanos) {
        // The outcome of a command in an expired session would be unknown.
        if (isIdle() && (!isOpen || (nowNanos - usedAtNanos) / 1_000_000 > open.getTtlMillis() / 2)) {
            reopen();
        }
        command.number = versions.nextNumber();
        if (command.isRenewal()) {
            // In the queue of the leader, a renewal cannot pass the commands of its own session.
            unsent.noteRenewal(nowNanos);
        }
        unsent.add(command);
    }

    private void reopen() {
        isOpen = false;
        openId = routes.nextId();
        askedAtNanos = Long.MAX_VALUE;
        opening.reset();
        versions.reset();
    }

    /** Sends what is due. */
    void run(long nowNanos) {
        if (!leader.equals(routes.leader())) {
            leader = routes.leader();
            reopen();
        }
        expire(nowNanos);
        if (isIdle() || isClosing) {
            return;
        }
        if (leader.isEmpty()) {
            routes.search(nowNanos);
        } else if (isOpen) {
            sendNew(nowNanos);
            inquire(nowNanos);
        } else if (opening.tryNow(nowNanos)) {
            hasAskedToOpen = true;
            askedAtNanos = Math.min(askedAtNanos, nowNanos);
            routes.send(leader.get(), ClientRequest.newBuilder().setId(openId).setOpen(open));
            routes.search(nowNanos);
        }
    }

    /** Prepares for a new history. A restored one may contain an older state of this session, under the same nonce. */
    void forgetSession(RandomGenerator random) {
        open = open.toBuilder()
                .setNonceHigh(random.nextLong())
                .setNonceLow(random.nextLong())
                .build();
        session = OpenedSession.getDefaultInstance();
        hasAskedToOpen = false;
        index = 0;
        reopen();
    }

    /** Sends the last commands. Returns the request that closes the session, if the group may have opened it. */
    Optional<ClientRequest.Builder> close(long nowNanos) {
        if (unsent.flush(nowNanos)) {
            run(nowNanos);
        }
        isClosing = true;
        return hasAskedToOpen
                ? Optional.of(
                        ClientRequest.newBuilder().setOpen(open.toBuilder().setClose(true)))
                : Optional.empty();
    }

    private void sendNew(long nowNanos) {
        if (sent.isEmpty()) {
            inquiry.restart(nowNanos);
        }
        while (unsent.beginBatch(nowNanos)) {
            long first = sent.end();
            boolean awaitsVersion = !fillBatch(nowNanos);
            unsent.endBatch(sent.end(), nowNanos);
            sendFrom(first, nowNanos);
            if (awaitsVersion) {
                versions.ask(nowNanos);
                return;
            }
        }
    }

    /** Numbers the commands that the window has room for. Returns false if one must wait for the version of the group. */
    private boolean fillBatch(long nowNanos) {
        for (Pending next = unsent.next(); next != null; next = unsent.next()) {
            if (awaitsVersion(next)) {
                return false;
            } else if (!versions.allows(next.version)) {
                unsent.remove().fail(versions.refusal(next.version));
            } else if (next.bytes <= session.getCommandBytesMax()) {
                unsent.take();
                next.sentNanos = nowNanos;
                sent.add(next);
            } else {
                unsent.remove()
                        .fail(new ConsensusException.TooLarge("a command of " + next.bytes + " bytes, at most "
                                + session.getCommandBytesMax() + " are accepted"));
            }
        }
        return true;
    }

    /** Later commands wait behind such a one, so that they keep their order. */
    private boolean awaitsVersion(Pending command) {
        return !versions.allows(command.version) && !versions.isAnswered(command.number);
    }

    /** Asks for late results instead of repeating the commands, so that a slow group does not log them twice. */
    private void inquire(long nowNanos) {
        if (!sent.isEmpty() && inquiry.tryNow(nowNanos)) {
            send(sent.end(), List.of(), nowNanos);
            routes.search(nowNanos);
        }
    }

    private void sendFrom(long first, long nowNanos) {
        List<ByteString> batch = new ArrayList<>();
        long bytes = 0;
        for (long sequence = first; sequence < sent.end(); sequence++) {
            Bytes command = sent.get(sequence).command;
            if (!batch.isEmpty() && bytes + command.length() + LENGTH_BYTES > session.getBatchBytesMax()) {
                send(sequence - batch.size(), batch, nowNanos);
                batch.clear();
                bytes = 0;
            }
            batch.add(UnsafeByteOperations.unsafeWrap(command.asByteBuffer()));
            bytes += command.length() + LENGTH_BYTES;
        }
        if (!batch.isEmpty()) {
            send(sent.end() - batch.size(), batch, nowNanos);
        }
    }

    private void send(long first, List<ByteString> batch, long nowNanos) {
        ClientCommands.Builder commands = ClientCommands.newBuilder()
                .setSession(session.getSession())
                .setNonceHigh(open.getNonceHigh())
                .setFloor(sent.first())
                .setFirstSequence(first)
                .setAttempt(attempt)
                .setReportsLosses(true)
                .setToken(session.getToken())
                .setSheds(unsent.shedding(nowNanos).isPresent())
                .addAllCommands(batch);
        long leftNanos = 0;
        for (long sequence = first; sequence < first + batch.size(); sequence++) {
            Pending pending = sent.get(sequence);
            leftNanos = Math.max(leftNanos, pending.deadlineNanos - nowNanos);
            if (pending.isRenewal()) {
                commands.setRenewsLease(true);
            }
        }
        commands.setTimeoutMillis((int) Math.min(Integer.MAX_VALUE, leftNanos / 1_000_000 + 1));
        routes.send(leader.orElseThrow(), ClientRequest.newBuilder().setCommands(commands));
    }

    private void resend(long nowNanos) {
        attempt++;
        inquiry.restart(nowNanos);
        unsent.forget(sent.first());
        sendFrom(sent.first(), nowNanos);
    }

    void receive(PeerId from, ClientReply reply, long nowNanos) {
        if (isClosing || !leader.equals(Optional.of(from))) {
            return;
        }
        versions.receive(reply);
        boolean answersOpen = !isOpen && reply.getId() == openId;
        switch (reply.getReplyCase()) {
            case RESULTS -> {
                if (reply.getResults().getSession() == session.getSession()) {
                    onResults(reply.getResults(), nowNanos);
                }
            }
            case REFUSED -> {
                if (reply.getRefused().getToken() == session.getToken()) {
                    onRefused(reply.getRefused(), nowNanos);
                }
            }
            case REOPEN -> {
                if (isOpen) {
                    reopen();
                }
            }
            case OPENED -> {
                if (answersOpen) {
                    onOpened(reply.getOpened(), nowNanos);
                }
            }
            case LOCATION -> {
                if (answersOpen
                        && reply.getLocation().getLeads()
                        && !reply.getLocation().getNoSpace().isEmpty()) {
                    failUnsent(new ConsensusException.NoSpace(
                            ForeignText.line(reply.getLocation().getNoSpace())));
                }
            }
            case FAILURE -> {
                if (answersOpen && reply.getFailure().getOverloaded()) {
                    failUnsent(new ConsensusException.Overloaded(
                            ForeignText.line(reply.getFailure().getMessage())));
                }
            }
            // These answer other calls than commands.
            case STATUS, CHUNK, FEED, CHECK, GROUPS, VERSION, ERASE, REPLY_NOT_SET -> {}
        }
    }

    private void onOpened(OpenedSession opened, long nowNanos) {
        if (opened.getSession() != session.getSession()) {
            finishBelow(sent.end(), "the session expired before the reply arrived");
        }
        if (opened.getToken() != session.getToken()) {
            for (long sequence = sent.first(); sequence < sent.end(); sequence++) {
                sent.get(sequence).isRefusable = false;
                sent.get(sequence).refusal = null;
            }
        }
        unsent.setRoundTrip(nowNanos - Math.min(askedAtNanos, nowNanos));
        unsent.setTimes(opened.getApplyNanos(), opened.getCommitNanos());
        unsent.setCostHidden(opened.getExecutesFirst());
        session = opened;
        startedNanos = Math.min(startedNanos, nowNanos);
        isOpen = true;
        usedAtNanos = nowNanos;
        resend(nowNanos);
    }

    private void onRefused(RefusedCommands refused, long nowNanos) {
        long end = Math.min(sent.end(), refused.getEndSequence());
        for (long sequence = Math.max(sent.first(), refused.getFirstSequence()); sequence < end; sequence++) {
            if (sent.get(sequence).isRefusable) {
                sent.get(sequence).refusal = ForeignText.line(refused.getReason());
            }
        }
        finishBelow(0, "");
        if (sent.first() >= end) {
            unsent.refused(end, nowNanos);
        }
    }

    private void onResults(ClientResults results, long nowNanos) {
        long highest = Math.max(index, results.getIndex());
        index = highest;
        long before = sent.first();
        for (int i = 0; i < results.getResultsCount(); i++) {
            if (sent.contains(results.getFirstSequence() + i)) {
                sent.get(results.getFirstSequence() + i).result = results.getResults(i);
            }
        }
        if (!sent.isEmpty() && sent.get(before).result != null) {
            logIfSlow(sent.get(before), results.getIndex(), nowNanos);
        }
        finishBelow(results.getStoredFrom(), "it was probably applied, but its reply is no longer stored");
        if (results.getResultsCount() > 0) {
            unsent.setTimes(results.getApplyNanos(), results.getCommitNanos());
        }
        unsent.answered(
                sent.first() > before ? sent.first() : results.getFirstSequence() + results.getResultsCount(),
                nowNanos);
        if (sent.first() > before) {
            usedAtNanos = nowNanos;
            inquiry.restart(nowNanos);
        }
        if (isOpen && results.hasIncompleteAttempt() && results.getIncompleteAttempt() == attempt) {
            resend(nowNanos);
        } else if (isOpen && showsLoss(results)) {
            attempt++;
            send(sent.end(), List.of(), nowNanos);
        }
    }

    private void logIfSlow(Pending command, long atIndex, long nowNanos) {
        long began = Math.min(command.sentNanos, Math.max(startedNanos, command.deadlineNanos - timeoutNanos));
        if (slow.admits(began, nowNanos)) {
            slow.log(
                    "client of " + routes.group() + ": a command at entry " + atIndex,
                    STAGES,
                    began,
                    command.sentNanos,
                    nowNanos);
        }
    }

    /** Returns whether the leader says that it has sent results which have not arrived before this message. */
    private boolean showsLoss(ClientResults results) {
        return results.hasSentInAttempt()
                && results.getSentInAttempt() == attempt
                && !sent.isEmpty()
                && sent.first() < results.getFirstSequence();
    }

    /** Completes the first commands as far as they have results. Those below this number fail if they have none. */
    private void finishBelow(long sequence, String reason) {
        while (!sent.isEmpty()
                && (sent.first() < sequence || sent.get(sent.first()).hasOutcome())) {
            sent.removeFirst().finish(reason);
        }
    }

    private void expire(long nowNanos) {
        for (long sequence = sent.first(); sequence < sent.end(); sequence = Math.max(sequence + 1, sent.first())) {
            Pending pending = sent.get(sequence);
            if (pending.deadlineNanos - nowNanos <= 0) {
                pending.finish("no reply from the group before the deadline");
                finishBelow(0, "");
            } else if (!pending.isRenewal()) {
                break;
            }
        }
        SendQueue.Refused<Pending> refused = unsent.shed(nowNanos, isOpen);
        if (refused != null) {
            refused.items().forEach(command -> command.fail(refused.overload().orElseGet(routes::unanswered)));
        }
    }

    /** Fails the commands that were never sent. */
    void failUnsent(ConsensusException failure) {
        while (!unsent.isEmpty()) {
            unsent.remove().fail(failure);
        }
    }

    /** Fails all commands. The outcome of those that were sent is unknown. */
    void failAll(ConsensusException reason) {
        finishBelow(sent.end(), "no reply has arrived: " + reason.getMessage());
        failUnsent(reason);
    }
}
