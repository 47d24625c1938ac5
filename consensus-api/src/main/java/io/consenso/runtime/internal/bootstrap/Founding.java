// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.bootstrap;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.internal.advice.WaitLog.Advice;
import io.consenso.runtime.internal.core.log.FoundingRecord;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.proto.RecordStage;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets the founders agree on one {@link FoundingRecord}. Loop lane only.
 *
 * <p>The first founder collects the storage ids and proposes them. Each storage binds itself to one record, durably,
 * even if the record names an earlier storage of its replica. The record is agreed when a storage of <em>each</em>
 * founder in it is bound to it. So no second record is agreed while one of these founders keeps its storage. A majority
 * is not sufficient, because two majorities may share only a founder that has lost its storage in between.
 */
final class Founding {
    /** How long the founders in {@code formWithout} get to answer. One of them may know that the group exists. */
    private static final long GRACE_NANOS = Duration.ofSeconds(2).toNanos();

    private final ReplicaContext context;
    private final Founders founders;
    private final StoredState stored;
    private final FoundingInquiry inquiry;
    private final long graceEndsAt;

    /** The last {@code HELLO} of each peer. This class calls it a question, and {@code HELLO_CONFIRMED} an answer. */
    private final Map<PeerId, Hello> questions = new TreeMap<>();

    /**
     * The random number in this replica's questions to each peer. An answer counts only if it repeats the number. When
     * a peer appears with a new storage, it gets a new number, so late answers of its lost storage are ignored.
     */
    private final Map<PeerId, Long> numbers = new TreeMap<>();

    private final Map<PeerId, Hello> answers = new TreeMap<>();
    private final Set<PeerId> answeredLately = new TreeSet<>();

    /** The storages that have answered. They are still known after the {@link #end}. */
    private final Map<PeerId, Long> answeredBy = new TreeMap<>();

    Founding(ReplicaContext context, Founders founders, StoredState stored) {
        this.context = context;
        this.founders = founders;
        this.stored = stored;
        inquiry = new FoundingInquiry(context, founders.setup(), stored);
        graceEndsAt = context.host().nanoTime() + GRACE_NANOS;
    }

    FoundingInquiry inquiry() {
        return inquiry;
    }

    long numberFor(PeerId peer) {
        return numbers.computeIfAbsent(peer, _ -> context.host().random().nextLong() | 1);
    }

    /**
     * Records a question. Returns whether the peer is new, has another storage or record, or has become a member. The
     * caller must then ask the peer at once.
     */
    boolean onQuestion(Hello question) {
        Hello before = questions.put(question.from(), question);
        if (before == null || before.storageId() != question.storageId()) {
            numbers.remove(question.from());
            answers.remove(question.from());
            answeredBy.remove(question.from());
            return true;
        }
        return !before.record().equals(question.record()) || before.isOfMember() != question.isOfMember();
    }

    void onAnswer(Hello answer) {
        if (answer.number() == numberFor(answer.from())) {
            record(answer);
        }
    }

    /**
     * Records that a process which is not a founder has refused a question. It may belong to a later history of the same
     * group. That counts like the answer of a member.
     */
    void onRefusal(Hello report) {
        boolean hasSameFounders = founders.config()
                .equals(Optional.of(GroupSetup.asFormed(report.header().getGroup())));
        if (report.isOfMember() && hasSameFounders) {
            record(report);
        } else {
            inquiry.onReply(report.from(), false);
        }
    }

    private void record(Hello answer) {
        answers.put(answer.from(), answer);
        answeredLately.add(answer.from());
        answeredBy.put(answer.from(), answer.storageId());
        if (!isFounder(answer.from())) {
            inquiry.onReply(answer.from(), answer.isOfMember());
        }
    }

    boolean isFounder(PeerId peer) {
        return founders.members().filter(voters -> voters.contains(peer)).isPresent();
    }

    /** Returns the questions to answer again when this replica has bound itself or has entered the group. */
    Collection<Hello> questions() {
        return questions.values();
    }

