// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Standing;
import io.consenso.Status;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaListener;
import io.consenso.spi.Host;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
 * <p>Thread-safe.
 */
public final class Autopilot implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Autopilot.class);

    private final Replica replica;
    private final PeerId self;
    private final String name;
    private final Host host;
    private final AutopilotOptions options;
    private final WantedReader reader;
    private final Survey survey;
    private final Actions actions;
    private final Host.Lane lane;
    private final AtomicBoolean isStopped = new AtomicBoolean();

    /** Completes when the group can do without this replica after a call of {@link #close}, or when the replica is closed. */
    private final CompletableFuture<Boolean> left = new CompletableFuture<>();

    private volatile boolean isLeaving;

    // Lane only.
    private @Nullable Membership members;
    private boolean wasMember;
    private long membersSinceNanos;

    private Autopilot(Replica replica, WantedMembers wanted, AutopilotOptions options) {
        this.replica = replica;
        this.options = options;
        Node node = replica.node();
        self = node.self();
        host = node.host();
        name = replica.group() + "/" + self;
        reader = new WantedReader(name, wanted, node, options);
        survey = new Survey(node, replica.group(), this::report);
        actions = new Actions(replica, name, options);
        lane = host.lane(name + "-autopilot");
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
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        Replica started = replica.joinOrFound()
                .listener(new ReplicaListener() {
                    @Override
                    public void onClosed() {
                        closed.complete(true);
                    }
                })
                .start();
        Autopilot autopilot = new Autopilot(started, wanted, options);
        try {
            autopilot.survey.start();
        } catch (RuntimeException e) {
            autopilot.closeLanes();
            started.close();
            throw e;
        }
        autopilot.reader.start();
        new Repetition(autopilot.name, autopilot.lane, options.interval(), autopilot::decide).start();
        var unused = closed.thenRun(autopilot::stop);
        return autopilot;
    }

    /** Returns the replica. */
    public Replica replica() {
        return replica;
    }

    private Report report() {
        Optional<String> refusal = options.mayFound()
                ? survey.firstWithGroup()
                        .map(peer -> "has met a group at " + peer
                                + "; start the members of that group, restore a backup, or restart it to begin empty")
                : Optional.of(
                        "may not found one; start the members that have the data, restore a backup, or allow founding to begin empty");
        return Report.of(replica, reader.get(), refusal);
    }

    private void decide() {
        long nowNanos = host.nanoTime();
        Report own = report();
        Status status = replica.status();
        Situation now = situation(own, status.membership(), nowNanos);
        if (own.health().isLive()) {
            List<Step> steps = own.phase() == Standing.Phase.MEMBER
                    ? new Steering(now, status.leader(), options.settleNanos()).next()
                    : List.of(new Entering(now).next());
            actions.take(steps, status, nowNanos);
        }
        if (isLeaving && mayStop(now)) {
            left.complete(true);
        }
        survey.ask(contacts(now), nowNanos);
    }

    private Situation situation(Report own, Membership current, long nowNanos) {
        // A founder has these members before the others have bound their storages to them.
        boolean isMember = own.phase() == Standing.Phase.MEMBER;
        if (!current.equals(members) || isMember != wasMember) {
            members = current;
            wasMember = isMember;
            membersSinceNanos = host.nanoTime();
        }
        SortedMap<PeerId, Answer> answers = survey.answersSince(nowNanos - options.freshNanos());
        answers.put(self, new Answer(own, nowNanos));
        Set<PeerId> heard =
                survey.answersSince(nowNanos - options.patienceNanos()).keySet();
        return new Situation(self, reader.get(), current, membersSinceNanos, answers, heard, survey.firstWithGroup());
    }

    private Set<PeerId> contacts(Situation now) {
        Set<PeerId> peers = new TreeSet<>(now.wanted().members().keySet());
        peers.addAll(now.members().members().keySet());
        if (!now.own().hasGroup()) {
            peers.addAll(survey.askers());
            now.answers().values().stream()
                    .map(answer -> answer.report().standing())
                    .filter(standing -> standing.phase() == Standing.Phase.FOUNDING)
                    .forEach(standing ->
                            peers.addAll(standing.founders().orElseThrow().voters()));
        }
        peers.remove(self);
        return peers;
    }

    /** The log of this replica is not enough: the group needs a member until its removal is committed. */
    private boolean mayStop(Situation now) {
        boolean isRemoved = !now.saying(
                        now.answers().keySet(),
                        report -> !report.ledMembers().isEmpty()
                                && !report.ledMembers().contains(self)
                                && report.membersIndex() >= now.members().index())
                .isEmpty();
        return isRemoved || now.wanted().contains(self) || !isOfUse(now.own());
    }

    private static boolean isOfUse(Report own) {
        return own.hasGroup() && own.health().isLive();
    }

    /**
     * Closes the replica. If it is not wanted any more, first waits for its removal, at most {@link
     * AutopilotOptions#leaveTimeout}. So a group can shrink below its majority although the processes are stopped as soon
     * as the list changes. Calling it again has no effect.
     */
    @Override
    public void close() {
        if (isOfUse(report()) && !isStopped.get()) {
            leaveIfUnwanted();
        }
        stop();
        replica.close();
    }

    private void leaveIfUnwanted() {
        CompletableFuture<?> read = CompletableFuture.anyOf(reader.readNow(), left);
        host.await(read, Math.min(options.settleNanos(), options.leaveTimeout().toNanos()));
        Wanted wanted = reader.get();
        if (wanted.failure().isEmpty() && !wanted.contains(self) && !left.isDone()) {
            isLeaving = true;
            LOG.info("{}: is not wanted any more, and stops when the group has removed it", name);
            host.await(left, options.leaveTimeout().toNanos());
            if (!left.isDone()) {
                LOG.warn(
                        "{}: stops before its removal: {}",
                        name,
                        replica.advice().orElse("the leader does not answer"));
            }
        }
    }

    private void stop() {
        if (isStopped.compareAndSet(false, true)) {
            survey.close();
            closeLanes();
            left.complete(true);
        }
    }

    private void closeLanes() {
        reader.close();
        lane.close();
    }
}
