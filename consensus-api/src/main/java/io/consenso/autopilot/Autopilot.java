// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.Standing;
import io.consenso.Status;
import io.consenso.runtime.Node;
import io.consenso.runtime.NodeAccess;
import io.consenso.runtime.Replica;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Starts a replica in the same way on every process and at every start, and keeps its group at the wanted members.
 *
 * <pre>{@code
 * Autopilot autopilot = Autopilot.start(
 *         node.replica("counter").engine(Raft.engine()).stateMachine(new Counter()),
 *         WantedMembers.file(Path.of("/etc/counter/members")));
 * autopilot.replica().propose(Bytes.ofLong(1));
 * }</pre>
 *
 * <p>A replica with data returns to its group. An empty one waits to be added, or founds a group if all wanted processes
 * answer that they are empty, too. The leader adds wanted members, removes the others, and replaces those that return with
 * an empty storage. It changes one voter at a time, and only while a majority is healthy and all that answer want the same.
 * Otherwise it waits, and {@link Replica#advice} says why. Silence never founds a group or removes a wanted member.
 *
 * <p>It keeps each {@linkplain WantedMembers#read stand-by} as a learner. No change of the voters waits for a stand-by. If
 * the list swaps the roles, it promotes the new voters before it demotes the old ones.
 *
 * <p>If the stop of unwanted members would cost the majority, the leader removes them after 10 s, provided that a
 * majority of the wanted members are healthy voters. It gives up an addition if the new process is silent for 15 s or
 * leaves the list. It also gives up a change whose voters have no healthy majority, and a removal that waits for a
 * voter without its data. If a step is refused, such as the addition of an old build, the leader goes on with the other
 * steps. These times hold for the default interval.
 *
 * <p>While nothing changes, the autopilot rests. The resting autopilots of a node share one timer, and one question to each
 * other process per interval. If hundreds are awake, they take turns, and each reacts later.
 *
 * <p>Thread-safe.
 */
public final class Autopilot implements AutoCloseable {
    private final Replica replica;
    private final PeerId self;
    private final String name;
    private final Host host;
    private final AutopilotOptions options;
    private final WantedMembers source;
    private final WantedReader reader;
    private final ReportExchange exchange;
    private final StepExecutor executor;
    private final Host.Lane lane;
    private final NodeWatch watch;
    private final NodeWatch.Watched watched;
    private final RoundScheduler scheduler;
    private final Quiescence quiescence;
    private final long startNanos;
    private final AtomicBoolean isStopped = new AtomicBoolean();

    /** Present from the first call of {@link #close} on. */
    private volatile Optional<GracefulLeave> leave = Optional.empty();

    /** The result of the last {@link #look}. */
    private final AtomicReference<@Nullable Local> seen = new AtomicReference<>();

    /** What this process knows without its peers. */
    private record Local(Report report, Wanted wanted, Membership members, Optional<PeerId> leader) {}

    private Autopilot(Replica replica, WantedMembers wanted, AutopilotOptions options) {
        this.replica = replica;
        this.options = options;
        Node node = replica.node();
        self = node.self();
        host = node.host();
        name = replica.group() + "/" + self;
        startNanos = host.nanoTime();
        lane = host.lane(name + "-autopilot");
        scheduler = new RoundScheduler(name, host, lane, options, new Work());
        watch = NodeChannel.acquire(node, options);
        watched = new NodeWatch.Watched(replica.group(), this::look, scheduler::onNews);
        source = wanted;
        reader = watch.sources().acquire(name, wanted);
        exchange = new ReportExchange(
                node,
                replica.group(),
                options,
                this::report,
                scheduler,
                watch.channel().isSubscribed());
        // A node logs one line for the waits of all its partitions.
        Level waitLevel = wanted instanceof ApprovedMembers ? Level.DEBUG : Level.INFO;
        executor = new StepExecutor(replica, name, options, waitLevel, scheduler::onNews);
        quiescence = new Quiescence(watch, watched, exchange, options);
    }

    /** Does the same as {@link #start(Replica.Builder, WantedMembers, AutopilotOptions)} with the default options. */
    public static Autopilot start(Replica.Builder replica, WantedMembers wanted) throws IOException {
        return start(replica, wanted, AutopilotOptions.defaults());
    }

    /**
     * Starts the replica, without waiting for the group or the source. The transport of the node needs only its own address.
     * The autopilot ends when the replica is closed.
     *
     * @param replica has the engine, the state machine and the options. Its voters are ignored. For a witness, set only its
     *     own id in {@link Replica.Builder#witnesses}
     * @throws IOException as {@link Replica.Builder#start} does
     */
    public static Autopilot start(Replica.Builder replica, WantedMembers wanted, AutopilotOptions options)
            throws IOException {
        Objects.requireNonNull(wanted);
        Objects.requireNonNull(options);
        ReplicaEvents events = new ReplicaEvents();
        Replica started = replica.joinOrFound().listener(events).start();
        return Surroundings.callOnPlatformThread(started.node().host(), () -> attach(started, wanted, options, events));
    }

    private static Autopilot attach(
            Replica started, WantedMembers wanted, AutopilotOptions options, ReplicaEvents events) {
        Autopilot autopilot = new Autopilot(started, wanted, options);
        try {
            autopilot.exchange.start();
        } catch (RuntimeException e) {
            autopilot.closeLanes();
            started.close();
            throw e;
        }
        autopilot.reader.addListener(autopilot.watched.onNews());
        autopilot.watch.add(autopilot.watched);
        events.subscribe(autopilot.scheduler::onNews, autopilot::stop);
        autopilot.scheduler.onNews();
        return autopilot;
    }

    /** Returns the replica. */
    public Replica replica() {
        return replica;
    }

    private Report report() {
        return look(replica.status()).report().withAdvice(replica.advice());
    }

    private void look() {
        scheduler.resume();
        Local local = look(replica.status());
        reader.resume(local.wanted());
        if (local.report().health().isLive()) {
            executor.logWait(host.nanoTime());
        }
    }

    /** Every report comes from here, so a peer that has one learns when it is outdated. Any thread. */
    private Local look(Status status) {
        Optional<String> refusal = options.mayFound()
                ? exchange.firstWithGroup()
                        .map(peer -> "has met a group at " + peer
                                + "; start the members of that group, restore a backup, or restart it to begin empty")
                : Optional.of(
                        "may not found one; start the members that have the data, restore a backup, or, if the group is new, allow founding");
        Wanted wanted = reader.get(startNanos);
        Set<PeerId> voters = wanted.voters();
        NodeAccess.setWantsOtherVoters(
                replica, !voters.isEmpty() && !voters.equals(status.membership().voters()));
        boolean stopsSoon = leave.filter(GracefulLeave::stopsSoon).isPresent();
        Report report = Report.of(self, replica, status, wanted, refusal, stopsSoon);
        Local local = new Local(report, wanted, status.membership(), status.leader());
        Local before = seen.getAndSet(local);
        if (before == null || !before.report().equals(report)) {
            watch.channel().changes().add(replica.group());
            scheduler.onNews();
        } else if (!before.wanted().equals(wanted)
                || !before.members().equals(local.members())
                || !before.leader().equals(local.leader())) {
            scheduler.onNews();
        }
        return local;
    }

    private Set<PeerId> contacts(GroupView now) {
        Set<PeerId> peers = new TreeSet<>(now.wanted().members().keySet());
        peers.addAll(now.members().members().keySet());
        if (!now.own().hasGroup()) {
            peers.addAll(exchange.askers());
            now.answers().values().stream()
                    .map(answer -> answer.report().standing())
                    .filter(standing -> standing.phase() == Standing.Phase.FOUNDING)
                    .forEach(standing ->
                            peers.addAll(standing.founders().orElseThrow().voters()));
        }
        peers.remove(self);
        return peers;
    }

    /**
     * Closes the replica. If it is not wanted any more, first waits for its removal, at most {@link
     * AutopilotOptions#leaveTimeout}. So a group can shrink below its majority although the processes are stopped as soon
     * as the list changes. Calling it again has no effect.
     */
    @Override
    public void close() {
        closeAll(List.of(this));
    }

    /** Does the same as {@link #close} for several groups, which share all waits and their limits. */
    public static void closeAll(Collection<Autopilot> autopilots) {
        List<Autopilot> all = List.copyOf(autopilots);
        if (!all.isEmpty()) {
            Surroundings.runOnPlatformThread(all.getFirst().host, () -> leaveAndClose(all));
        }
    }

    private static void leaveAndClose(List<Autopilot> all) {
        List<GracefulLeave> leaves = all.stream().map(Autopilot::beginLeave).toList();
        leaves.forEach(GracefulLeave::awaitList);
        leaves.forEach(GracefulLeave::awaitRemoval);
        all.forEach(Autopilot::stop);
        Replica.closeAll(all.stream().map(Autopilot::replica).toList());
    }

    private synchronized GracefulLeave beginLeave() {
        GracefulLeave begun = leave.orElseGet(() -> new GracefulLeave(replica, reader, exchange, options));
        leave = Optional.of(begun);
        if (isStopped.get()) {
            begun.end();
        }
        scheduler.onNews();
        return begun;
    }

    private void stop() {
        if (isStopped.compareAndSet(false, true)) {
            exchange.close();
            closeLanes();
            leave.ifPresent(GracefulLeave::end);
        }
    }

    private void closeLanes() {
        lane.close();
        reader.removeListener(watched.onNews());
        watch.sources().release(reader);
        watch.release(watched);
    }

    /** Lane only. */
    private final class Work implements RoundScheduler.Work {
        private @Nullable Status observed;
        private long observedAtNanos;
        private @Nullable Membership members;
        private boolean wasMember;
        private long membersSinceNanos;

        /** Empty if the last round could not decide. */
        private Optional<List<Step>> decided = Optional.empty();

        /** The report at the last question. */
        private @Nullable Report told;

        @Override
        public GroupView observe() {
            long nowNanos = host.nanoTime();
            Status status = replica.status();
            Local local = look(status);
            observed = status;
            observedAtNanos = nowNanos;
            // A founder has these members before the others have bound their storages to them.
            boolean isMember = local.report().phase() == Standing.Phase.MEMBER;
            if (!local.members().equals(members) || isMember != wasMember) {
                members = local.members();
                wasMember = isMember;
                membersSinceNanos = host.nanoTime();
            }
            leave.ifPresent(GracefulLeave::check);
            SortedMap<PeerId, Answer> answers = exchange.answersSince(nowNanos - options.freshNanos());
            answers.put(self, new Answer(local.report(), nowNanos));
            Set<PeerId> heard = exchange.heardSince(nowNanos - options.graceNanos());
            return new GroupView(
                    self,
                    local.wanted(),
                    local.members(),
                    membersSinceNanos,
                    answers,
                    heard,
                    exchange.firstWithGroup());
        }

        @Override
        public boolean isAnswered() {
            return exchange.isAnswered();
        }

        @Override
        public boolean isUrgent(GroupView now) {
            return leads() || isJoiningOrLeaving(now) || !now.own().equals(told);
        }

        private boolean leads() {
            return Objects.requireNonNull(observed).role() == Role.LEADER;
        }

        private boolean isJoiningOrLeaving(GroupView now) {
            return now.own().phase() != Standing.Phase.MEMBER || leave.isPresent();
        }

        @Override
        public boolean expectsChange(GroupView now) {
            Report own = now.own();
            return isJoiningOrLeaving(now)
                    || (Objects.requireNonNull(observed).leader().isPresent()
                            && (!own.health().isReady() || own.membersIndex() == 0));
        }

        @Override
        public RateLimiter limiter(GroupView now) {
            return watch.limiter(isJoiningOrLeaving(now) || (leads() && hasStepAhead(now)));
        }

        private boolean hasStepAhead(GroupView now) {
            Set<PeerId> wanted = now.wanted().voters();
            return now.members().change().isPresent()
                    || (!wanted.isEmpty() && !wanted.equals(now.members().voters()))
                    || decided.orElse(List.of()).stream().anyMatch(Step.Change.class::isInstance);
        }

        @Override
        public void decide(GroupView now) {
            decided = Optional.empty();
            // After a rest, a peer without a recent answer need not be silent.
            if (now.answers().keySet().containsAll(exchange.heardSince(observedAtNanos - options.freshNanos()))) {
                decided = Optional.of(takeStepsOrExplain(now, Objects.requireNonNull(observed)));
            }
        }

        private List<Step> takeStepsOrExplain(GroupView now, Status status) {
            try {
                return takeSteps(now, status);
            } catch (RuntimeException e) {
                replica.advise(Optional.of("the autopilot has failed (" + e
                        + "); the log has the stack trace. If this lasts, change the members by hand"));
                throw e;
            }
        }

        private List<Step> takeSteps(GroupView now, Status status) {
            boolean isLive = now.own().health().isLive();
            List<Step> steps = List.of();
            if (isLive) {
                steps = now.own().phase() == Standing.Phase.MEMBER
                        ? new MembershipReconciler(
                                        now, status.leader(), options.settleNanos(), source instanceof ApprovedMembers)
                                .next()
                        : List.of(new BootstrapPlanner(now).next());
                if (source instanceof ApprovedMembers && now.wanted().failure().isPresent()) {
                    // A copy has no list while its node starts. The node itself warns of a silent directory.
                    steps = steps.stream()
                            .map(step -> step instanceof Step.Wait wait
                                    ? Step.Wait.expected(wait.reason().text())
                                    : step)
                            .toList();
                }
                executor.take(steps, status, () -> isApproved(now), observedAtNanos);
                executor.wakeIf(status.leader().filter(now::isGone).isPresent());
            }
            replica.setAwaitsFounding(isLive && new BootstrapPlanner(now).awaitsFounding());
            return steps;
        }

        private boolean isApproved(GroupView now) {
            return !(source instanceof ApprovedMembers approving)
                    || approving.approves(
                            now.wanted().members().keySet(), now.members().index());
        }

        @Override
        public void ask(GroupView now) {
            Set<PeerId> peers = contacts(now);
            told = now.own();
            quiescence.beforeAsk(peers, host.nanoTime());
            exchange.ask(peers, watch::isOverloaded, host.nanoTime());
        }

        @Override
        public boolean tryRest(GroupView now, long newsAtNanos) {
            return leave.isEmpty()
                    && decided.isPresent()
                    && quiescence.tryBegin(now, decided.get(), newsAtNanos, observedAtNanos);
        }

        @Override
        public void wake() {
            quiescence.end();
        }

        @Override
        public void resume(long waitedNanos) {
            quiescence.discountSilence(waitedNanos);
        }
    }
}