    /**
     * Returns why the founding does not end, and what the operator can do. A peer counts as silent if it has not answered
     * since the last call, because it may have stopped after its first answer.
     */
    Optional<Advice> describeWait(List<PeerId> asked) {
        List<PeerId> silent =
                asked.stream().filter(peer -> !answeredLately.contains(peer)).toList();
        answeredLately.clear();
        List<PeerId> silentFounders = silent.stream().filter(this::isFounder).toList();
        PeerId self = context.self();
        boolean isReplaced = stored.record().isBound() && stored.record().idOf(self) != stored.storageId();
        // Without fixed founders, an autopilot explains the wait.
        // It cannot see that the record names an earlier storage of this replica.
        boolean isExplained = founders.setup().founders().isEmpty()
                && !(isReplaced && silent.isEmpty() && inquiry.members().isEmpty());
        if (!boundToOtherRecord().isEmpty()) {
            return Optional.of(Advice.fault("cannot form the group, because " + boundToOtherRecord()
                            + " have begun to form it with other storages")
                    .withLastResort(
                            "If no founder is a member, stop all of them, delete their data and start them again."
                                    + " If one is a member, that would lose every command of the group"));
        } else if (isExplained || knowsFounderInGroup()) {
            return Optional.empty();
        } else if (!inquiry.members().isEmpty()) {
            return Optional.of(Advice.fault("does not found the group, because it exists on " + inquiry.members()
                    + ". Run consenso replace-disk " + self + ", or add it if it is no member any more. If they have"
                    + " no leader, run consenso recover"));
        } else if (isReplaced) {
            return Optional.of(Advice.fault(
                            "does not found the group, because it was founded with another storage of " + self
                                    + ", and no member answers. "
                                    + (silent.isEmpty() ? "" : "Start " + silent + ", which may have its data. ")
                                    + "If the data of all members is lost, restore a backup")
                    .withLastResort("To begin empty instead, which loses every command of the group, stop all founders"
                            + " and delete their data before you start any of them"));
        } else if (!silentFounders.isEmpty()) {
            return Optional.of(
                    Advice.expected(
                            "waits for all voters to form the group; no reply yet from " + silentFounders
                                    + ". If one of them has never run and cannot be started, start all others with the same formWithout"));
        }
        return Optional.empty();
    }

    private boolean knowsFounderInGroup() {
        return answers.values().stream().anyMatch(answer -> answer.isOfMember() && isFounder(answer.from()));
    }

    /** Returns whether another storage has answered under the name of the sender. */
    boolean isOutdated(Hello hello) {
        return answeredBy.getOrDefault(hello.from(), hello.storageId()) != hello.storageId();
    }

    /** Forgets the hellos, which a member does not need. They would be a quarter of an idle replica's memory. */
    void end() {
        questions.clear();
        numbers.clear();
        answers.clear();
        answeredLately.clear();
    }

    /** Returns the founders that are bound to another record than this replica. Then neither record can be agreed. */
    private List<PeerId> boundToOtherRecord() {
        return answers.values().stream()
                .filter(answer -> stored.record().isBound() && answer.record().isBound() && !isBoundLikeSelf(answer))
                .map(Hello::from)
                .toList();
    }

    /** Returns when {@link #proceed} must be called without a new answer. */
    long wakeAt(long nowNanos) {
        long graceEnd = nowNanos < graceEndsAt && !context.formWithout().isEmpty() ? graceEndsAt : Long.MAX_VALUE;
        return Math.min(graceEnd, inquiry.wakeAt(nowNanos));
    }

    /**
     * Binds this storage to a record, if a peer has sent one or this founder may propose one. Returns the record of the
     * group once it is known. That record may lack this storage, or name another storage for this replica.
     */
    Optional<FoundingRecord> proceed(Membership voters, long nowNanos) {
        Optional<FoundingRecord> agreed =
                records().filter(FoundingRecord::isAgreed).findFirst();
        if (agreed.isPresent()) {
            agreed.ifPresent(this::bind);
            return agreed;
        } else if (!inquiry.allowsFounding(nowNanos) && !knowsFounderInGroup()) {
            return Optional.empty();
        } else if (answers.values().stream().anyMatch(Hello::isOfMember)) {
            return isConfirmedByFounders(voters) ? Optional.of(collected(voters)) : Optional.empty();
        }
        if (!stored.record().isBound()) {
            records()
                    .filter(FoundingRecord::isBound)
                    .findFirst()
                    .or(() -> mayPropose(voters, nowNanos) ? Optional.of(collected(voters)) : Optional.empty())
                    .ifPresent(this::bind);
        }
        FoundingRecord own = stored.record();
        boolean isAgreed = own.isBound() && needed(own.names()).allMatch(peer -> isBoundLikeSelf(answers.get(peer)));
        return isAgreed ? Optional.of(own.at(RecordStage.AGREED)) : Optional.empty();
    }

