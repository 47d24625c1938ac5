// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.ForeignText;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.Role;
import io.consenso.Standing;
import io.consenso.Status;
import io.consenso.autopilot.Autopilot;
import io.consenso.engine.InvariantViolation;
import io.consenso.partitions.internal.base.Identities;
import io.consenso.partitions.internal.base.Settings;
import io.consenso.partitions.proto.Duty;
import io.consenso.partitions.proto.Holding;
import io.consenso.partitions.proto.Members;
import io.consenso.runtime.NodeAccess;
import io.consenso.runtime.Replica;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The replica of one partition, or of the directory, on this node. The lane of the agent changes it; any thread reads. */
final class HeldReplica {
    private static final int PROBLEM_LENGTH_MAX = 400;

    private final int partition;
    private final boolean mayFound;
    private final BooleanSupplier isSuspended;
    private final ReplicatedState machine;
    private final Autopilot autopilot;
    private final MoveWatch move;
    private final Set<String> consumers = new HashSet<>();
    private final AssignedMembers wanted = new AssignedMembers();
    private volatile boolean serves;
    private volatile boolean isReadable;
    private volatile boolean isStalled;
    private volatile Duty applied = Duty.getDefaultInstance();
    private boolean mayLead = true;
    private boolean isHaltKnown;

    /** Starts the replica. Clients that pass the test are served from {@link #setServes} on. */
    HeldReplica(
            int partition,
            ReplicatedState machine,
            Replica.Builder replica,
            Settings settings,
            boolean mayFound,
            BooleanSupplier isSuspended,
            Consumer<Predicate<PeerId>> restriction,
            Predicate<PeerId> isAllowed)
            throws IOException {
        this.partition = partition;
        this.machine = machine;
        this.mayFound = mayFound;
        this.isSuspended = isSuspended;
        move = new MoveWatch(settings);
        restriction.accept(client -> serves() && isAllowed.test(client));
        autopilot = Autopilot.start(
                replica.stateMachine(machine), wanted, settings.autopilots().withMayFound(mayFound));
    }

    Replica replica() {
        return autopilot.replica();
    }

    ReplicatedState machine() {
        return machine;
    }

    boolean mayFound() {
        return mayFound;
    }

    Standing.Phase phase() {
        return replica().standing().phase();
    }

    /** Returns whether the replica has no data yet, and is bound to a founder that the duty lacks. */
    boolean awaitsOtherFounders(Duty duty) {
        Standing standing = replica().standing();
        return standing.phase() == Standing.Phase.FOUNDING
                && standing.founders().stream()
                        .flatMap(founders -> founders.voters().stream())
                        .anyMatch(founder -> !duty.getWantedList().contains(founder.value()));
    }

    /** Returns the names of the consumers that the replica has. */
    Set<String> consumers() {
        return consumers;
    }

    boolean serves() {
        return serves && !isSuspended();
    }

    boolean isSuspended() {
        return isSuspended.getAsBoolean();
    }

    void setServes(boolean isConfirmed) {
        serves = isConfirmed;
    }

    /** Sets whether the replica may lead although another voter could. */
    void setMayLead(boolean now) {
        if (mayLead != now) {
            mayLead = now;
            NodeAccess.setSuspended(replica(), !now);
        }
    }

    /** Returns why the replica has halted. Unlike its status, this never waits for the disk. */
    Optional<Throwable> fault() {
        return NodeAccess.fault(replica());
    }

    boolean hasHalted() {
        return fault().isPresent();
    }

    /** Returns true only in the first call. */
    boolean noteHalt() {
        boolean isNew = !isHaltKnown;
        isHaltKnown = true;
        return isNew;
    }

    /** Returns false if the stored data of a halted replica may be wrong, so that a person must look at it first. */
    boolean mayRestartAfter(Throwable fault) {
        return !(fault instanceof InvariantViolation) && replica().divergences().isEmpty();
    }

    boolean isReadable() {
        return isReadable && serves();
    }

