// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Status;
import io.consenso.lab.explore.fault.Condition;
import io.consenso.lab.explore.fault.Nodes;
import io.consenso.runtime.LeaderCalls;
import io.consenso.runtime.Replica;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** One action of a script. The {@link Operator} repeats it until it succeeds. */
interface Step {
    /** Makes one attempt. The future completes with whether the step is done, or fails. */
    CompletableFuture<Boolean> attempt(Group group);

    private static CompletableFuture<Boolean> done(boolean isDone) {
        return CompletableFuture.completedFuture(isDone);
    }

    private static CompletableFuture<Boolean> after(Group group, Duration time) {
        CompletableFuture<Boolean> passed = new CompletableFuture<>();
        group.simulation().after(time, () -> passed.complete(true));
        return passed;
    }

    private static CompletableFuture<Boolean> onLeader(
            Group group, Function<Replica, CompletableFuture<Boolean>> action) {
        return group.leader()
                .map(leader -> group.cluster().call(leader, replica -> unlessRefused(action, replica)))
                .orElseGet(() -> done(false));
    }

    /** The replacement of a disk can leave members that cannot do without the one that a step removes. */
    private static CompletableFuture<Boolean> unlessRefused(
            Function<Replica, CompletableFuture<Boolean>> action, Replica leader) {
        try {
            return action.apply(leader);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Runs the action on the leader when no change of the members is in progress. */
    private static CompletableFuture<Boolean> whenSettled(
            Group group, BiFunction<Replica, Membership, CompletableFuture<Boolean>> action) {
        return onLeader(group, replica -> {
            Status status = replica.status();
            Membership now = status.membership();
            return now.change().isEmpty() && now.index() <= status.commitIndex()
                    ? action.apply(replica, now)
                    : done(false);
        });
    }

    private static Membership withVoter(Group group, Membership members, PeerId peer) {
        return group.cluster().isWitness(peer) ? members.withWitness(peer, "") : members.withVoter(peer, "");
    }

    /** Waits until the founders, which have just started, have a leader. */
    record Form() implements Step {
        @Override
        public CompletableFuture<Boolean> attempt(Group group) {
            return onLeader(group, _ -> done(true));
        }
    }

    /** Adds and removes voters in one call. */
    record Change(Nodes added, Nodes removed) implements Step {
        @Override
        public CompletableFuture<Boolean> attempt(Group group) {
            return whenSettled(group, (replica, now) -> {
                Membership wanted = now;
                for (PeerId peer : added.peers()) {
                    wanted = withVoter(group, wanted, peer);
                }
                for (PeerId peer : removed.peers()) {
                    wanted = wanted.without(peer);
                }
                return wanted.voters().equals(now.voters())
                        ? done(true)
                        : LeaderCalls.of(replica).changeMembership(wanted).thenApply(_ -> true);
            });
        }
    }

    /** Gives the autopilots of some nodes another list. */
    record Want(Nodes list, Nodes by) implements Step {
        @Override
        public CompletableFuture<Boolean> attempt(Group group) {
            group.autopilots().want(list, by);
            return done(true);
        }
    }

    /** Waits for longer than the autopilots need to act on a list. */
    record Linger() implements Step {
        @Override
        public CompletableFuture<Boolean> attempt(Group group) {
            return after(group, Autopilots.INTERVAL.multipliedBy(8));
        }
    }

    /** Waits until the autopilots have brought the group to these voters. */
    record Reach(Nodes voters) implements Step {
        @Override
        public CompletableFuture<Boolean> attempt(Group group) {
            return done(group.autopilots().haveReached(voters));
        }
    }

    /** Lets the leader take a snapshot, so that a replica without the log must fetch it. */
    record Compact() implements Step {
        @Override
        public CompletableFuture<Boolean> attempt(Group group) {
            return onLeader(group, replica -> replica.checkpoint().thenApply(_ -> true));
        }
    }

    record HandOver(PeerId to) implements Step {
        @Override
        public CompletableFuture<Boolean> attempt(Group group) {
            return onLeader(
                    group,
                    replica -> LeaderCalls.of(replica).transferLeadership(to).thenApply(_ -> true));
        }
    }

    /** Hands over to a replica, unless it has lost a disk. */
    record Lead(PeerId peer) implements Step {
        @Override
        public CompletableFuture<Boolean> attempt(Group group) {
            return group.disks().emptied().contains(peer) ? done(true) : new HandOver(peer).attempt(group);
        }
    }

    /** Starts the founders that the others have left out, as founders or as processes that join. */
    record StartLate(boolean joins) implements Step {
        @Override
        public CompletableFuture<Boolean> attempt(Group group) {
            group.startLate(joins);
            return done(true);
        }
    }

    /** Waits until a replica answers a query, unless it has lost a disk. */
    record Serve(PeerId peer) implements Step {
        @Override
        public CompletableFuture<Boolean> attempt(Group group) {
            return group.disks().emptied().contains(peer)
                    ? done(true)
                    : group.cluster()
                            .query(peer, Bytes.EMPTY, ReadMode.LINEARIZABLE)
                            .thenApply(_ -> true);
        }
    }

    /** Gives each process that starts from now on an autopilot. */
    record Pilot() implements Step {
        @Override
        public CompletableFuture<Boolean> attempt(Group group) {
            group.autopilots().install();
            return done(true);
        }
    }

    record Restart(Nodes nodes) implements Step {
        @Override
        public CompletableFuture<Boolean> attempt(Group group) {
            nodes.peers().forEach(group::restart);
            return done(true);
        }
    }

    /** Restarts all replicas with the hard state that an older build has written. */
    record Rewrite(OlderBuild build) implements Step {
        @Override
        public CompletableFuture<Boolean> attempt(Group group) {
            group.rewrite(build);
            return done(true);
        }
    }

    /** Stops the group and continues it with one replica. The other members then start again. */
    record Recover(PeerId peer) implements Step {
        @Override
        public CompletableFuture<Boolean> attempt(Group group) {
            return group.recover(peer);
        }
    }

    record LoseDisk(PeerId peer) implements Step {
        @Override
        public CompletableFuture<Boolean> attempt(Group group) {
            group.disks().lose(peer, Condition.Kind.EMPTY);
            return done(true);
        }
    }

    /** Follows docs/operate/incidents/lost-disk.md. */
    record ReplaceDisk(PeerId peer) implements Step {
        @Override
        public CompletableFuture<Boolean> attempt(Group group) {
            boolean hasOtherDisk = group.leader()
                    .map(leader -> group.cluster().status(leader).membership())
                    .filter(now -> now.contains(peer) && !group.disks().isKept(peer, now))
                    .isPresent();
            // An operator does not wait for the end of another change.
            return hasOtherDisk
                    ? onLeader(
                            group,
                            replica ->
                                    LeaderCalls.of(replica).replaceStorage(peer).thenApply(_ -> true))
                    : whenSettled(
                            group,
                            (replica, now) -> now.contains(peer)
                                    ? done(true)
                                    : LeaderCalls.of(replica)
                                            .changeMembership(withVoter(group, now, peer))
                                            .thenApply(_ -> true));
        }
    }

    /** Leaves the group alone for longer than it needs to fall asleep. The clients of the next phase wake it. */
    record Idle() implements Step {
        @Override
        public CompletableFuture<Boolean> attempt(Group group) {
            return after(group, Group.SLEEP_AFTER.multipliedBy(4));
        }
    }

    /** Restarts a replica with newer versions of the application and the library, and waits until it follows. */
    record Upgrade(PeerId peer) implements Step {
        @Override
        public CompletableFuture<Boolean> attempt(Group group) {
            group.upgrade(peer);
            return group.cluster()
                    .query(peer, Bytes.EMPTY, ReadMode.LINEARIZABLE)
                    .thenApply(_ -> true);
        }
    }

    /** Waits until the group has the newer versions. */
    record AwaitVersion() implements Step {
        @Override
        public CompletableFuture<Boolean> attempt(Group group) {
            return onLeader(group, replica -> done(replica.status().version().application() > 1));
        }
    }

    record BackUp() implements Step {
        @Override
        public CompletableFuture<Boolean> attempt(Group group) {
            ByteArrayOutputStream file = new ByteArrayOutputStream();
            return group.remote().call(client -> client.admin().backup(file)).thenApply(_ -> {
                group.keepBackup(file.toByteArray());
                return true;
            });
        }
    }

    /** Restores the backup under the name of a member, while the other members and their clients keep running. */
    record Restore(PeerId peer) implements Step {
        @Override
        public CompletableFuture<Boolean> attempt(Group group) {
            group.restore(peer);
            return done(true);
        }
    }
}
