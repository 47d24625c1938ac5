// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.Standing.Phase;
import io.consenso.autopilot.proto.ProcessState;
import io.consenso.autopilot.proto.RawInquiry;
import io.consenso.runtime.AutopilotChannel;
import io.consenso.runtime.Node;
import io.consenso.spi.Frame;
import io.consenso.spi.Host;
import io.consenso.spi.Transport;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Asks the other processes for their reports, and answers their questions. An answer repeats the time of its question, so
 * a late frame never passes for a recent one. Thread-safe.
 */
final class ReportExchange implements Transport.Receiver {
    private static final Logger LOG = ForeignText.logger("io.consenso.autopilot.Survey");
    private static final int FRAME_BYTES_MAX = 256 << 10;

    private final Transport transport;
    private final AutopilotChannel channel;
    private final long asker;
    private final Supplier<Report> own;
    private final Host host;
    private final AutopilotOptions options;
    private final RoundScheduler scheduler;
    private final boolean answersPolls;

    // Guarded by this.
    private final Map<PeerId, Answer> answers = new TreeMap<>();
    private final Set<PeerId> pollable = new HashSet<>();

    /** When each peer was last asked. */
    private final Map<PeerId, Long> sentAtNanos = new TreeMap<>();

    /** When each peer last asked. */
    private final Map<PeerId, Long> askers = new TreeMap<>();

    /** When each peer counts as heard, after a time without questions. */
    private final Map<PeerId, Long> expected = new TreeMap<>();

    private final Set<PeerId> onReserved = new HashSet<>();
    private Set<PeerId> asked = Set.of();
    private long askedAtNanos;
    private Optional<PeerId> firstWithGroup = Optional.empty();
    private boolean isInvalidLogged;

    // Reports seldom change, so the last one of this process and of each asked peer is not converted again.
    private final Map<PeerId, Encoded> received = new TreeMap<>();
    private @Nullable Encoded sent;

    private record Encoded(Report report, ByteString bytes) {}

    ReportExchange(
            Node node,
            String group,
            AutopilotOptions options,
            Supplier<Report> own,
            RoundScheduler scheduler,
            boolean answersPolls) {
        this.options = options;
        this.own = own;
        this.scheduler = scheduler;
        this.answersPolls = answersPolls;
        host = node.host();
        transport = node.transport();
        channel = new AutopilotChannel(transport, group);
        asker = host.random().nextLong();
    }

    void start() {
        channel.subscribe(this, (from, frame) -> receive(from, frame, true));
    }

    /**
     * Asks these peers, and forgets the others. A peer that is overloaded is asked only when the last question to it has
     * expired. Otherwise thousands of groups could keep all answers too old to count, and so keep each other awake.
     */
    void ask(Set<PeerId> peers, Predicate<PeerId> isOverloaded, long nowNanos) {
        Set<PeerId> moved;
        synchronized (this) {
            asked = peers;
            askedAtNanos = nowNanos;
            onReserved.retainAll(peers);
            moved = Set.copyOf(onReserved);
            answers.keySet().retainAll(peers);
            received.keySet().retainAll(peers);
            expected.keySet().retainAll(peers);
            pollable.retainAll(peers);
            sentAtNanos.keySet().retainAll(peers);
            askers.values().removeIf(nanos -> nowNanos - nanos >= options.freshNanos());
        }
        Frame question = frame(RawInquiry.newBuilder().setAsker(asker).setAskedAtNanos(nowNanos));
        boolean isTaken = channel.isTaken();
        for (PeerId peer : peers) {
            if (noteQuestion(peer, isOverloaded.test(peer), nowNanos)) {
                transport.send(channel.name(isTaken || moved.contains(peer)), peer, question);
            }
        }
    }

    /** Returns false if the question must be left out. */
    private synchronized boolean noteQuestion(PeerId peer, boolean isOverloaded, long nowNanos) {
        Long before = sentAtNanos.get(peer);
        boolean isDue = !isOverloaded || before == null || nowNanos - before >= options.freshNanos();
        if (isDue) {
            sentAtNanos.put(peer, nowNanos);
        }
        return isDue;
    }

    private Frame frame(RawInquiry.Builder inquiry) {
        inquiry.setState(encode(own.get()));
        if (inquiry.getAnswer()) {
            inquiry.setAnswererAnswersPolls(answersPolls);
        } else {
            inquiry.setAskerAnswersPolls(answersPolls);
        }
        return Frame.of(Bytes.wrap(inquiry.build().toByteArray()));
    }

    private synchronized ByteString encode(Report report) {
        if (sent == null || !sent.report().equals(report)) {
            sent = new Encoded(report, report.encode().toByteString());
        }
        return sent.bytes();
    }

    private synchronized Report decode(PeerId from, ByteString bytes) throws InvalidProtocolBufferException {
        Encoded last = received.get(from);
        if (last == null || !last.bytes().equals(bytes)) {
            last = new Encoded(Report.decode(ProcessState.parseFrom(bytes)), bytes);
            if (asked.contains(from)) {
                received.put(from, last);
            }
        }
        return last.report();
    }

    @Override
    public void onFrame(PeerId from, Bytes frame) {
        receive(from, frame, false);
    }