    void setReadable(boolean isVoterToStay) {
        isReadable = isVoterToStay;
    }

    /** Returns whether the replica has a backup, or another group or history, in place of the one in the duty. */
    boolean isForeignTo(Duty duty) {
        return duty.hasIdentity()
                && (phase() == Standing.Phase.RESTORED
                        || replica()
                                .identity()
                                .filter(Identities.decode(duty.getIdentity())::differsFrom)
                                .isPresent());
    }

    /** Returns whether the directory knows that a restore or a recovery has replaced the history of this replica. */
    boolean isReplacedIn(Duty duty) {
        return duty.getIdentity().getHistoryId() != 0
                && isForeignTo(duty)
                && replica()
                        .identity()
                        .filter(own -> !Identities.isNewHistory(Identities.encode(own), duty.getFormerList()))
                        .isPresent();
    }

    /** Gives the list to the autopilot, unless the directory knows less than this replica. Returns whether it has. */
    boolean onDuty(Duty duty, Map<String, String> addresses, Status status) {
        isStalled = move.isStalled(duty, replica(), status) && !isForeignTo(duty);
        boolean isOutdated = isCommitted(status) && status.membership().index() > duty.getMembersIndex();
        if (isOutdated || isForeignTo(duty)) {
            return false;
        }
        wanted.onDuty(duty, addresses);
        applied = duty;
        return true;
    }

    /**
     * Returns whether the replica neither has nor is adding a member that the duty does not name. A new member appears
     * first in the approval, and later in the membership. Reading them in the opposite order could miss it in both.
     */
    private boolean isWithin(Duty duty) {
        Set<PeerId> nodes = new HashSet<>(wanted.approved());
        nodes.addAll(replica().status().membership().members().keySet());
        return ids(nodes).stream()
                .allMatch(node -> duty.getHoldersList().contains(node)
                        || duty.getWantedList().contains(node));
    }

    static List<String> ids(Collection<PeerId> nodes) {
        return nodes.stream().map(PeerId::value).toList();
    }

    private static boolean isCommitted(Status status) {
        return status.membership().index() <= status.commitIndex();
    }

    /** Describes the replica. While old and new voters decide together, it names neither. */
    Holding.Builder describe(Status status) {
        Standing.Phase phase = phase();
        Holding.Builder holding = Holding.newBuilder()
                .setPartition(partition)
                .setStage(Holding.Stage.valueOf(phase.name()))
                .setReady(replica().healthWithoutAdvice().isReady() && !isSuspended())
                // Rule 2 needs to know which group has served, also while the copy waits after a start.
                .setServes(serves)
                .setLeads(status.role() == Role.LEADER && status.fault().isEmpty())
                .setHalted(status.fault().isPresent())
                .setEpoch(status.epoch());
        if (holding.getHalted() || isStalled) {
            String problem = replica().health().problem().or(replica()::advice).orElse("is ready");
            holding.setProblem(ForeignText.line(problem, PROBLEM_LENGTH_MAX));
        }
        replica().identity().map(Identities::encode).ifPresent(holding::setIdentity);
        Duty duty = applied;
        if (duty.getDoubt() != 0 && phase == Standing.Phase.MEMBER && isWithin(duty)) {
            holding.setClearedDoubt(duty.getDoubt());
        }
        Membership members = status.membership();
        if (phase == Standing.Phase.MEMBER
                && isCommitted(status)
                && members.change().filter(Membership.Change::isDecided).isEmpty()) {
            Members.Builder committed = holding.getMembersBuilder().setIndex(members.index());
            for (PeerId member : members.members().keySet()) {
                if (members.isVoter(member)) {
                    committed.addVoters(member.value());
                } else {
                    committed.addOthers(member.value());
                }
            }
        }
        return holding;
    }

    /** Closes the replicas without waiting for their removal. */
    static void closeAll(Collection<HeldReplica> all) {
        Replica.closeAll(all.stream().map(HeldReplica::replica).toList());
        Autopilot.closeAll(all.stream().map(held -> held.autopilot).toList());
    }
}