    private Stream<FoundingRecord> records() {
        return answers.values().stream().map(Hello::record);
    }

    private Stream<PeerId> needed(Set<PeerId> names) {
        return names.stream()
                .filter(peer ->
                        !peer.equals(context.self()) && !context.formWithout().contains(peer));
    }

    private boolean isBoundLikeSelf(@Nullable Hello answer) {
        return answer != null
                && answer.record().isBound()
                && answer.record().storages().equals(stored.record().storages());
    }

    private void bind(FoundingRecord record) {
        stored.bind(founders.config().orElseThrow(), record.at(RecordStage.BOUND));
    }

    /**
     * Returns a record of the storages that have answered. An id that a founder has noted earlier takes precedence over
     * the id in an answer, because the earlier storage may have data.
     */
    private FoundingRecord collected(Membership voters) {
        FoundingRecord all = records().reduce(stored.record(), FoundingRecord::merge);
        for (Hello answer : answers.values()) {
            all = all.orElse(answer.from(), answer.storageId());
        }
        return all.orElse(context.self(), stored.storageId())
                .only(voters::isVoter)
                .at(RecordStage.NOTED);
    }

    /** All founders that have the same answers choose the same proposer: the first one that is not left out. */
    private boolean mayPropose(Membership voters, long nowNanos) {
        Set<PeerId> needed = Stream.concat(
                        Stream.of(context.formWithout()),
                        answers.values().stream().map(Hello::formWithout))
                .map(leftOut -> without(voters, leftOut))
                .filter(rest -> rest.size() < voters.voters().size() && agreeToFormAlone(rest, voters))
                .findFirst()
                .orElse(voters.voters());
        return needed.iterator().next().equals(context.self())
                && haveAnswered(nowNanos < graceEndsAt ? voters.voters() : needed);
    }

    private boolean agreeToFormAlone(Set<PeerId> rest, Membership voters) {
        EngineFactory<?> engine = founders.setup().engine();
        return rest.size() >= Math.max(engine.writeQuorum(voters), engine.electionQuorum(voters))
                && haveAnswered(rest)
                && rest.stream()
                        .allMatch(peer -> without(voters, formWithoutOf(peer)).equals(rest));
    }

    private Set<PeerId> formWithoutOf(PeerId peer) {
        Hello answer = answers.get(peer);
        return answer == null ? context.formWithout() : answer.formWithout();
    }

    private static Set<PeerId> without(Membership voters, Set<PeerId> leftOut) {
        Set<PeerId> rest = new TreeSet<>(voters.voters());
        rest.removeAll(leftOut);
        return rest;
    }

    private boolean haveAnswered(Set<PeerId> names) {
        return names.stream().allMatch(peer -> peer.equals(context.self()) || answers.containsKey(peer));
    }

    /**
     * Decides beside members whose data comes from 0.3 or earlier, and so has no agreed record. Each founder must confirm that it knows no other
     * storage of this replica. For a storage of format 1, which has kept its promises, one member is sufficient.
     */
    private boolean isConfirmedByFounders(Membership voters) {
        List<Hello> confirming =
                answers.values().stream().filter(this::confirms).toList();
        List<PeerId> names = confirming.stream().map(Hello::from).toList();
        return needed(voters.voters()).allMatch(names::contains)
                || (stored.engine().isPresent() && confirming.stream().anyMatch(Hello::isOfMember));
    }

    private boolean confirms(Hello answer) {
        return !answer.isOfMember() || answer.record().idOf(context.self()) == stored.storageId();
    }
}