    private void receive(PeerId from, Bytes frame, boolean isReserved) {
        try {
            if (frame.length() > FRAME_BYTES_MAX) {
                throw new IllegalArgumentException("it has " + frame.length() + " bytes");
            }
            RawInquiry inquiry = RawInquiry.parseFrom(frame.asByteBuffer());
            Report report = decode(from, inquiry.getState());
            // The group that a founder meets is usually its own, which it must be able to complete.
            if (report.hasGroup() && firstWithGroup().isEmpty() && own.get().phase() != Phase.FOUNDING) {
                meetGroup(from);
            }
            Runnable tell = note(from, inquiry, report);
            if (!inquiry.getAnswer()) {
                noteChannel(from, isReserved);
                transport.send(
                        channel.name(isReserved),
                        from,
                        frame(inquiry.toBuilder().setAnswer(true)));
            }
            tell.run();
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            logOnce(from, e);
        }
    }

    /** A peer that asks on the usual channel again may have gone back to a build that knows no other. */
    private synchronized void noteChannel(PeerId from, boolean isReserved) {
        if (isReserved && asked.contains(from)) {
            onReserved.add(from);
        } else {
            onReserved.remove(from);
        }
    }

    private synchronized void meetGroup(PeerId from) {
        firstWithGroup = firstWithGroup.or(() -> Optional.of(from));
    }

    /**
     * Records a question or an answer. Returns the call that tells the scheduler whether the peer's report differs from
     * its last answer. The caller runs it outside the lock.
     */
    private synchronized Runnable note(PeerId from, RawInquiry inquiry, Report report) {
        boolean hasRoom = askers.size() < WantedReader.MEMBERS_MAX || askers.containsKey(from);
        if (!inquiry.getAnswer() && report.standing().founders().isPresent() && hasRoom) {
            askers.put(from, host.nanoTime());
        }
        Answer known = answers.get(from);
        if (!asked.contains(from) || (inquiry.getAnswer() && !isNewer(inquiry, known))) {
            return () -> {};
        }
        if (inquiry.getAnswer()) {
            answers.put(from, new Answer(report, inquiry.getAskedAtNanos()));
        }
        boolean isPollable = inquiry.getAnswer() ? inquiry.getAnswererAnswersPolls() : inquiry.getAskerAnswersPolls();
        boolean isOtherBuild = isPollable ? pollable.add(from) : pollable.remove(from);
        boolean isSame = known != null && known.report().saysTheSameAs(report);
        if (isOtherBuild || (!isSame && !inquiry.getAnswer())) {
            return scheduler::onNews;
        } else if (!isSame) {
            return scheduler::onNewAnswer;
        }
        return inquiry.getAnswer() ? scheduler::onAnswer : () -> {};
    }

    private boolean isNewer(RawInquiry answer, @Nullable Answer known) {
        return answer.getAsker() == asker && (known == null || answer.getAskedAtNanos() - known.askedAtNanos() > 0);
    }

    private synchronized void logOnce(PeerId from, Exception reason) {
        if (!isInvalidLogged) {
            isInvalidLogged = true;
            LOG.warn("{}: dropped an invalid frame from {}: {}", channel.name(false), from, ForeignText.reason(reason));
        }
    }

    /** Returns the last answer of each peer that was asked at this time or later. */
    synchronized SortedMap<PeerId, Answer> answersSince(long nanos) {
        SortedMap<PeerId, Answer> recent = new TreeMap<>(answers);
        recent.values().removeIf(answer -> answer.askedAtNanos() - nanos < 0);
        return recent;
    }

    /** Returns the peers that have answered a question or, before the end of a rest, a poll from this time or later. */
    synchronized Set<PeerId> heardSince(long nanos) {
        Set<PeerId> heard = new TreeSet<>(answersSince(nanos).keySet());
        expected.forEach((peer, polledAtNanos) -> {
            if (polledAtNanos - nanos >= 0) {
                heard.add(peer);
            }
        });
        return heard;
    }

    /** Counts the peer as heard at this time, although it was not asked. */
    synchronized void expect(PeerId peer, long polledAtNanos) {
        expected.put(peer, polledAtNanos);
    }

    /** Shortens the silence of the peer by a time in which it was not asked. */
    synchronized void discountSilence(PeerId peer, long nanos) {
        Answer answer = answers.get(peer);
        if (answer != null) {
            expected.merge(peer, answer.askedAtNanos(), (one, other) -> one - other > 0 ? one : other);
        }
        expected.computeIfPresent(peer, (_, heardAtNanos) -> heardAtNanos + nanos);
    }

    /** Returns whether all peers have answered the last question. */
    synchronized boolean isAnswered() {
        for (PeerId peer : asked) {
            Answer answer = answers.get(peer);
            if (answer == null || answer.askedAtNanos() - askedAtNanos < 0) {
                return false;
            }
        }
        return true;
    }

    /** Forgets the answers of all other peers, so that their next frames count as news and wake the autopilot. */
    synchronized void forgetAllBut(Set<PeerId> peers) {
        answers.keySet().retainAll(peers);
    }

    /** Returns those of the peers whose build answers polls, according to their last frame. */
    synchronized Set<PeerId> answeringPolls(Set<PeerId> peers) {
        Set<PeerId> those = new TreeSet<>(peers);
        those.retainAll(pollable);
        return those;
    }

    /** Returns the peers that have asked lately, and belong to a group or found one. */
    synchronized Set<PeerId> askers() {
        return Set.copyOf(askers.keySet());
    }

    /** Returns the first peer since the start that has shown that a group exists, unless this process was founding one. */
    synchronized Optional<PeerId> firstWithGroup() {
        return firstWithGroup;
    }

    void close() {
        channel.unsubscribe();
    }
}
